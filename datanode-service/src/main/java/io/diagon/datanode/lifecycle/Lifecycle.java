package io.diagon.datanode.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.GrpcMasterGateway;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.lifecycle.cluster.ShardAssignmentReconciler;
import io.diagon.datanode.lifecycle.remote.PeerCaches;
import io.diagon.datanode.lifecycle.remote.RemoteShards;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.datanode.lifecycle.snapshot.RecoverySources;
import io.diagon.datanode.lifecycle.snapshot.SnapshotRunner;
import io.diagon.datanode.lifecycle.snapshot.WriteBarrier;
import io.diagon.datanode.lifecycle.split.Splits;
import io.diagon.datanode.storage.Storage;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardSource;
import io.diagon.membership.LeaderClient;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** The parts of this level. */
public record Lifecycle(
        DynamicMappingWriter writes,
        PrimaryGroups groups,
        WriteBarrier barrier,
        Scrubber scrubber,
        RemoteShards remote,
        SnapshotRunner snapshots,
        ShardAssignmentReconciler reconciler,
        ShardSweep sweep,
        Splits splits) {
    /**
     * Starts no work yet.
     *
     * @param isConnected whether a master answers heartbeats
     */
    public static Lifecycle of(
            String nodeId,
            AppliedState state,
            LeaderClient commands,
            BooleanSupplier isConnected,
            GrpcReplicaConnections connections,
            Storage storage,
            ThreadPools pools,
            ShardObserver observer) {
        ShardRegistry shards = storage.shards();
        MasterGateway master = new GrpcMasterGateway(commands, state);
        DynamicMappingWriter writes = new DynamicMappingWriter(master::addFields);

        PrimaryGroups groups = new PrimaryGroups(nodeId, state::current, shards, connections, master, pools.write());
        Scrubber scrubber = new Scrubber(new Scrubber.Context(
                nodeId,
                state::current,
                storage.store(),
                shards,
                master,
                storage.repositories(),
                storage.fileCache(),
                storage.diskSpace(),
                connections,
                new LongAdder()));
        RemoteShards.Context parts = new RemoteShards.Context(
                state::current,
                shards,
                groups,
                master,
                isConnected,
                storage.repositories(),
                storage.fileCache(),
                storage.diskSpace(),
                scrubber,
                pools);
        RemoteShards remote = new RemoteShards(parts);
        PeerCaches peers = new PeerCaches(nodeId, state::current, storage.fileCache(), connections::listCachedFiles);
        SnapshotRunner snapshots = new SnapshotRunner(
                nodeId, state, commands, shards, storage.repositories(), pools.snapshot()::execute, remote, peers);
        WriteBarrier barrier = new WriteBarrier(state, shards, groups, connections::awaitWrites);
        ShardSource source = new RecoverySources(parts, storage.engines(), remote, peers, barrier);
        ShardAssignmentReconciler reconciler = new ShardAssignmentReconciler(
                nodeId,
                state,
                storage.store(),
                shards,
                key -> scrubber.of(key).mayDelete(),
                commands,
                pools.recovery()::execute,
                new ShardAssignmentReconciler.Opening(
                        source,
                        master,
                        observer,
                        pools.shardStart()::execute,
                        pools.remoteStart()::execute,
                        pools.restore()::execute,
                        pools.mapping()::execute,
                        key -> groups.reconcile(Set.of(key))));
        ShardSweep sweep = new ShardSweep(reconciler, groups);
        Splits splits = new Splits(state, commands, shards, groups, writes, pools.write());
        return new Lifecycle(writes, groups, barrier, scrubber, remote, snapshots, reconciler, sweep, splits);
    }

    /** Acts on a state that the node has stored. */
    public void apply(ClusterState before, ClusterState newest) {
        sweep.changed(before, newest);
        splits.reconcile();
    }

    /** Must be called every second. */
    public void tick(boolean isConnected) {
        sweep.next();
        remote.tick();
        if (isConnected) {
            scrubber.tick();
        }
        splits.reconcile();
    }

    /** Ends the work in the background. Replication goes on until the groups are closed. */
    public void stop() {
        reconciler.stop();
        snapshots.close();
        scrubber.close();
    }
}
