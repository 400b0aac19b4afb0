package io.diagon.cluster;

import com.google.common.collect.Lists;
import io.diagon.index.FieldTypes;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.IndexTemplate.Kind;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.DynamicTemplate;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the templates of a new index and merges them. In a merge, later definitions override earlier ones. */
public final class IndexTemplates {
    private IndexTemplates() {}

    /** What the templates define for a new index. */
    public static IndexDefinition forIndex(ClusterState state, String index, boolean isHidden) {
        return find(state.templates(Kind.COMPOSABLE), index, isHidden)
                .map(template -> compose(state, template))
                .orElseGet(() -> merge(state.templates(Kind.LEGACY).stream()
                        .filter(template -> matches(template, index, isHidden))
                        .sorted(Comparator.comparingLong(IndexTemplate::getPriority))
                        .map(IndexTemplate::getDefinition)
                        .toList()));
    }

    /** The composable template that applies to a new index. */
    public static Optional<IndexTemplate> find(Collection<IndexTemplate> composable, String index, boolean isHidden) {
        return composable.stream()
                .filter(template -> matches(template, index, isHidden))
                .max(Comparator.comparingLong(IndexTemplate::getPriority));
    }

    /** A pattern that matches everything does not apply to hidden indices. None applies to the cluster's own. */
    private static boolean matches(IndexTemplate template, String index, boolean isHidden) {
        List<String> patterns = template.getIndexPatternsList();
        return !index.equals(IndexNames.TASKS)
                && !IndexNames.isSystem(index)
                && !(isHidden && patterns.contains("*"))
                && Wildcards.matchesAny(patterns, index);
    }

    /** Whether an index name exists that both templates match. */
    public static boolean overlap(IndexTemplate one, IndexTemplate other) {
        return one.getIndexPatternsList().stream()
                .anyMatch(pattern ->
                        other.getIndexPatternsList().stream().anyMatch(their -> Wildcards.overlap(pattern, their)));
    }

    /** Merges the component templates of a composable template, each once, and its own definition. */
    public static IndexDefinition compose(ClusterState state, IndexTemplate template) {
        Stream<IndexDefinition> components =
                Lists.reverse(Lists.reverse(template.getComposedOfList()).stream()
                                .distinct()
                                .toList())
                        .stream()
                        .map(name -> state.template(Kind.COMPONENT, name))
                        .map(component ->
                                component == null ? IndexDefinition.getDefaultInstance() : component.getDefinition());
        return merge(
                Stream.concat(components, Stream.of(template.getDefinition())).toList());
    }

    /** Later definitions win. A setting that is null removes the value of the earlier definitions. */
    public static IndexDefinition merge(List<IndexDefinition> definitions) {
        IndexDefinition.Builder merged = IndexDefinition.newBuilder();
        long bytes = 0;
        for (IndexDefinition next : definitions) {
            bytes += next.getSerializedSize();
            RequestScope.current().spend(16 * bytes); // each step builds the earlier definitions again
            next.getNullSettingsList().forEach(merged::removeSettings);
            merged.putAllSettings(next.getSettingsMap())
                    .addAllNullSettings(next.getNullSettingsList())
                    .putAllAliases(next.getAliasesMap());
            if (next.hasAnalysis()) {
                merged.setAnalysis(merge(merged.getAnalysis(), next.getAnalysis()));
            }
            if (next.hasMapping()) {
                merged.setMapping(merge(merged.getMapping(), next.getMapping()));
            }
        }
        return merged.build();
    }

    /** The components of both. A later one replaces an earlier one with the same name. */
    public static AnalysisSettings merge(AnalysisSettings earlier, AnalysisSettings later) {
        return AnalysisSettings.newBuilder()
                .addAllAnalyzers(merge(earlier.getAnalyzersList(), later.getAnalyzersList()))
                .addAllNormalizers(merge(earlier.getNormalizersList(), later.getNormalizersList()))
                .addAllTokenizers(merge(earlier.getTokenizersList(), later.getTokenizersList()))
                .addAllTokenFilters(merge(earlier.getTokenFiltersList(), later.getTokenFiltersList()))
                .addAllCharFilters(merge(earlier.getCharFiltersList(), later.getCharFiltersList()))
                .build();
    }

    private static Collection<AnalysisComponent> merge(List<AnalysisComponent> earlier, List<AnalysisComponent> later) {
        return byName(earlier, later, AnalysisComponent::getName);
    }

    private static <T> Collection<T> byName(List<T> earlier, List<T> later, Function<T, String> name) {
        Map<String, T> merged = new LinkedHashMap<>();
        earlier.forEach(value -> merged.put(name.apply(value), value));
        later.forEach(value -> merged.put(name.apply(value), value));
        return merged.values();
    }

    private static IndexMapping merge(IndexMapping earlier, IndexMapping later) {
        IndexMapping.Builder merged = earlier.toBuilder();
        if (later.getDynamicDateFormatsCount() > 0) {
            merged.clearDynamicDateFormats();
        }
        return merged.clearProperties()
                .clearDynamicTemplates()
                .mergeFrom(later.toBuilder()
                        .clearProperties()
                        .clearDynamicTemplates()
                        .build())
                .addAllDynamicTemplates(byName(
                        earlier.getDynamicTemplatesList(), later.getDynamicTemplatesList(), DynamicTemplate::getName))
                .addAllProperties(mergeFields(earlier.getPropertiesList(), later.getPropertiesList()))
                .build();
    }

    /** Merges objects. All other fields are replaced, also by another type. */
    private static Collection<FieldMapping> mergeFields(List<FieldMapping> earlier, List<FieldMapping> later) {
        // One definition may repeat an object, and each repetition builds the earlier fields again.
        RequestScope.current().spend(128L * (earlier.size() + later.size()));
        Map<String, FieldMapping> merged = new LinkedHashMap<>();
        List<FieldMapping> all = new ArrayList<>(earlier);
        all.addAll(later);
        for (FieldMapping field : all) {
            merged.merge(field.getName(), field, IndexTemplates::mergeField);
        }
        return merged.values();
    }

    private static FieldMapping mergeField(FieldMapping earlier, FieldMapping later) {
        if (!FieldTypes.isObject(earlier.getType()) || !FieldTypes.isObject(later.getType())) {
            return later;
        }
        return earlier.toBuilder()
                .clearProperties()
                .mergeFrom(later.toBuilder().clearProperties().build())
                .addAllProperties(mergeFields(earlier.getPropertiesList(), later.getPropertiesList()))
                .build();
    }
}
