package io.diagon.datanode.translog;

/**
 * The committed operations that the log keeps, so that copies can recover by operations.
 *
 * @param above the last operation of the slowest copy; {@link Long#MAX_VALUE}: no copy follows
 * @param bytes always kept, for copies that are away for a while
 * @param shardBytes size of the segments
 */
public record Retention(long above, long bytes, long shardBytes) {
    /** A slow copy can make the log grow to this multiple of {@code bytes}, or to {@code shardBytes} if that is more. Beyond that, files are the faster way. */
    private static final int SLOW_COPY_FACTOR = 4;

    public static final Retention NOTHING = new Retention(Long.MAX_VALUE, 0, 0);

    boolean keeps(long maxSeqNo, long logBytes) {
        return logBytes <= bytes || (maxSeqNo > above && logBytes <= Math.max(bytes * SLOW_COPY_FACTOR, shardBytes));
    }
}
