package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;

/** Random search bodies over {@link RandomDocuments}. */
public final class RandomSearches extends RandomParts {
    /** Parts of queries, each with the difference of its highlights. */
    private static final Map<String, String> HIGHLIGHT_DIFFERENCES = Map.of(
            "function_score", "missing-highlights",
            "cross_fields", "missing-highlights",
            "combined_fields", "missing-highlights",
            "more_like_this", "missing-highlights",
            "intervals", "missing-highlights",
            "field_masking_span", "missing-highlights",
            "span_not", "highlights-of-excluded-spans",
            "top_terms", "highlights-of-top-terms",
            "max_expansions", "highlights-beyond-max-expansions",
            "range={at=", "highlights-beside-empty-date-range");

    private final RandomQueries queries;
    private final RandomAggregations aggregations;

    public RandomSearches(RandomSource random) {
        super(random);
        this.queries = new RandomQueries(random);
        this.aggregations = new RandomAggregations(random, queries);
    }

    /** A search that only aggregates all documents. */
    public String nextAggregations() {
        return json(Map.of("size", 0, "aggs", aggregations.some(2)));
    }

    public String next() {
        Map<String, Object> search = some(
                3,
                Map.of("query", queries.query(2)),
                p("size", () -> random.nextInt(30)),
                p("from", () -> random.nextInt(20)),
                p("sort", this::sort),
                p("track_total_hits", () -> one(List.of(true, false, 50, 1000))),
                p("_source", () -> one(List.of(false, List.of("t*"), Map.of("excludes", List.of("body", "name"))))),
                p("fields", () -> List.of(one(List.of("t*", "number", "place", "review.*", "name*")), "at")),
                p("aggs", () -> aggregations.some(2)));
        search.putAll(some(
                6,
                Map.of(),
                p("post_filter", () -> queries.query(1)),
                p("min_score", () -> random.nextInt(20) / 10.0),
                p("docvalue_fields", this::docValues),
                p("stored_fields", () -> one(List.of("_none_", "_source", "title", List.of("_routing", "number")))),
                p("indices_boost", () -> List.of(Map.of(one(List.of("random1", "random*")), 1.5), Map.of("*", 0.5))),
                p("version", () -> true),
                p("seq_no_primary_term", () -> true),
                p("track_scores", () -> true),
                p("explain", () -> true),
                p("profile", () -> true),
                p("highlight", () -> Map.of("fields", Map.of("title", Map.of(), "name", Map.of())))));
        if ("_none_".equals(search.get("stored_fields"))) {
            search.keySet().removeAll(List.of("fields", "_source")); // not allowed
        }
        String query = search.get("query").toString();
        if (HIGHLIGHT_DIFFERENCES.entrySet().stream()
                .anyMatch(part -> query.contains(part.getKey()) && random.avoids(part.getValue()))) {
            search.remove("highlight");
        }
        if (query.startsWith("{range={at=") && random.avoids("date-histogram-with-min-score")) {
            search.remove("min_score");
        }
        if (!search.containsKey("sort")) {
            search.putAll(some(6, Map.of(), p("rescore", this::rescore)));
        }
        if (search.get("sort") instanceof List<?> sort && random.nextInt(3) == 0) {
            search.remove("from"); // not allowed
            if (random.avoids("aggregations-with-search-after")) {
                search.remove("track_total_hits", false);
            }
            search.put("search_after", List.of(after(sort.getFirst()), random.nextInt(100), "10.0.1.7"));
        }
        if (Boolean.FALSE.equals(search.get("track_total_hits")) && random.avoids("adjacency-matrix-without-hits")) {
            search.merge("size", 10, (size, one) -> size.equals(0) ? one : size);
        }
        return json(search);
    }

    private Object docValues() {
        return List.of(
                one(List.of("tag", "number", "price", "flag", "address", "place", "precise")),
                Map.of("field", "at", "format", one(List.of("yyyy-MM-dd", "epoch_millis"))));
    }

    private Object rescore() {
        Map<String, Object> query = some(
                2,
                Map.of("rescore_query", queries.query(1)),
                p("query_weight", () -> 0.5),
                p("rescore_query_weight", () -> 3),
                p("score_mode", () -> one(List.of("total", "multiply", "avg", "max", "min"))));
        return Map.of("window_size", 1 + random.nextInt(60), "query", query);
    }

    private Object sort() {
        Object first =
                switch (random.nextInt(9)) {
                    case 8 ->
                        Map.of(
                                "missing",
                                Map.of("order", order(), "unmapped_type", one(List.of("long", "keyword", "double"))));
                    case 7 -> Map.of("_index", Map.of("order", order()));
                    case 5 ->
                        Map.of(
                                "precise",
                                Map.of(
                                        "order",
                                        oneAvoiding("missing-date-nanos-in-sort", List.of("asc"), List.of("desc"))));
                    case 6 ->
                        Map.of(
                                "_geo_distance",
                                some(
                                        2,
                                        Map.of("place", origin()),
                                        p("order", this::order),
                                        p(
                                                "mode",
                                                () -> oneAvoiding(
                                                        "last-digits-of-distances",
                                                        List.of("min", "max"),
                                                        List.of("avg"))),
                                        p("distance_type", () -> "plane"),
                                        p("unit", () -> "km")));
                    case 0 ->
                        Map.of(
                                "number",
                                some(
                                        3,
                                        Map.of(
                                                "order",
                                                order(),
                                                "mode",
                                                oneAvoiding(
                                                        "sort-mode-of-integers",
                                                        List.of("min", "max"),
                                                        List.of("avg", "sum", "median"))),
                                        p("numeric_type", () -> one(List.of("long", "double")))));
                    case 1 -> Map.of("tag", Map.of("order", order(), "missing", one(List.of("_first", "_last"))));
                    case 2 -> Map.of("price", Map.of("order", order(), "missing", one(List.of("_first", "_last", 50))));
                    case 3 ->
                        Map.of(
                                "at",
                                some(
                                        3,
                                        Map.of("order", order()),
                                        p("missing", () -> one(List.of(2021, 1_590_000_000_000L)))));
                    default -> "_score";
                };
        return List.of(first, Map.of("number", order()), Map.of("address", order()));
    }

    /** Documents lie on a grid of half degrees. Around a pole, many of them have equal distances. */
    private Object origin() {
        double longitude = random.nextInt(-180, 180) + (random.avoids("distance-of-point-to-itself") ? 0.2 : 0);
        int latitudes = random.avoids("last-digits-of-distances") ? 80 : 90;
        return List.of(longitude, random.nextInt(-latitudes, latitudes));
    }

    private Object after(Object sort) {
        String field = sort instanceof Map<?, ?> fields
                ? fields.keySet().iterator().next().toString()
                : "_score";
        return switch (field) {
            case "_index" -> one(List.of("other", "p", "random1", "random3"));
            case "tag" -> one(RandomDocuments.TAGS);
            case "at" -> one(List.of("2020-06-01", 1_590_000_000_000L));
            case "precise" -> "2020-06-01T12:00:00.000000001Z";
            case "_geo_distance" -> random.nextInt(10_000);
            default -> random.nextInt(50);
        };
    }

    private String order() {
        return random.nextBoolean() ? "asc" : "desc";
    }
}
