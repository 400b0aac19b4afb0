package io.diagon.memory;

/** Pays for the heap of bodies, responses, joins, sorts and groups. So a large request gets 429, and ends no worker. */
@FunctionalInterface
public interface MemoryAccount {
    /** The heap of one parsed definition: about 100,000 JSON values. */
    long DEFINITION_BYTES = 16 << 20;

    /**
     * Called before the allocation, or in small steps during it.
     *
     * @param label describes the bytes in the error message
     * @throws SearchException CIRCUIT_BREAKING if the bytes are too many
     */
    void add(long bytes, String label);

    /**
     * Collects small amounts, and charges this account with 16 KiB or more at a time. So most requests never contend
     * for the breaker, and up to one step stays unpaid. The result is not thread-safe.
     */
    default MemoryAccount inSteps() {
        long[] unpaid = {0};
        return (bytes, label) -> {
            unpaid[0] += bytes;
            if (unpaid[0] >= 16 << 10) {
                add(unpaid[0], label);
                unpaid[0] = 0;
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
