package io.diagon.datanode.storage.translog;

/**
 * The size of the log, and of the part that the engine has not committed.
 *
 * @param oldestMillis when the oldest file was last written to
 */
public record TranslogStats(
        long operations,
        long bytes,
        long uncommittedOperations,
        long uncommittedBytes,
        long maxSeqNo,
        long oldestMillis) {}
