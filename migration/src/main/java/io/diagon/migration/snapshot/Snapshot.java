package io.diagon.migration.snapshot;

import io.diagon.client.Response;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.ClusterMetadata;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.storage.BlobStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * One snapshot of a repository. The names of the blobs are those of OpenSearch's {@code BlobStoreRepository}. Not
 * thread-safe.
 */
public final class Snapshot {
    private static final int FIXED_PATHS = 0;

    private final Repository repository;
    private final JsonNode root;
    private final JsonNode entry;
    private final Map<String, OldIndex> indices = new TreeMap<>();
    private final ClusterMetadata global;
    private @Nullable List<BlobStore.Blob> pathLists;

    /** @throws MigrationFailure if there is no such snapshot */
    public Snapshot(Repository repository, String name) throws IOException {
        this.repository = repository;
        root = repository.readRoot();
        entry = root.path("snapshots")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow(() -> new MigrationFailure("the repository has no snapshot [" + name + "], but "
                        + root.path("snapshots").findValuesAsString("name")));
        global = new ClusterMetadata(metadata("meta-" + uuid()).path("meta-data"));
        for (Map.Entry<String, JsonNode> index : root.path("indices").properties()) {
            if (index.getValue().path("snapshots").valueStream().anyMatch(entry.path("uuid")::equals)) {
                String id = index.getValue().path("id").asString();
                // Snapshots share equal metadata since Elasticsearch 7.9.
                String blob = root.path("index_metadata_identifiers")
                        .path(entry.path("index_metadata_lookup").path(id).asString(""))
                        .asString(uuid());
                JsonNode stored = metadata("indices/" + id + "/meta-" + blob).path(index.getKey());
                indices.put(
                        index.getKey(),
                        global.index(index.getKey(), stored, stored.path("aliases"), MissingNode.getInstance()));
            }
        }
    }

    private JsonNode metadata(String blob) throws IOException {
        return repository.readMetadata(repository.basePath() + blob + ".dat");
    }

    /** The uuid of the snapshot, which is part of the names of its blobs. */
    public String uuid() {
        return entry.path("uuid").asString();
    }

    /** Looks up an exact index name; empty if the snapshot lacks it. */
    public Optional<OldIndex> index(String name) {
        return Optional.ofNullable(indices.get(name));
    }

    /** Has the indices sorted by name, but no policies, jobs or security definitions. It reads no further blobs. */
    public Catalog catalog() {
        List<Finding> findings = new ArrayList<>();
        if (global.uuid().isEmpty()) {
            findings.add(Finding.skipped(
                    Kind.FEATURE,
                    "global-state",
                    "the snapshot has no templates, pipelines and scripts. --from reads them"));
        }
        Map.of(
                        ".opendistro-ism-config",
                        Kind.POLICY,
                        ".opensearch-notifications-config",
                        Kind.CHANNEL,
                        ".opendistro-alerting-config",
                        Kind.MONITOR,
                        ".opendistro_security",
                        Kind.ROLE)
                .forEach((index, kind) -> {
                    if (indices.containsKey(index)) {
                        findings.add(Finding.skipped(
                                kind, "*", "only the API of the old cluster lists them. --from reads them"));
                    }
                });
        return new Catalog(global.uuid(), global.definitions(), List.copyOf(indices.values()), findings);
    }

    /** @throws IOException with a sentence for the user, if a shard is missing or has an unknown format */
    public List<SnapshotShard> shards(OldIndex index) throws IOException {
        List<SnapshotShard> shards = new ArrayList<>();
        List<String> paths = shardPaths(index);
        for (int shard = 0; shard < index.shards(); shard++) {
            try {
                shards.add(open(paths.get(shard)));
            } catch (NoSuchFileException missing) {
                throw new IOException("shard " + shard + " has no files: the snapshot is partial or shallow", missing);
            }
        }
        return shards;
    }

    /** A repository that was copied below another base path has its hashed directories there. */
    private SnapshotShard open(String path) throws IOException {
        try {
            return new SnapshotShard(repository, path, uuid());
        } catch (NoSuchFileException missing) {
            return new SnapshotShard(repository, repository.basePath() + path, uuid());
        }
    }

    private List<String> shardPaths(OldIndex index) throws IOException {
        JsonNode listed = root.path("indices").path(index.name());
        String id = listed.path("id").asString();
        if (listed.path("shard_path_type").asInt(FIXED_PATHS) == FIXED_PATHS) {
            return IntStream.range(0, index.shards())
                    .mapToObj(shard -> repository.basePath() + "indices/" + id + "/" + shard + "/")
                    .toList();
        }
        if (pathLists == null) {
            pathLists = repository.store().list(repository.basePath() + "snapshot_shard_paths");
        }
        for (BlobStore.Blob blob : pathLists) {
            if (blob.name().contains(id + ".")) {
                JsonNode paths =
                        Response.JSON.readTree(repository.read(blob.name())).path("paths");
                if (paths.size() >= index.shards()) {
                    return paths.valueStream().map(JsonNode::asString).toList();
                }
            }
        }
        throw new IOException("snapshot_shard_paths does not list its shards");
    }
}
