package io.diagon.datanode.base.settings;

import io.diagon.metrics.ProcessCounters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The settings of a data node.
 *
 * @param host address by which other nodes reach it
 * @param grpcPort 0: any free port
 * @param advertisedPort port by which other nodes reach the gRPC server behind a proxy or port mapping; 0: the server's
 *     own port
 * @param httpPort port of the metrics endpoint; 0: none
 * @param attributes node attributes such as {@code zone}
 * @param masters {@code host:port} of the masters' gRPC servers
 * @param grace how long the node still serves requests after it has left the cluster; zero: it stops without leaving
 *     the cluster first
 * @param shutdownTimeout how long a shutdown waits for the master's permission
 */
public record DataNodeSettings(
        Path data,
        String name,
        String host,
        int grpcPort,
        int advertisedPort,
        int httpPort,
        Map<String, String> attributes,
        List<String> masters,
        Duration grace,
        Duration shutdownTimeout,
        SnapshotStorage snapshots,
        Limits limits) {

    /**
     * @param directories in which repositories of the type {@code fs} may be
     * @param s3Endpoints patterns of the values that the setting {@code endpoint} may have
     * @param modules the directories of optional modules, by the type of repository
     * @param cacheBytes disk space for the pages of remote segments; 0: a quarter of the disk
     * @param searchOnly whether the node takes only search replicas
     */
    public record SnapshotStorage(
            List<Path> directories,
            List<String> s3Endpoints,
            Map<String, String> modules,
            long cacheBytes,
            boolean searchOnly) {}

    /**
     * Upper limits of what the node uses.
     *
     * @param searchThreads each shard of a search takes one
     * @param searchQueue searches that may wait for a thread
     * @param writeThreads threads that write to engines
     * @param writeQueue writes that may wait for a thread
     * @param writeBytes bytes of all write requests in memory
     * @param openReaders open scrolls, and as many points in time, counted per shard; cluster settings override it
     * @param requestCacheBytes size of the request cache
     * @param nativeMemoryBytes memory of the engine outside the heap, without mapped files
     */
    public record Limits(
            int searchThreads,
            int searchQueue,
            int writeThreads,
            int writeQueue,
            long writeBytes,
            int openReaders,
            long requestCacheBytes,
            long nativeMemoryBytes) {
        /**
         * Memory that documents may take that are not searchable yet, in all shards. The engine writes them to segments
         * when they take more.
         */
        public long writeBufferBytes() {
            return nativeMemoryBytes / 4;
        }

        /** Limits that fit the processors, the heap and the memory of this process or its container. */
        public static Limits byMachine() {
            int processors = Runtime.getRuntime().availableProcessors();
            long heap = Runtime.getRuntime().maxMemory();
            long memory = ProcessCounters.read().getMemoryTotalBytes();
            // Half of the memory that the heap leaves. The other half is for mapped files.
            long nativeMemory = Math.max(memory - heap, memory / 4) / 2;
            return new Limits(
                    processors * 3 / 2 + 1, 1000, processors, 10_000, heap / 10, 500, heap / 50, nativeMemory);
        }
    }
}
