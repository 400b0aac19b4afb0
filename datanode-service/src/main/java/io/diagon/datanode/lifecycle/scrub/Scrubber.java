package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.ReadSegmentRequest;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.settings.ClusterSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the scrubs of all copies on this disk, open or not, and the proofs that come before a deletion. Thread-safe.
 * Methods that read need a platform thread.
 */
public final class Scrubber implements AutoCloseable {
    /**
     * The parts of a node that scrubs use.
     *
     * @param repairs counts the repaired files
     */
    public record Context(
            String nodeId,
            Supplier<ClusterState> state,
            ShardStore store,
            ShardRegistry shards,
            MasterGateway master,
            Repositories repositories,
            FileCache cache,
            DiskSpace disk,
            Peers peers,
            LongAdder repairs) {
        boolean isSearchNode() {
            Node own = state.get().node(nodeId);
            return own != null && own.getSearchOnly();
        }
    }

    /** Calls the methods of the same names on another node. Each fails with a {@code SearchException}. */
    public interface Peers {
        FileChunk readSegment(Node node, ReadSegmentRequest request);

        boolean verifyCopy(Node node, ShardId shard);
    }

    private final Context node;
    private final ScrubThreads threads;
    private final Map<ShardKey, ScrubbedCopy> copies = new ConcurrentHashMap<>();
    /** The damaged blobs of the cluster at the last tick. */
    private Set<String> told = Set.of();

    public Scrubber(Context node) {
        this.node = node;
        this.threads = new ScrubThreads(node.state);
    }

    /** Must be called every second while the node has a master. An old state may name blobs that are swept. */
    public void tick() {
        Duration interval = ClusterSettings.SCRUB_INTERVAL.in(node.state.get().settings());
        Set<ShardKey> keys = node.store.records().keySet();
        copies.keySet().removeIf(key -> !keys.contains(key) && node.shards.find(key) == null);
        keys.forEach(key -> of(key).tick(interval));
        tellOtherShards();
    }

    /** A restored or resized shard shares blobs with its source. Either may have the files for a repair. */
    private void tellOtherShards() {
        ClusterState state = node.state.get();
        Stream<String> reported = state.allIndices().stream()
                .flatMap(index -> index.getUploadsMap().values().stream())
                .filter(ShardUpload::hasCheck)
                .flatMap(upload -> upload.getCheck().getDamagedList().stream());
        Stream<String> ofFailedCopies = state.table().recovering().stream()
                .flatMap(uuid -> state.shards(uuid).stream())
                .flatMap(copy -> BlobRepository.damagedUploadsIn(copy.getUnassignedDetails()));
        Set<String> damaged = Stream.concat(reported, ofFailedCopies).collect(Collectors.toSet());
        Set<String> news = damaged.stream().filter(blob -> !told.contains(blob)).collect(Collectors.toSet());
        told = damaged;
        if (!news.isEmpty()) {
            copies.values().forEach(copy -> copy.suspect(news));
        }
    }

    /** Returns the scrub state of the copy, and creates it at first use. */
    public ScrubbedCopy of(ShardKey key) {
        return copies.computeIfAbsent(key, _ -> new ScrubbedCopy(node, threads, key));
    }

    /**
     * Whether the whole disk may go; see {@link ScrubbedCopy#mayDelete}.
     *
     * @param proven the copies that have passed in earlier calls; this call adds to them
     */
    public boolean mayDeleteAll(Set<ShardKey> proven) {
        Set<ShardKey> keys = node.store.records().keySet();
        for (ShardKey key : keys) {
            if (!proven.contains(key) && of(key).mayDrain()) {
                proven.add(key);
            }
        }
        return proven.containsAll(keys);
    }

    /** Answers another node that repairs its copy. */
    public FileChunk readSegment(ReadSegmentRequest request) {
        return new DiskScrub(node, new LocalFiles(node.store, ShardKey.of(request.getShard()), (_, _) -> {}))
                .read(request.getName(), request.getOffset());
    }

    /** Answers another node that is about to delete its copy; see {@link ScrubbedCopy#verify}. */
    public boolean verifyCopy(ShardId shard) {
        return of(node.shards.get(shard).key()).verify();
    }

    /** The copies with a damaged blob or file that this node could not repair. */
    public long damagedCopies() {
        return copies.values().stream().filter(ScrubbedCopy::isDamaged).count();
    }

    /** The number of damaged files that were written again since the start, on the disk or in a repository. */
    public long repairs() {
        return node.repairs.sum();
    }

    @Override
    public void close() {
        threads.close();
    }
}
