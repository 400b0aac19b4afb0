package io.diagon.memory;

import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;

/** Pays for the heap of bodies, responses, joins, sorts and groups. So a large request gets 429, and ends no worker. */
@FunctionalInterface
public interface MemoryAccount {
    /** The heap of one parsed definition: about 100,000 JSON values. */
    long DEFINITION_BYTES = 16 << 20;

    /** The cost of an item covers a failure of this size. */
    int SHORT_FAILURE_BYTES = 200;

    /**
     * Called before the allocation, or in small steps during it.
     *
     * @param label describes the bytes in the error message
     * @throws SearchException CIRCUIT_BREAKING if the bytes are too many
     */
    void add(long bytes, String label);

    /** Pays for the failure of one item. A request may have many, and each may quote a long definition. */
    default void addFailure(Failure failure) {
        if (failure.getSerializedSize() > SHORT_FAILURE_BYTES) {
            add(2L * failure.getSerializedSize(), "<failure>");
        }
    }

    /** Pays for the failure and returns it. Without room, it returns a shortened one. */
    default Failure paid(Failure failure) {
        try {
            addFailure(failure);
            return failure;
        } catch (SearchException refused) {
            return GrpcFailures.shortened(failure, SHORT_FAILURE_BYTES);
        }
    }

    /**
     * Collects small amounts, and charges this account with 16 KiB or more at a time. So most requests never contend
     * for the breaker, and up to one step stays unpaid. A request may keep thousands of small trees, so it
     * {@linkplain RequestScope#spend spends} the first step at once. The result is not thread-safe.
     */
    default MemoryAccount inSteps() {
        RequestScope request = RequestScope.current();
        long[] total = {0};
        long[] paid = {0};
        return (bytes, label) -> {
            total[0] += bytes;
            if (total[0] - paid[0] >= 16 << 10) {
                add(total[0] - paid[0], label);
                paid[0] = total[0];
            } else if (paid[0] == 0) {
                request.spend(bytes);
            }
        };
    }

    /** An account with its own limit. The caller bounds the number of such accounts. */
    static MemoryAccount upTo(long limitBytes) {
        return new RequestBreaker(() -> limitBytes).open();
    }

    /** An account for a definition in the configuration or the cluster state, which outlives its request. */
    static MemoryAccount ofDefinition() {
        return upTo(DEFINITION_BYTES);
    }

    /** Reserves nothing, and only calls {@link RequestScope#spend}. */
    static MemoryAccount ofScope() {
        return (bytes, _) -> RequestScope.current().spend(bytes);
    }
}
