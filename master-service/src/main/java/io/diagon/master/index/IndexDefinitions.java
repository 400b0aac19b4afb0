package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.IndexTemplates;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.settings.SimilaritySettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** An index definition is what a data node needs to open a shard: settings, analysis and mapping. */
public final class IndexDefinitions {
    /** Limits that the engine checks new and changed analysis components against. */
    private static final Set<String> ANALYSIS_LIMITS =
            Set.of(IndexSettings.MAX_NGRAM_DIFF.name(), IndexSettings.MAX_SHINGLE_DIFF.name());

    private IndexDefinitions() {}

    /**
     * A definition that a decision would change.
     *
     * @param plain whether it can be stored without a check by a data node. False if it adds something that only the
     *     engine can validate, such as an analyzer name or a date format.
     */
    public record Changed(CheckDefinitionRequest definition, boolean plain) {
        /** @throws SearchException UNSUPPORTED_OPERATION if nodes of an unfinished upgrade would ignore a setting */
        public void checkLevel(int featureLevel) {
            Stream.of(
                            IndexSettings.HISTORY_RETENTION,
                            IndexSettings.HISTORY_MAX_SIZE,
                            IndexSettings.AUTO_SHARD_MAX_SIZE)
                    .map(Setting::name)
                    .filter(definition::containsSettings)
                    .forEach(name -> FeatureLevels.requireReached(featureLevel, FeatureLevels.VERSION_1_1, name));
        }
    }

    /** The definitions of indices and templates that the decision adds or changes. */
    public static List<Changed> changed(ClusterState state, Decision decision) {
        Stream<Changed> templates = decision.records().stream()
                .filter(ClusterRecord::hasTemplatePut)
                .map(record -> IndexTemplates.compose(state, record.getTemplatePut()))
                .map(definition -> IndexMetadata.newBuilder()
                        .putAllSettings(definition.getSettingsMap())
                        .setAnalysis(definition.getAnalysis())
                        .setMapping(definition.getMapping())
                        .build())
                .map(index -> new Changed(definition(index), isPlain(IndexMetadata.getDefaultInstance(), index)));
        return Stream.concat(templates, indices(state, decision)).toList();
    }

    private static Stream<Changed> indices(ClusterState state, Decision decision) {
        return decision.records().stream()
                .filter(ClusterRecord::hasIndexPut)
                .map(ClusterRecord::getIndexPut)
                .flatMap(after -> {
                    IndexMetadata before =
                            state.indexByUuid(after.getUuid()).orElse(IndexMetadata.getDefaultInstance());
                    CheckDefinitionRequest definition = definition(after);
                    return !before.getUuid().isEmpty() && definition.equals(definition(before))
                            ? Stream.empty()
                            : Stream.of(new Changed(
                                    definition.toBuilder()
                                            .setKeepsAnalysis(keepsAnalysis(before, after))
                                            .build(),
                                    isPlain(before, after)));
                });
    }

    private static CheckDefinitionRequest definition(IndexMetadata index) {
        return CheckDefinitionRequest.newBuilder()
                .setIndexName(index.getName())
                .putAllSettings(index.getSettingsMap())
                .setAnalysis(index.getAnalysis())
                .setMapping(index.getMapping().toBuilder().clearVersion())
                .build();
    }

    private static boolean isPlain(IndexMetadata before, IndexMetadata after) {
        boolean sameAnalysis =
                after.getAnalysis().equals(AnalysisSettings.getDefaultInstance()) || keepsAnalysis(before, after);
        boolean sameSimilarities = before.getUuid().isEmpty()
                || SimilaritySettings.parse(before.getSettingsMap())
                        .keySet()
                        .equals(SimilaritySettings.parse(after.getSettingsMap()).keySet());
        return sameAnalysis
                && sameSimilarities
                && (after.getMapping().equals(before.getMapping()) || isPlain(after.getMapping()));
    }

    private static boolean keepsAnalysis(IndexMetadata before, IndexMetadata after) {
        return after.getAnalysis().equals(before.getAnalysis()) && limits(after).equals(limits(before));
    }

    private static List<String> limits(IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        return ANALYSIS_LIMITS.stream()
                .map(name -> settings.getOrDefault(name, ""))
                .toList();
    }

    private static boolean isPlain(IndexMapping mapping) {
        return mapping.getDynamicTemplatesCount() == 0
                && mapping.getDynamicDateFormatsCount() == 0
                && mapping.getPropertiesList().stream().allMatch(IndexDefinitions::isPlain);
    }

    private static boolean isPlain(FieldMapping field) {
        return field.getAnalyzer().isEmpty()
                && field.getSearchAnalyzer().isEmpty()
                && field.getNormalizer().isEmpty()
                && field.getFormat().isEmpty()
                && field.getOtherParametersCount() == 0
                // The engine derives analyzers for these, and may have to load Lucene.
                && field.getType() != FieldType.SEARCH_AS_YOU_TYPE
                && !field.hasIndexPrefixes()
                && !field.getIndexPhrases()
                && Stream.concat(field.getPropertiesList().stream(), field.getFieldsList().stream())
                        .allMatch(IndexDefinitions::isPlain);
    }
}
