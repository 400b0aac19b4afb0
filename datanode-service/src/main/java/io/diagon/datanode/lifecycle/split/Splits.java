package io.diagon.datanode.lifecycle.split;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.index.DocumentRouter;
import io.diagon.membership.LeaderClient;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Split;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/** Runs a {@link ShardSplit} for each primary on this node whose index is being split. Thread-safe. */
public final class Splits {
    private static final int BATCHES_OF_OWNER = 4;

    private final Map<String, ShardSplit.Turns> turns = new HashMap<>();
    private final ShardSplit.Context context;
    /** The new index and the number of the source shard. */
    private final Set<ShardKey> started = new HashSet<>();

    /** @param pool runs the calls into the engine */
    public Splits(
            AppliedState state,
            LeaderClient master,
            ShardRegistry shards,
            PrimaryGroups groups,
            DynamicMappingWriter writes,
            WorkerPool pool) {
        this.context = new ShardSplit.Context(state, master, shards, groups, writes, pool);
    }

    /** Called after each new cluster state, and about once a second. */
    public synchronized void reconcile() {
        ClusterState state = context.state().current();
        started.removeIf(key -> !state.table().unlisted().containsKey(key.indexUuid()));
        for (IndexMetadata target : state.table().unlisted().values()) {
            IndexMetadata source =
                    state.indexByUuid(target.getSplit().getPartnerUuid()).orElse(null);
            if (source == null
                    || target.getSplit().getPhase() != Split.Phase.TARGET
                    || source.getSplit().hasRebuild()) {
                continue;
            }
            for (int number = 0; number < source.getNumberOfShards(); number++) {
                IndexShard shard = context.shards().find(new ShardKey(source.getUuid(), number));
                PrimaryGroup group = shard == null ? null : context.groups().find(shard);
                // The old primary of a move keeps its group for a moment.
                String primary = state.primary(source.getUuid(), number)
                        .map(ShardRouting::getAllocationId)
                        .orElse("");
                if (shard != null
                        && group != null
                        && shard.assignment().allocationId().equals(primary)
                        && started.add(new ShardKey(target.getUuid(), number))) {
                    Thread.ofVirtual()
                            .name("diagon-split")
                            .start(new ShardSplit(
                                    context,
                                    shard,
                                    group,
                                    target,
                                    DocumentRouter.overlapping(source, number, target),
                                    turns.computeIfAbsent(
                                            source.getOwner(),
                                            _ -> new ShardSplit.Turns(
                                                    new Semaphore(BATCHES_OF_OWNER, true), new ReentrantLock(true)))));
                }
            }
        }
    }
}
