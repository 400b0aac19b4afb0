package io.diagon.cluster.simulation;

import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.datanode.DataNode;
import io.diagon.datanode.api.NodeApi;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.storage.Storage;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.datanode.storage.shard.ShardStore;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine that runs a {@link DataNode}. Its disk outlives its processes. */
final class SimulatedNode {
    private static final DataNodeSettings.Limits LIMITS =
            new DataNodeSettings.Limits(2, 1000, 2, 10_000, 64 << 20, 500, 1 << 20, 1 << 30);

    final SimulatedCluster cluster;
    final String host;
    final SimulatedDisk disk;
    private final boolean isSearchOnly;
    private @Nullable NodeProcess process;

    final class NodeProcess extends SimulatedProcess {
        private @Nullable DataNode started;

        NodeProcess() {
            super(host);
        }

        SimulatedNode node() {
            return SimulatedNode.this;
        }

        private DataNode boot() throws IOException, ReflectiveOperationException {
            SimulatedNetwork network = Simulation.current().network;
            DataNode node = new DataNode(
                    new DataNodeSettings(
                            disk.root,
                            host,
                            host,
                            1,
                            0,
                            0,
                            Map.of(),
                            List.of(cluster.masters.address()),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(3),
                            new DataNodeSettings.SnapshotStorage(
                                    List.of(), List.of(), Map.of(), 64 << 20, isSearchOnly),
                            LIMITS),
                    new NativeEngines(),
                    (_, address) -> network.channel(address),
                    Simulation.noMeters(),
                    () -> ShutdownReason.RESTART);
            Field storage = DataNode.class.getDeclaredField("storage");
            storage.setAccessible(true);
            own(((Storage) storage.get(node)).fileCache());
            NodeApi.Services services = node.api().services();
            network.listen(new SimulatedNetwork.Server(
                    this,
                    Stream.of(
                                    services.write(),
                                    services.replication(),
                                    services.admin(),
                                    services.repository(),
                                    services.dangling())
                            .map(BindableService::bindService)
                            .toList(),
                    _ -> Attributes.EMPTY));
            node.start((Server) null);
            return node;
        }
    }

    SimulatedNode(SimulatedCluster cluster, String host, boolean isSearchOnly) {
        this.cluster = cluster;
        this.host = host;
        this.disk = new SimulatedDisk(Simulation.current().directory.resolve(host));
        this.isSearchOnly = isSearchOnly;
    }

    /** Does nothing while a process runs. */
    void start() {
        if (process == null || !process.isAlive()) {
            NodeProcess next = new NodeProcess();
            process = next;
            next.spawn(0, () -> next.started = Unchecked.call(next::boot));
        }
    }

    /** Must run as an event, and not on a thread. */
    void kill() {
        process.kill();
        // The node would take a kill during a merge for a crash of the engine.
        Unchecked.call(() -> Files.deleteIfExists(disk.root.resolve("calls")));
    }

    void pause(long millis) {
        process.pause(millis);
    }

    /** Runs for a time without the files of a copy. They come back unless another copy has taken their place. */
    void restartWithout(ShardKey key, long millis) {
        Path copy = new ShardStore(disk.root).directory(key);
        Path hidden = disk.root.resolve("hidden");
        if (Files.exists(copy) && !Files.exists(hidden)) {
            kill();
            disk.losePower();
            Unchecked.call(() -> Files.move(copy, hidden));
            start();
            SimulatedProcess.current()
                    .after(
                            millis,
                            () -> Unchecked.call(() -> {
                                if (new ShardStore(disk.root).record(key) == null) {
                                    kill();
                                    disk.delete(copy);
                                    Files.move(hidden, copy);
                                    start();
                                }
                                return copy;
                            }));
        }
    }

    /** As after SIGTERM. */
    void restart() {
        DataNode node = process.started;
        process.started = null;
        if (node != null) {
            process.spawn(
                    0,
                    () -> Unchecked.call(() -> {
                        node.leaveCluster();
                        node.close();
                        process.after(0, () -> {
                            kill();
                            start();
                        });
                        return node;
                    }));
        }
    }
}
