package io.diagon.datanode.storage.repository;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.snapshot.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The last snapshots that this node has read from any repository. They never change. Headers have their own room, so a
 * walk through all whole snapshots does not evict them. Thread-safe.
 */
final class SnapshotCache {
    private record Key(BlobRepository repository, String uuid) {}

    private final Cache<Key, Snapshot> headers = newCache();
    private final Cache<Key, Snapshot> whole = newCache();

    private static Cache<Key, Snapshot> newCache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
                .weigher((Key _, Snapshot snapshot) -> Ints.saturatedCast(MessageHeap.of(snapshot)))
                .build();
    }

    static Snapshot headerOf(Snapshot snapshot) {
        return snapshot.toBuilder().clearIndices().build();
    }

    Optional<Snapshot> header(BlobRepository repository, String uuid) {
        return Optional.ofNullable(headers.getIfPresent(new Key(repository, uuid)));
    }

    /** Forgets the other snapshots of this repository. */
    void retain(BlobRepository repository, Set<String> uuids) {
        for (Cache<Key, Snapshot> cache : List.of(headers, whole)) {
            cache.asMap().keySet().removeIf(key -> key.repository.equals(repository) && !uuids.contains(key.uuid));
        }
    }

    /** Fails like {@link BlobRepository#snapshot}. */
    Snapshot whole(BlobRepository repository, String uuid) {
        Key key = new Key(repository, uuid);
        Snapshot snapshot = whole.getIfPresent(key);
        if (snapshot == null) {
            snapshot = repository.snapshot(uuid);
            whole.put(key, snapshot);
        }
        if (headers.getIfPresent(key) == null) {
            headers.put(key, headerOf(snapshot));
        }
        return snapshot;
    }
}
