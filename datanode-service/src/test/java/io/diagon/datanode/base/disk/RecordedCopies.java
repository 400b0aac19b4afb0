package io.diagon.datanode.base.disk;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.api.rpc.ReplicationGrpcService;
import io.diagon.datanode.api.write.PrimaryWriter;
import io.diagon.datanode.api.write.RebuildWrites;
import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.recovery.RecoveryProgress;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.FakeMasterGateway;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.lifecycle.replication.ReplicaSession;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.files.DurableFiles;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.replication.AwaitWritesResponse;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.script.Scripts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A primary and a replica, in two directories of one recorded disk, with the real write path but without a network. */
final class RecordedCopies implements AutoCloseable {
    static final String PRIMARY = "primary";
    static final String REPLICA = "replica";
    private static final ShardId SHARD = OpenShards.id(0);
    private static final long TIMEOUT_MILLIS = 60_000;
    private static final IndexMetadata INDEX = IndexMetadata.newBuilder()
            .setName(SHARD.getIndexName())
            .setUuid(SHARD.getIndexUuid())
            .setNumberOfShards(1)
            .setNumberOfReplicas(1)
            .putSettings("index.refresh_interval", "-1")
            .putSettings("index.translog.generation_threshold_size", "2kb")
            .addPrimaryTerms(1)
            .build();

    private final RecordedDisk disk;
    private final WorkerPool pool = new WorkerPool("write", 2, 100);
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final ShardRegistry here = new ShardRegistry();
    private final ShardRegistry there = new ShardRegistry();
    private final PrimaryGroups groups;
    private final PrimaryWriter writer;
    private volatile ClusterState state = state(1, List.of(PRIMARY));
    private final CountDownLatch removal = new CountDownLatch(1);
    private volatile int replicaLost = Integer.MAX_VALUE;

    RecordedCopies(RecordedDisk disk, Supplier<RememberingEngine.Fault> faults) throws IOException {
        this.disk = disk;
        DiskSpace diskSpace = new DiskSpace(disk.root());
        DynamicMappingWriter writes = new DynamicMappingWriter((shard, needed) -> needed);
        ReplicationGrpcService replication = new ReplicationGrpcService(
                closed -> new ReplicaSession(there, pool, diskSpace, closed),
                _ -> CachedFiles.getDefaultInstance(),
                _ -> FileChunk.getDefaultInstance(),
                _ -> false,
                _ -> AwaitWritesResponse.getDefaultInstance(),
                executor);
        this.groups = new PrimaryGroups(
                PRIMARY,
                () -> state,
                here,
                (node, answers) -> replication.replicate(answers),
                new FakeMasterGateway() {
                    @Override
                    public boolean removeCopy(
                            ShardId shard, String allocationId, String nodeId, long primaryTerm, String reason) {
                        replicaLost = Math.min(replicaLost, disk.events());
                        removal.countDown();
                        return true;
                    }
                },
                pool);
        this.writer = new PrimaryWriter(
                here,
                groups,
                pool,
                new ScriptPool(
                        WorkerPool.sandboxed("script", 1, 10, new Ledger()), new Scripts(_ -> ClusterState.UNKNOWN)),
                new IndexingPressure(Long.MAX_VALUE, diskSpace, new Ledger()),
                new RequestBreaker(() -> Long.MAX_VALUE),
                writes,
                ShardObserver.NONE,
                new AppliedState(),
                new RebuildWrites(new AppliedState(), diskSpace));
        here.put(open(disk, PRIMARY, new RememberingEngine.Provider(faults)));
        openReplica();
        groups.reconcile(Set.of(primary().key()));
        replica().awaitStarted(TIMEOUT_MILLIS);
        state = state(2, List.of(PRIMARY, REPLICA));
        groups.reconcile(Set.of(primary().key()));
    }

    private void openReplica() throws IOException {
        there.put(open(disk, REPLICA, new RememberingEngine.Provider(() -> RememberingEngine.Fault.NONE)));
    }

    /** Closes and reopens the replica, and waits until it has heard that it is in sync. */
    void reopenReplica() throws IOException {
        replica().close(false);
        openReplica();
        replica().awaitStarted(TIMEOUT_MILLIS);
    }

    private static IndexShard open(RecordedDisk disk, String copy, EngineProvider engines) throws IOException {
        boolean primary = copy.equals(PRIMARY);
        Path data = disk.root().resolve(copy);
        DurableFiles.createDirectories(data);
        ShardAssignment assignment = new ShardAssignment(copy, 1, "cluster", primary, false, false, false);
        return open(new ShardStore(data, disk), assignment, primary, engines, (failed, cause) -> {});
    }

    private static IndexShard open(
            ShardStore store,
            ShardAssignment assignment,
            boolean createEmpty,
            EngineProvider engines,
            IndexShard.FailureListener listener) {
        RecoveryProgress recovery = new RecoveryProgress(SHARD, assignment.allocationId(), assignment.primary());
        IndexShard shard = new IndexShard(SHARD, store, INDEX, assignment, recovery, Runnable::run, listener);
        shard.open(
                INDEX,
                createEmpty,
                (of, needed) -> needed,
                (opening, _, _, config) -> engines.open(opening.store().engine(opening.key()), config),
                ShardObserver.NONE);
        return shard;
    }

    /** Opens the copy in the directory as the primary of a new term. Returns all its operations. */
    static List<WriteOperation> promote(RecordedDisk disk, String copy) {
        RememberingEngine.Provider engines = new RememberingEngine.Provider(() -> RememberingEngine.Fault.NONE);
        promote(disk, copy, engines).close(false);
        return engines.operations();
    }

    static IndexShard promote(RecordedDisk disk, String copy, EngineProvider engines) {
        return open(
                new ShardStore(disk.root().resolve(copy), disk),
                new ShardAssignment(copy, 2, "cluster", true, true, false, false),
                false,
                engines,
                (failed, cause) -> {
                    throw new AssertionError("copy does not open, " + copy, cause);
                });
    }

    private static ClusterState state(long version, List<String> inSync) {
        IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid(SHARD.getIndexUuid());
        for (String copy : List.of(PRIMARY, REPLICA)) {
            routing.addShards(ShardRouting.newBuilder()
                    .setPrimary(copy.equals(PRIMARY))
                    .setState(inSync.contains(copy) ? ShardRouting.State.STARTED : ShardRouting.State.INITIALIZING)
                    .setNodeId(copy)
                    .setAllocationId(copy));
        }
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("cluster")
                .setTerm(1)
                .setVersion(version)
                .addNodes(Node.newBuilder().setId(PRIMARY))
                .addNodes(Node.newBuilder().setId(REPLICA))
                .addIndices(
                        INDEX.toBuilder().addInSync(InSyncCopies.newBuilder().addAllAllocationIds(inSync)))
                .addRouting(routing)
                .build());
    }

    IndexShard primary() {
        return here.get(SHARD);
    }

    IndexShard replica() {
        return there.get(SHARD);
    }

    /** The number of disk events when the replica was removed from the in-sync set. */
    int replicaLost() {
        return replicaLost;
    }

    boolean awaitReplicaLost() throws InterruptedException {
        return removal.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    ShardBulkResult write(List<WriteOperation> operations, RefreshPolicy refresh) {
        return writer.write(
                ShardBulk.newBuilder()
                        .setShard(SHARD)
                        .addAllOperations(operations)
                        .build(),
                refresh,
                TIMEOUT_MILLIS,
                TIMEOUT_MILLIS,
                () -> false,
                (_, _) -> {});
    }

    /** Returns how many copies have the operation. */
    int awaitAcknowledged(long seqNo) {
        return groups.of(primary(), TIMEOUT_MILLIS).awaitAcknowledged(seqNo, TIMEOUT_MILLIS);
    }

    @Override
    public void close() {
        groups.close();
        primary().close(false);
        replica().close(false);
        pool.close();
        executor.close();
    }
}
