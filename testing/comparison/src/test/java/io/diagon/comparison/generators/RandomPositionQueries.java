package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random {@code intervals} and span queries over {@link RandomDocuments}. */
final class RandomPositionQueries extends RandomParts {
    RandomPositionQueries(RandomSource random) {
        super(random);
    }

    Map<String, Object> query() {
        String field = field();
        return random.nextBoolean()
                ? Map.of("intervals", Map.of(field, rule(random.nextInt(3))))
                : span(field, random.nextInt(3));
    }

    private Map<String, Object> rule(int depth) {
        return switch (random.nextInt(depth > 0 ? 8 : 5)) {
            case 0 ->
                one(List.of(
                        Map.of("prefix", Map.of("prefix", "qu")),
                        Map.of("wildcard", Map.of("pattern", "*o*")),
                        Map.of("regexp", Map.of("pattern", "[a-g].*")),
                        Map.of("fuzzy", Map.of("term", word(), "fuzziness", 1))));
            case 1, 2, 3, 4 ->
                Map.of(
                        "match",
                        withFilter(
                                depth,
                                some(
                                        3,
                                        Map.of("query", words(1 + random.nextInt(3))),
                                        p("max_gaps", () -> random.nextInt(4)),
                                        p("mode", this::mode),
                                        p("use_field", () -> field()))));
            case 5 -> Map.of("any_of", withFilter(depth, Map.of("intervals", several(() -> rule(depth - 1)))));
            default ->
                Map.of(
                        "all_of",
                        withFilter(
                                depth,
                                some(
                                        2,
                                        Map.of("intervals", several(() -> rule(depth - 1))),
                                        p("max_gaps", () -> random.nextInt(5)),
                                        p("mode", this::mode))));
        };
    }

    private Map<String, Object> withFilter(int depth, Map<String, Object> rule) {
        Map<String, Object> result = new HashMap<>(rule);
        if (depth > 0 && random.nextInt(3) == 0) {
            String type = one(List.of(
                    "after",
                    "before",
                    "contained_by",
                    "containing",
                    "not_contained_by",
                    "not_containing",
                    "not_overlapping",
                    "overlapping"));
            result.put("filter", Map.of(type, rule(depth - 1)));
        }
        return result;
    }

    private Object mode() {
        return one(List.of("ordered", "unordered", "unordered_no_overlap"));
    }

    private Map<String, Object> span(String field, int depth) {
        Supplier<Map<String, Object>> inner = () -> span(field, depth - 1);
        return switch (depth > 0 ? random.nextInt(-1, 10) : 8 + random.nextInt(4)) {
            case -1 -> Map.of("field_masking_span", Map.of("query", span(field(), depth - 1), "field", field));
            case 0, 1, 2, 3 ->
                Map.of(
                        "span_near",
                        some(
                                2,
                                Map.of("clauses", several(inner)),
                                p("slop", () -> random.nextInt(6)),
                                p("in_order", random::nextBoolean)));
            case 4 -> Map.of("span_or", Map.of("clauses", several(inner)));
            case 5 ->
                Map.of(
                        "span_not",
                        some(
                                2,
                                Map.of("include", inner.get(), "exclude", inner.get()),
                                p("dist", () -> random.nextInt(3))));
            case 6 -> Map.of("span_first", Map.of("match", inner.get(), "end", 1 + random.nextInt(6)));
            case 7 ->
                Map.of(
                        one(List.of("span_containing", "span_within")),
                        Map.of("big", inner.get(), "little", inner.get()));
            case 8 ->
                Map.of(
                        "span_multi",
                        Map.of(
                                "match",
                                one(List.of(
                                        Map.of("prefix", Map.of(field, "qu")),
                                        Map.of(
                                                "prefix",
                                                Map.of(field, Map.of("value", "qu", "rewrite", "top_terms_2"))),
                                        Map.of("wildcard", Map.of(field, "*o*"))))));
            default -> Map.of("span_term", Map.of(field, word()));
        };
    }

    private static <T> List<T> several(Supplier<T> each) {
        return Stream.of(each.get(), each.get()).toList();
    }

    /** The analyzer of {@code body} removes stop words. */
    private String field() {
        return oneAvoiding("intervals-without-tokens", List.of("title", "name"), List.of("body"));
    }

    private String word() {
        return one(RandomDocuments.WORDS);
    }

    private String words(int count) {
        return Stream.generate(this::word).limit(count).collect(Collectors.joining(" "));
    }
}
