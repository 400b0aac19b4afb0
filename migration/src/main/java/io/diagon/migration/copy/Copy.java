package io.diagon.migration.copy;

import io.diagon.client.Response;
import io.diagon.migration.destination.BulkWriter;
import io.diagon.migration.destination.Target;
import io.diagon.migration.destination.TargetIndex;
import io.diagon.migration.destination.Workers;
import io.diagon.migration.metadata.Finding;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.OldIndex;
import io.diagon.migration.metadata.Report;
import io.diagon.migration.source.IndexSource;
import io.diagon.migration.source.LiveIndex;
import io.diagon.migration.source.Part;
import io.diagon.migration.source.ShardPosition;
import io.diagon.migration.source.Source;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Copies the definitions, then the documents, and then reads all documents back from Diagon. A second run goes on where
 * the first has stopped.
 */
public record Copy(Source source, Target target, Workers workers) {
    /** The key of an index whose documents are copied. */
    public static final String DONE = "copied";

    /** The key of an index with equal counts and different checksums. No later count can show that. */
    public static final String ALTERED = "altered";

    private static final String DIFFERENCE = "difference";

    private record IndexPart(OldIndex index, Part part) {
        String key() {
            return "part/" + part.name();
        }
    }

    /**
     * @param report has the findings about the source
     * @return whether Diagon has everything
     */
    public boolean run(Report report) {
        Set<String> identities =
                source.catalog().indices().stream().map(OldIndex::identity).collect(Collectors.toSet());
        target.indices()
                .forEach(copy -> copy.setOfEarlierCopy(
                        !identities.contains(copy.start().orElseThrow().identity())));
        if (!blocks(report)) {
            target.install(source.catalog(), this::begin, report);
        }
        List<OldIndex> open = source.catalog().indices().stream()
                .filter(index -> !target.index(index.name()).get(DONE).asBoolean(false))
                .toList();
        if (!blocks(report)) {
            target.setAliases(open.stream().collect(Collectors.toMap(OldIndex::name, OldIndex::aliases)), report);
        }
        report.print();
        if (blocks(report)) {
            System.out.println("No document was copied. Mend each thing that blocks, or name it with --exclude.");
            return false;
        }
        if (open.size() < source.catalog().indices().size()) {
            System.out.println(
                    "An earlier run has copied " + (source.catalog().indices().size() - open.size())
                            + " of the indices. diagon migrate follow brings their later changes.");
        }
        load(open);
        verify(open);
        source.catalog().indices().forEach(index -> target.index(index.name()).startPolicy(index.policy()));
        List<String> different = source.catalog().indices().stream()
                .map(OldIndex::name)
                .filter(name -> !target.index(name).get(DIFFERENCE).asString("").isEmpty())
                .toList();
        System.out.println(
                different.isEmpty()
                        ? "The copy is complete."
                        : "These indices differ: " + different + ". Delete one in Diagon to copy it again.");
        return different.isEmpty();
    }

    /** A missing feature does not keep documents from moving. */
    private static boolean blocks(Report report) {
        return report.stream().anyMatch(finding -> finding.isBlocking() && finding.kind() != Kind.FEATURE);
    }

    private IndexSource documents(OldIndex index) {
        return Objects.requireNonNull(source.documents().get(index.name()));
    }

    private Finding begin(OldIndex index) {
        TargetIndex copy = target.index(index.name());
        IndexSource documents = documents(index);
        if (!copy.isIntact()) {
            return copy.begin(source.catalog().cluster(), index, documents.origin(), documents.positions());
        }
        TargetIndex.Start start = copy.start().orElseThrow();
        boolean isSame = start.identity().equals(index.identity())
                && (start.origin().equals(documents.origin()) || copy.get(DONE).asBoolean(false));
        return isSame
                ? start.finding()
                : Finding.blocks(
                        Kind.INDEX,
                        index.name(),
                        "its copy has begun from another index or snapshot. Delete it in Diagon to copy it again");
    }

    private void load(List<OldIndex> indices) {
        List<IndexPart> open = new ArrayList<>();
        long total = 0;
        for (OldIndex index : indices) {
            TargetIndex copy = target.index(index.name());
            copy.suspend(TargetIndex.FOR_WRITES);
            copy.suspend(TargetIndex.FOR_LOAD);
            for (Part part : documents(index).parts(copy.start().orElseThrow().shards())) {
                total += part.documents();
                IndexPart each = new IndexPart(index, part);
                if (copy.get(each.key()).isMissingNode()) {
                    open.add(each);
                }
            }
        }
        try (Progress progress = new Progress("Copy", total, total - documents(open))) {
            workers.forEach(open, each -> {
                BulkWriter writer = new BulkWriter(target, each.index.name());
                boolean hasVectors = hasVectors(each.index);
                Digest digest = progress.read(each.part, document -> Digest.of(writer.index(document), hasVectors));
                writer.flush();
                target.index(each.index.name()).put(each.key(), digest);
            });
        }
    }

    private static long documents(List<IndexPart> parts) {
        return parts.stream().mapToLong(each -> each.part.documents()).sum();
    }

    private static boolean hasVectors(OldIndex index) {
        return index.mappings().toString().contains("\"knn_vector\"");
    }

    private void verify(List<OldIndex> indices) {
        List<IndexPart> parts = new ArrayList<>();
        for (OldIndex index : indices) {
            TargetIndex copy = target.index(index.name());
            LiveIndex reader = copy.reader();
            reader.refresh();
            Part.of(reader, copy.positions()).forEach(part -> parts.add(new IndexPart(index, part)));
        }
        Map<String, Digest> found = new ConcurrentHashMap<>();
        try (Progress progress = new Progress("Verify", documents(parts), 0)) {
            workers.forEach(parts, each -> {
                boolean hasVectors = hasVectors(each.index);
                found.merge(
                        each.index.name(),
                        progress.read(each.part, document -> Digest.of(document, hasVectors)),
                        Digest::plus);
            });
        }
        indices.forEach(index -> finish(index, found.getOrDefault(index.name(), Digest.EMPTY)));
    }

    /** Prints the result of an index, and gives it its own settings. */
    private void finish(OldIndex index, Digest found) {
        TargetIndex copy = target.index(index.name());
        Digest read = copy.all("part/").stream()
                .map(part -> Response.JSON.treeToValue(part, Digest.class))
                .reduce(Digest.EMPTY, Digest::plus);
        String difference = read.equals(found) ? "" : "the old cluster has " + read + ", but Diagon " + found;
        boolean hasChanged = false;
        if (documents(index) instanceof IndexSource.Live running) {
            LiveIndex live = running.index();
            long count = live.count();
            hasChanged = !maxSeqNos(ShardPosition.read(live.cluster(), index.name())
                            .getOrDefault(index.uuid(), Map.of())
                            .values())
                    .equals(copy.start().orElseThrow().shards().stream()
                            .map(ShardPosition::checkpoint)
                            .toList());
            if (!hasChanged && count != found.documents()) {
                difference = "the old cluster counts %,d documents, but Diagon %,d".formatted(count, found.documents());
            }
        }
        copy.resume();
        copy.put(DIFFERENCE, difference);
        copy.put(ALTERED, read.documents() == found.documents() && !read.equals(found));
        copy.put(DONE, true);
        System.out.printf(
                "%-8s %s: %s%s%n",
                !difference.isEmpty() ? "differs" : hasChanged ? "behind" : "equal",
                index.name(),
                difference.isEmpty() ? found : difference,
                hasChanged
                        ? ". The old index has changed meanwhile, so documents are missing until diagon migrate "
                                + "follow has run"
                        : "");
    }

    private static List<Long> maxSeqNos(Collection<ShardPosition> shards) {
        return shards.stream().map(ShardPosition::maxSeqNo).toList();
    }
}
