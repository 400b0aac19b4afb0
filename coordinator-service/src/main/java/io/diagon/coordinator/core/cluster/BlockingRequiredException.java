package io.diagon.coordinator.core.cluster;

/** Thrown by a handler on an event loop that has to block. The request starts again on a virtual thread. */
public final class BlockingRequiredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private BlockingRequiredException() {
        super("the request must not run on an event loop", null, false, false);
    }

    /** Call this before blocking. Event loops are the only threads of requests that are not virtual. */
    public static void checkThread() {
        if (!Thread.currentThread().isVirtual()) {
            throw new BlockingRequiredException();
        }
    }
}
