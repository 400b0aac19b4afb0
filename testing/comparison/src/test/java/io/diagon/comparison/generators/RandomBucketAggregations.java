package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Random bucket aggregations whose keys are combinations of values or depend on the data. */
final class RandomBucketAggregations extends RandomParts {
    private static final int ALL = 10_000;
    private static final List<String> SINGLE = List.of("price", "flag", "address", "at", "name.raw");

    private final RandomQueries queries;

    RandomBucketAggregations(RandomSource random, RandomQueries queries) {
        super(random);
        this.queries = queries;
    }

    /** @param top whether the aggregation is not in another one, as {@code global} and {@code composite} require */
    Map<String, Object> one(boolean top) {
        Map<String, Object> aggregation = new HashMap<>();
        switch (top ? random.nextInt(7) : innerKind()) {
            case 0 ->
                aggregation.put(
                        "multi_terms",
                        some(
                                3,
                                Map.of(
                                        "terms",
                                        List.of(
                                                Map.of("field", one(List.of("tag", "number"))),
                                                Map.of("field", one(SINGLE))),
                                        "shard_size",
                                        ALL),
                                p("size", () -> 1 + random.nextInt(30)),
                                p("order", () -> Map.of("_key", "desc"))));
            case 1 ->
                aggregation.put(
                        "rare_terms",
                        some(
                                3,
                                Map.of("field", one(List.of("tag", "address", "at", "flag"))),
                                p("max_doc_count", () -> 1 + random.nextInt(9))));
            case 2 ->
                aggregation.put(
                        "adjacency_matrix",
                        Map.of("filters", Map.of("x", queries.query(0), "b", queries.query(0), "c", queries.query(1))));
            case 3 ->
                aggregation.put(
                        "ip_range",
                        Map.of(
                                "field",
                                "address",
                                "ranges",
                                List.of(
                                        Map.of("to", "10.0.1.7"),
                                        Map.of("mask", "10.0.1.0/25"),
                                        Map.of("from", "10.0.1.200"))));
            case 4 -> aggregation.put("global", Map.of());
            default -> aggregation.put("composite", composite());
        }
        return aggregation;
    }

    private int innerKind() {
        return random.nextBoolean()
                ? oneAvoiding("metrics-in-buckets-that-share-documents", List.of(0), List.of(1, 2))
                : oneAvoiding("ip-range-without-documents", List.of(0), List.of(3));
    }

    private Map<String, Object> composite() {
        return Map.of(
                "sources", List.of(Map.of("a", source()), Map.of("b", source())), "size", one(List.of(1, 5, 50, ALL)));
    }

    private Map<String, Object> source() {
        Map<String, Object> values;
        String type;
        switch (random.nextInt(4)) {
            case 0 -> {
                type = "date_histogram";
                values = some(
                        3,
                        Map.of("field", "at", "calendar_interval", one(List.of("week", "month", "quarter"))),
                        p("time_zone", () -> one(List.of("+05:30", "America/New_York"))),
                        p("format", () -> "yyyy-MM-dd"));
            }
            case 1 -> {
                type = "histogram";
                values = some(
                        3,
                        Map.of(
                                "field",
                                oneAvoiding("composite-with-several-values", List.of("price"), List.of("number")),
                                "interval",
                                one(List.of(5, 7.5))));
            }
            default -> {
                type = "terms";
                values = some(3, Map.of("field", oneAvoiding("composite-with-several-values", SINGLE, List.of("tag"))));
            }
        }
        values.putAll(some(
                3,
                Map.of("missing_bucket", true),
                p("order", () -> "desc"),
                p("missing_order", () -> one(List.of("first", "last")))));
        return Map.of(type, values);
    }
}
