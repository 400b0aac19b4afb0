package io.diagon.master.discovery;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeShutdownCommand;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a data node may shut down now, or must wait. Commands are decided one at a time. So if all nodes with
 * copies of a shard ask at once, at least one of them must stay.
 */
public final class ShutdownDecider {
    private ShutdownDecider() {}

    /** Fails with {@code UNAVAILABLE_SHARDS} if the node must wait. An unknown node may stop, but not drain. */
    public static Decision decide(ClusterState state, NodeShutdownCommand command, long nowMillis) {
        Node node = state.nodes().get(command.getNodeId());
        if (node == null || !node.getEphemeralId().equals(command.getEphemeralId())) {
            if (command.getDrain()) {
                throw rejected("node is not known, so its shards are not known either [" + command.getNodeId() + "]");
            }
            return Decision.NOTHING;
        }
        if (command.getDrain()) {
            return command.getGone() ? finishDrain(state, node, nowMillis) : startDrain(node);
        }
        return command.getGone() ? Membership.stopped(state, node.getId(), nowMillis) : startShutdown(state, node);
    }

    private static Decision startShutdown(ClusterState state, Node node) {
        if (node.getLeaving()) {
            return Decision.NOTHING;
        }
        boolean isLastNode = !node.getSearchOnly()
                && state.dataNodes(false).stream().allMatch(other -> other.equals(node) || other.getLeaving());
        for (IndexMetadata index : state.allIndices()) {
            if (index.getNumberOfReplicas() == 0 || state.table().unlisted().containsKey(index.getUuid())) {
                continue;
            }
            for (ShardRouting copy : state.shards(index.getUuid())) {

                boolean isIdle = Uploads.isIdle(index, copy.getShard());
                if (isLastNode
                        && isIdle
                        && copy.getPrimary()
                        && copy.getFailedAllocations() == 0
                        && isReplicaExpected(state, index, copy)) {
                    throw rejected("no other node can take an idle shard", node, index, copy);
                }
                if (isIdle || !copy.getNodeId().equals(node.getId()) || !canServe(index, copy)) {
                    continue;
                }
                if (isLastCopy(state, index, copy) && isReplicaExpected(state, index, copy)) {
                    throw rejected("node has the last started copy of a shard", node, index, copy);
                }
                if (isOtherCopyMissing(state, index, copy)) {
                    throw rejected("another copy of a shard is not started yet", node, index, copy);
                }
            }
        }
        return Decision.of(Decision.put(node.toBuilder().setLeaving(true).build()));
    }

    private static Decision startDrain(Node node) {
        return node.getDraining()
                ? Decision.NOTHING
                : Decision.of(Decision.put(node.toBuilder().setDraining(true).build()));
    }

    private static Decision finishDrain(ClusterState state, Node node, long nowMillis) {
        for (IndexMetadata index : state.allIndices()) {
            Optional<ShardRouting> left = state.shards(index.getUuid()).stream()
                    .filter(copy -> copy.getNodeId().equals(node.getId())
                            || (copy.getLastNodeId().equals(node.getId()) && needsFiles(state, index, copy)))
                    .findFirst();
            if (left.isPresent()) {
                throw rejected("node still has a copy of a shard", node, index, left.get());
            }
        }
        return Membership.stopped(state, node.getId(), nowMillis);
    }

    /** Whether the files of an unassigned copy may be the last ones of its shard. */
    private static boolean needsFiles(ClusterState state, IndexMetadata index, ShardRouting copy) {
        return !copy.getSearchOnly()
                && !ShardCopies.inSyncIds(index, copy.getShard()).isEmpty()
                && state.primary(index.getUuid(), copy.getShard())
                        .filter(ShardCopies::isActive)
                        .isEmpty();
    }

    private static boolean isLastCopy(ClusterState state, IndexMetadata index, ShardRouting copy) {
        return state.copies(index.getUuid(), copy.getShard())
                .noneMatch(other -> !other.getNodeId().equals(copy.getNodeId())
                        && canServe(index, other)
                        && isStaying(state.node(other.getNodeId())));
    }

    /**
     * Whether another copy of the shard is on a node that is shutting down, or has not started again since. Only one
     * copy may be missing at a time.
     */
    private static boolean isOtherCopyMissing(ClusterState state, IndexMetadata index, ShardRouting copy) {
        return state.copies(index.getUuid(), copy.getShard())
                .filter(other ->
                        !other.getSearchOnly() && !other.getAllocationId().equals(copy.getAllocationId()))
                .anyMatch(other -> switch (other.getState()) {
                    case UNASSIGNED -> !other.getLastNodeId().isEmpty();
                    case INITIALIZING -> !ShardCopies.isRelocationTarget(other);
                    default -> !isStaying(state.node(other.getNodeId()));
                });
    }

    private static boolean isStaying(@Nullable Node node) {
        return node != null && !node.getLeaving();
    }

    /** Only an active in-sync copy can serve the shard alone. */
    private static boolean canServe(IndexMetadata index, ShardRouting copy) {
        return ShardCopies.isActive(copy) && ShardCopies.isInSync(index, copy);
    }

    /**
     * Whether a replica can start on another node. A single data node must not wait for replicas that were never
     * assigned.
     */
    private static boolean isReplicaExpected(ClusterState state, IndexMetadata index, ShardRouting copy) {
        boolean otherNodes = state.nodes().values().stream()
                .anyMatch(node -> NewIncarnation.hasDisk(node) && !node.getId().equals(copy.getNodeId()));
        return otherNodes
                || state.copies(index.getUuid(), copy.getShard())
                        .anyMatch(other ->
                                !other.getSearchOnly() && !other.getLastNodeId().isEmpty());
    }

    private static SearchException rejected(String reason) {
        return new SearchException(ErrorCode.UNAVAILABLE_SHARDS, reason);
    }

    private static SearchException rejected(String reason, Node node, IndexMetadata index, ShardRouting copy) {
        return rejected(reason + " [" + node.getName() + "] [" + index.getName() + "][" + copy.getShard() + "]");
    }
}
