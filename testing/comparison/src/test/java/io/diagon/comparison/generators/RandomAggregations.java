package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Random aggregations with exact results over {@link RandomDocuments}. */
final class RandomAggregations extends RandomParts {
    private final RandomQueries queries;
    private final RandomPipelines pipelines;

    RandomAggregations(RandomSource random, RandomQueries queries) {
        super(random);
        this.queries = queries;
        this.pipelines = new RandomPipelines(random);
    }

    /** One or two aggregations with sub-aggregations up to this depth. */
    Map<String, Object> some(int depth) {
        Map<String, Object> some = new HashMap<>();
        some.put("a", one(depth));
        if (random.nextInt(3) == 0) {
            some.put("b", one(depth));
        }
        boolean hasBuckets = Stream.of("terms", "histogram", "date_histogram", "range", "filters")
                .anyMatch(((Map<?, ?>) some.get("a"))::containsKey);
        if (hasBuckets && random.nextInt(3) == 0) {
            some.put("c", pipelines.ofBuckets());
        }
        return some;
    }

    private Map<String, Object> one(int depth) {
        Map<String, Object> aggregation = new HashMap<>();
        if (depth > 0 && random.nextInt(4) == 0) {
            Map<String, Object> combined = new RandomBucketAggregations(random, queries).one(depth == 2);
            if (random.nextBoolean()) {
                combined.put("aggs", Map.of("m", Map.of("max", Map.of("field", "price"))));
            }
            return combined;
        }
        int kind = random.nextInt(depth > 0 ? 18 : 6);
        switch (kind) {
            case 0, 1, 2 -> metric(aggregation);
            case 3 ->
                aggregation.put(
                        "value_count",
                        Map.of("field", one(List.of("tag", "number", "at", "flag", "address", "place"))));
            case 4 -> aggregation.put("extended_stats", some(3, Map.of("field", "number"), p("sigma", () -> 3)));
            case 5 -> {
                if (random.nextBoolean()) {
                    aggregation.put(one(List.of("min", "max", "stats")), Map.of("field", "at"));
                } else {
                    boolean hasBounds =
                            (depth == 2 || !random.avoids("geo-bounds-without-documents")) && random.nextBoolean();
                    aggregation.put(hasBounds ? "geo_bounds" : "geo_centroid", Map.of("field", "place"));
                }
            }
            case 6, 7, 8 -> aggregation.put("terms", terms());
            case 9 -> aggregation.put("histogram", histogram());
            case 10, 11 -> aggregation.put("date_histogram", dates());
            case 12, 13 -> aggregation.put("range", ranges());
            case 14 -> {
                if (random.nextBoolean()) {
                    aggregation.put("date_range", dateRanges());
                } else {
                    aggregation.put("geo_distance", distances());
                }
            }
            case 15 -> {
                switch (random.nextInt(4)) {
                    case 0 -> aggregation.put("filter", queries.query(1));
                    case 1 ->
                        aggregation.put("missing", Map.of("field", one(List.of("tag", "number", "at", "missing"))));
                    default -> aggregation.put("filters", filters());
                }
            }
            case 16 ->
                aggregation.put(
                        one(List.of("geohash_grid", "geotile_grid")),
                        some(
                                3,
                                Map.of("field", "place", "precision", 1 + random.nextInt(4)),
                                p("size", () -> 1 + random.nextInt(20)),
                                p("bounds", () -> Map.of("top_left", "60,-100", "bottom_right", "-45.5,80"))));
            default -> {
                aggregation.put("nested", Map.of("path", "review"));
                aggregation.put("aggs", reviews());
                return aggregation;
            }
        }
        if (kind > 5 && random.nextInt(2) == 0) {
            Map<String, Object> some = some(depth - 1);
            boolean hasOneBucket = aggregation.containsKey("filter") || aggregation.containsKey("missing");
            if (!(hasOneBucket && random.avoids("bucket-sort-in-single-bucket")) && random.nextInt(3) == 0) {
                boolean emptyBuckets = kind >= 9
                        && kind <= 11
                        && !aggregation.toString().contains("min_doc_count=1")
                        && !aggregation.toString().contains("min_doc_count=2");
                pipelines.addTo(some, emptyBuckets);
            }
            aggregation.put("aggs", some);
        }
        return aggregation;
    }

    private void metric(Map<String, Object> aggregation) {
        if (random.nextInt(3) == 0) {
            distribution(aggregation);
            return;
        }
        aggregation.put(
                one(List.of("avg", "min", "max", "sum", "stats")),
                some(3, Map.of("field", one(List.of("number", "price"))), p("missing", () -> 5)));
    }

    private void distribution(Map<String, Object> aggregation) {
        String field = oneAvoiding("hdr-with-negative-values", List.of("price"), List.of("number"));
        switch (random.nextInt(3)) {
            case 0 ->
                aggregation.put(
                        "percentiles", some(3, Map.of("field", field, "hdr", Map.of()), p("keyed", () -> false)));
            case 1 ->
                aggregation.put("percentile_ranks", Map.of("field", field, "values", List.of(5, 50), "hdr", Map.of()));
            default ->
                aggregation.put(
                        "weighted_avg",
                        Map.of("value", Map.of("field", "number"), "weight", Map.of("field", "price", "missing", 2)));
        }
    }

    private Map<String, Object> terms() {
        String field = one(List.of("tag", "number", "flag", "address", "price", "name.raw", "at"));
        Map<String, Object> terms = some(
                3,
                Map.of("field", field),
                p("size", () -> 1 + random.nextInt(20)),
                p(
                        "order",
                        () -> one(List.of(
                                Map.of("_key", "asc"),
                                Map.of("_key", "desc"),
                                Map.of("_count", "asc"),
                                List.of(Map.of("_count", "desc"), Map.of("_key", "desc"))))),
                p("execution_hint", () -> one(List.of("map", "global_ordinals"))),
                p("min_doc_count", () -> random.nextInt(1, 4)));
        if (random.nextInt(5) == 0 && List.of("tag", "number", "name.raw", "at").contains(field)) {
            terms.put("include", Map.of("partition", random.nextInt(2), "num_partitions", random.nextInt(2, 5)));
            return terms;
        }
        if (field.equals("tag")) {
            boolean isPattern = random.nextBoolean(); // both have to be of the same kind
            terms.putAll(some(
                    5,
                    Map.of(),
                    p("include", () -> isPattern ? "[a-r].*" : List.of("red", "blue", "none")),
                    p("exclude", () -> isPattern ? "red.*" : List.of("green")),
                    p("missing", () -> "none")));
        }
        if (field.equals("number")) {
            terms.putAll(some(5, Map.of(), p("exclude", () -> List.of(7, 8)), p("missing", () -> 7)));
        }
        return terms;
    }

    private Map<String, Object> histogram() {
        Map<String, Object> histogram = some(
                3,
                Map.of("field", one(List.of("number", "price", "span")), "interval", one(List.of(5, 7.5, 20))),
                p("offset", () -> 2),
                p("min_doc_count", () -> random.nextInt(3)),
                p("keyed", () -> true),
                p("missing", () -> 3),
                p("order", () -> one(List.of(Map.of("_key", "desc"), Map.of("_count", "asc")))),
                p("extended_bounds", () -> Map.of("min", -30, "max", 120)));
        if (!histogram.containsKey("extended_bounds")) {
            histogram.putAll(some(6, Map.of(), p("hard_bounds", () -> Map.of("min", 0, "max", 60))));
        }
        if (histogram.get("field").equals("span")) {
            histogram.remove("missing"); // not allowed for ranges
        }
        return histogram;
    }

    private Map<String, Object> dates() {
        Map<String, Object> interval = random.nextInt(3) > 0
                ? Map.of(
                        "field",
                        "at",
                        "calendar_interval",
                        one(List.of("day", "week", "month", "quarter", "year", "1d", "1M")))
                : Map.of("field", "at", "fixed_interval", one(List.of("12h", "10d", "30d")));
        Map<String, Object> dates = some(
                3,
                interval,
                p("time_zone", () -> one(List.of("+05:30", "America/New_York", "Europe/Berlin"))),
                p("offset", () -> one(List.of("+6h", "-1d"))),
                p("format", () -> one(List.of("yyyy-MM-dd", "MMM d, yyyy", "epoch_millis"))),
                p("min_doc_count", () -> random.nextInt(3)),
                p("keyed", () -> true),
                p("missing", () -> "2020-02-02"));
        if (dates.containsKey("format")) {
            dates.remove("missing"); // it would need this format
        } else {
            dates.putAll(some(6, Map.of(), p("hard_bounds", () -> Map.of("min", "2020-03-10", "max", "2020-08-05"))));
        }
        return dates;
    }

    private Map<String, Object> ranges() {
        return some(
                3,
                Map.of(
                        "field",
                        one(List.of("number", "price")),
                        "ranges",
                        List.of(Map.of("to", 10), Map.of("from", 5, "to", 50.5), Map.of("key", "high", "from", 50))),
                p("keyed", () -> true),
                p("missing", () -> 7));
    }

    private Map<String, Object> distances() {
        return some(
                3,
                Map.of(
                        "field",
                        "place",
                        "origin",
                        List.of(random.nextInt(-180, 180), random.nextInt(-90, 90)),
                        "unit",
                        "km",
                        "ranges",
                        List.of(Map.of("to", 3000), Map.of("from", 2000, "to", 9000.5), Map.of("from", 9000))),
                p("distance_type", () -> "plane"),
                p("keyed", () -> true));
    }

    private Map<String, Object> dateRanges() {
        return some(
                3,
                Map.of(
                        "field",
                        "at",
                        "ranges",
                        List.of(
                                Map.of("to", "2020-04"),
                                Map.of("from", "2020-03-01", "to", "2020-07-01||/M"),
                                Map.of("key", "late", "from", "2020-10-05"))),
                p("format", () -> "yyyy-MM-dd"),
                p("keyed", () -> true),
                p("time_zone", () -> "+02:00"));
    }

    /** Aggregations over the nested documents. */
    private Map<String, Object> reviews() {
        Map<String, Object> documents = Map.of("reverse_nested", Map.of(), "aggs", some(0));
        return Map.of(
                "stars",
                Map.of("stats", Map.of("field", "review.stars")),
                "by",
                Map.of("terms", Map.of("field", "review.by"), "aggs", Map.of("documents", documents)));
    }

    private Map<String, Object> filters() {
        return some(
                3,
                Map.of(
                        "filters",
                        random.nextBoolean()
                                ? Map.of("one", queries.query(0), "two", queries.query(1))
                                : List.of(queries.query(0), queries.query(1))),
                p("other_bucket", () -> true));
    }
}
