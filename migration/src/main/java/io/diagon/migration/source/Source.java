package io.diagon.migration.source;

import io.diagon.client.RemoteCluster;
import io.diagon.migration.metadata.Catalog;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.LiveCatalog;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.PluginFeatures;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.metadata.Selection;
import io.diagon.migration.snapshot.Snapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The old cluster, its snapshot, or both. With both, the cluster gives the definitions and the snapshot the documents
 * that it has whole.
 *
 * @param catalog the things that the user has selected
 * @param documents by the name of the index; an unreadable index is missing
 */
public record Source(Catalog catalog, Map<String, IndexSource> documents) {
    /** Reads metadata only. The report gets everything that cannot move whole. */
    public static Source inspect(
            @Nullable RemoteCluster cluster, @Nullable Snapshot snapshot, Selection selection, Report report) {
        Catalog all = cluster != null
                ? LiveCatalog.read(cluster, selection)
                : Objects.requireNonNull(snapshot).catalog();
        all.findings().addAll(PluginFeatures.find(cluster, all.indices()));
        Catalog catalog = all.select(selection, report);
        Map<String, Map<Integer, ShardPosition>> positions =
                cluster == null ? Map.of() : ShardPosition.read(cluster, "*");
        Map<String, IndexSource> documents = new HashMap<>();
        for (OldIndex index : catalog.indices()) {
            try {
                if (snapshot != null) {
                    documents.put(index.name(), fromSnapshot(snapshot, index));
                    continue;
                }
            } catch (IOException unreadable) {
                String problem = "the snapshot cannot be read: " + unreadable.getMessage();
                report.add(
                        cluster == null
                                ? Finding.blocks(
                                        Kind.INDEX, index.name(), problem + ". --from reads the running cluster")
                                : Finding.accepted(
                                        Kind.INDEX,
                                        index.name(),
                                        List.of("comes from the running cluster, because " + problem)));
            }
            if (cluster != null) {
                Map<Integer, ShardPosition> shards = positions.getOrDefault(index.uuid(), Map.of());
                findUnreadable(index, shards)
                        .ifPresentOrElse(
                                report::add,
                                () -> documents.put(
                                        index.name(),
                                        new IndexSource.Live(
                                                LiveIndex.of(cluster, index), List.copyOf(shards.values()))));
            }
        }
        if (cluster != null && snapshot != null) {
            Set<String> live = all.indices().stream().map(OldIndex::name).collect(Collectors.toSet());
            snapshot.catalog().indices().stream()
                    .filter(index -> !live.contains(index.name()))
                    .forEach(index -> report.add(Finding.skipped(
                            Kind.INDEX,
                            index.name(),
                            "only the snapshot has it. A copy without --from, and with another --state, takes it")));
        }
        return new Source(catalog, documents);
    }

    private static IndexSource fromSnapshot(Snapshot snapshot, OldIndex index) throws IOException {
        if (snapshot.index(index.name())
                .filter(saved -> saved.identity().equals(index.identity()))
                .isEmpty()) {
            throw new IOException("it does not have this index");
        }
        if (Stream.of("index.derived_source.enabled", "index.knn.derived_source.enabled")
                .anyMatch(setting -> index.setting(setting).equals("true"))) {
            throw new IOException("the index derives its _source, and does not store all of it");
        }
        return new IndexSource.OfSnapshot(snapshot.uuid(), index.name(), snapshot.shards(index));
    }

    /** Says why searches cannot read all shards of an index. */
    public static Optional<Finding> findUnreadable(OldIndex index, Map<Integer, ShardPosition> shards) {
        String problem = !index.isOpen()
                ? "it is closed"
                : index.setting("index.blocks.read").equals("true")
                        ? "it has a read block"
                        : shards.size() < index.shards() ? "a shard has no primary" : null;
        return Optional.ofNullable(problem).map(reason -> Finding.blocks(Kind.INDEX, index.name(), reason));
    }
}
