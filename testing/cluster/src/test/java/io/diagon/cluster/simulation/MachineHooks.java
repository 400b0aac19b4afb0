package io.diagon.cluster.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.datanode.api.metrics.NodeStatistics;
import io.diagon.datanode.api.search.QueryPhase;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.datanode.storage.translog.LogFile;
import io.diagon.engine.PageCache;
import io.diagon.engine.ShardEngine;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.view.ViewFile;
import io.diagon.storage.BlobStore;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Stands for the methods by which the product reaches its machine. {@code Redirect} sends the calls here. */
public final class MachineHooks {
    private static final long DISK_BYTES = 1L << 40;

    private MachineHooks() {}

    static SimulatedNode node() {
        return ((SimulatedNode.NodeProcess) SimulatedProcess.current()).node();
    }

    public static LogFile open(Path path) throws IOException {
        return node().disk.open(path);
    }

    public static ShardEngine open(EngineProvider engines, Path directory, ShardConfig config) {
        ShardKey key = ShardStore.keyOfEngine(directory);
        return ScheduledEngine.wrap(
                engines.open(directory, config), node().cluster.history(key.indexUuid()), key.number());
    }

    public static FileLock tryLock(FileChannel file) throws IOException {
        SimulatedProcess.current().own(file);
        return file.tryLock();
    }

    public static long getTotalSpace(File directory) {
        return DISK_BYTES;
    }

    public static long getUsableSpace(File directory) {
        return node().disk.isFull ? 0 : DISK_BYTES / 2;
    }

    public static void connect(Socket socket, SocketAddress address, int timeout) throws IOException {
        if (Simulation.current().network.find(((InetSocketAddress) address).getHostString()) == null) {
            throw new IOException("Connection refused");
        }
    }

    /** The engine waits for pages in native code, where no other thread can run. So they load without a delay. */
    public static CompletableFuture<ByteString> load(PageCache.Loader loader, ViewFile range) {
        return Scheduler.current().atomically(() -> loader.load(range));
    }

    public static BlobStore store(Repositories repositories, Repository definition) {
        return Simulation.current().bucket.connect();
    }

    /** The engine names segments at random, so the length of a compressed manifest would not follow from the seed. */
    public static byte[] encode(MessageLite message, boolean compresses) throws ReflectiveOperationException {
        Method encode = BlobRepository.class.getDeclaredMethod("encode", MessageLite.class, boolean.class);
        encode.setAccessible(true);
        return (byte[]) encode.invoke(null, message, false);
    }

    /** It would measure the real machine. */
    public static void sample(NodeStatistics statistics, Supplier<?> more) {}

    /** No search runs here. */
    public static void failExpired(QueryPhase searches) {}
}
