package io.diagon.datanode.storage.shard;

/**
 * CREATED → RECOVERING → STARTED → CLOSED. From each of the first three states a shard can also become FAILED, and from
 * there only CLOSED.
 */
public enum ShardState {
    CREATED,
    /** The engine is being opened and the log replayed, or the primary has not marked the replica as in sync yet. */
    RECOVERING,
    STARTED,
    FAILED,
    CLOSED;

    /** Whether the shard will never serve again. */
    public boolean isClosedOrFailed() {
        return this == CLOSED || this == FAILED;
    }
}
