package io.diagon.master.allocation;

import io.diagon.cluster.ClusterState;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ExplainAllocationRequest;
import io.diagon.protocol.cluster.ExplainAllocationResponse;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.RerouteResponse;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ShardRuleSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Assigns shard copies to nodes. A round has four phases: assign primaries, assign replicas of started primaries, move
 * copies that may not stay on their node, and balance. {@link AllocationDeciders} says which nodes are allowed;
 * {@link ShardBalancer} chooses among them.
 */
public final class Allocator {
    private final Supplier<String> allocationIds;
    private volatile Map<String, String> configured;

    /** @param configured settings from the masters' configuration; settings in the cluster state override them */
    public Allocator(Map<String, String> configured) {
        this(() -> UUID.randomUUID().toString(), configured);
    }

    public Allocator(Supplier<String> allocationIds, Map<String, String> configured) {
        this.allocationIds = allocationIds;
        this.configured = Map.copyOf(configured);
    }

    /** Replaces the settings from the masters' configuration. */
    public void configure(Map<String, String> next) {
        configured = Map.copyOf(next);
    }

    /** The settings from the masters' configuration. */
    public Map<String, String> configured() {
        return configured;
    }

    /** The new metadata and routing of one index. */
    public record Change(IndexMetadata index, IndexRouting routing) {
        /** The record of the index metadata, then the record of its routing. */
        public List<ClusterRecord> records() {
            return List.of(Decision.put(index), Decision.put(routing));
        }
    }

    /**
     * The records of an index that has lost copies. They also promote the replicas of lost primaries. After a separate
     * entry for that, the index would be red for a moment, and reads of its primaries would fail.
     *
     * @param before the metadata in the cluster state
     * @param index the metadata after the loss
     * @param shards all copies after the loss
     */
    public static List<ClusterRecord> afterLoss(IndexMetadata before, IndexMetadata index, List<ShardRouting> shards) {
        Change change =
                promotions(index, shards).orElseGet(() -> new Change(index, RoutingChanges.routing(index, shards)));
        return change.index().equals(before) ? List.of(Decision.put(change.routing())) : change.records();
    }

    private static Optional<Change> promotions(IndexMetadata index, List<ShardRouting> shards) {
        if (PrimaryShardAllocator.unassignedPrimaries(shards).isEmpty()) {
            return Optional.empty();
        }
        MutableIndexRouting routing = new MutableIndexRouting(index, shards, new ShardCounts(ClusterReports.NONE));
        PrimaryShardAllocator.promoteReplicas(routing);
        return routing.change();
    }

    /** Runs one round, and returns the changes by index. The caller commits them. */
    public List<Change> allocate(ClusterState state, ClusterReports reports, long nowMillis) {
        AllocationRound round = round(state, reports, nowMillis);
        PrimaryShardAllocator.run(round);
        ReplicaShardAllocator.run(round);
        ShardBalancer.moveShards(round);
        ShardBalancer.balance(round);
        return changes(round);
    }

    /**
     * Only assigns unassigned copies. Its time does not depend on the number of indices whose copies have all started,
     * unless a limit needs the primaries of all indices.
     */
    public List<Change> allocateUnassigned(ClusterState state, ClusterReports reports, long nowMillis) {
        Set<String> uuids = new TreeSet<>(state.table().recovering());
        if (state.nodesWith(NodeRole.DATA).stream().count() > 1) {
            uuids.addAll(state.table().lackingReplicas());
        }
        AllocationSettings settings = AllocationSettings.of(state, configured);
        List<IndexMetadata> indices = settings.get(ShardRuleSettings.PRIMARIES_PER_NODE) > 0
                ? state.allIndices()
                : uuids.stream()
                        .flatMap(uuid -> state.indexByUuid(uuid).stream())
                        .toList();
        AllocationRound round = AllocationRound.of(state, indices, reports, settings, allocationIds, nowMillis);
        PrimaryShardAllocator.run(round);
        ReplicaShardAllocator.run(round);
        return changes(round);
    }

    /** Runs the commands of the reroute API: all of them, or none. */
    public Rerouted reroute(ClusterState state, ClusterReports reports, RerouteCommand command, long nowMillis) {
        AllocationRound round = round(state, reports, nowMillis);
        List<RerouteResponse.Explanation> explanations = RerouteCommands.run(round, command);
        return new Rerouted(changes(round), explanations);
    }

    /** @param explanations one for each command if the request asks for them, else empty */
    public record Rerouted(List<Change> changes, List<RerouteResponse.Explanation> explanations) {}

    /** Answers the allocation explain API. Changes nothing. */
    public ExplainAllocationResponse explain(
            ClusterState state, ClusterReports reports, ExplainAllocationRequest request, long nowMillis) {
        return AllocationExplanation.of(round(state, reports, nowMillis), request);
    }

    private AllocationRound round(ClusterState state, ClusterReports reports, long nowMillis) {
        return AllocationRound.of(
                state, state.allIndices(), reports, AllocationSettings.of(state, configured), allocationIds, nowMillis);
    }

    private static List<Change> changes(AllocationRound round) {
        return round.indices().values().stream()
                .map(MutableIndexRouting::change)
                .flatMap(Optional::stream)
                .toList();
    }
}
