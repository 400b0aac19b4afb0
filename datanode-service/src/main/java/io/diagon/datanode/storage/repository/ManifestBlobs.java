package io.diagon.datanode.storage.repository;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Remembers the blobs of the manifests of the last sweep, so that the next one makes no request for an idle shard. It
 * keeps 64-bit hashes of their names. That takes 8 MB for a million blobs, and a collision only keeps a blob.
 * Thread-safe.
 */
final class ManifestBlobs {
    private static final int PARALLEL_READS = 16;
    private final Map<String, long[]> hashes = new ConcurrentHashMap<>();

    /** Returns whether one of the manifests names a blob. Fails if one can not be read. */
    synchronized Predicate<String> namedBy(ShardFiles files, Set<String> manifests) {
        hashes.keySet().retainAll(manifests);
        manifests.stream()
                .filter(name -> !hashes.containsKey(name))
                .gather(Gatherers.mapConcurrent(PARALLEL_READS, files::manifest))
                .forEach(manifest -> hashes.put(
                        manifest.name(),
                        manifest.blobs().mapToLong(ManifestBlobs::hash).toArray()));
        long[] all =
                hashes.values().stream().flatMapToLong(Arrays::stream).sorted().toArray();
        return blob -> Arrays.binarySearch(all, hash(blob)) >= 0;
    }

    static long hash(String blob) {
        return UUID.nameUUIDFromBytes(blob.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }
}
