package io.diagon.coordinator.api.cluster;

import static java.util.Objects.requireNonNull;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.StringList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Writes how often indices use each type of field and each component of analysis, for {@code _cluster/stats}. */
final class DefinitionStatsWriter {
    /** By the name in the settings. */
    private static final Map<String, Function<AnalysisSettings, List<AnalysisComponent>>> COMPONENTS =
            new TreeMap<>(Map.of(
                    "char_filter",
                    AnalysisSettings::getCharFiltersList,
                    "tokenizer",
                    AnalysisSettings::getTokenizersList,
                    "filter",
                    AnalysisSettings::getTokenFiltersList,
                    "analyzer",
                    AnalysisSettings::getAnalyzersList));

    /** Real types and built-in names are far below both limits. An unused parameter may list any others. */
    private static final int MAX_NAMES = 1000;

    private static final int MAX_NAME_LENGTH = 100;

    private DefinitionStatsWriter() {}

    static void writeMappings(Collection<IndexMetadata> indices, JsonGenerator json) {
        json.writeObjectPropertyStart("mappings");
        writeUses("field_types", indices, json, index -> fields(index).map(FieldTypes::typeName));
        json.writeEndObject();
    }

    static void writeAnalysis(Collection<IndexMetadata> indices, JsonGenerator json) {
        json.writeObjectPropertyStart("analysis");
        COMPONENTS.forEach((kind, defined) -> {
            writeUses(
                    kind + "_types",
                    indices,
                    json,
                    index -> defined.apply(index.getAnalysis()).stream()
                            .map(component -> component.getType().isEmpty() ? "custom" : component.getType()));
            writeUses("built_in_" + kind + "s", indices, json, index -> {
                Set<String> own = defined.apply(index.getAnalysis()).stream()
                        .map(AnalysisComponent::getName)
                        .collect(Collectors.toSet());
                return references(kind, index).filter(name -> !name.isEmpty() && !own.contains(name));
            });
        });
        json.writeEndObject();
    }

    /** Fields name analyzers, and analyzers name the other components. */
    private static Stream<String> references(String kind, IndexMetadata index) {
        if (kind.equals("analyzer")) {
            return fields(index).flatMap(field -> Stream.of(field.getAnalyzer(), field.getSearchAnalyzer()));
        }
        return index.getAnalysis().getAnalyzersList().stream()
                .map(analyzer -> analyzer.getParametersOrDefault(kind, StringList.getDefaultInstance()))
                .flatMap(names -> names.getValuesList().stream());
    }

    private static Stream<FieldMapping> fields(IndexMetadata index) {
        Stream.Builder<FieldMapping> fields = Stream.builder();
        FieldCatalog.forEachField(index.getMapping(), (_, field) -> fields.add(field));
        return fields.build();
    }

    private static void writeUses(
            String member,
            Collection<IndexMetadata> indices,
            JsonGenerator json,
            Function<IndexMetadata, Stream<String>> names) {
        Map<String, LongSummaryStatistics> uses = new TreeMap<>();
        for (IndexMetadata index : indices) {
            Map<String, Long> ofIndex = new HashMap<>();
            names.apply(index).forEach(name -> {
                if (uses.containsKey(name) || (uses.size() < MAX_NAMES && name.length() <= MAX_NAME_LENGTH)) {
                    uses.computeIfAbsent(name, _ -> new LongSummaryStatistics());
                    ofIndex.merge(name, 1L, Long::sum);
                }
            });
            ofIndex.forEach((name, count) -> requireNonNull(uses.get(name)).accept(count));
        }
        JsonMembers.writeObjects(json, member, uses, (name, counts) -> {
            json.writeStringProperty("name", name);
            json.writeNumberProperty("count", counts.getSum());
            json.writeNumberProperty("index_count", counts.getCount());
        });
    }
}
