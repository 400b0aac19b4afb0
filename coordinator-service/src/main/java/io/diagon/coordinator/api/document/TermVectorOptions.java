package io.diagon.coordinator.api.document;

import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a request wants to know of the terms of a document.
 *
 * @param fields names or patterns; empty: the fields with {@code term_vector} in their mapping
 * @param analyzers by field, instead of those of the mapping
 * @param filter null: all terms
 */
record TermVectorOptions(
        List<String> fields,
        boolean positions,
        boolean offsets,
        boolean fieldStatistics,
        boolean termStatistics,
        Map<String, String> analyzers,
        @Nullable Filter filter) {
    private static final Parameter<List<String>> FIELDS = Parameter.list("fields");
    private static final Parameter<Boolean> POSITIONS = Parameter.flag("positions");
    private static final Parameter<Boolean> OFFSETS = Parameter.flag("offsets");
    private static final Parameter<Boolean> FIELD_STATISTICS = Parameter.flag("field_statistics");
    private static final Parameter<Boolean> TERM_STATISTICS = Parameter.flag("term_statistics");

    static final ParameterSet PARAMETERS = ParameterSet.of(
            FIELDS,
            POSITIONS,
            OFFSETS,
            FIELD_STATISTICS,
            TERM_STATISTICS,
            Parameter.withoutEffect("payloads", "Terms have no payloads."));

    /** Keeps the terms of a field with the highest tf-idf. */
    record Filter(
            int maxTerms,
            int minTermFreq,
            int maxTermFreq,
            int minDocFreq,
            int maxDocFreq,
            int minLength,
            int maxLength) {

        static Filter parse(Json definition) {
            int[] limits = {25, 1, Integer.MAX_VALUE, 1, Integer.MAX_VALUE, 0, Integer.MAX_VALUE};
            List<String> names = List.of(
                    "max_num_terms",
                    "min_term_freq",
                    "max_term_freq",
                    "min_doc_freq",
                    "max_doc_freq",
                    "min_word_length",
                    "max_word_length");
            definition.members().forEach((name, value) -> {
                int position = names.indexOf(name);
                if (position < 0) {
                    throw value.malformed("unknown parameter [" + name + "] of [filter]");
                }
                limits[position] = value.asInt();
            });
            return new Filter(limits[0], limits[1], limits[2], limits[3], limits[4], limits[5], limits[6]);
        }

        boolean accepts(String term, long termFreq, long docFreq) {
            int length = term.length();
            return length >= minLength
                    && (maxLength == 0 || length <= maxLength)
                    && termFreq >= minTermFreq
                    && termFreq <= maxTermFreq
                    && docFreq >= Math.max(1, minDocFreq)
                    && docFreq <= maxDocFreq;
        }
    }

    static TermVectorOptions of(RestRequest request) {
        return new TermVectorOptions(
                request.list(FIELDS),
                request.get(POSITIONS, true),
                request.get(OFFSETS, true),
                request.get(FIELD_STATISTICS, true),
                request.get(TERM_STATISTICS, false),
                Map.of(),
                null);
    }

    /** Replaces the options that a request has in its body. */
    TermVectorOptions with(Map<String, Json> members) {
        List<String> fields = this.fields;
        boolean positions = this.positions;
        boolean offsets = this.offsets;
        boolean fieldStatistics = this.fieldStatistics;
        boolean termStatistics = this.termStatistics;
        Map<String, String> analyzers = this.analyzers;
        Filter filter = this.filter;
        for (Map.Entry<String, Json> member : members.entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "fields" -> fields = value.asTexts();
                case "positions" -> positions = value.asBoolean();
                case "offsets" -> offsets = value.asBoolean();
                case "payloads" -> value.asBoolean(); // only validated, because terms have no payloads
                case "field_statistics" -> fieldStatistics = value.asBoolean();
                case "term_statistics" -> termStatistics = value.asBoolean();
                case "per_field_analyzer" -> analyzers = texts(value);
                case "filter" -> filter = Filter.parse(value);
                default -> throw value.malformed("unknown parameter [" + member.getKey() + "] for term vectors");
            }
        }
        return new TermVectorOptions(fields, positions, offsets, fieldStatistics, termStatistics, analyzers, filter);
    }

    private static Map<String, String> texts(Json object) {
        Map<String, String> texts = new HashMap<>();
        object.members().forEach((name, value) -> texts.put(name, value.asText()));
        return texts;
    }
}
