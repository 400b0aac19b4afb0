package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Data nodes with the native engine that hold copies of one shard. The test assigns the copies. */
abstract class ReplicatedShardFixture {
    static final ShardId SHARD = ShardId.newBuilder()
            .setIndexName(FakeMaster.INDEX)
            .setIndexUuid(FakeMaster.UUID)
            .build();

    @TempDir
    Path temporary;

    static final int FIRST_ADVERTISED_PORT = 19400;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final String run = UUID.randomUUID().toString();
    private final String masterAddress = "127.0.0.1:" + Integer.toUnsignedString(run.hashCode());
    private int nodes;
    EngineProvider engines = new NativeEngines();
    FakeMaster master = new FakeMaster(1, Map.of());
    private Server masterServer = InProcessServerBuilder.forName(masterAddress).build();

    record Copy(DataNode node, ManagedChannel channel, String id) {}

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable closeable : opened.reversed()) {
            closeable.close();
        }
    }

    void startMaster(Map<String, String> settings) throws IOException {
        master = new FakeMaster(1, settings);
        masterServer = InProcessServerBuilder.forName(masterAddress)
                .addService(master)
                .build()
                .start();
        opened.add(masterServer::shutdownNow);
    }

    void stopMaster() throws InterruptedException {
        masterServer.shutdownNow().awaitTermination();
    }

    /** Starts a data node, assigns the primary to it and waits until the primary has started. */
    Copy startPrimary(String directory, String allocationId) throws Exception {
        return startAssigned(directory, allocationId, true);
    }

    /** Starts a data node, assigns a replica to it and waits until the replica has started. */
    Copy startReplica(String directory, String allocationId) throws Exception {
        return startAssigned(directory, allocationId, false);
    }

    private Copy startAssigned(String directory, String allocationId, boolean isPrimary) throws Exception {
        Copy copy = start(directory);
        master.assign(copy.id(), allocationId, isPrimary);
        master.awaitStarted(allocationId);
        return copy;
    }

    Copy start(String directory) throws Exception {
        return start(directory, Duration.ZERO);
    }

    Copy start(String directory, Duration grace) throws Exception {
        return start(directory, grace, Duration.ofSeconds(1), () -> ShutdownReason.RESTART);
    }

    Copy start(String directory, Duration grace, Duration timeout, Supplier<ShutdownReason> reason) throws Exception {
        Copy copy = startUnregistered(directory, grace, timeout, reason);
        master.await(state ->
                state.getNodesList().stream().anyMatch(known -> known.getId().equals(copy.id())));
        return copy;
    }

    /** Starts a data node without waiting for its registration. */
    Copy startUnregistered(String directory, Duration grace, Duration timeout, Supplier<ShutdownReason> reason)
            throws IOException {
        int port = FIRST_ADVERTISED_PORT + nodes++;
        DataNodeSettings settings = new DataNodeSettings(
                temporary.resolve(directory),
                directory,
                run,
                1,
                port,
                0,
                Map.of(),
                List.of(masterAddress),
                grace,
                timeout,
                new DataNodeSettings.SnapshotStorage(List.of(), List.of(), Map.of(), 0, false),
                new DataNodeSettings.Limits(2, 100, 2, 100, 10 << 20, 10, 1 << 20, 1 << 30));
        DataNode node = new DataNode(
                settings,
                engines,
                (_, address) -> InProcessChannelBuilder.forName(address).build(),
                new SimpleMeterRegistry(),
                reason);
        opened.add(node);
        node.start(InProcessServerBuilder.forName(run + ":" + port));
        ManagedChannel channel =
                InProcessChannelBuilder.forName(run + ":" + port).build();
        opened.add(channel::shutdownNow);
        return new Copy(node, channel, node.id());
    }

    static ShardBulkResult bulk(Copy copy, WriteOperation... operations) {
        ShardBulkResult result = tryBulk(copy, operations);
        assertThat(result.getFailure().getReason()).isEmpty();
        return result;
    }

    static ShardBulkResult tryBulk(Copy copy, WriteOperation... operations) {
        return tryBulk(copy, RefreshPolicy.NONE, 0, 30_000, operations);
    }

    static ShardBulkResult tryBulk(
            Copy copy, RefreshPolicy refresh, int activeCopies, long timeoutMillis, WriteOperation... operations) {
        return ShardWriteServiceGrpc.newBlockingStub(copy.channel())
                .bulk(NodeBulkRequest.newBuilder()
                        .addShards(ShardBulk.newBuilder()
                                .setShard(SHARD)
                                .setWaitForActiveShards(activeCopies)
                                .addAllOperations(List.of(operations)))
                        .setRefresh(refresh)
                        .setTimeoutMillis(timeoutMillis)
                        .build())
                .getShards(0);
    }

    /** The number of documents that a search of the copy finds. */
    static long visible(Copy copy) {
        return engineStats(copy).getDocs();
    }

    static EngineStats engineStats(Copy copy) {
        return ShardAdminServiceGrpc.newBlockingStub(copy.channel())
                .stats(NodeStatsRequest.newBuilder().addShards(SHARD).build())
                .getShards(0)
                .getEngine();
    }

    /** The recovery of the copy, after its end. */
    static ShardRecovery awaitRecovered(Copy copy) {
        long end = System.nanoTime() + 60_000_000_000L;
        ShardRecovery recovery = recovery(copy);
        while (recovery.getStopMillis() == 0 && System.nanoTime() < end) {
            recovery = recovery(copy);
        }
        return recovery;
    }

    private static ShardRecovery recovery(Copy copy) {
        return ShardAdminServiceGrpc.newBlockingStub(copy.channel())
                .stats(NodeStatsRequest.newBuilder().setWithRecoveries(true).build())
                .getRecoveriesList()
                .stream()
                .findFirst()
                .orElse(ShardRecovery.getDefaultInstance());
    }

    /** Repeats the write until the node knows that it has the primary. */
    static void awaitWritten(Copy copy, WriteOperation operation) {
        long end = System.nanoTime() + 60_000_000_000L;
        ShardBulkResult result = tryBulk(copy, operation);
        while (result.hasFailure() && System.nanoTime() < end) {
            result = tryBulk(copy, operation);
        }
        assertThat(result.getFailure().getReason()).isEmpty();
    }

    static void refresh(Copy copy) {
        assertThat(ShardAdminServiceGrpc.newBlockingStub(copy.channel())
                        .refresh(ShardsRequest.newBuilder().addShards(SHARD).build())
                        .getShards(0)
                        .getFailure()
                        .getReason())
                .isEmpty();
    }

    static void flush(Copy copy) {
        assertThat(ShardAdminServiceGrpc.newBlockingStub(copy.channel())
                        .flush(ShardsRequest.newBuilder().addShards(SHARD).build())
                        .getShards(0)
                        .getFailure()
                        .getReason())
                .isEmpty();
    }

    /** Refreshes a replica whose view does not cover its log. */
    static GetResponse.Document get(Copy copy, String id) {
        ShardResult result = tryGet(copy, id);
        if (result.hasFailure() && ErrorCode.of(result.getFailure().getCode()) == ErrorCode.REPLICA_BEHIND) {
            refresh(copy);
            result = tryGet(copy, id);
        }
        assertThat(result.getFailure().getReason()).isEmpty();
        return documents(result).getFirst();
    }

    static ShardResult tryGet(Copy copy, String... ids) {
        GetRequest.Builder request = GetRequest.newBuilder().setRealtime(true);
        for (String id : ids) {
            request.addDocumentsBuilder().setId(id).setSource(true);
        }
        return ShardWriteServiceGrpc.newBlockingStub(copy.channel())
                .get(NodeGetRequest.newBuilder()
                        .addShards(NodeGetRequest.ShardGet.newBuilder()
                                .setShard(SHARD)
                                .setRequest(request))
                        .build())
                .getResults(0);
    }

    static List<GetResponse.Document> documents(ShardResult result) {
        try {
            return GetResponse.parseFrom(result.getResponse()).getDocumentsList();
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    static WriteOperation index(String id, String title) {
        return WriteOperation.newBuilder()
                .setType(WriteOperation.Type.INDEX)
                .setId(id)
                .setSource(ByteString.copyFromUtf8("{\"title\":\"" + title + "\"}"))
                .build();
    }

    static WriteOperation delete(String id) {
        return WriteOperation.newBuilder()
                .setType(WriteOperation.Type.DELETE)
                .setId(id)
                .build();
    }
}
