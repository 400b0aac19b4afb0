package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Random queries over {@link RandomDocuments} that compute scores from the values of fields. */
final class RandomScoreQueries extends RandomParts {
    private final RandomQueries queries;

    RandomScoreQueries(RandomSource random, RandomQueries queries) {
        super(random);
        this.queries = queries;
    }

    Map<String, Object> functionScore(int depth) {
        return Map.of(
                "function_score",
                some(
                        3,
                        Map.of(
                                "query",
                                queries.query(depth - 1),
                                "functions",
                                Stream.generate(this::function)
                                        .limit(1 + random.nextInt(2))
                                        .toList()),
                        p("max_boost", () -> 1 + random.nextInt(5)),
                        p("min_score", () -> random.nextInt(5)),
                        p("boost", () -> 1.5),
                        p("score_mode", () -> one(List.of("sum", "multiply", "avg", "max", "min", "first"))),
                        p("boost_mode", () -> one(List.of("sum", "multiply", "avg", "max", "min", "replace")))));
    }

    private Map<String, Object> function() {
        Map<String, Object> function =
                switch (random.nextInt(5)) {
                    case 0 ->
                        Map.of(
                                "field_value_factor",
                                Map.of(
                                        "field",
                                        one(List.of("price", "number")),
                                        "factor",
                                        0.5,
                                        "modifier",
                                        "square", // numbers may be negative, and scores may not
                                        "missing",
                                        1));
                    case 1 ->
                        Map.of(
                                "field_value_factor",
                                Map.of(
                                        "field",
                                        "price",
                                        "modifier",
                                        one(List.of("none", "log1p", "log2p", "sqrt", "ln1p", "ln2p")),
                                        "missing",
                                        1));
                    case 2 -> Map.of("weight", 2);
                    case 3 -> Map.of("random_score", randomScore());
                    default -> decay();
                };
        return some(3, function, p("weight", () -> 1.5), p("filter", () -> queries.query(0)));
    }

    private Map<String, Object> randomScore() {
        List<String> fields = List.of("_seq_no", "_id", "number", "price", "tag", "at", "address", "flag");
        return some(
                2,
                Map.of("seed", one(List.of(random.nextInt(), random.nextLong(), "a word"))),
                p("field", () -> one(fields)));
    }

    private Map<String, Object> decay() {
        Map<String, Object> field = one(List.of(
                Map.of("price", Map.of("origin", 50, "scale", 20, "offset", 2, "decay", 0.4)),
                Map.of("number", Map.of("origin", 30, "scale", 15)),
                Map.of("at", Map.of("origin", "2020-08-01", "scale", "20d", "offset", "12h")),
                Map.of("place", Map.of("origin", "10,20", "scale", "2000km"))));
        return Map.of(
                one(List.of("gauss", "linear", "exp")),
                some(2, field, p("multi_value_mode", () -> one(List.of("min", "max", "avg", "sum")))));
    }

    Map<String, Object> rankFeature() {
        Map<String, Object> query =
                some(3, Map.of("field", one(List.of("rank", "length", "topics.a", "topics.c"))), p("boost", () -> 2.5));
        switch (random.nextInt(5)) {
            case 0 -> query.put("saturation", Map.of("pivot", 1 + random.nextInt(20)));
            case 1 -> query.put("log", Map.of("scaling_factor", 1 + random.nextInt(4)));
            case 2 -> query.put("sigmoid", Map.of("pivot", 1 + random.nextInt(20), "exponent", 0.6));
            case 3 -> query.put("linear", Map.of());
            default -> {} // saturation with a pivot from the statistics
        }
        return Map.of("rank_feature", query);
    }

    Map<String, Object> distanceFeature() {
        return Map.of(
                "distance_feature",
                some(
                        2,
                        one(List.of(
                                Map.of("field", "at", "origin", "2020-06-01||/M", "pivot", "10d"),
                                Map.of("field", "place", "origin", "10,20", "pivot", "1000km"),
                                Map.of("field", "precise", "origin", "2020-06-01", "pivot", "5h"))),
                        p("boost", () -> 2.5)));
    }
}
