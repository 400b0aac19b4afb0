package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Random searches with {@code inner_hits}, {@code top_hits}, {@code collapse} and sorts by nested documents over
 * {@link RandomDocuments}.
 */
public final class RandomInnerHits extends RandomParts {
    public RandomInnerHits(RandomSource random) {
        super(random);
    }

    public String next() {
        Map<String, Object> search = some(2, Map.of("size", 1 + random.nextInt(20)), p("_source", () -> false));
        switch (random.nextInt(5)) {
            case 0 -> search.put("query", nested());
            case 1 -> search.put("query", join());
            case 2 -> search.putAll(Map.of("query", query(), "aggs", Map.of("a", buckets())));
            case 3 ->
                search.putAll(Map.of("query", query(), "collapse", collapse(), "sort", List.of(sort("price"), "_id")));
            default -> search.put("sort", List.of(nestedSort(), sort("price")));
        }
        return json(search);
    }

    private Map<String, Object> query() {
        return switch (random.nextInt(3)) {
            case 0 -> Map.of("match", Map.of("title", one(RandomDocuments.WORDS)));
            case 1 -> Map.of("range", Map.of("number", Map.of("gte", random.nextInt(50))));
            default -> Map.of("exists", Map.of("field", "tag"));
        };
    }

    private Map<String, Object> review() {
        return switch (random.nextInt(3)) {
            case 0 -> Map.of("match", Map.of("review.words", one(RandomDocuments.WORDS)));
            case 1 -> Map.of("term", Map.of("review.by", one(RandomDocuments.TAGS)));
            default -> Map.of("match_all", Map.of());
        };
    }

    private Map<String, Object> nested() {
        return Map.of("nested", Map.of("path", "review", "query", review(), "inner_hits", reviewHits()));
    }

    private Map<String, Object> join() {
        return random.nextBoolean()
                ? Map.of("has_child", Map.of("type", "answer", "query", query(), "inner_hits", hits()))
                : Map.of("has_parent", Map.of("parent_type", "question", "query", query(), "inner_hits", hits()));
    }

    private Map<String, Object> buckets() {
        return switch (random.nextInt(2)) {
            case 0 -> Map.of("top_hits", hits());
            default ->
                Map.of(
                        "terms",
                        Map.of("field", "tag"),
                        "aggs",
                        Map.of("best", Map.of("top_hits", uniquelySorted(hits()))));
        };
    }

    private Map<String, Object> collapse() {
        return some(2, Map.of("field", one(List.of("price", "name.raw"))), p("inner_hits", () -> {
            Map<String, Object> hits = hits();
            hits.put("name", "group");
            return hits;
        }));
    }

    private Map<String, Object> hits() {
        Map<String, Object> hits = some(
                3,
                Map.of("size", 1 + random.nextInt(4)),
                p("from", () -> random.nextInt(3)),
                p("_source", () -> one(List.of(false, List.of("t*", "review.by")))),
                p("docvalue_fields", () -> List.of("number")),
                p("highlight", () -> Map.of("fields", Map.of("title", Map.of()))),
                p("track_scores", () -> true));
        if (random.nextBoolean()) {
            hits.put("sort", List.of(sort("price"), sort("number")));
        }
        return hits;
    }

    private Map<String, Object> uniquelySorted(Map<String, Object> hits) {
        if (random.avoids("order-of-equal-top-hits")) {
            hits.put("sort", List.of(sort("price"), "_id"));
        }
        return hits;
    }

    private Map<String, Object> reviewHits() {
        Map<String, Object> hits = some(
                3,
                Map.of("size", 1 + random.nextInt(4)),
                p("from", () -> random.nextInt(2)),
                p("_source", () -> one(List.of(false, "review.by", Map.of("excludes", List.of("*words"))))),
                p("highlight", () -> Map.of("fields", Map.of("review.words", Map.of()))),
                p("version", () -> true));
        if (random.nextBoolean()) {
            hits.put("sort", List.of(sort("review.stars")));
        }
        return hits;
    }

    private Map<String, Object> nestedSort() {
        Map<String, Object> nested = some(
                2, Map.of("path", "review"), p("filter", this::review), p("max_children", () -> 1 + random.nextInt(2)));
        String field = one(List.of("review.by", "review.stars"));
        Map<String, Object> options = new HashMap<>(Map.of("nested", nested, "order", order()));
        if (random.nextBoolean()) {
            options.put("mode", one(List.of("min", "max")));
        }
        return Map.of(field, options);
    }

    private Map<String, Object> sort(String field) {
        return Map.of(field, order());
    }

    private String order() {
        return random.nextBoolean() ? "asc" : "desc";
    }
}
