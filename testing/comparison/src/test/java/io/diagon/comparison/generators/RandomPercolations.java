package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Documents with random queries in a percolator field, and searches that run these queries on {@link RandomDocuments}.
 */
public final class RandomPercolations extends RandomParts {
    public static final String MAPPING = RandomDocuments.MAPPING.replaceFirst(
            "\\{\"properties\": \\{", "{\"properties\": {\"query\": {\"type\": \"percolator\"}, ");

    /** The parts of a stored query that together show a difference. */
    private static final Map<List<String>, String> DIFFERENCES = Map.of(
            List.of("simple_query_string", "minimum_should_match"), "percolator-misses-matches",
            List.of("phrase_prefix"), "percolator-misses-matches",
            List.of("rank_feature"), "percolator-with-rank-features",
            List.of("_index", "\"missing\""), "error-beside-clause-without-matches",
            List.of("random_score"), "percolator-with-random-score",
            List.of("more_like_this", "\"routing\""), "percolator-with-more-like-this");

    private final RandomQueries queries;
    private final RandomDocuments documents;

    public RandomPercolations(RandomSource random) {
        super(random);
        this.queries = new RandomQueries(random);
        this.documents = new RandomDocuments(random);
    }

    public String query() {
        Map<String, Object> query = queries.query(random.nextInt(3));
        String tag = one(RandomDocuments.TAGS);
        String text = json(query);
        boolean differs = DIFFERENCES.entrySet().stream()
                .anyMatch(parts -> parts.getKey().stream().allMatch(text::contains) && random.avoids(parts.getValue()));
        return json(Map.of("query", differs ? Map.of("match_all", Map.of()) : query, "tag", tag));
    }

    public String next() {
        Map<String, Object> percolate = Map.of(
                "percolate",
                Map.of(
                        "field",
                        "query",
                        "documents",
                        Stream.generate(documents::document)
                                .limit(random.nextInt(3) + 1)
                                .toList()));
        Map<String, Object> query = random.nextBoolean()
                ? percolate
                : Map.of("bool", Map.of("filter", Map.of("term", Map.of("tag", "red")), "must", percolate));
        return json(Map.of("size", 2000, "query", query));
    }
}
