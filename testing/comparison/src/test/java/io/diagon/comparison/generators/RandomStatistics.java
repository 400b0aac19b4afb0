package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.Random;
import tools.jackson.databind.json.JsonMapper;

/** Random aggregations over {@link RandomDocuments} whose results are approximate, or are exact for a single shard only. */
final class RandomStatistics extends RandomParts {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final RandomQueries queries;

    RandomStatistics(Random random) {
        super(random);
        this.queries = new RandomQueries(random);
    }

    String next() {
        boolean isApproximate = random.nextInt(3) == 0;
        // Approximations of few values differ more.
        Map<String, Object> query = isApproximate
                ? Map.of("range", Map.of("number", Map.of("gte", random.nextInt(-20, 40))))
                : queries.query(random.nextInt(2));
        Map<String, Object> aggregation = isApproximate ? approximate() : exact();
        if (aggregation.containsKey("auto_date_histogram") && query.toString().contains("{at=")) {
            return next(); // OpenSearch takes the interval from the range of the query (docs/compatibility.md)
        }
        return JSON.writeValueAsString(Map.of("size", 0, "query", query, "aggs", Map.of("a", aggregation)));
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
                        // With a smaller size, it would take any of the documents that score equally.
                        Map.of("field", "price", "shard_size", 1000, "max_docs_per_value", 100),
                        "aggs",
                        Map.of("m", Map.of("max", Map.of("field", "number"))));
            case 3 ->
                Map.of(
                        "variable_width_histogram",
                        // With fewer buckets, OpenSearch puts documents into the buckets of others
                        // (docs/compatibility.md).
                        Map.of("field", "price", "buckets", random.nextInt(11, 30)));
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
