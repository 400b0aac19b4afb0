package io.diagon.comparison.generators;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Random queries over {@link RandomDocuments}, of every type and with every parameter. */
public final class RandomQueries extends RandomParts {
    private static final List<String> TEXTS = List.of("title", "body", "name");
    private static final List<String> FIELDS = List.of(
            "title",
            "body",
            "name",
            "name.raw",
            "tag",
            "number",
            "price",
            "at",
            "flag",
            "address",
            "place",
            "area",
            "span",
            "precise",
            "missing");

    private static final List<String> ANALYZERS = List.of("standard", "english", "whitespace", "keyword");

    private final RandomQueryStrings strings;
    private final RandomValueQueries values;
    private final RandomScoreQueries scores;
    private final RandomPositionQueries positions;

    public RandomQueries(RandomSource random) {
        super(random);
        this.strings = new RandomQueryStrings(random);
        this.values = new RandomValueQueries(random);
        this.scores = new RandomScoreQueries(random, this);
        this.positions = new RandomPositionQueries(random);
    }

    public Map<String, Object> query(int depth) {
        if (random.nextInt(12) == 0) {
            return positions.query();
        }
        int kinds = depth > 0 ? 29 : 20;
        return switch (random.nextInt(kinds)) {
            case 0, 1 -> match();
            case 2 ->
                field(
                        "match_phrase",
                        text(),
                        some(
                                3,
                                Map.of("query", words(1 + random.nextInt(3))),
                                p("slop", () -> random.nextInt(4)),
                                p("zero_terms_query", () -> "all"),
                                p("analyzer", () -> one(ANALYZERS))));
            case 3 ->
                field(
                        "match_phrase_prefix",
                        text(),
                        some(
                                4,
                                Map.of("query", words(1 + random.nextInt(2)) + " " + prefix()),
                                p("slop", () -> random.nextInt(3)),
                                p("max_expansions", () -> 1 + random.nextInt(4))));
            case 4 ->
                field(
                        "match_bool_prefix",
                        text(),
                        some(
                                4,
                                Map.of("query", words(1 + random.nextInt(2)) + " " + prefix()),
                                p("operator", () -> "and"),
                                p("minimum_should_match", () -> one(List.of(2, "60%")))));
            case 5, 6 -> multiMatch();
            case 7 -> values.term();
            case 8 -> values.terms();
            case 9, 10 -> values.range();
            case 11 -> random.nextInt(3) == 0 ? values.metadata() : Map.of("exists", Map.of("field", one(FIELDS)));
            case 12 ->
                field(
                        "prefix",
                        keyword(),
                        some(3, Map.of("value", prefix()), p("case_insensitive", random::nextBoolean)));
            case 13 ->
                field(
                        "wildcard",
                        keyword(),
                        some(3, Map.of("value", wildcard()), p("case_insensitive", random::nextBoolean)));
            case 14 ->
                field(
                        "regexp",
                        keyword(),
                        some(
                                4,
                                Map.of(
                                        "value",
                                        one(List.of(
                                                "r.*",
                                                "[a-g]+",
                                                "(red|blue)",
                                                "quick(ly)?",
                                                "d.g|f.x",
                                                "re{1,2}d.*",
                                                "~(.*o.*)",
                                                "@&.*e.*"))),
                                random.nextBoolean()
                                        ? p("flags", () -> one(List.of("ALL", "NONE", "COMPLEMENT|INTERVAL")))
                                        : p("flags_value", () -> one(List.of(0, 1, 9, 255, 65535))),
                                p("case_insensitive", random::nextBoolean)));
            case 15 ->
                field(
                        "fuzzy",
                        keyword(),
                        some(
                                3,
                                Map.of("value", word()),
                                p("fuzziness", () -> one(List.of("AUTO", 1, 2, "AUTO:2,4"))),
                                p("transpositions", random::nextBoolean),
                                p("prefix_length", () -> random.nextInt(3))));
            case 16 ->
                switch (random.nextInt(8)) {
                    case 5 -> rewritten();
                    case 0 -> values.ids();
                    case 1 -> scores.rankFeature();
                    case 2 -> moreLikeThis();
                    case 3 -> scores.distanceFeature();
                    case 4 -> combinedFields();
                    default -> values.geo();
                };
            case 17 -> Map.of("query_string", strings.lucene());
            case 18 -> Map.of("simple_query_string", strings.simple());
            case 19 ->
                random.nextInt(4) > 0
                        ? Map.of("match_all", Map.of("boost", random.nextInt(1, 4)))
                        : Map.of("match_none", Map.of());
            case 20 -> Map.of("constant_score", Map.of("filter", query(depth - 1), "boost", 1.5));
            case 21 ->
                Map.of(
                        "dis_max",
                        some(
                                3,
                                Map.of("queries", queries(depth, 3)),
                                p("tie_breaker", () -> random.nextInt(11) / 10.0)));
            case 22 ->
                Map.of(
                        "boosting",
                        some(
                                3,
                                Map.of(
                                        "positive",
                                        query(depth - 1),
                                        "negative",
                                        query(depth - 1),
                                        "negative_boost",
                                        0.25),
                                p("boost", () -> 2)));
            case 23 -> scores.functionScore(depth);
            case 24, 25 -> nested();
            case 26 ->
                Map.of(
                        "wrapper",
                        Map.of(
                                "query",
                                json(random.nextBoolean() ? match() : values.term())
                                        .getBytes(StandardCharsets.UTF_8)));
            default -> bool(depth);
        };
    }

    private Map<String, Object> moreLikeThis() {
        List<Object> liked = List.of(
                words(4),
                document(),
                Map.of("doc", Map.of("title", words(5), "tag", tag()), "fields", List.of("title", "tag")));
        return Map.of(
                "more_like_this",
                some(
                        3,
                        Map.of(
                                "fields",
                                one(List.of(List.of("title"), List.of("title", "body"), List.of("name", "tag"))),
                                "like",
                                one(List.of(one(liked), liked)),
                                "min_term_freq",
                                1,
                                "max_query_terms",
                                oneAvoiding("more-like-this-equal-terms", List.of(1000), List.of(3))),
                        p("min_doc_freq", () -> random.nextInt(20)),
                        p("max_doc_freq", () -> random.nextInt(400)),
                        p("min_word_length", () -> 4),
                        p("max_word_length", () -> 4),
                        p("stop_words", () -> List.of(word(), word())),
                        p("unlike", () -> one(List.of(word(), document(), List.of(words(2), document())))),
                        p("minimum_should_match", () -> one(List.of(1, 2, "50%", "-1"))),
                        p("boost_terms", () -> 1.5),
                        p("include", random::nextBoolean),
                        p("boost", () -> 2)));
    }

    private Map<String, Object> document() {
        int id = random.nextInt(400);
        return Map.of("_id", "" + id, "routing", "" + RandomDocuments.routing(id));
    }

    private Map<String, Object> combinedFields() {
        return Map.of(
                "combined_fields",
                some(
                        2,
                        Map.of(
                                "query",
                                words(1 + random.nextInt(3)),
                                "fields",
                                one(List.of(List.of("title", "name"), List.of("title^2.5", "name"), List.of("title")))),
                        p("operator", () -> one(List.of("and", "or"))),
                        p("minimum_should_match", () -> one(List.of(1, 2, "60%"))),
                        p("boost", () -> 2)));
    }

    private Map<String, Object> match() {
        int words = 1 + random.nextInt(4);
        List<Object> fuzziness =
                words > 1 && random.avoids("fuzzy-words-with-one-term") ? List.of(0) : List.of("AUTO", 0, 1);
        return field(
                "match",
                random.nextInt(6) == 0 ? one(List.of("tag", "name.raw", "missing")) : text(),
                some(
                        3,
                        Map.of("query", words(words)),
                        p("operator", () -> one(List.of("and", "or", "AND"))),
                        p("minimum_should_match", () -> one(List.of(2, "75%", "-1", "-30%", "2<75%"))),
                        p("fuzziness", () -> one(fuzziness)),
                        p("zero_terms_query", () -> one(List.of("all", "none"))),
                        p("cutoff_frequency", () -> one(List.of(0.1, 0.3, 50))),
                        p("prefix_length", () -> random.nextInt(3)),
                        p("fuzzy_transpositions", random::nextBoolean),
                        p("analyzer", () -> one(ANALYZERS)),
                        p("lenient", () -> true),
                        p("_name", this::name),
                        p("boost", () -> 2)));
    }

    private Map<String, Object> multiMatch() {
        return Map.of(
                "multi_match",
                some(
                        3,
                        Map.of(
                                "query",
                                words(1 + random.nextInt(3)),
                                "fields",
                                one(List.of(
                                        List.of("title", "body"),
                                        List.of("title^3", "name"),
                                        List.of("*t*e", "name"),
                                        List.of("title", "body", "name^0.5")))),
                        p(
                                "type",
                                () -> one(List.of(
                                        "best_fields",
                                        "most_fields",
                                        "cross_fields",
                                        "phrase",
                                        "phrase_prefix",
                                        "bool_prefix"))),
                        p("tie_breaker", () -> 0.3),
                        p("cutoff_frequency", () -> one(List.of(0.1, 0.3, 50))),
                        p("slop", () -> 1 + random.nextInt(2)),
                        p("analyzer", () -> "standard"),
                        p("operator", () -> one(List.of("and", "or"))),
                        p("minimum_should_match", () -> one(List.of(1, 2, "60%")))));
    }

    private Map<String, Object> bool(int depth) {
        Map<String, Object> bool = new HashMap<>();
        for (String occurrence : List.of("must", "should", "filter", "must_not")) {
            if (random.nextInt(2) == 0) {
                bool.put(occurrence, queries(depth, 3));
            }
        }
        return Map.of(
                "bool",
                some(
                        3,
                        bool,
                        p("minimum_should_match", () -> one(List.of(0, 1, 2, "50%", "-1"))),
                        p("_name", this::name)));
    }

    private Object name() {
        return "query " + random.nextInt(10_000);
    }

    private Map<String, Object> rewritten() {
        String rewrite = one(List.of(
                "constant_score",
                "constant_score_boolean",
                "scoring_boolean",
                "top_terms_2",
                "top_terms_boost_3",
                "top_terms_blended_freqs_2"));
        return switch (random.nextInt(5)) {
            case 0 -> field("prefix", text(), Map.of("value", prefix(), "rewrite", rewrite));
            case 1 -> field("wildcard", text(), Map.of("value", wildcard(), "rewrite", rewrite));
            case 2 -> field("fuzzy", text(), Map.of("value", word(), "rewrite", rewrite));
            case 3 -> field("match", text(), Map.of("query", word(), "fuzziness", 1, "fuzzy_rewrite", rewrite));
            default ->
                Map.of(
                        "query_string",
                        Map.of(
                                "query",
                                "title:/.*r.*/ body:b* -fox",
                                "fields",
                                List.of("title"),
                                "rewrite",
                                rewrite,
                                "escape",
                                random.nextInt(4) == 0));
        };
    }

    private Map<String, Object> nested() {
        Map<String, Object> words = Map.of("match", Map.of("review.words", words(1 + random.nextInt(3))));
        Map<String, Object> stars = field("range", "review.stars", values.bounds(() -> random.nextInt(6)));
        Map<String, Object> by = Map.of("term", Map.of("review.by", tag()));
        return Map.of(
                "nested",
                some(
                        2,
                        Map.of(
                                "path",
                                "review",
                                "query",
                                one(List.of(
                                        words,
                                        stars,
                                        Map.of("bool", Map.of("must", List.of(words, stars))),
                                        Map.of("bool", Map.of("should", List.of(words, by), "must_not", stars))))),
                        p("ignore_unmapped", random::nextBoolean),
                        p("score_mode", () -> one(List.of("avg", "sum", "min", "max", "none")))));
    }

    private List<Map<String, Object>> queries(int depth, int most) {
        return Stream.generate(() -> query(depth - 1))
                .limit(1 + random.nextInt(most))
                .toList();
    }

    private String text() {
        return one(TEXTS);
    }

    private String keyword() {
        return one(List.of("tag", "name.raw", "title"));
    }

    private String tag() {
        return one(RandomDocuments.TAGS);
    }

    private String word() {
        return one(RandomDocuments.WORDS);
    }

    private String prefix() {
        String word = word();
        return word.substring(0, Math.min(word.length(), 1 + random.nextInt(3)));
    }

    private String wildcard() {
        return one(List.of("*", "r*d", "?ed", "*bl*", "q*k", "d?g*", "l*e", "qu?ck", "*\\**"));
    }

    private String words(int count) {
        List<String> words = new ArrayList<>();
        while (words.size() < count) {
            words.add(word());
        }
        return String.join(" ", words);
    }
}
