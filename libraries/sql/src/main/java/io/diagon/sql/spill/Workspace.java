package io.diagon.sql.spill;

import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;

/**
 * The heap and the file of the operators of one query.
 *
 * @param queryLimit the bytes of heap that the query may use
 * @param step runs before a collection returns a row. It fails if the query is cancelled
 */
public record Workspace(RequestMemory memory, long queryLimit, SpillFile file, Runnable step) {
    private static final int MIN_SHARES_IN_THE_LIMIT = 128;
    private static final int HELD_PER_FREE = 2;
    private static final int MIN_FAN_OUT = 4;
    private static final int MAX_FAN_OUT = 64;

    /**
     * Whether a collection of this size must spill. Collections fill only half of each limit, because pages and other
     * requests cannot spill. Each leaves a third of the free bytes to the later ones.
     */
    boolean isTooLarge(long bytes) {
        RequestBreaker breaker = memory.breaker();
        return file.isEnabled()
                && bytes > minShare()
                && bytes / HELD_PER_FREE
                        > Math.min(breaker.limitBytes() / 2 - breaker.usedBytes(), queryLimit / 2 - memory.bytes());
    }

    /** A collection of so many bytes never spills, so that each pass makes progress. */
    public long minShare() {
        return Math.max(
                SpillFile.BLOCK_BYTES, Math.min(queryLimit, memory.breaker().limitBytes()) / MIN_SHARES_IN_THE_LIMIT);
    }

    /** The number of partitions or of merged runs, if each holds a block and so many other bytes. */
    int fanOut(long bytes) {
        return Math.clamp(minShare() / (SpillFile.BLOCK_BYTES + bytes), MIN_FAN_OUT, MAX_FAN_OUT);
    }
}
