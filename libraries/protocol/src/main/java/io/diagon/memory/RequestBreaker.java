package io.diagon.memory;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.text.HumanReadable;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The request circuit breaker of OpenSearch: it counts the heap of all requests and rejects a reservation that would
 * exceed the limit, or the {@link FairShare} of its user. Thread-safe.
 */
public final class RequestBreaker {

    private final FairShare share;
    private final LongAdder tripped = new LongAdder();

    /** @param limit the current limit in bytes; read at every reservation */
    public RequestBreaker(LongSupplier limit) {
        this.share = new FairShare(limit);
    }

    /** The breaker of a whole process. Groups have their shares of memory in it. */
    public RequestBreaker(Ledger ledger, LongSupplier limit) {
        this.share = ledger.share(Ledger.Item.REQUEST_BYTES, limit);
    }

    /** Starts counting memory of the {@link CurrentUser}. */
    public RequestMemory open() {
        return open(CurrentUser.name());
    }

    /** Starts counting the memory of a request. */
    public RequestMemory open(String user) {
        return new RequestMemory(this, user);
    }

    void add(String user, long bytes, String label) {
        if (!share.tryAcquire(user, bytes)) {
            long most = share.limit();
            tripped.increment();
            long wanted = share.used() + bytes;
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "[request] Data too large, data for [" + label + "] would be [" + wanted + "/"
                            + HumanReadable.bytes(wanted)
                            + "], which is larger than "
                            + (wanted > most || user.isEmpty() ? "" : "one user's share of ") + "the limit of [" + most
                            + "/" + HumanReadable.bytes(most) + "]");
        }
        long held = user.isEmpty() ? share.used() : share.heldBy(user);
        if (held / HeapGuard.STEP_BYTES > (held - bytes) / HeapGuard.STEP_BYTES) {
            try {
                HeapGuard.require(bytes, label);
            } catch (SearchException full) {
                release(user, bytes);
                tripped.increment();
                throw full;
            }
        }
    }

    void release(String user, long bytes) {
        share.release(user, bytes);
    }

    /** The sum of the current reservations of all users. It is no measurement of the heap. */
    public long usedBytes() {
        return share.used();
    }

    /** The limit for all users together. It may change between calls. */
    public long limitBytes() {
        return share.limit();
    }

    /** The number of rejected reservations. */
    public long tripped() {
        return tripped.sum();
    }
}
