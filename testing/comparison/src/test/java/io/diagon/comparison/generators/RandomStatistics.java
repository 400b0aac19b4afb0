package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;

/**
 * Random aggregations over {@link RandomDocuments} whose results are approximate, or are exact for a single shard only.
 */
public final class RandomStatistics extends RandomParts {
    private final RandomQueries queries;

    public RandomStatistics(RandomSource random) {
        super(random);
        this.queries = new RandomQueries(random);
    }

    public String next() {
        boolean isApproximate = random.nextInt(3) == 0;
        // Approximations of few values differ more.
        Map<String, Object> query = isApproximate && random.avoids("approximate-aggregations")
                ? Map.of("range", Map.of("number", Map.of("gte", random.nextInt(-20, 40))))
                : queries.query(random.nextInt(2));
        Map<String, Object> aggregation = isApproximate ? approximate() : exact();
        if (aggregation.containsKey("auto_date_histogram")
                && query.toString().contains("{at=")
                && random.avoids("interval-of-auto-date-histogram")) {
            return next();
        }
        return json(Map.of("size", 0, "query", query, "aggs", Map.of("a", aggregation)));
    }

    private Map<String, Object> approximate() {
        return switch (random.nextInt(3)) {
            case 0 -> Map.of("percentiles", Map.of("field", "price", "percents", List.of(50, 75, 90)));
            case 1 -> Map.of("percentile_ranks", Map.of("field", "price", "values", List.of(50, 90)));
            default -> Map.of("median_absolute_deviation", Map.of("field", "price"));
        };
    }

    private Map<String, Object> exact() {
        return switch (random.nextInt(5)) {
            case 0 ->
                Map.of("cardinality", Map.of("field", one(List.of("tag", "number", "price", "address", "name.raw"))));
            case 1 ->
                Map.of(
                        "matrix_stats",
                        some(
                                3,
                                Map.of("fields", List.of("number", "price")),
                                p("mode", () -> one(List.of("min", "max")))));
            case 2 ->
                Map.of(
                        "diversified_sampler",
                        Map.of(
                                "field",
                                "price",
                                "shard_size",
                                one(List.of(20, 1000)),
                                "max_docs_per_value",
                                oneAvoiding("diversified-sampler-on-decimals", List.of(100), List.of(1))),
                        "aggs",
                        Map.of("m", Map.of("max", Map.of("field", "number"))));
            case 3 ->
                Map.of(
                        "variable_width_histogram",
                        Map.of(
                                "field",
                                "price",
                                "buckets",
                                random.nextInt(random.avoids("buckets-of-variable-width-histogram") ? 11 : 2, 30)));
            default ->
                Map.of(
                        "auto_date_histogram",
                        some(
                                3,
                                Map.of("field", "at", "buckets", 1 + random.nextInt(60)),
                                p("time_zone", () -> "America/New_York"),
                                p("minimum_interval", () -> one(List.of("day", "month")))));
        };
    }
}
