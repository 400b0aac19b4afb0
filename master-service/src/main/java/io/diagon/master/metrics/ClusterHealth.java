package io.diagon.master.metrics;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.upload.ShardUpload;
import java.util.List;

/**
 * Counts shards with missing copies, including those of closed indices.
 *
 * @param withoutPrimary shards whose primary is not active, or lacks a blob
 * @param underReplicated shards with fewer active in-sync copies than the index is configured to have
 * @param incomplete shards with an unassigned or initializing copy, or with blobs in doubt
 * @param atRisk shards whose active in-sync copies are all on nodes that are shutting down
 */
record ClusterHealth(int withoutPrimary, int underReplicated, int incomplete, int atRisk) {
    static ClusterHealth of(ClusterState state) {
        ClusterHealth all = new ClusterHealth(0, 0, 0, 0);
        for (IndexMetadata index : state.indices().values()) {
            List<ShardRouting> copies = state.shards(index.getUuid());
            for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
                all = all.plus(of(state, index, copies, shard));
            }
        }
        return all;
    }

    private static ClusterHealth of(ClusterState state, IndexMetadata index, List<ShardRouting> copies, int shard) {
        List<String> inSync = ShardCopies.inSyncIds(index, shard);
        boolean primary = false;
        ShardUpload upload = Uploads.of(index, shard);
        boolean incomplete = upload.hasCheck();
        int activeInSync = 0;
        int onStayingNodes = 0;
        for (ShardRouting copy : copies) {
            if (copy.getShard() != shard) {
                continue;
            }
            boolean active = ShardCopies.isActive(copy);
            primary |= (active || Uploads.isFailingOver(state, index, copy, System.currentTimeMillis()))
                    && copy.getPrimary()
                    && !upload.getCheck().getUnreadable();
            incomplete |= !active && !ShardCopies.isRelocationTarget(copy);
            if (active && inSync.contains(copy.getAllocationId())) {
                activeInSync++;
                Node node = state.node(copy.getNodeId());
                onStayingNodes += node != null && !node.getLeaving() ? 1 : 0;
            }
        }
        return new ClusterHealth(
                primary ? 0 : 1,
                activeInSync < Uploads.replicas(index, shard) + 1 ? 1 : 0,
                incomplete ? 1 : 0,
                activeInSync > 0 && onStayingNodes == 0 ? 1 : 0);
    }

    private ClusterHealth plus(ClusterHealth other) {
        return new ClusterHealth(
                withoutPrimary + other.withoutPrimary,
                underReplicated + other.underReplicated,
                incomplete + other.incomplete,
                atRisk + other.atRisk);
    }

    /** The status of the cluster health API: 0 green, 1 yellow, 2 red. */
    int status() {
        if (withoutPrimary > 0) {
            return 2;
        }
        return incomplete > 0 ? 1 : 0;
    }
}
