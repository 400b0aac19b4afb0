package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Random searches with {@code has_child}, {@code has_parent}, {@code parent_id}, {@code children} and {@code parent}
 * over {@link RandomDocuments}.
 */
public final class RandomJoinSearches extends RandomParts {
    private final RandomQueries queries;

    public RandomJoinSearches(RandomSource random) {
        super(random);
        this.queries = new RandomQueries(random);
    }

    public String next() {
        return json(some(
                2,
                Map.of(
                        "size",
                        400,
                        "query",
                        random.nextInt(4) > 0 ? join(2) : Map.of("bool", Map.of("should", List.of(join(2), query())))),
                p("aggs", () -> Map.of("a", aggregation(2)))));
    }

    private Map<String, Object> join(int depth) {
        Map<String, Object> inner = depth > 0 && random.nextInt(3) == 0 ? join(depth - 1) : query();
        return switch (random.nextInt(5)) {
            case 0 -> Map.of("parent_id", Map.of("type", kind(), "id", random.nextInt(100) * 6));
            case 1, 2 ->
                Map.of(
                        "has_parent",
                        some(
                                2,
                                Map.of("parent_type", one(List.of("question", "answer")), "query", inner),
                                p("score", random::nextBoolean),
                                p("boost", () -> 2)));
            default ->
                Map.of(
                        "has_child",
                        some(
                                2,
                                Map.of("type", kind(), "query", inner),
                                p("score_mode", () -> one(List.of("avg", "sum", "min", "max", "none"))),
                                p("min_children", () -> random.nextInt(3)),
                                p("max_children", () -> random.nextInt(2, 4)),
                                p("boost", () -> 2)));
        };
    }

    private Map<String, Object> query() {
        return Stream.generate(() -> queries.query(1))
                .filter(query -> !(query.toString().contains("~") && random.avoids("fuzzy-words-with-one-term")))
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Object> aggregation(int depth) {
        Map<String, Object> subAggregations = new HashMap<>();
        subAggregations.put("sum", Map.of("sum", Map.of("field", "number")));
        if (depth > 0) {
            subAggregations.put("a", aggregation(depth - 1));
            subAggregations.put(
                    "tag", Map.of("terms", Map.of("field", "tag"), "aggs", Map.of("a", aggregation(depth - 1))));
        }
        return Map.of(one(List.of("children", "parent")), Map.of("type", kind()), "aggs", subAggregations);
    }

    private String kind() {
        return one(List.of("answer", "vote"));
    }
}
