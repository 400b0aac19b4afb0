package io.diagon.datanode.config;

import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.metrics.ProcessCounters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings of a data node, under {@code diagon}.
 *
 * @param engine that holds the shards; every node reports it as the attribute {@code engine}
 * @param masters {@code host:port} of the masters' gRPC servers
 * @param shutdown how the node leaves the cluster
 * @param search threads and queue of searches; 0: by the number of processors
 * @param write threads, queue and memory of writes; 0: by the number of processors and the heap
 * @param nativeMemory memory of the engine outside the heap
 */
@ConfigurationProperties("diagon")
public record DataNodeProperties(
        @DefaultValue("native") Engine engine,
        @DefaultValue Directories path,
        @DefaultValue Node node,
        @DefaultValue Grpc grpc,
        @DefaultValue("127.0.0.1:9301") List<String> masters,
        @DefaultValue Shutdown shutdown,
        @DefaultValue Search search,
        @DefaultValue Write write,
        @DefaultValue NativeMemory nativeMemory,
        @DefaultValue Worker worker) {

    public enum Engine {
        /** The C++ engine. */
        NATIVE,
        /** The engine in Java, for development. */
        MEMORY
    }

    public enum Role {
        DATA,
        /** Takes search replicas, and nothing that must be durable. */
        SEARCH
    }

    /**
     * @param data a directory that no other node uses
     * @param repo directories that all data nodes share, for snapshot repositories
     * @param dictionaries a directory with the files of analyzers, such as synonyms; the same files on all data nodes
     * @param s3Endpoints patterns of the servers to which repositories may send the node's S3 credentials, besides
     *     Amazon's
     * @param modules the directories of optional modules, by the type of repository
     */
    public record Directories(
            @DefaultValue("data") String data,
            @DefaultValue List<String> repo,
            @DefaultValue("dictionaries") String dictionaries,
            @DefaultValue List<String> s3Endpoints,
            @DefaultValue Map<String, String> modules) {}

    /**
     * @param name a readable name; unset: {@code data-node-} and the gRPC port
     * @param host address by which other nodes reach it
     */
    public record Node(
            @Nullable String name,
            @DefaultValue("127.0.0.1") String host,
            @DefaultValue("data") Role role,
            @Nullable Map<String, String> attributes) {}

    /**
     * @param port port that the node listens on
     * @param advertisedPort port by which other nodes reach it behind a proxy or port mapping; 0: the same port
     */
    public record Grpc(
            @DefaultValue("9400") int port,
            @DefaultValue("0") int advertisedPort) {}

    /**
     * @param grace how long the node serves requests after it has told the master that it is gone; 0: it tells nothing
     *     and stops at once
     * @param timeout how long the node waits for the master's permission before it stops without
     */
    public record Shutdown(
            @DefaultValue("1s") Duration grace,
            @DefaultValue("3s") Duration timeout) {}

    /**
     * @param openReaders open scrolls, and as many points in time, counted per shard; cluster settings override it
     * @param requestCacheBytes size of the request cache
     * @param fileCacheSize disk space for the pages of remote segments
     */
    public record Search(
            @DefaultValue("0") int threads,
            @DefaultValue("0") int queueSize,
            @DefaultValue("0") int openReaders,
            @DefaultValue("0") long requestCacheBytes,
            @DefaultValue("0") DataSize fileCacheSize) {}

    /** @param maxBytes bytes of all write requests in memory */
    public record Write(
            @DefaultValue("0") int threads,
            @DefaultValue("0") int queueSize,
            @DefaultValue("0") long maxBytes) {}

    /**
     * @param limitBytes 0: half of the memory that the heap leaves of the machine or container; the other half is for
     *     mapped files
     * @param processLimitBytes the resident memory at which the engine refuses large requests; 0: 90 % of the machine
     *     or container. The shared worker takes its memory from it, also before it runs
     */
    public record NativeMemory(
            @DefaultValue("0") long limitBytes,
            @DefaultValue("0") long processLimitBytes) {
        long processLimit(long workerBytes) {
            long shared = processLimitBytes > 0
                    ? processLimitBytes
                    : ProcessCounters.read().getMemoryTotalBytes() / 10 * 9;
            return Math.max(shared / 2, shared - workerBytes);
        }
    }

    /**
     * @param enabled false: analyzers and the scripts of updates run in the node, without limits
     * @param heap of the shared worker; 0: half of the node's heap, from 160 MB to 2 GB
     */
    public record Worker(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("0") DataSize heap) {
        /** The classes, compiled code and stacks of a worker. */
        private static final long BYTES_BESIDE_HEAP = 96 << 20;

        /** For the shared worker. That of blamed owners only gets memory that is free. */
        long reservedBytes() {
            return enabled ? heapBytes() + BYTES_BESIDE_HEAP : 0;
        }

        long heapBytes() {
            return heap.toBytes() > 0
                    ? heap.toBytes()
                    : Math.clamp(Runtime.getRuntime().maxMemory() / 2, 160L << 20, 2L << 30);
        }
    }

    /** @param found attributes from Kubernetes; configured attributes override them */
    Map<String, String> attributes(Map<String, String> found) {
        Map<String, String> attributes = new HashMap<>(found);
        if (node.attributes() != null) {
            attributes.putAll(node.attributes());
        }
        attributes.put("engine", engine.name().toLowerCase(Locale.ROOT));
        return Map.copyOf(attributes);
    }

    DataNodeSettings toSettings(int httpPort, Map<String, String> attributes) {
        return new DataNodeSettings(
                Path.of(path.data()),
                node.name() == null ? "data-node-" + grpc.port() : node.name(),
                node.host(),
                grpc.port(),
                grpc.advertisedPort(),
                httpPort,
                attributes,
                masters,
                shutdown.grace(),
                shutdown.timeout(),
                new DataNodeSettings.SnapshotStorage(
                        path.repo().stream().map(Path::of).toList(),
                        path.s3Endpoints(),
                        path.modules(),
                        search.fileCacheSize().toBytes(),
                        node.role() == Role.SEARCH),
                limits());
    }

    DataNodeSettings.Limits limits() {
        DataNodeSettings.Limits machine = DataNodeSettings.Limits.byMachine();
        return new DataNodeSettings.Limits(
                or(search.threads(), machine.searchThreads()),
                or(search.queueSize(), machine.searchQueue()),
                or(write.threads(), machine.writeThreads()),
                or(write.queueSize(), machine.writeQueue()),
                write.maxBytes() > 0 ? write.maxBytes() : machine.writeBytes(),
                or(search.openReaders(), machine.openReaders()),
                search.requestCacheBytes() > 0 ? search.requestCacheBytes() : machine.requestCacheBytes(),
                nativeMemory.limitBytes() > 0 ? nativeMemory.limitBytes() : machine.nativeMemoryBytes());
    }

    private static int or(int value, int fallback) {
        return value > 0 ? value : fallback;
    }
}
