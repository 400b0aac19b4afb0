package io.diagon.coordinator.core.changes;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.LargeMessages;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.changes.AwaitChangesRequest;
import io.diagon.protocol.changes.CountShardsRequest;
import io.diagon.protocol.changes.CountShardsResponse;
import io.diagon.protocol.changes.ReadChangesRequest;
import io.diagon.protocol.changes.ReadChangesResponse;
import io.diagon.protocol.changes.ShardChanges;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads the changes of shards from their primaries, with one call for each node. All methods block. Thread-safe. */
public final class ChangeFeed {
    private static final MethodDescriptor<ReadChangesRequest, ReadChangesResponse> READ =
            LargeMessages.inResponsesOf(ShardWriteServiceGrpc.getReadChangesMethod());
    private static final Duration CALL_TIME = Duration.ofSeconds(30);

    /** Of one read, over all nodes. */
    private static final long MAX_BYTES = 4 << 20;

    /** A waiting reader notices a new index or a new primary after this time. It costs a call to each node. */
    private static final Duration WAIT_TIME = Duration.ofSeconds(1);

    /** Each holds a call to the data nodes. */
    private static final int MAX_WAITING_CLIENTS = 256;

    private final NodeClient client;
    private final FairShare waiting = new FairShare(() -> MAX_WAITING_CLIENTS);

    public ChangeFeed(NodeClient client) {
        this.client = client;
    }

    /**
     * Returns a result for each read, which may be a failure. Earlier shards of a node come first if its share is
     * full. The shares are rounded up, so the results may have more changes.
     *
     * @param maxChanges 0: only finds and checks the positions
     */
    public List<ShardChanges> read(ClusterState state, List<ShardRead> reads, int maxChanges, MemoryAccount memory) {
        Map<Node, List<ShardRead>> byNode = byNode(state, reads);
        Map<Node, ReadChangesRequest> requests = Maps.transformValues(
                byNode,
                own -> ReadChangesRequest.newBuilder()
                        .addAllShards(own)
                        .setMaxChanges(Math.ceilDiv(maxChanges, byNode.size()))
                        .setMaxBytes(Math.ceilDiv(MAX_BYTES, byNode.size()))
                        .setUser(CurrentUser.name())
                        .build());
        Map<ShardId, ShardChanges> results = new HashMap<>();
        client.callAll(requests, READ, CALL_TIME).forEach((node, outcome) -> {
            List<ShardRead> own = Objects.requireNonNull(byNode.get(node));
            for (int i = 0; i < own.size(); i++) {
                ShardChanges result =
                        switch (outcome) {
                            case NodeClient.Answered<ReadChangesResponse>(var response) -> response.getShards(i);
                            case NodeClient.Failed<ReadChangesResponse>(var failure) -> failed(failure);
                        };
                memory.add(2L * result.getSerializedSize(), "<changes>");
                results.put(own.get(i).getShard(), result);
            }
        });
        return reads.stream()
                .map(read -> Objects.requireNonNullElseGet(
                        results.get(read.getShard()),
                        () -> failed(new SearchException(
                                ErrorCode.UNAVAILABLE_SHARDS,
                                "primary shard is not active " + ShardKey.describe(read.getShard())))))
                .toList();
    }

    private static ShardChanges failed(SearchException failure) {
        return ShardChanges.newBuilder().setFailure(failure.toFailure()).build();
    }

    /** Refreshes all copies of the index, and returns the count of each shard. Fails unless all primaries answer. */
    public List<CountShardsResponse.Count> count(ClusterState state, IndexMetadata index) {
        List<ShardRead> all = IntStream.range(0, index.getNumberOfShards())
                .mapToObj(shard -> at(index, shard, ShardPosition.getDefaultInstance()))
                .toList();
        Map<Node, CountShardsRequest> requests = Maps.transformValues(
                byNode(state, all),
                own -> CountShardsRequest.newBuilder()
                        .addAllShards(Lists.transform(own, ShardRead::getShard))
                        .setStateVersion(state.version())
                        .build());
        Map<Integer, CountShardsResponse.Count> counts = new TreeMap<>();
        client.callAll(requests, ShardWriteServiceGrpc.getCountShardsMethod(), CALL_TIME)
                .forEach((node, outcome) -> Streams.forEachPair(
                        Objects.requireNonNull(requests.get(node)).getShardsList().stream()
                                .map(ShardId::getNumber),
                        outcome.orThrow().getShardsList().stream(),
                        counts::put));
        if (counts.size() < all.size()) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS, "a primary shard is not active [" + index.getName() + "]");
        }
        return List.copyOf(counts.values());
    }

    /**
     * Waits until a shard has an operation at its position, for a second at most. Returns false if none has one. It
     * needs no retained log.
     */
    public boolean await(ClusterState state, List<ShardRead> positions, Duration limit) {
        Duration wait = Comparators.min(limit, WAIT_TIME);
        Map<Node, AwaitChangesRequest> requests = Maps.transformValues(
                byNode(state, positions),
                own -> AwaitChangesRequest.newBuilder()
                        .addAllShards(own)
                        .setWaitMillis((int) wait.toMillis())
                        .build());
        if (requests.isEmpty()) {
            Uninterruptibles.sleepUninterruptibly(wait);
            return false;
        }
        return client.awaitChanges(requests, wait.plus(WAIT_TIME));
    }

    /** Like {@link #await}. Fails with status 429 if the user has its share of the waiting clients. */
    public boolean awaitForClient(ClusterState state, List<ShardRead> positions, Duration limit) {
        String user = CurrentUser.name();
        if (!waiting.tryAcquire(user, 1)) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "a coordinator lets [" + MAX_WAITING_CLIENTS + "] requests wait for changes"
                            + FairShare.describeShare(user));
        }
        try {
            return await(state, positions, limit);
        } finally {
            waiting.release(user, 1);
        }
    }

    private static Map<Node, List<ShardRead>> byNode(ClusterState state, List<ShardRead> reads) {
        Map<Node, List<ShardRead>> byNode = new LinkedHashMap<>();
        for (ShardRead read : reads) {
            state.primary(read.getShard().getIndexUuid(), read.getShard().getNumber())
                    .filter(ShardCopies::isActive)
                    .map(primary -> state.node(primary.getNodeId()))
                    .ifPresent(node ->
                            byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(read));
        }
        return byNode;
    }

    /** The read of a shard from a position. */
    public static ShardRead at(IndexMetadata index, int shard, ShardPosition position) {
        return ShardRead.newBuilder()
                .setShard(ShardKey.id(index, shard))
                .setPosition(position)
                .build();
    }

    /** Whether the shard has changes after those of the result. */
    public static boolean hasMore(ShardChanges result) {
        return result.getNextSeqNo()
                < Math.max(result.getEndSeqNo(), result.getStart().getDocumentsEnd());
    }
}
