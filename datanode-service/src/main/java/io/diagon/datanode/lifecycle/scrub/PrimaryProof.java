package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;

/**
 * Keeps a closed copy until its primary has read its own files. That is not needed if a replica, or the manifest of an
 * idle shard, has all writes. Thread-safe.
 */
final class PrimaryProof {
    private final Scrubber.Context node;
    private final ScrubThreads threads;
    private final ShardKey key;
    private final ScrubTask asking = new ScrubTask();

    /** The allocation id of the primary that has read its files; empty: none. */
    private volatile String verified = "";

    PrimaryProof(Scrubber.Context node, ScrubThreads threads, ShardKey key) {
        this.node = node;
        this.threads = threads;
        this.key = key;
    }

    /** Called while the copy is open. */
    void reset() {
        verified = "";
    }

    /** If the primary has not answered yet, this asks it and returns false. It does not wait. */
    boolean isDone() {
        ClusterState state = node.state().get();
        IndexMetadata index = state.indexByUuid(key.indexUuid()).orElse(null);
        ShardRouting primary = state.primary(key.indexUuid(), key.number()).orElse(null);
        if (index == null || primary == null || !hasEverStarted(index) || Uploads.isIdle(index, key.number())) {
            return true;
        }
        Node holder = state.node(primary.getNodeId());
        if (holder == null || !ShardCopies.isActive(primary)) {
            return false;
        }
        if (hasReplica(state)
                || state.featureLevel() < FeatureLevels.VERSION_1_1
                || node.isSearchNode()
                || primary.getAllocationId().equals(verified)) {
            return true;
        }
        // The call is short, and must not wait behind the reads for other nodes.
        asking.start(key, primary, threads.checks, () -> {
            if (node.peers().verifyCopy(holder, ShardKey.id(index, key.number()))) {
                verified = primary.getAllocationId();
            }
        });
        return false;
    }

    private boolean hasEverStarted(IndexMetadata index) {
        return !ShardCopies.inSyncIds(index, key.number()).isEmpty();
    }

    private boolean hasReplica(ClusterState state) {
        return state.shards(key.indexUuid()).stream()
                .anyMatch(copy -> copy.getShard() == key.number()
                        && !copy.getPrimary()
                        && !copy.getSearchOnly()
                        && ShardCopies.isActive(copy));
    }
}
