package io.diagon.master.allocation;

import io.diagon.cluster.ShardKey;
import io.diagon.protocol.cluster.LocalShard;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last reports of the data nodes in the cluster.
 *
 * @param disks by node id; a node without an entry has sent no report yet
 * @param copies by allocation id: the copies on the nodes' disks, without failed ones
 * @param allocationIds the inverse of {@code copies}, with the failed ones
 * @param sizes bytes of the largest copy of each shard
 */
public record ClusterReports(
        Map<String, DiskUsage> disks,
        Map<String, ClusterReports.CopyOnDisk> copies,
        Map<ClusterReports.CopyOnDisk, String> allocationIds,
        Map<ShardKey, Long> sizes) {

    public record CopyOnDisk(ShardKey shard, String nodeId) {}

    long size(String indexUuid, int number) {
        return sizes.getOrDefault(new ShardKey(indexUuid, number), 0L);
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
            }
        }

        /** The reports take over the maps, which have an entry for each shard. */
        public ClusterReports build() {
            return new ClusterReports(disks, copies, allocationIds, sizes);
        }
    }
}
