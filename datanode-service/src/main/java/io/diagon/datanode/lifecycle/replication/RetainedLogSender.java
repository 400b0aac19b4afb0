package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.protocol.replication.CopyProgress;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.RetainedRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Gives a replica the part of the retained log that its views have skipped. The replica names the first operation that
 * it lacks, and gets one part at a time beside the new records. One session of a {@link ReplicaSender} uses it.
 */
final class RetainedLogSender {
    /** Each part becomes a file of the replica. A larger one delays the writes behind it for longer. */
    private static final int PART_BYTES = 4 << 20;

    /** The range takes a look at each file, so not every write gets a new one. */
    private static final Duration RANGE_LIFETIME = Duration.ofSeconds(1);

    private static final long NONE = -1;

    private final IndexShard shard;
    private Optional<RetainedRange> range = Optional.empty();
    private long rangeNanos;
    private long missing = NONE;
    private long served = NONE;

    RetainedLogSender(IndexShard shard) {
        this.shard = shard;
    }

    void onAnswer(CopyProgress answer) {
        if (answer.hasMissingSeqNo()) {
            missing = answer.getMissingSeqNo();
        }
    }

    /** The range of the primary; empty if it retains no log. */
    Optional<RetainedRange> range() {
        if (range.isEmpty() || System.nanoTime() - rangeNanos > RANGE_LIFETIME.toNanos()) {
            range = shard.retainedLog().range();
            rangeNanos = System.nanoTime();
        }
        return range;
    }

    /** Empty if the replica lacks nothing, or the records are under way. */
    List<LogRecord> nextPart() {
        if (missing == served) {
            return List.of();
        }
        long last = shard.replicationState().globalCheckpoint().get();
        List<LogRecord> part = shard.retainedLog().read(missing, last, ReplicaStream.allowedBytes(PART_BYTES), _ -> {});
        served = part.isEmpty() ? served : missing;
        return part;
    }
}
