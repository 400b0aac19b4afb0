package io.diagon.master.discovery;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.ShardCopies;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.RoutingChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.record.ClusterNamed;
import io.diagon.protocol.record.ClusterRecord;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides the changes of the cluster state when nodes join or leave. The record of a node follows those of its copies.
 * So the next leader repeats a decision of which only a part took effect.
 */
public final class Membership {
    private static final int SECRET_BYTES = 32;

    private Membership() {}

    /** A node joins. If its process has restarted, its copies are unassigned, so that they recover from its disk. */
    public static Decision joined(ClusterState state, Node node, long nowMillis) {
        FeatureLevels.requireSupported(node, state.featureLevel(), "the cluster");
        Node known = state.nodes().get(node.getId());
        if (known != null && known.getEphemeralId().equals(node.getEphemeralId())) {
            Node same = node.toBuilder()
                    .setJoinedMillis(known.getJoinedMillis())
                    .setLeaving(known.getLeaving())
                    .setDraining(known.getDraining())
                    .build();
            return same.equals(known) ? Decision.NOTHING : Decision.of(Decision.put(same));
        }
        List<ClusterRecord> records = new ArrayList<>();
        state.nodes().values().stream()
                .filter(other -> replacesCoordinator(node, other))
                .forEach(other -> records.add(removal(other)));
        if (known != null) {
            records.addAll(unassign(state, node.getId(), ShardCopies.NODE_RESTARTED, false, nowMillis));
        }
        records.add(Decision.put(node.toBuilder().setJoinedMillis(nowMillis).build()));
        return new Decision(records, true);
    }

    /**
     * A node sends no heartbeats any more. Its copies stay in the in-sync sets, since primaries may still replicate to
     * them.
     */
    public static Decision left(ClusterState state, String nodeId, long nowMillis) {
        if (!state.nodes().containsKey(nodeId)) {
            return Decision.NOTHING;
        }
        return remove(state, nodeId, false, nowMillis);
    }

    /**
     * The process of a node has stopped. Its copies leave the in-sync sets of shards that have another active in-sync
     * copy.
     */
    static Decision stopped(ClusterState state, String nodeId, long nowMillis) {
        return remove(state, nodeId, true, nowMillis);
    }

    private static Decision remove(ClusterState state, String nodeId, boolean removeInSync, long nowMillis) {
        List<ClusterRecord> records =
                new ArrayList<>(unassign(state, nodeId, ShardCopies.NODE_LEFT, removeInSync, nowMillis));
        records.add(ClusterRecord.newBuilder().setNodeRemoved(nodeId).build());
        return new Decision(records, true);
    }

    /** A coordinator gets a new id with every start. It replaces the coordinator that had its address. */
    private static boolean replacesCoordinator(Node node, Node other) {
        return isCoordinator(node)
                && isCoordinator(other)
                && !other.getId().equals(node.getId())
                && other.getHost().equals(node.getHost())
                && other.getHttpPort() == node.getHttpPort();
    }

    private static boolean isCoordinator(Node node) {
        return node.getRolesList().contains(NodeRole.COORDINATOR);
    }

    private static ClusterRecord removal(Node node) {
        return ClusterRecord.newBuilder().setNodeRemoved(node.getId()).build();
    }

    /**
     * Updates the masters in the state: adds new ones and new addresses, and removes those that do not answer.
     *
     * @param answering the masters that answer, including the leader
     */
    public static Decision updateMasters(ClusterState state, List<Node> answering, long nowMillis) {
        Set<String> ids = answering.stream().map(Node::getId).collect(Collectors.toSet());
        List<ClusterRecord> records = new ArrayList<>();
        state.nodes().values().stream()
                .filter(node -> isMaster(node) && !ids.contains(node.getId()))
                .forEach(node -> records.add(removal(node)));
        answering.stream()
                .filter(node -> isNewAddress(node, state.nodes().get(node.getId())))
                .forEach(node -> records.add(
                        Decision.put(node.toBuilder().setJoinedMillis(nowMillis).build())));
        return new Decision(records);
    }

    private static boolean isNewAddress(Node node, @Nullable Node known) {
        return known == null || !known.getHost().equals(node.getHost());
    }

    /** Records the new leader. The first leader of a cluster also creates its uuid and secret. */
    public static Decision elected(ClusterState state, Node master, String clusterName, long nowMillis) {
        List<ClusterRecord> records = new ArrayList<>();
        if (state.clusterUuid().isEmpty() || state.secret().isEmpty()) {
            records.add(clusterIdentity(state, clusterName));
        }
        if (Incarnations.isRecorded(state)) {
            records.add(ClusterRecord.newBuilder().setElectionMillis(nowMillis).build());
        }
        records.add(Decision.put(master.toBuilder().setJoinedMillis(nowMillis).build()));
        if (!state.masterNodeId().equals(master.getId())) {
            records.add(
                    ClusterRecord.newBuilder().setMasterElected(master.getId()).build());
        }
        return new Decision(records);
    }

    /** A cluster that an older version created without a secret keeps its name and uuid. */
    private static ClusterRecord clusterIdentity(ClusterState state, String clusterName) {

        boolean isNew = state.clusterUuid().isEmpty();
        return ClusterRecord.newBuilder()
                .setClusterNamed(ClusterNamed.newBuilder()
                        .setName(isNew ? clusterName : state.clusterName())
                        .setUuid(isNew ? UUID.randomUUID().toString() : state.clusterUuid())
                        .setSecret(newSecret()))
                .build();
    }

    static ByteString newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return ByteString.copyFrom(secret);
    }

    /** Masters send no heartbeats. Raft knows which of them answer. */
    public static boolean isMaster(Node node) {
        return node.getRolesList().contains(NodeRole.MASTER);
    }

    private static List<ClusterRecord> unassign(
            ClusterState state, String nodeId, String reason, boolean removeInSync, long nowMillis) {
        List<ClusterRecord> records = new ArrayList<>();
        for (IndexMetadata index : state.allIndices()) {
            List<ShardRouting> shards = state.shards(index.getUuid());
            List<ShardRouting> onNode = shards.stream()
                    .filter(shard -> shard.getNodeId().equals(nodeId))
                    .toList();
            if (onNode.isEmpty()) {
                continue;
            }
            IndexMetadata.Builder inSync = index.toBuilder();
            for (ShardRouting copy : onNode) {
                if (removeInSync && hasOtherActiveCopy(index, shards, copy)) {
                    inSync.setInSync(
                            copy.getShard(),
                            RoutingChanges.removeInSync(inSync.getInSync(copy.getShard()), copy.getAllocationId()));
                }
                shards = RoutingChanges.removeCopy(
                        shards,
                        copy,
                        lost -> RoutingChanges.unassign(lost, reason, "node [" + nodeId + "]", nowMillis));
            }
            records.addAll(Allocator.afterLoss(index, inSync.build(), shards));
        }
        return records;
    }

    private static boolean hasOtherActiveCopy(IndexMetadata index, List<ShardRouting> shards, ShardRouting copy) {
        return shards.stream()
                .anyMatch(other -> other.getShard() == copy.getShard()
                        && !other.getNodeId().equals(copy.getNodeId())
                        && ShardCopies.isActive(other)
                        && ShardCopies.isInSync(index, other));
    }
}
