package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.IndexTemplates;
import io.diagon.index.FieldTypes;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.lifecycle.BackingIndex;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.settings.IndexSettings;
import java.util.List;

/** Decides the changes of {@link DataStreams}. */
final class DataStreamChanges {
    private DataStreamChanges() {}

    /** Creates the next write index of a data stream from its template. The first one creates the data stream. */
    static Decision addIndex(ClusterState state, String name, String uuid, long nowMillis) {
        IndexTemplate template = DataStreams.template(state, name)
                .orElseThrow(() -> invalid("no matching index template found for data stream [" + name + "]"));
        List<IndexMetadata> older = DataStreams.backingIndices(state, name);
        long generation = older.isEmpty() ? 1 : older.getLast().getBacking().getGeneration() + 1;
        String index = DataStreams.indexName(name, generation);
        IndexCreation.checkFreeName(state, index);
        if (CharMatcher.is('.').countIn(template.getTimestampField()) >= MappingRules.MAX_DEPTH) {
            throw invalid("the timestamp field is nested more than [" + MappingRules.MAX_DEPTH + "] deep");
        }
        IndexDefinition.Builder defaults =
                IndexDefinition.newBuilder().putSettings(IndexSettings.HIDDEN.name(), "true");
        defaults.getMappingBuilder()
                .setTimestampField(template.getTimestampField())
                .addProperties(dateField(template.getTimestampField()));
        IndexDefinition definition = IndexTemplates.merge(List.of(
                defaults.build(), IndexCreation.inherited(state, index, IndexTemplates.compose(state, template))));
        IndexMetadata.Builder metadata = IndexCreation.metadata(index, definition, uuid, nowMillis);
        setBacking(state, metadata, name, generation, template.getTimestampField());
        return IndexCreation.add(state, metadata, "INDEX_CREATED", nowMillis);
    }

    /** Makes a new index with its own definition a backing index. The first one creates the data stream. */
    static void join(ClusterState state, IndexMetadata.Builder index, BackingIndex backing) {
        String name = backing.getDataStream();
        List<IndexMetadata> others = DataStreams.backingIndices(state, name);
        if (others.isEmpty()) {
            IndexCreation.checkFreeName(state, name);
        }
        if (name.equals(index.getName())
                || others.stream().anyMatch(other -> other.getBacking().getGeneration() == backing.getGeneration())) {
            throw invalid("a backing index needs its own name and generation [" + index.getName() + "]");
        }
        setBacking(
                state, index, name, backing.getGeneration(), index.getMapping().getTimestampField());
    }

    static void requireDate(IndexMapping mapping, String timestampField) {
        FieldMapping timestamp = FieldTypes.find(mapping.getPropertiesList(), timestampField);
        if (timestamp == null
                || (timestamp.getType() != FieldType.DATE && timestamp.getType() != FieldType.DATE_NANOS)) {
            throw invalid("the timestamp field must be of type [date] or [date_nanos] [" + timestampField + "]");
        }
    }

    private static void setBacking(
            ClusterState state, IndexMetadata.Builder index, String name, long generation, String timestampField) {
        if (name.startsWith(".ds-")) {
            throw invalid("data_stream [" + name + "] must not start with '.ds-'");
        }
        if (index.containsAliases(name)) {
            throw invalid("an alias must not have the name of its data stream [" + name + "]");
        }
        if (index.getAliasesCount() > 0) {
            checkLevelOfAliases(state);
        }
        requireDate(index.getMapping(), timestampField);
        index.getBackingBuilder().setDataStream(name).setGeneration(generation).setTimestampField(timestampField);
    }

    private static FieldMapping dateField(String path) {
        List<String> names = Splitter.on('.').splitToList(path).reversed();
        FieldMapping.Builder field =
                FieldMapping.newBuilder().setName(names.getFirst()).setType(FieldType.DATE);
        for (String name : names.subList(1, names.size())) {
            field = FieldMapping.newBuilder()
                    .setName(name)
                    .setType(FieldType.OBJECT)
                    .addProperties(field);
        }
        return field.build();
    }

    /**
     * A backing index takes only the aliases of its template, because the next one would lack any other. OpenSearch
     * takes none after the creation, but a migration adds aliases last.
     */
    static void checkAlias(ClusterState state, IndexMetadata index, String alias) {
        String stream = index.getBacking().getDataStream();
        boolean isInherited = DataStreams.template(state, stream)
                .map(template -> IndexCreation.inherited(
                                state, index.getName(), IndexTemplates.compose(state, template))
                        .containsAliases(alias))
                .orElse(false);
        if (!isInherited) {
            throw invalid("The provided expressions [" + index.getName()
                    + "] match a backing index belonging to data stream [" + stream
                    + "]. Data streams and their backing indices don't support aliases, "
                    + "except those of their template.");
        }
        checkLevelOfAliases(state);
    }

    /** A master of version 1.0 would refuse the rollover of such a data stream. */
    private static void checkLevelOfAliases(ClusterState state) {
        FeatureLevels.requireReached(state.featureLevel(), FeatureLevels.VERSION_1_1, "aliases of a data stream");
    }

    static void checkNotWriteIndex(ClusterState state, IndexMetadata index) {
        if (DataStreams.isWriteIndex(state, index)) {
            throw invalid("index [" + index.getName() + "] is the write index for data stream ["
                    + index.getBacking().getDataStream() + "] and cannot be deleted or closed");
        }
    }

    /** A data stream needs a template for its next rollover. */
    static void checkTemplates(ClusterState before, ClusterState after) {
        long orphans = DataStreams.matching(before, List.of("*")).stream()
                .filter(name -> DataStreams.template(before, name).isPresent()
                        && DataStreams.template(after, name).isEmpty())
                .count();
        if (orphans > 0) { // their names may be hidden from the user
            throw invalid("the change would leave [" + orphans + "] data streams without a matching template");
        }
    }
}
