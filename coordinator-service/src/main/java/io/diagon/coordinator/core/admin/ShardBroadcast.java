package io.diagon.coordinator.core.admin;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.AwaitMappingsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.protocol.shard.ShardsResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to every copy of every shard of some indices, such as a refresh, with one call to each node. If
 * copies move or start meanwhile, it sends the request to the new copies too. Copies that no longer exist do not count
 * as failures.
 */
public final class ShardBroadcast {
    private static final int MAX_ROUNDS = 4;
    /** One node may get a cluster state so much later than another one. */
    private static final Duration STATE_DELAY = Duration.ofSeconds(1);

    private static final Duration MAPPING_TIMEOUT = Duration.ofSeconds(30);

    private final NodeClient client;
    private final ClusterStateWatcher watcher;

    public ShardBroadcast(NodeClient client, ClusterStateWatcher watcher) {
        this.client = client;
        this.watcher = watcher;
    }

    /**
     * @param total the number of copies that the indices should have
     * @param reloadedAnalyzers by the name of the index
     */
    public record Result(
            int total, int successful, List<ShardFailure> failures, Map<String, Set<String>> reloadedAnalyzers) {
        public Result(int total, int successful, List<ShardFailure> failures) {
            this(total, successful, failures, Map.of());
        }
    }

    /** The copies that get a request. */
    public enum Copies {
        PRIMARIES,
        ACTIVE,
        /** Also those that recover. */
        ASSIGNED;

        private boolean includes(ShardRouting copy) {
            return this == ASSIGNED || (ShardCopies.isActive(copy) && (this == ACTIVE || copy.getPrimary()));
        }
    }

    private static boolean isCopyGone(ShardFailure failure) {
        return switch (failure.code()) {
            case SHARD_NOT_FOUND, NODE_NOT_CONNECTED, CIRCUIT_OPEN -> true;
            default -> false;
        };
    }

    /** The copies that have answered, by shard and node id. */
    private static final class Answers {
        private final Set<Map.Entry<ShardId, String>> successful = new HashSet<>();
        private final Map<Map.Entry<ShardId, String>, ShardFailure> failures = new LinkedHashMap<>();
        private final Map<String, Set<String>> reloadedAnalyzers = new TreeMap<>();
        private final RemovedReplicas removed = new RemovedReplicas();

        void add(ShardsResponse.ShardResult result, Node node) {
            add(result.getShard(), node, result.hasFailure() ? result.getFailure() : null);
            for (String analyzer : result.getReloadedAnalyzersList()) {
                reloadedAnalyzers
                        .computeIfAbsent(result.getShard().getIndexName(), _ -> new TreeSet<>())
                        .add(analyzer);
            }
        }

        /** @param failure null if the copy succeeded */
        void add(ShardId shard, Node node, @Nullable Failure failure) {
            Map.Entry<ShardId, String> copy = Map.entry(shard, node.getId());
            if (failure == null) {
                successful.add(copy);
                failures.remove(copy);
            } else {
                failures.put(copy, new ShardFailure(shard, node.getId(), failure));
            }
        }

        /** Returns whether a copy is no longer on its node. The cluster state is then out of date. */
        boolean hasMissingCopies() {
            return failures.values().stream().anyMatch(ShardBroadcast::isCopyGone);
        }

        /** Returns whether the request must be sent to the copy, again or for the first time. */
        boolean isPending(ShardId shard, Node node) {
            Map.Entry<ShardId, String> copy = Map.entry(shard, node.getId());
            ShardFailure failure = failures.get(copy);
            return failure == null ? !successful.contains(copy) : isCopyGone(failure);
        }
    }

    /** Creates a request of the current user for the shards of a node. */
    public static ShardsRequest request(List<ShardId> shards) {
        return ShardsRequest.newBuilder()
                .addAllShards(shards)
                .setUser(CurrentUser.name())
                .build();
    }

    /**
     * Waits until the active copies of the indices have the mappings, analyzers, settings and aliases of this
     * state, so that the next request uses them. Returns false if a copy is late.
     */
    public boolean awaitMappings(ClusterState state, List<IndexMetadata> indices) {
        Map<String, Long> versions = new HashMap<>();
        List<IndexMetadata> current = indices.stream()
                .flatMap(index -> state.indexByUuid(index.getUuid()).stream())
                .toList();
        current.forEach(
                index -> versions.put(index.getUuid(), index.getMapping().getVersion()));
        Map<String, Long> revisions = new HashMap<>();
        if (state.featureLevel() >= FeatureLevels.VERSION_1_1) {
            current.forEach(index -> revisions.put(index.getUuid(), IndexRevision.of(index)));
        }
        Function<List<ShardId>, AwaitMappingsRequest> request = shards -> AwaitMappingsRequest.newBuilder()
                .addAllShards(shards)
                .putAllVersions(versions)
                .putAllRevisions(revisions)
                .build();
        return run(
                        state,
                        current,
                        Copies.ACTIVE,
                        request,
                        ShardAdminServiceGrpc.getAwaitMappingsMethod(),
                        MAPPING_TIMEOUT)
                .failures()
                .stream()
                .allMatch(ShardBroadcast::isCopyGone);
    }

    /** @param request creates the request to a node from the shards that it holds */
    public <Q> Result run(
            ClusterState state,
            List<IndexMetadata> indices,
            Copies copies,
            Function<List<ShardId>, Q> request,
            MethodDescriptor<Q, ShardsResponse> method,
            Duration timeout) {
        Answers answers = new Answers();
        ClusterState newest = watcher.awaitFailovers(state, indices);
        Map<Node, List<ShardId>> pending = shardsByNode(newest, indices, copies);
        for (int round = 0; round < MAX_ROUNDS && !pending.isEmpty(); round++) {
            if (round > 1 && copies == Copies.ASSIGNED) {
                LockSupport.parkNanos(STATE_DELAY.toNanos()); // a node has not heard of its new copy yet
            }
            send(newest, pending, request, method, timeout, answers);
            newest =
                    watcher.awaitFailovers(answers.hasMissingCopies() ? watcher.refresh() : watcher.current(), indices);
            pending = shardsByNode(newest, indices, copies);
            pending.forEach((node, shards) -> shards.removeIf(shard -> !answers.isPending(shard, node)));
            pending.values().removeIf(List::isEmpty);
        }
        if (watcher.awaitState(next -> answers.removed.failures(next).isEmpty(), STATE_DELAY)
                .isEmpty()) {
            answers.removed
                    .failures(watcher.current())
                    .forEach(failure -> answers.failures.put(Map.entry(failure.shard(), failure.nodeId()), failure));
        }
        Set<ShardFailure> present = new HashSet<>();
        pending.forEach((node, shards) ->
                shards.forEach(shard -> present.add(answers.failures.get(Map.entry(shard, node.getId())))));
        List<ShardFailure> failures = answers.failures.values().stream()
                .filter(failure -> !isCopyGone(failure) || present.contains(failure))
                .toList();
        int total = 0;
        for (IndexMetadata index : indices) {
            total += copies == Copies.PRIMARIES
                    ? index.getNumberOfShards()
                    : ShardCopies.expected(newest, index.getUuid()).size();
        }
        return new Result(
                total,
                Math.clamp(total - failures.size(), 0, answers.successful.size()),
                failures,
                answers.reloadedAnalyzers);
    }

    private <Q> void send(
            ClusterState state,
            Map<Node, List<ShardId>> pending,
            Function<List<ShardId>, Q> request,
            MethodDescriptor<Q, ShardsResponse> method,
            Duration timeout,
            Answers answers) {
        Map<Node, Q> requests = new LinkedHashMap<>();
        pending.forEach((node, shards) -> requests.put(node, request.apply(shards)));
        client.callAll(requests, method, timeout).forEach((node, outcome) -> {
            switch (outcome) {
                case NodeClient.Failed<ShardsResponse>(SearchException failure) ->
                    pending.getOrDefault(node, List.of())
                            .forEach(shard -> answers.add(shard, node, failure.toFailure()));
                case NodeClient.Answered<ShardsResponse>(ShardsResponse answer) -> {
                    answers.removed.add(state, node, answer);
                    answer.getShardsList().forEach(shard -> answers.add(shard, node));
                }
            }
        });
    }

    /** Groups the copies by their node. */
    static Map<Node, List<ShardId>> shardsByNode(ClusterState state, List<IndexMetadata> indices, Copies copies) {
        Map<Node, List<ShardId>> byNode = new LinkedHashMap<>();
        for (IndexMetadata index : indices) {
            for (ShardRouting copy : state.shards(index.getUuid())) {
                Node node = state.node(copy.getNodeId());
                if (node != null && copies.includes(copy)) {
                    byNode.computeIfAbsent(node, key -> new ArrayList<>()).add(ShardKey.id(index, copy.getShard()));
                }
            }
        }
        return byNode;
    }
}
