package io.diagon.engine.memory;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Refuses requests and index definitions that use what this engine does not implement, so that it never gives a wrong
 * answer.
 */
final class UnsupportedFeatures {
    private static final String PACKAGE = "diagon.v1.";

    /** Fields of protobuf messages and values of enums. */
    private static final Set<String> NAMES = Set.of(
            "AnalysisSettings.analyzers",
            "AnalysisSettings.char_filters",
            "AnalysisSettings.normalizers",
            "AnalysisSettings.token_filters",
            "AnalysisSettings.tokenizers",
            "IndexMapping.enabled",
            "IndexMapping.source_filter",
            "IndexMapping.numeric_detection",
            "IndexMapping.dynamic_templates",
            "FieldMapping.copy_to",
            "FieldMapping.index_options",
            "FieldMapping.normalizer",
            "FieldMapping.shingle_size",
            "FieldMapping.boost",
            "FieldMapping.disable_objects",
            "IndexMapping.disable_objects",
            "SchemaSettings.default_fields",
            "SchemaSettings.ignore_malformed",
            "SchemaSettings.coerce",
            "Similarity.type",
            "EachFieldQuery.analyzer",
            "FieldSelection.suffix",
            "VERSION",
            "BINARY",
            "DYNAMIC_FALSE_ALLOW_TEMPLATES",
            "COMPLETION",
            "DATE_NANOS",
            "FLAT_OBJECT",
            "CONSTANT_KEYWORD",
            "ICU_COLLATION_KEYWORD",
            "TOKEN_COUNT",
            "MURMUR3",
            "SEARCH_AS_YOU_TYPE",
            "RANK_FEATURE",
            "RANK_FEATURES",
            "KNN_VECTOR",
            "SEMANTIC",
            "Query.knn",
            "ShardSearchRequest.hybrid_depth",
            "GEO_POINT",
            "PERCOLATOR",
            "GEO_SHAPE",
            "INTEGER_RANGE",
            "LONG_RANGE",
            "FLOAT_RANGE",
            "DOUBLE_RANGE",
            "DATE_RANGE",
            "IP_RANGE",
            "JOIN",
            "DYNAMIC_STRICT_ALLOW_TEMPLATES",
            "HALF_FLOAT",
            "MATCH_ONLY_TEXT",
            "NESTED",
            "WILDCARD",
            "SCALED_FLOAT",
            "UNSIGNED_LONG",
            "ShardSearchRequest.collapse_field",
            "ShardSearchRequest.collate_queries",
            "ShardSearchRequest.complete_fields",
            "ShardSearchRequest.documents",
            "ShardSearchRequest.phrase_suggesters",
            "ShardSearchRequest.statistics",
            "ShardSearchRequest.suggesters",
            "ShardSearchRequest.term_suggesters",
            "ShardSearchRequest.terminate_after",
            "ShardSearchRequest.rescores",
            "ShardSearchRequest.restriction",
            "GetRequest.restriction",
            "SortField.AVG",
            "SortField.MEDIAN",
            "SortField.SUM",
            "SortField.computed",
            "SortField.distance",
            "SortField.nested",
            "SortField.script",
            "RangeAggregation.distance",
            "RangeAggregation.ip",
            "FetchSpec.docvalue_fields",
            "FetchSpec.explain",
            "FetchSpec.fields",
            "FetchSpec.highlight",
            "FetchSpec.inner_hits",
            "FetchSpec.script_fields",
            "FetchSpec.stored_fields",
            "Query.combined_fields",
            "Query.distance_feature",
            "Query.function_score",
            "Query.fuzzy",
            "Rewrite.method",
            "Query.geo",
            "Query.has_child",
            "Query.has_parent",
            "Query.geo_shape",
            "Query.more_like_this",
            "Query.name",
            "Query.nested",
            "Query.parent_id",
            "Query.rank_feature",
            "Query.script",
            "Query.slice",
            "Query.terms_set",
            "Aggregation.auto_histogram",
            "Aggregation.composite",
            "Aggregation.join",
            "Aggregation.geo_bounds",
            "Aggregation.geo_centroid",
            "Aggregation.nested",
            "Aggregation.sampler",
            "Aggregation.script_fields",
            "Aggregation.scripted_metric",
            "PercentilesAggregation.hdr_digits",
            "Aggregation.top_hits",
            "MatchQuery.fuzziness",
            "MatchQuery.last_token_is_prefix",
            "MatchPhraseQuery.last_token_is_prefix",
            "MatchPhraseQuery.slop",
            "MultiMatchQuery.BOOL_PREFIX",
            "MultiMatchQuery.CROSS_FIELDS",
            "MultiMatchQuery.PHRASE_PREFIX",
            "MultiMatchQuery.slop",
            "RegexpQuery.flags",
            "TermsAggregation.adjacency_matrix",
            "TermsQuery.bitmap",
            "TermsAggregation.exclude_regexp",
            "TermsAggregation.exclude_values",
            "TermsAggregation.grid",
            "TermsAggregation.include_regexp",
            "TermsAggregation.include_values",
            "TermsAggregation.key_sources",
            "TermsAggregation.max_doc_count",
            "TermsAggregation.num_partitions",
            "TermsAggregation.significance");

    /** Fields that only their default value, true, is implemented of. */
    private static final Set<String> ONLY_TRUE = Set.of("FieldMapping.coerce", "IndexMapping.source_enabled");

    private UnsupportedFeatures() {}

    static void check(Message message) {
        message.getAllFields().forEach((field, value) -> {
            for (Object each : field.isRepeated() ? (List<?>) value : List.of(value)) {
                check(field, each);
            }
        });
    }

    private static void check(FieldDescriptor field, Object value) {
        if (value instanceof Message message && message.getSerializedSize() == 0) {
            return;
        }
        String name = field.getFullName().substring(PACKAGE.length());
        if (NAMES.contains(name) || ONLY_TRUE.contains(name) && value.equals(false)) {
            throw failure(field.getName());
        }
        if (value instanceof EnumValueDescriptor constant
                && NAMES.contains(constant.getFullName().substring(PACKAGE.length()))) {
            throw failure(constant.getName().toLowerCase(Locale.ROOT));
        }
        if (value instanceof Message message) {
            check(message);
        }
    }

    static SearchException failure(String feature) {
        return SearchException.invalid("[" + feature + "] is not supported by data nodes with diagon.engine=memory");
    }
}
