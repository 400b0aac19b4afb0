package io.diagon.master.allocation;

import io.diagon.cluster.ShardKey;
import io.diagon.protocol.cluster.LocalShard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The last reports of the data nodes in the cluster.
 *
 * @param disks by node id; a node without an entry has sent no report yet
 * @param copies by allocation id: the copies on the nodes' disks, without failed ones
 * @param allocationIds the inverse of {@code copies}, with the failed ones
 * @param sizes bytes of the largest copy of each shard
 * @param loads of each shard: its bytes and its write rate, each as a multiple of the average, added up
 * @param nodeLoads by node id: the sum of the loads of its open copies
 * @param oldDefinitionBytes by owner: the most that one node holds of {@link io.diagon.cluster.OldDefinitions}
 */
public record ClusterReports(
        Map<String, DiskUsage> disks,
        Map<String, ClusterReports.CopyOnDisk> copies,
        Map<ClusterReports.CopyOnDisk, String> allocationIds,
        Map<ShardKey, Long> sizes,
        Map<ShardKey, Double> loads,
        Map<String, Double> nodeLoads,
        Map<String, Long> oldDefinitionBytes) {
    /** Before any node has reported. */
    public static final ClusterReports NONE = new Builder().build(new WriteRates(), 0);

    /** The averages count as at least this much, so that small and quiet shards are balanced by their number. */
    private static final double MIN_AVERAGE_BYTES = 1 << 30;

    private static final double MIN_AVERAGE_RATE = 500;

    public record CopyOnDisk(ShardKey shard, String nodeId) {}

    long size(String indexUuid, int number) {
        return sizes.getOrDefault(new ShardKey(indexUuid, number), 0L);
    }

    double load(String indexUuid, int number) {
        return loads.getOrDefault(new ShardKey(indexUuid, number), 0.0);
    }

    DiskUsage disk(String nodeId) {
        return disks.getOrDefault(nodeId, DiskUsage.UNKNOWN);
    }

    Optional<String> nodeOf(String allocationId) {
        return Optional.ofNullable(copies.get(allocationId)).map(CopyOnDisk::nodeId);
    }

    /** The allocation id of the copy of the shard on the node's disk. */
    Optional<String> allocationId(String indexUuid, int number, String nodeId) {
        return Optional.ofNullable(allocationIds.get(new CopyOnDisk(new ShardKey(indexUuid, number), nodeId)));
    }

    public static final class Builder {
        private final Map<String, DiskUsage> disks = new HashMap<>();
        private final Map<String, CopyOnDisk> copies = new HashMap<>();
        private final Map<CopyOnDisk, String> allocationIds = new HashMap<>();
        private final Map<ShardKey, Long> sizes = new HashMap<>();
        private final Map<ShardKey, Long> maxSeqNos = new HashMap<>();
        private final List<CopyOnDisk> started = new ArrayList<>();
        private final Map<String, Long> oldDefinitionBytes = new HashMap<>();

        /** Adds what nodes of any role hold, by owner. */
        public void addOldDefinitions(Map<String, Long> bytes) {
            oldDefinitionBytes.putAll(bytes);
        }

        /** Adds the report of one node. Only started copies count for the highest sequence numbers. */
        public void add(String nodeId, DiskUsage disk, Iterable<LocalShard> shards) {
            disks.put(nodeId, disk);
            for (LocalShard shard : shards) {
                ShardKey key = ShardKey.of(shard.getShard());
                if (!shard.getAllocationId().isEmpty()) {
                    CopyOnDisk copy = new CopyOnDisk(key, nodeId);
                    if (!shard.getState().equals("FAILED")) {
                        copies.put(shard.getAllocationId(), copy);
                    }
                    allocationIds.put(copy, shard.getAllocationId());
                }
                sizes.merge(key, shard.getStoreBytes(), Math::max);
                if (shard.getState().equals("STARTED")) {
                    maxSeqNos.merge(key, shard.getMaxSeqNo(), Math::max);
                    started.add(new CopyOnDisk(key, nodeId));
                }
            }
        }

        /** The reports take over the maps, which have an entry for each shard. */
        public ClusterReports build(WriteRates writes, long nowNanos) {
            Map<ShardKey, Double> loads = new HashMap<>();
            addShares(sizes, MIN_AVERAGE_BYTES, loads);
            addShares(writes.update(maxSeqNos, nowNanos), MIN_AVERAGE_RATE, loads);
            Map<String, Double> nodeLoads = new HashMap<>();
            started.forEach(copy -> nodeLoads.merge(copy.nodeId(), loads.getOrDefault(copy.shard(), 0.0), Double::sum));
            return new ClusterReports(disks, copies, allocationIds, sizes, loads, nodeLoads, oldDefinitionBytes);
        }

        private static void addShares(
                Map<ShardKey, ? extends Number> values, double minAverage, Map<ShardKey, Double> loads) {
            double average = Math.max(
                    minAverage,
                    values.values().stream()
                            .mapToDouble(Number::doubleValue)
                            .average()
                            .orElse(0));
            values.forEach((shard, value) -> loads.merge(shard, value.doubleValue() / average, Double::sum));
        }
    }
}
