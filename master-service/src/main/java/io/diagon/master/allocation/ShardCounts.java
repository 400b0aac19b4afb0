package io.diagon.master.allocation;

import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.HashMap;
import java.util.Map;

/** Counts the copies on each node, and their loads. A relocating copy counts on its target node. */
final class ShardCounts {
    private final Map<String, Integer> byNode = new HashMap<>();
    private final Map<String, Map<String, Integer>> byNodeAndIndex = new HashMap<>();
    private final Map<String, Integer> primariesByNode = new HashMap<>();
    private final Map<String, Integer> incomingRecoveries = new HashMap<>();
    private final Map<String, Double> loadByNode = new HashMap<>();
    private final ClusterReports reports;
    private final Map<String, Long> incomingBytes = new HashMap<>();
    /** The number of replicas that recover from the primary of each shard. */
    private final Map<ShardKey, Integer> recoveries = new HashMap<>();

    private final Map<ShardKey, String> primaryNodes = new HashMap<>();
    private int inactivePrimaries;
    private int inactiveCopies;
    private int relocations;

    ShardCounts(ClusterReports reports) {
        this.reports = reports;
    }

    void add(String indexUuid, ShardRouting copy) {
        count(indexUuid, copy, 1);
    }

    void remove(String indexUuid, ShardRouting copy) {
        count(indexUuid, copy, -1);
    }

    private void count(String indexUuid, ShardRouting copy, int by) {
        String node = copy.getNodeId();
        if (!ShardCopies.isActive(copy) && !ShardCopies.isRelocationTarget(copy)) {
            inactiveCopies += by;
            inactivePrimaries += copy.getPrimary() ? by : 0;
        }
        relocations += copy.getState() == ShardRouting.State.RELOCATING ? by : 0;
        if (node.isEmpty()) {
            return;
        }
        if (copy.getState() != ShardRouting.State.RELOCATING) {
            byNode.merge(node, by, Integer::sum);
            byNodeAndIndex.computeIfAbsent(node, key -> new HashMap<>()).merge(indexUuid, by, Integer::sum);
            loadByNode.merge(node, by * reports.load(indexUuid, copy.getShard()), Double::sum);
        }
        if (copy.getPrimary()) {
            primariesByNode.merge(finalNode(copy), by, Integer::sum);
        }
        ShardKey shard = new ShardKey(indexUuid, copy.getShard());
        if (copy.getPrimary() && by > 0) {
            primaryNodes.put(shard, node);
        }
        if (!copy.getPrimary() && !copy.getSearchOnly() && copy.getState() == ShardRouting.State.INITIALIZING) {
            incomingRecoveries.merge(node, by, Integer::sum);
            incomingBytes.merge(node, by * reports.size(indexUuid, copy.getShard()), Long::sum);
            recoveries.merge(shard, by, Integer::sum);
        }
    }

    /** The node of the copy after its relocation. */
    static String finalNode(ShardRouting copy) {
        return copy.getState() == ShardRouting.State.RELOCATING ? copy.getRelocatingNodeId() : copy.getNodeId();
    }

    /** Only of the indices that were added. */
    int primariesOn(String node) {
        return primariesByNode.getOrDefault(node, 0);
    }

    /** Also counts the copies of the indices that were not added. They are on their nodes already. */
    void includeOthers(Map<String, Integer> allByNode) {
        byNode.putAll(allByNode);
        loadByNode.putAll(reports.nodeLoads());
    }

    /** The number of copies that the node recovers from primaries on other nodes. */
    int incomingRecoveries(String node) {
        return incomingRecoveries.getOrDefault(node, 0);
    }

    /** The number of replicas that recover from primaries on the node. */
    int outgoingRecoveries(String node) {
        return recoveries.entrySet().stream()
                .filter(shard -> node.equals(primaryNodes.get(shard.getKey())))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    long incomingBytes(String node) {
        return incomingBytes.getOrDefault(node, 0L);
    }

    int inactivePrimaries() {
        return inactivePrimaries;
    }

    int inactiveCopies() {
        return inactiveCopies;
    }

    int relocations() {
        return relocations;
    }

    double load(String node) {
        return loadByNode.getOrDefault(node, 0.0);
    }

    int onNode(String node) {
        return byNode.getOrDefault(node, 0);
    }

    int onNode(String node, String indexUuid) {
        return byNodeAndIndex.getOrDefault(node, Map.of()).getOrDefault(indexUuid, 0);
    }
}
