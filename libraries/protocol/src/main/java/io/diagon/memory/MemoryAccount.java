package io.diagon.memory;

/**
 * Pays for heap that the input of a user makes a node allocate. Code that parses, expands or rewrites such input takes
 * one as an argument.
 */
@FunctionalInterface
public interface MemoryAccount {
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

    /**
     * An account for a definition in the configuration or the cluster state, such as a pipeline. It has room for about
     * 100,000 JSON values.
     */
    static MemoryAccount ofDefinition() {
        return upTo(16 << 20);
    }
}
