package io.diagon.datanode.api.changes;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.datanode.api.write.RebuildWrites;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.dsl.Queries;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.changes.CountShardsResponse;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.search.ShardSearchRequest;
import java.time.Duration;

/** Tells a rebuild where the log of a primary ends, and how many documents it has. Blocks. Thread-safe. */
public record ShardCounts(
        AppliedState state, ShardRegistry shards, PrimaryGroups groups, RebuildWrites writes, WorkerPool pool) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ByteString COUNT = ShardSearchRequest.newBuilder()
            .setQuery(Queries.matchAll())
            .setTrackTotalHitsUpTo(-1)
            .build()
            .toByteString();

    /** The count is that of the end if the shard takes no writes. All in-sync copies then have the same documents. */
    public CountShardsResponse.Count count(ShardId id, long stateVersion) {
        ClusterState known = state.awaitVersion(stateVersion);
        if (known.version() < stateVersion) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the primary has an old cluster state");
        }
        IndexShard shard = shards.awaitStarted(id, TIMEOUT.toMillis());
        PrimaryGroup group = groups.of(shard, TIMEOUT.toMillis());
        if (known.indexByUuid(id.getIndexUuid())
                .filter(index -> index.getSplit().getPhase() == Split.Phase.HANDOFF)
                .isPresent()) {
            writes.awaitRunning(shard, TIMEOUT);
        }
        long last = shard.replicationState().maxSeqNo();
        group.awaitAcknowledged(last, TIMEOUT.toMillis());
        group.views().refresh(TIMEOUT.toMillis());
        return pool.orRemote(shard.remote().mayWait()).callFor(shard.owner(), () -> {
            shard.remote().resume();
            try (EngineSearcher searcher = shard.engine().acquireSearcher()) {
                return CountShardsResponse.Count.newBuilder()
                        .setEnd(ShardPosition.newBuilder()
                                .setNextSeqNo(last + 1)
                                .setPrimaryTerm(group.term()))
                        .setDocuments(LiveDocuments.search(searcher, COUNT, new Cancellation())
                                .getTotalHits())
                        .setStoreBytes(shard.engine().stats().getStoreBytes())
                        .build();
            }
        });
    }
}
