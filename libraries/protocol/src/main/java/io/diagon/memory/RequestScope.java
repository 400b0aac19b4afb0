package io.diagon.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.diagon.protocol.common.Failure;
import java.time.Duration;

/**
 * The request for which a thread works, as the process supervises it. This class stands for work that no process
 * supervises. {@link CurrentUser#bound} carries a scope to another thread. Thread-safe.
 */
public class RequestScope {
    public static final RequestScope NONE = new RequestScope();
    /** The heap of a parsed response of a node for each of its bytes. */
    public static final int RESPONSE_FACTOR = 8;
    /** See {@link #extendDeadline}. */
    protected static final Duration LONG_WAIT = Duration.ofDays(1);

    /** The heap of objects for each byte of their encoding. */
    protected static final int HEAP_FACTOR = 32;

    private static final ScopedValue<RequestScope> CURRENT = ScopedValue.newInstance();

    protected RequestScope() {}

    /** The scope of the calling thread. */
    public static RequestScope current() {
        return CURRENT.orElse(NONE);
    }

    /** Runs the work on this thread, as a part of the request. */
    public void run(Runnable work) {
        if (equals(current())) {
            work.run();
        } else {
            ScopedValue.where(CURRENT, this).run(work);
        }
    }

    /** Creates a thread that may block. The caller must start it. */
    public Thread newThread(Runnable work) {
        return Thread.ofVirtual().unstarted(work);
    }

    /** Whether {@link #requireWorker} would move the request. */
    public boolean isInFront() {
        return false;
    }

    /** Whether the request starts again in a worker. Statistics then count it there. */
    public final boolean hasMoved() {
        return isInFront() && isCancelled();
    }

    /** Precedes open-ended work. In the front of a coordinator it throws, and the request starts again in a worker. */
    public void requireWorker() {}

    /** A request that needs the front calls this when a worker could answer too. It then moves if it proves large. */
    public void allowMove() {}

    /** Like {@link #requireWorker}, but a request that cannot move goes on. The work needs a bound of its own. */
    public final void preferWorker() {
        if (isInFront()) {
            requireWorker();
        }
    }

    /**
     * Counts work that a small request can multiply, such as patterns times names. Above its budget, the request leaves
     * the front as with {@link #preferWorker}.
     *
     * @param steps allocated bytes or compared characters
     */
    public void spend(long steps) {}

    /**
     * Pays for a definition of this encoded size, as if the request parsed and kept it. The methods that return
     * definitions call this each time, so their callers need not count, and may quote them in errors.
     */
    public final void read(long bytes) {
        spend(HEAP_FACTOR * bytes);
    }

    /** Encodes a part of a call, and pays for it and for its copy in the call. Messages may share large parts. */
    public final ByteString encode(MessageLite message) {
        spend(2 * Integer.toUnsignedLong(message.getSerializedSize()));
        return message.toByteString();
    }

    /** The thread of the network calls this. It throws CIRCUIT_BREAKING if the request may not keep the response. */
    public void onResponse(MessageLite response) {}

    /** Pays for the failure of one of many items, and returns it. It may be shortened. */
    public Failure keep(Failure failure) {
        return failure;
    }

    /** Precedes a change of documents, of a scroll or of the cluster. The request cannot start again afterwards. */
    public void beforeChange() {}

    /** Precedes a write of documents. As in OpenSearch, the request then goes on without its client. */
    public void beforeWrite() {
        beforeChange();
    }

    /** The request has reserved so much more heap. Throws like {@link #requireWorker} and {@link #checkCancelled}. */
    public void onReserve(long bytes) {
        checkCancelled();
    }

    /** The error that the sender gets for a failure of the work. */
    public Throwable explain(Throwable failure) {
        return failure;
    }

    /** Whether {@link #checkCancelled} throws. */
    public boolean isCancelled() {
        return false;
    }

    /** Long loops call this. It throws if the supervisor has cancelled the request, and so spares the worker. */
    public void checkCancelled() {}

    /** Work in batches calls this for each one, so the deadline applies to a batch. */
    public void renewDeadline() {}

    /** Precedes a wait for a merge, a snapshot or a resize, which may take hours. The request gets another day. */
    public void extendDeadline() {}

    /**
     * A thread that waits calls this each second. It throws after the deadline, or if the client has gone before any
     * change. A worker interrupts its threads instead.
     */
    public void checkWait() {}

    /** The request has registered a task, so {@code _tasks} need not list the request itself. */
    public void onOwnTask() {}

    /** Lets the work go on when its client goes. Only the supervisor's limits then run the given action. */
    public void detach(Runnable cancel) {}
}
