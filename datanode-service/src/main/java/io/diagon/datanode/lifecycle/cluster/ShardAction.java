package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;

/** A step that brings a local shard to what the cluster state asks for. */
public sealed interface ShardAction {
    ShardKey key();

    /**
     * Opens a shard that is assigned to this node.
     *
     * @param salvage whether an operator accepts the loss of the damaged parts of the copy
     */
    record Open(ShardId shard, IndexMetadata index, ShardAssignment assignment, boolean createEmpty, boolean salvage)
            implements ShardAction {
        @Override
        public ShardKey key() {
            return ShardKey.of(shard);
        }
    }

    /** Updates the mapping, the settings and the assignment of an open shard. */
    record Update(ShardId shard, IndexMetadata index, ShardAssignment assignment) implements ShardAction {
        @Override
        public ShardKey key() {
            return ShardKey.of(shard);
        }
    }

    /** Tells the master that a copy has started. */
    record ReportStarted(ShardId shard, ShardAssignment assignment) implements ShardAction {
        @Override
        public ShardKey key() {
            return ShardKey.of(shard);
        }
    }

    /** Tells the master that a primary was reopened and needs a new term. */
    record ReportReopened(ShardId shard, ShardAssignment assignment) implements ShardAction {
        @Override
        public ShardKey key() {
            return ShardKey.of(shard);
        }
    }

    /**
     * Closes a shard that is not assigned to this node any more. Its files stay.
     *
     * @param served whether other nodes serve the shard; it stays open for a while then, for coordinators that do not
     *     know the new state yet
     */
    record Close(ShardKey key, boolean served) implements ShardAction {}

    /** Deletes the files of a shard whose index is deleted, or whose copies have all started on other nodes. */
    record Delete(ShardKey key) implements ShardAction {}
}
