package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.AwaitWritesRequest;
import io.diagon.protocol.replication.AwaitWritesResponse;
import java.util.function.BiFunction;

/**
 * Lets a resize read a replica. The write block of its source does not wait for running writes, and the primary may
 * hear of it later than the replica. Thread-safe.
 *
 * @param peers calls {@link #answer} on another node
 */
public record WriteBarrier(
        AppliedState state,
        ShardRegistry shards,
        PrimaryGroups groups,
        BiFunction<Node, AwaitWritesRequest, AwaitWritesResponse> peers) {
    private static final long TIMEOUT_MILLIS = 15_000;

    /** Returns when the log of the replica has each write that its primary may acknowledge before the block ends. */
    void await(IndexShard replica) {
        ClusterState known = state.current();
        if (known.featureLevel() < FeatureLevels.VERSION_1_1) {
            return;
        }
        Node primary = known.primary(replica.id().getIndexUuid(), replica.id().getNumber())
                .map(copy -> known.node(copy.getNodeId()))
                .orElseThrow(() -> unavailable("has no primary"));
        AwaitWritesRequest request = AwaitWritesRequest.newBuilder()
                .setShard(replica.id())
                .setStateVersion(known.version())
                .build();
        if (peers.apply(primary, request).getMaxSeqNo()
                > replica.replicationState().maxSeqNo()) {
            throw unavailable("is behind its primary");
        }
    }

    /** Runs on the node of the primary. Fails with {@code UNAVAILABLE_SHARDS} if the state or a copy is late. */
    public AwaitWritesResponse answer(AwaitWritesRequest request) {
        if (state.awaitVersion(request.getStateVersion()).version() < request.getStateVersion()) {
            throw unavailable("has a primary with an old cluster state");
        }
        IndexShard shard = shards.get(request.getShard());
        PrimaryGroup group = groups.of(shard, TIMEOUT_MILLIS);
        shard.awaitRunningWrite();
        long maxSeqNo = shard.replicationState().maxSeqNo();
        group.awaitAcknowledged(maxSeqNo, TIMEOUT_MILLIS);
        return AwaitWritesResponse.newBuilder().setMaxSeqNo(maxSeqNo).build();
    }

    private static SearchException unavailable(String reason) {
        return new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "source of the resize " + reason);
    }
}
