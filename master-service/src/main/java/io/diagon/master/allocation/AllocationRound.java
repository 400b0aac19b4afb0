package io.diagon.master.allocation;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.IndexSettings;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The input of one allocation round and the changes that the round has made so far.
 *
 * @param nodes the data nodes that have sent a report to this leader
 * @param indices by uuid, in the order of their turns
 * @param awarenessValues see {@link AwarenessDecider#values}
 */
record AllocationRound(
        ClusterState state,
        ClusterReports reports,
        AllocationSettings settings,
        List<Node> nodes,
        Map<String, MutableIndexRouting> indices,
        ShardCounts counts,
        Map<String, Integer> awarenessValues,
        Supplier<String> allocationIds,
        long nowMillis) {
    private static final Logger LOG = LoggerFactory.getLogger(AllocationRound.class);

    /** @param selected all indices, or at least those with recoveries */
    static AllocationRound of(
            ClusterState state,
            List<IndexMetadata> selected,
            ClusterReports reports,
            AllocationSettings settings,
            Supplier<String> allocationIds,
            long nowMillis) {
        List<Node> nodes = state.nodes().values().stream()
                .filter(node -> hasReported(reports, node))
                .toList();
        ShardCounts counts = new ShardCounts(reports);
        Map<String, MutableIndexRouting> indices = new LinkedHashMap<>();
        selected.stream()
                .sorted(order(state, selected))
                .forEach(index -> indices.put(
                        index.getUuid(), new MutableIndexRouting(index, state.shards(index.getUuid()), counts)));
        if (selected.size() < state.indices().size()) {
            counts.includeOthers(state.table().copiesByNode());
        }
        return new AllocationRound(
                state,
                reports,
                settings,
                nodes,
                indices,
                counts,
                AwarenessDecider.values(state, settings),
                allocationIds,
                nowMillis);
    }

    /**
     * Owners choose their priorities, so these order only their own indices. The owner with the fewest running
     * recoveries of replicas gets the free places. A hash of the state's version orders equal owners.
     */
    private static Comparator<IndexMetadata> order(ClusterState state, List<IndexMetadata> indices) {
        Map<String, Long> recoveries = indices.stream()
                .collect(Collectors.groupingBy(
                        IndexMetadata::getOwner,
                        Collectors.summingLong(index -> state.shards(index.getUuid()).stream()
                                .filter(copy ->
                                        copy.getState() == ShardRouting.State.INITIALIZING && !copy.getPrimary())
                                .count())));
        HashFunction hash = Hashing.murmur3_32_fixed(Long.hashCode(state.version()));
        return Comparator.comparing((IndexMetadata index) -> recoveries.getOrDefault(index.getOwner(), 0L))
                .thenComparingInt(
                        index -> hash.hashUnencodedChars(index.getOwner()).asInt())
                .thenComparingInt(index -> -IndexSettings.PRIORITY.in(index.getSettingsMap()));
    }

    private static boolean hasReported(ClusterReports reports, Node node) {
        return node.getRolesList().contains(NodeRole.DATA) && reports.disks().containsKey(node.getId());
    }

    /**
     * Runs a phase for each index. If it fails for an index, all changes of the round to that index are reverted, and
     * the other indices go on.
     */
    void forEachIndex(Consumer<MutableIndexRouting> phase) {
        for (MutableIndexRouting index : indices.values()) {
            if (index.reverted()) {
                continue;
            }
            try {
                phase.accept(index);
            } catch (RuntimeException failure) {
                LOG.error("allocation failed for index [{}]", index.metadata().getName(), failure);
                index.revert();
            }
        }
    }

    Optional<Node> node(String nodeId) {
        return Optional.ofNullable(state.node(nodeId)).filter(node -> hasReported(reports, node));
    }

    /** Whether the deciders let the copy stay on its node. A copy on a node without a report stays. */
    boolean canRemain(MutableIndexRouting index, ShardRouting copy) {
        return node(copy.getNodeId())
                .map(node -> AllocationDeciders.canRemain(this, index, copy, node) == Verdict.YES)
                .orElse(true);
    }

    /** The disk usage of the node after all its current recoveries have completed. */
    DiskUsage expectedDisk(String nodeId) {
        return reports.disk(nodeId).after(counts.incomingBytes(nodeId));
    }
}
