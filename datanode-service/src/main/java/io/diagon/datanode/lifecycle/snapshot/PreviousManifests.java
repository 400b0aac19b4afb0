package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.protocol.snapshot.Snapshot;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the files that a new snapshot can reuse. Reads the earlier snapshots once, newest first. Thread-safe. */
final class PreviousManifests {
    private final Set<String> indices;
    private final Map<ShardKey, String> manifests = new HashMap<>();
    private @Nullable Iterator<Snapshot> unread;

    PreviousManifests(Snapshot next) {
        indices = next.getIndicesList().stream().map(Snapshot.Index::getUuid).collect(Collectors.toSet());
    }

    /** The newest manifest of the shard in the repository; empty: there is none. */
    synchronized String find(BlobRepository repository, ShardKey shard) {
        if (unread == null) {
            unread = repository.headers().reversed().iterator();
        }
        while (!manifests.containsKey(shard) && unread.hasNext()) {
            repository.find(unread.next().getUuid()).stream()
                    .flatMap(snapshot -> snapshot.getIndicesList().stream())
                    .filter(index -> indices.contains(index.getUuid()))
                    .forEach(this::add);
        }
        return manifests.getOrDefault(shard, "");
    }

    private void add(Snapshot.Index index) {
        for (int number = 0; number < index.getShardsCount(); number++) {
            String manifest = index.getShards(number).getManifest();
            if (!manifest.isEmpty()) {
                manifests.putIfAbsent(new ShardKey(index.getUuid(), number), manifest);
            }
        }
    }
}
