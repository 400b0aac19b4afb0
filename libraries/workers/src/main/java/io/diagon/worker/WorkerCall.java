package io.diagon.worker;

import io.diagon.memory.CurrentUser;
import io.diagon.protocol.worker.CallHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One request to a worker, for the {@link CurrentUser}. Any thread may cancel it. */
public final class WorkerCall {
    private static final AtomicLong LAST_ID = new AtomicLong();

    private final long id = LAST_ID.incrementAndGet();
    private final String user = CurrentUser.name();
    private final String owner;
    private final long startNanos;
    private final Duration limit;
    private volatile @Nullable WorkerProcess worker;
    private volatile @Nullable CancelReason reason;
    private volatile boolean isRepeatable = true;

    /**
     * @param owner the user or index that is blamed if the call ends its worker; empty: it has no quarantine
     * @param startNanos when the limit began, as {@link System#nanoTime}
     */
    public WorkerCall(String owner, long startNanos, Duration limit) {
        this.owner = owner;
        this.startNanos = startNanos;
        this.limit = limit;
    }

    /** The side of the node. It sends first, and receives all frames of the answer or closes the socket. */
    @FunctionalInterface
    public interface Exchange<T> {
        /** @throws IOException only for a failure of this socket */
        T run(FrameSocket socket) throws IOException;
    }

    /** Asks the worker to stop. Does not block. */
    public void cancel(CancelReason why) {
        reason = why;
        WorkerProcess running = worker;
        if (running != null) {
            running.cancel(id, why);
        }
    }

    /** The call has had an effect, so it fails if its worker ends. */
    public void forbidRepeat() {
        isRepeatable = false;
    }

    boolean isRepeatable() {
        return isRepeatable;
    }

    long id() {
        return id;
    }

    String owner() {
        return owner;
    }

    void check() {
        CancelReason why = reason;
        if (why != null) {
            throw why.toException();
        }
    }

    <T> T runIn(WorkerProcess process, boolean isInternal, Exchange<T> exchange) throws IOException {
        long elapsed = System.nanoTime() - startNanos; // the start of a worker is not the sender's fault
        FrameSocket socket = process.connect(this::check);
        worker = process;
        boolean isComplete = false;
        try {
            check();
            socket.sendLater(CallHeader.newBuilder()
                    .setId(id)
                    .setOwner(owner)
                    .setUser(user)
                    .setLimitNanos(Math.min(TimeUnit.NANOSECONDS.convert(limit), Long.MAX_VALUE / 2))
                    .setElapsedNanos(elapsed)
                    .setIsInternal(isInternal)
                    .build()
                    .toByteString());
            T result = exchange.run(socket);
            isComplete = true;
            return result;
        } finally {
            worker = null;
            if (isComplete) {
                process.reuse(socket);
            } else {
                socket.close();
                process.cancel(id, CancelReason.DISCONNECT);
            }
        }
    }
}
