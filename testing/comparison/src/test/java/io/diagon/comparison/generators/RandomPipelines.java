package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;

/** Random pipeline aggregations over the buckets of {@link RandomAggregations}. */
final class RandomPipelines extends RandomParts {
    RandomPipelines(RandomSource random) {
        super(random);
    }

    /**
     * Adds a metric, and pipeline aggregations that read it, to the sub-aggregations of a bucket aggregation.
     *
     * @param histogram whether the buckets are those of a histogram with its empty buckets
     */
    void addTo(Map<String, Object> subAggregations, boolean histogram) {
        subAggregations.put("m", Map.of(one(List.of("sum", "min", "max", "value_count")), Map.of("field", "number")));
        if (histogram) {
            subAggregations.put("p", ofHistogram(one(List.of("m", "m.value", "_count"))));
            subAggregations.put("q", ofHistogram("p"));
        } else {
            subAggregations.put(
                    "sort", Map.of("bucket_sort", sort(List.of(Map.of("m", order()), Map.of("_key", order())))));
        }
    }

    private Map<String, Object> ofHistogram(String path) {
        Map<String, Object> shared = some(
                3,
                Map.of("buckets_path", path),
                p("gap_policy", () -> one(List.of("skip", "insert_zeros"))),
                p("format", () -> "0.0"));
        String type = one(List.of("derivative", "cumulative_sum", "serial_diff", "moving_fn", "moving_avg"));
        switch (type) {
            case "derivative" -> shared.putAll(some(2, Map.of(), p("unit", () -> one(List.of("day", "1M", "2h")))));
            case "cumulative_sum" -> shared.remove("gap_policy");
            case "serial_diff" -> shared.put("lag", 1 + random.nextInt(4));
            case "moving_fn" -> {
                shared.put("window", 1 + random.nextInt(6));
                shared.put("shift", random.nextInt(-2, 3));
                shared.put("script", "MovingFunctions." + function() + ")");
            }
            default ->
                shared.put(
                        "model",
                        oneAvoiding(
                                "moving-avg-with-minimize",
                                List.of("simple", "linear", "ewma", "holt"),
                                List.of("holt_winters")));
        }
        return Map.of(type, shared);
    }

    private String function() {
        return one(List.of(
                "max(values",
                "min(values",
                "sum(values",
                "unweightedAvg(values",
                "linearWeightedAvg(values",
                "ewma(values, 0.3",
                "holt(values, 0.3, 0.1",
                "stdDev(values, MovingFunctions.unweightedAvg(values)"));
    }

    private Map<String, Object> sort(List<?> fields) {
        return some(
                2, Map.of("sort", fields), p("size", () -> 1 + random.nextInt(9)), p("from", () -> random.nextInt(3)));
    }

    private String order() {
        return random.nextBoolean() ? "asc" : "desc";
    }

    /** A metric over the buckets of the aggregation {@code a}. */
    Map<String, Object> ofBuckets() {
        String type = one(List.of(
                "avg_bucket",
                "min_bucket",
                "max_bucket",
                "sum_bucket",
                "stats_bucket",
                "extended_stats_bucket",
                "percentiles_bucket"));
        return Map.of(
                type,
                some(
                        3,
                        Map.of("buckets_path", "a>_count"),
                        p("gap_policy", () -> one(List.of("skip", "insert_zeros"))),
                        p("format", () -> "0.0")));
    }
}
