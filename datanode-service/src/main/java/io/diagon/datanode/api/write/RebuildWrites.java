package io.diagon.datanode.api.write;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Decides which writes the two indices of a rebuild take, and lets its handoff wait for the last ones. A refused write
 * has changed nothing, so its coordinator repeats it. Thread-safe.
 */
public final class RebuildWrites {
    private static final Duration POLL = Duration.ofMillis(1);

    private final AppliedState state;
    private final DiskSpace disk;
    private final Multiset<ShardKey> running = ConcurrentHashMultiset.create();

    public RebuildWrites(AppliedState state, DiskSpace disk) {
        this.state = state;
        this.disk = disk;
    }

    /**
     * Runs all parts of a bulk, unless a handoff has begun. A refusal between two parts would fail the updates among
     * them. The bulk counts before the check, so {@link #awaitRunning} misses none.
     */
    int admit(IndexShard shard, IntSupplier parts) {
        running.add(shard.key());
        try {
            Split split = state.current()
                    .indexByUuid(shard.id().getIndexUuid())
                    .map(IndexMetadata::getSplit)
                    .orElse(Split.getDefaultInstance());
            if (split.hasRebuild()
                    && (split.getPhase() == Split.Phase.HANDOFF || split.getPhase() == Split.Phase.RETIRED)) {
                throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "a rebuild is replacing the index");
            }
            return parts.getAsInt();
        } finally {
            running.remove(shard.key());
        }
    }

    /** The node must have applied the state of the handoff. Fails with {@code UNAVAILABLE_SHARDS} after the timeout. */
    public void awaitRunning(IndexShard shard, Duration timeout) {
        for (long start = System.nanoTime(); running.contains(shard.key()); ) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the writes of the shard have not ended");
            }
            Uninterruptibles.sleepUninterruptibly(POLL);
        }
    }

    /**
     * Whether an index takes the operations of this run; 0: of a client. The target of a split or a rebuild takes those
     * of clients when this node has stored the state that makes it the index. Under the write lock, no operation of an
     * earlier run follows one of a later run.
     */
    boolean takes(IndexMetadata index, long run) {
        if (index.getSplit().getPhase() != Split.Phase.TARGET) {
            return run == 0;
        }
        ClusterState current = state.current();
        if (disk.excessBytes(current.settings()) > 0 && run > 0) {
            throw new SearchException(ErrorCode.DISK_FULL, "the disk of a new shard is above the high watermark");
        }
        return current.indexByUuid(index.getSplit().getPartnerUuid())
                .flatMap(Replacements::runningRebuild)
                .filter(rebuild -> run > 0 && rebuild.getRun() == run)
                .isPresent();
    }
}
