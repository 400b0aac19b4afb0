package io.diagon.cluster;

import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A data stream has no entry of its own in the cluster state: it consists of the indices that name it as theirs. */
public final class DataStreams {
    private DataStreams() {}

    /** Oldest first, so the last one is the write index; empty if there is no such data stream. */
    public static List<IndexMetadata> backingIndices(ClusterState state, String name) {
        return state.members(name).stream()
                .filter(index -> isOf(index, name))
                .sorted(Comparator.comparingLong(index -> index.getBacking().getGeneration()))
                .toList();
    }

    /** Whether the index is a backing index of the data stream. */
    public static boolean isOf(IndexMetadata index, String dataStream) {
        return index.hasBacking() && index.getBacking().getDataStream().equals(dataStream);
    }

    /** Whether the index is the newest backing index of its data stream, which must exist in the state. */
    public static boolean isWriteIndex(ClusterState state, IndexMetadata index) {
        return index.hasBacking()
                && backingIndices(state, index.getBacking().getDataStream())
                        .getLast()
                        .getUuid()
                        .equals(index.getUuid());
    }

    /** The names of the data streams that the patterns select, in ascending order. */
    public static List<String> matching(ClusterState state, List<String> patterns) {
        return state.table().members().keySet().stream()
                .filter(name -> Wildcards.selects(patterns, name))
                .filter(name -> !backingIndices(state, name).isEmpty())
                .toList();
    }

    /** The template that applies to the name, if it is one for data streams. */
    public static Optional<IndexTemplate> template(ClusterState state, String name) {
        return IndexTemplates.find(state.templates(IndexTemplate.Kind.COMPOSABLE), name, false)
                .filter(template -> !template.getTimestampField().isEmpty());
    }

    /** The name of a backing index, such as {@code .ds-logs-000001}. */
    public static String indexName(String dataStream, long generation) {
        return String.format(Locale.ROOT, ".ds-%s-%06d", dataStream, generation);
    }
}
