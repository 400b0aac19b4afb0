package io.diagon.datanode.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.datanode.shard.ShardRegistry;
import io.diagon.datanode.shard.ShardStore;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The indices on the disk of this node that belong to an earlier cluster and are not in the present one. Their metadata
 * come from the {@link StateFile}s named {@code *.detached} in the data directory. Thread-safe.
 */
public final class DanglingIndices {
    private static final String DETACHED = ".detached";

    private final Path data;
    private final AppliedState state;
    private final ShardStore store;
    private final ShardRegistry shards;

    public DanglingIndices(Path data, AppliedState state, ShardStore store, ShardRegistry shards) {
        this.data = data;
        this.state = state;
        this.store = store;
        this.shards = shards;
    }

    /**
     * Keeps the indices that the new state may lack without a deletion. Another cluster may have adopted the old one. A
     * node without a stored state cannot tell whether the volumes of the masters have gone back.
     */
    public void keepUnknown(ClusterState before, ClusterState newest) {
        if (!before.known()) {
            store.records().keySet().stream()
                    .filter(key -> newest.indexByUuid(key.indexUuid()).isEmpty())
                    .forEach(key -> store.detach(key, newest.clusterUuid()));
        } else if (!before.clusterUuid().equals(newest.clusterUuid())) {
            new StateFile(data.resolve(before.clusterUuid() + DETACHED)).write(before);
        }
    }

    public synchronized DanglingIndicesResponse list() {
        Set<String> uuids = copies().map(ShardKey::indexUuid).collect(Collectors.toSet());
        DanglingIndicesResponse.Builder response = DanglingIndicesResponse.newBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(data, "*" + DETACHED)) {
            for (Path file : files) {
                ClusterState earlier = new StateFile(file).read();
                earlier.indices().values().stream()
                        .flatMap(index -> Stream.concat(
                                Stream.of(index),
                                Snapshots.replacedBy(earlier, index)
                                        .map(replaced -> replaced.toBuilder()
                                                .clearSplit()
                                                .build())
                                        .stream()))
                        .filter(index -> uuids.contains(index.getUuid()))
                        .forEach(index ->
                                response.addIndicesBuilder().setMetadata(index).setStateVersion(earlier.version()));
            }
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "files can not be listed [" + data + "]", e);
        }
        return response.build();
    }

    /** Deletes the files of the index, if it is dangling. */
    public synchronized void delete(String indexUuid) {
        copies().filter(key -> key.indexUuid().equals(indexUuid)).forEach(store::delete);
    }

    private Stream<ShardKey> copies() {
        ClusterState current = state.current();
        return store.records().entrySet().stream()
                .filter(copy -> !copy.getValue().getClusterUuid().equals(current.clusterUuid()))
                .map(Map.Entry::getKey)
                .filter(key -> current.indexByUuid(key.indexUuid()).isEmpty() && shards.find(key) == null);
    }
}
