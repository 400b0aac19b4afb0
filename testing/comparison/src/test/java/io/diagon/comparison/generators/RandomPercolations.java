package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Documents with random queries in a percolator field, and searches that run these queries on {@link RandomDocuments}. */
final class RandomPercolations extends RandomParts {
    static final String MAPPING = RandomDocuments.MAPPING.replaceFirst(
            "\\{\"properties\": \\{", "{\"properties\": {\"query\": {\"type\": \"percolator\"}, ");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final RandomQueries queries;
    private final RandomDocuments documents;

    RandomPercolations(Random random) {
        super(random);
        this.queries = new RandomQueries(random);
        this.documents = new RandomDocuments(random);
    }

    String query() {
        Map<String, Object> query = queries.query(random.nextInt(3));
        String tag = one(RandomDocuments.TAGS);
        String text = JSON.writeValueAsString(query);
        // OpenSearch's percolator misses matches of some queries, and does not know the features of rank_features. Its
        // random scores differ
        // (docs/compatibility.md).
        boolean differs = (text.contains("simple_query_string") && text.contains("minimum_should_match"))
                || text.contains("phrase_prefix")
                || text.contains("quote_field_suffix")
                || text.contains("rank_feature")
                || (text.contains("_index") && text.contains("\"missing\""))
                || text.contains("random_score")
                || text.contains("\"index\":")
                || (text.contains("more_like_this") && text.contains("\"routing\""));
        return JSON.writeValueAsString(Map.of("query", differs ? Map.of("match_all", Map.of()) : query, "tag", tag));
    }

    String next() {
        Map<String, Object> percolate = Map.of(
                "percolate",
                Map.of(
                        "field",
                        "query",
                        "documents",
                        Stream.generate(this::document)
                                .limit(random.nextInt(3) + 1)
                                .toList()));
        Map<String, Object> query = random.nextBoolean()
                ? percolate
                : Map.of("bool", Map.of("filter", Map.of("term", Map.of("tag", "red")), "must", percolate));
        return JSON.writeValueAsString(Map.of("size", 2000, "query", query));
    }

    /** OpenSearch counts repeated keywords in the scores of single documents only. */
    private Map<String, Object> document() {
        Map<String, Object> document = documents.document();
        document.computeIfPresent(
                "tag",
                (name, value) ->
                        value instanceof List<?> tags ? tags.stream().distinct().toList() : value);
        return document;
    }
}
