package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
     * Keeps the last state of a cluster that another one has adopted. The new state may lack some of its indices.
     *
     * @throws IllegalStateException if it is not stored
     */
    public void keepIfAdopted(ClusterState before, ClusterState newest) {
        if (before.known() && !before.clusterUuid().equals(newest.clusterUuid())) {
            StateFile file = new StateFile(data.resolve(before.clusterUuid() + DETACHED));
            file.write(before);
            if (!file.has(before)) {
                throw new IllegalStateException("last state of the adopted cluster can not be stored");
            }
        }
    }

    /** For a node that has lost its last state: an index that both states lack may be younger than they are. */
    public void keepUnknown(ClusterState before, ClusterState newest) {
        store.records().keySet().stream()
                .filter(key -> before.indexByUuid(key.indexUuid()).isEmpty()
                        && newest.indexByUuid(key.indexUuid()).isEmpty())
                .forEach(key -> store.detach(key, newest.clusterUuid()));
    }

    /** An index that no stored state knows has only its uuid. */
    public synchronized DanglingIndicesResponse list() {
        Set<String> uuids = copies().map(ShardKey::indexUuid).collect(Collectors.toCollection(TreeSet::new));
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
                        .forEach(index -> response.addIndicesBuilder()
                                .setMetadata(index)
                                .setStateVersion(earlier.version())
                                .setFeatureLevel(earlier.featureLevel()));
            }
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "files can not be listed [" + data + "]", e);
        }
        response.getIndicesList()
                .forEach(index -> uuids.remove(index.getMetadata().getUuid()));
        uuids.forEach(uuid -> response.addIndicesBuilder().getMetadataBuilder().setUuid(uuid));
        return response.build();
    }

    /** Deletes the files of the index, if it is dangling. */
    public synchronized void delete(String indexUuid) {
        copies().filter(key -> key.indexUuid().equals(indexUuid)).forEach(store::delete);
    }

    private Stream<ShardKey> copies() {
        ClusterState current = state.current();
        return store.records().entrySet().stream()
                .filter(copy ->
                        current.known() && !copy.getValue().getClusterUuid().equals(current.clusterUuid()))
                .map(Map.Entry::getKey)
                .filter(key -> current.indexByUuid(key.indexUuid()).isEmpty() && shards.find(key) == null);
    }
}
