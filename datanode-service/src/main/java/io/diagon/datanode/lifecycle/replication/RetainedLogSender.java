package io.diagon.datanode.lifecycle.replication;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.datanode.base.recovery.RateLimiter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.CopyProgress;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.RetainedRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a replica the part of the retained log that its views have skipped. The replica names the first operation that
 * it lacks, and gets one part at a time beside the new records. One session of a {@link ReplicaSender} uses it.
 */
final class RetainedLogSender {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedLogSender.class);

    /** Each part becomes a file of the replica. A larger one delays the writes behind it for longer. */
    private static final int PART_BYTES = 4 << 20;

    /** The range takes a look at each file, so not every write gets a new one. */
    private static final Duration RANGE_LIFETIME = Duration.ofSeconds(1);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);
    private static final long NONE = -1;

    private final IndexShard shard;
    private final RateLimiter rate;
    private final Runnable wakeup;
    private volatile boolean isPaused;
    private Optional<RetainedRange> range = Optional.empty();
    private long rangeNanos;
    private long missing = NONE;
    private long served = NONE;

    /** @param wakeup runs when the rate allows the next part. New records must not wait for that */
    RetainedLogSender(IndexShard shard, RateLimiter rate, Runnable wakeup) {
        this.shard = shard;
        this.rate = rate;
        this.wakeup = wakeup;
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
        if (missing == served || isPaused) {
            return List.of();
        }
        long last = shard.replicationState().globalCheckpoint().get();
        List<LogRecord> part;
        try {
            part = shard.retainedLog().read(missing, last, ReplicaStream.allowedBytes(PART_BYTES), _ -> {});
        } catch (SearchException failure) {
            LOG.warn("the retained log can not be sent to a copy [{}]", shard.key(), failure);
            pause(RETRY_PAUSE);
            return List.of();
        }
        if (!part.isEmpty()) {
            served = missing;
            pause(Duration.ofNanos(rate.take(
                    part.stream().mapToLong(LogRecord::getSerializedSize).sum())));
        }
        return part;
    }

    private void pause(Duration time) {
        isPaused = true;
        Thread.startVirtualThread(() -> {
            Uninterruptibles.sleepUninterruptibly(time);
            isPaused = false;
            wakeup.run();
        });
    }
}
