package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Random searches with {@code terms_set}, {@code sampler}, {@code significant_terms} and {@code significant_text} over
 * {@link RandomDocuments}.
 */
public final class RandomTermsSearches extends RandomParts {
    public RandomTermsSearches(RandomSource random) {
        super(random);
    }

    public String next() {
        return json(
                random.nextBoolean()
                        ? Map.of("size", 100, "query", termsSet())
                        : Map.of("size", 0, "aggs", Map.of("a", sampler())));
    }

    private Map<String, Object> heuristic() {
        Map<String, Object> options = Map.of("background_is_superset", random.nextInt(4) == 0);
        return switch (random.nextInt(4)) {
            case 0 -> Map.of("percentage", Map.of());
            case 1 -> Map.of("gnd", options);
            default ->
                Map.of(
                        one(List.of("mutual_information", "chi_square")),
                        some(2, options, p("include_negatives", random::nextBoolean)));
        };
    }

    private Map<String, Object> termsSet() {
        boolean tags = random.nextBoolean();
        List<String> terms = Stream.generate(() -> one(tags ? RandomDocuments.TAGS : RandomDocuments.WORDS))
                .limit(random.nextInt(1, 6))
                .toList();
        return Map.of(
                "terms_set",
                Map.of(
                        tags ? "tag" : "title",
                        Map.of("terms", terms, "minimum_should_match_field", one(List.of("number", "price")))));
    }

    private Map<String, Object> sampler() {
        boolean isText = random.nextInt(3) == 0;
        Map<String, Object> significant = some(
                2,
                Map.of(
                        "field",
                        isText ? "title" : "tag",
                        "include",
                        List.of(one(isText ? RandomDocuments.WORDS : RandomDocuments.TAGS)),
                        "min_doc_count",
                        1,
                        "background_filter",
                        Map.of("range", Map.of("number", Map.of("gte", random.nextInt(-20, 50))))),
                p("jlh", Map::of));
        if (!random.avoids("order-of-equal-significant-terms") && random.nextBoolean()) {
            significant.remove("include");
        }
        if (!random.avoids("background-of-significant-terms") && random.nextBoolean()) {
            significant.remove("background_filter");
        }
        if (!significant.containsKey("jlh")) {
            significant.putAll(heuristic());
        }
        if (!isText && random.nextInt(3) == 0) {
            significant.put("script", one(List.of("_value.toLowerCase()", "_value + 'dish'", "'red'")));
        }
        if (isText && random.nextInt(3) == 0) {
            significant.put("filter_duplicate_text", true);
        }
        return Map.of(
                "sampler",
                Map.of("shard_size", one(List.of(20, 1000))),
                "aggs",
                Map.of(
                        "a",
                        Map.of(
                                "terms",
                                Map.of("field", "flag"),
                                "aggs",
                                Map.of("a", Map.of(isText ? "significant_text" : "significant_terms", significant)))));
    }
}
