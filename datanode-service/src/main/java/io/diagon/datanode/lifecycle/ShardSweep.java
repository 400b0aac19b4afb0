package io.diagon.datanode.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.lifecycle.cluster.ShardAssignmentReconciler;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings the shards and their primary groups in line with the cluster state: the changed ones at once, and all of them
 * in turn, which repeats what has failed. Thread-safe.
 */
public final class ShardSweep {
    /** A node with more shards repeats failed work later than after a second, but spends no more CPU on idle shards. */
    private static final int SHARDS_PER_SECOND = 1000;

    /** Most work follows a new state. This long after the last one, a turn over many shards may take longer. */
    private static final int QUIET_AFTER_SECONDS = 30;

    private static final int QUIET_TURN_SECONDS = 5;
    private static final int MIN_SHARDS_PER_SECOND = 200;

    private final ShardAssignmentReconciler reconciler;
    private final PrimaryGroups groups;
    private final Queue<ShardKey> waiting = new ArrayDeque<>();
    private final AtomicLong quietSeconds = new AtomicLong();
    private int turnSize;

    ShardSweep(ShardAssignmentReconciler reconciler, PrimaryGroups groups) {
        this.reconciler = reconciler;
        this.groups = groups;
    }

    void changed(ClusterState before, ClusterState newest) {
        quietSeconds.set(0);
        // A primary needs the addresses of its copies, so a change of the nodes concerns all shards.
        reconcile(newest.indicesChangedSince(before)
                .filter(_ -> newest.nodes().equals(before.nodes()))
                .map(uuids -> ShardKey.allOf(uuids.stream()
                        .flatMap(uuid -> newest.indexByUuid(uuid).or(() -> before.indexByUuid(uuid)).stream())
                        .toList()))
                .orElseGet(this::all));
    }

    /** Must be called every second. */
    synchronized void next() {
        if (waiting.isEmpty()) {
            waiting.addAll(all());
            turnSize = waiting.size();
        }
        int seconds = quietSeconds.incrementAndGet() > QUIET_AFTER_SECONDS ? QUIET_TURN_SECONDS : 1;
        int count = Math.clamp(Math.ceilDiv(turnSize, seconds), MIN_SHARDS_PER_SECOND, SHARDS_PER_SECOND);
        reconcile(Stream.generate(waiting::remove)
                .limit(Math.min(waiting.size(), count))
                .collect(Collectors.toSet()));
    }

    private Set<ShardKey> all() {
        Set<ShardKey> keys = reconciler.keys();
        keys.addAll(groups.keys());
        return keys;
    }

    private void reconcile(Set<ShardKey> keys) {
        reconciler.reconcile(keys);
        groups.reconcile(keys);
    }
}
