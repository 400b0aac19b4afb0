package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;

/** Every kind of query, sort and aggregation on the metadata fields of {@link RandomDocuments}. */
public final class RandomMetadataSearches extends RandomParts {

    private static final String UNSEARCHABLE = "unsearchable-metadata-fields";
    private static final List<String> FIELDS =
            List.of("_id", "_id", "_index", "_index", "_routing", "_seq_no", "_ignored");
    private static final List<String> VALUES = List.of("1", "17", "3", "typed", "ty*", "keyboard", "1 2", "x");

    public RandomMetadataSearches(RandomSource random) {
        super(random);
    }

    public String next() {
        String field = oneAvoiding(UNSEARCHABLE, FIELDS, List.of("_version", "_source", "_field_names"));
        return json(
                switch (random.nextInt(6)) {
                    case 0 ->
                        Map.of(
                                "size",
                                5,
                                "_source",
                                false,
                                "sort",
                                List.of(Map.of(field, one(List.of("asc", "desc"))), "_seq_no"));
                    case 1 ->
                        Map.of(
                                "size",
                                0,
                                "aggs",
                                Map.of(
                                        "a",
                                        Map.of(
                                                oneAvoiding(
                                                        UNSEARCHABLE,
                                                        List.of("terms", "cardinality", "value_count", "max"),
                                                        List.of("missing")),
                                                Map.of("field", field))));
                    default -> Map.of("size", 400, "_source", false, "query", query(field, one(VALUES)));
                });
    }

    private Map<String, Object> query(String field, String value) {
        return switch (random.nextInt(9)) {
            case 0 -> Map.of("terms", Map.of(field, List.of(value, one(VALUES))));
            case 1 -> Map.of("exists", Map.of("field", field));
            case 2 -> Map.of("range", Map.of(field, Map.of("gte", value)));
            case 3 ->
                Map.of(
                        "query_string",
                        Map.of(
                                "query",
                                one(List.of("", "NOT ")) + field + ":" + one(List.of(value, '"' + value + '"'))));
            case 4 ->
                Map.of(
                        one(List.of("multi_match", "simple_query_string")),
                        Map.of("query", value, "fields", List.of(field, "title")));
            default ->
                Map.of(
                        oneAvoiding(
                                UNSEARCHABLE,
                                List.of(
                                        "term",
                                        "match",
                                        "match_phrase",
                                        "match_bool_prefix",
                                        "prefix",
                                        "wildcard",
                                        "regexp",
                                        "fuzzy"),
                                List.of("match_phrase_prefix")),
                        Map.of(field, value));
        };
    }
}
