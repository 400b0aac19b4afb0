package io.diagon.benchmarks.rest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random queries over {@link RandomDocuments}, of every type and with every parameter. The file is long because queries contain each other. */
final class RandomQueries extends RandomParts {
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
    private final RandomShapes shapes;
    private final RandomPositionQueries positions;

    RandomQueries(Random random) {
        super(random);
        this.strings = new RandomQueryStrings(random);
        this.shapes = new RandomShapes(random);
        this.positions = new RandomPositionQueries(random);
    }

    Map<String, Object> query(int depth) {
        if (random.nextInt(12) == 0) {
            return positions.query();
        }
        int kinds = depth > 0 ? 28 : 20;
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
            case 7 -> term();
            case 8 ->
                Map.of(
                        "terms",
                        Map.of(
                                "tag",
                                Stream.generate(this::tag)
                                        .limit(1 + random.nextInt(3))
                                        .toList()));
            case 9, 10 -> range();
            case 11 -> random.nextInt(3) == 0 ? metadata() : Map.of("exists", Map.of("field", one(FIELDS)));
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
                                p("flags", () -> one(List.of("ALL", "NONE", "COMPLEMENT|INTERVAL"))),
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
                    case 0 -> ids();
                    case 1 -> rankFeature();
                    case 2 -> moreLikeThis();
                    case 3 -> distanceFeature();
                    case 4 -> combinedFields();
                    default -> geo();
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
                        Map.of("positive", query(depth - 1), "negative", query(depth - 1), "negative_boost", 0.25));
            case 23 -> functionScore(depth);
            case 24, 25 -> nested();
            default -> bool(depth);
        };
    }

    private Map<String, Object> rankFeature() {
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
                                // Which of several terms with the same score are selected is undefined.
                                "max_query_terms",
                                1000),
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

    private Map<String, Object> distanceFeature() {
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
        // Two words that expand to the same term are scored in another way (docs/compatibility.md).
        List<Object> fuzziness = words == 1 ? List.of("AUTO", 0, 1) : List.of(0);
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

    private Map<String, Object> term() {
        return switch (random.nextInt(7)) {
            case 0 ->
                field(
                        "term",
                        "tag",
                        some(
                                3,
                                // An empty value matches nothing in OpenSearch (docs/compatibility.md).
                                Map.of("value", one(List.of("red", "Red", "light blue", "GREEN"))),
                                p("case_insensitive", random::nextBoolean),
                                p("boost", () -> 3)));
            case 1 -> field("term", text(), Map.of("value", word()));
            case 2 -> Map.of("term", Map.of("number", random.nextInt(100)));
            case 3 ->
                Map.of(
                        "constant_score",
                        Map.of("filter", Map.of("term", Map.of("flag", one(List.of(true, false, "true"))))));
            case 4 -> Map.of("term", Map.of("address", one(List.of("10.0.1.7", "10.0.0.0/25", "10.0.2.0/24"))));
            case 5 -> Map.of("term", Map.of("at", "2020-03-0" + random.nextInt(1, 9)));
            default -> Map.of("terms", Map.of("number", List.of(random.nextInt(100), random.nextInt(100), 7)));
        };
    }

    private Map<String, Object> range() {
        int low = random.nextInt(-20, 100);
        return switch (random.nextInt(8)) {
            case 6 ->
                field(
                        "range",
                        "span",
                        some(
                                2,
                                // A reversed range is an error, but not beside a clause that matches nothing.
                                bounds(List.of(low, low + 2 + random.nextInt(40))
                                        .iterator()::next),
                                p("relation", () -> one(List.of("within", "contains", "intersects")))));
            case 7 ->
                field(
                        "range",
                        "precise",
                        bounds(() -> one(List.of("2020-03-01", "2020-05", "2020-06-15T12:30:00Z", "2020-04-10||/d"))));
            case 0 -> field("range", "number", bounds(() -> random.nextInt(-20, 100)));
            case 1 -> field("range", "price", bounds(() -> random.nextInt(1000) / 10.0));
            case 2 -> field("range", "tag", bounds(this::tag));
            case 3 -> field("range", "address", bounds(() -> "10.0." + random.nextInt(3) + "." + random.nextInt(256)));
            case 4 ->
                field(
                        "range",
                        "at",
                        some(
                                3,
                                bounds(() -> one(List.of(
                                        "2020-03-01",
                                        "2020-05",
                                        "2020",
                                        "2020-06-15T12:30:00Z",
                                        "2020-04-10||+1M/M",
                                        "2020-04-10||/d"))),
                                p("time_zone", () -> one(List.of("+02:00", "America/New_York")))));
            default ->
                field(
                        "range",
                        "at",
                        some(
                                1,
                                bounds(() -> one(List.of("01/03/2020", "20/11/2020"))),
                                p("format", () -> "dd/MM/yyyy")));
        };
    }

    private Map<String, Object> bounds(Supplier<Object> value) {
        Map<String, Object> bounds = new HashMap<>();
        if (random.nextInt(4) > 0) {
            bounds.put(one(List.of("gt", "gte")), value.get());
        }
        if (bounds.isEmpty() || random.nextInt(3) > 0) {
            bounds.put(one(List.of("lt", "lte")), value.get());
        }
        return bounds;
    }

    private Map<String, Object> ids() {
        return Map.of(
                "ids",
                Map.of(
                        "values",
                        Stream.generate(() -> "" + random.nextInt(400)).limit(3).toList()));
    }

    private Map<String, Object> geo() {
        double lat = random.nextInt(-80, 70);
        double lon = random.nextInt(-180, 150);
        double height = 1 + random.nextInt(20);
        double width = 1 + random.nextInt(30);
        return switch (random.nextInt(6)) {
            case 3, 4, 5 ->
                field(
                        "geo_shape",
                        "area",
                        some(
                                4,
                                Map.of("shape", shapes.shape()),
                                p("relation", () -> one(List.of("disjoint", "within", "contains")))));
            case 0 ->
                field(
                        "geo_bounding_box",
                        one(List.of("place", "area")),
                        Map.of("top", lat + height, "left", lon, "bottom", lat, "right", lon + width));
            case 1 ->
                Map.of(
                        "geo_distance",
                        Map.of(
                                "distance",
                                (100 + random.nextInt(5000)) + "km",
                                one(List.of("place", "area")),
                                List.of(lon, lat)));
            default ->
                field(
                        "geo_shape",
                        "place",
                        Map.of(
                                "shape",
                                Map.of(
                                        "type",
                                        "polygon",
                                        "coordinates",
                                        List.of(List.of(
                                                List.of(lon, lat),
                                                List.of(lon + width, lat + 0.3),
                                                List.of(lon + width / 3, lat + height),
                                                List.of(lon, lat))))));
        };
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

    /** Queries on fields that every document has. */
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

    private Map<String, Object> metadata() {
        return switch (random.nextInt(7)) {
            case 0 -> Map.of("terms", Map.of("_id", List.of("" + random.nextInt(400), "" + random.nextInt(400))));
            case 1 -> Map.of("term", Map.of("_routing", "" + RandomDocuments.routing(random.nextInt(400))));
            case 2 -> Map.of("range", Map.of("_seq_no", bounds(() -> random.nextInt(400))));
            case 3 -> Map.of("exists", Map.of("field", one(List.of("_routing", "_ignored", "_id", "_seq_no"))));
            case 4 -> Map.of("term", Map.of("_ignored", "name.raw"));
            case 5 -> Map.of("wildcard", Map.of("_index", one(List.of("random*", "o*", "*"))));
            default -> Map.of("term", Map.of("_index", one(List.of("random1", "other"))));
        };
    }

    private Map<String, Object> nested() {
        Map<String, Object> words = Map.of("match", Map.of("review.words", words(1 + random.nextInt(3))));
        Map<String, Object> stars = field("range", "review.stars", bounds(() -> random.nextInt(6)));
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

    private Map<String, Object> functionScore(int depth) {
        return Map.of(
                "function_score",
                some(
                        3,
                        Map.of(
                                "query",
                                query(depth - 1),
                                "functions",
                                Stream.generate(this::function)
                                        .limit(1 + random.nextInt(2))
                                        .toList()),
                        p("max_boost", () -> 1 + random.nextInt(5)),
                        p("min_score", () -> random.nextInt(5)),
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
        return some(3, function, p("weight", () -> 1.5), p("filter", () -> query(0)));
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

    private List<Map<String, Object>> queries(int depth, int most) {
        return Stream.generate(() -> query(depth - 1))
                .limit(1 + random.nextInt(most))
                .toList();
    }

    private static Map<String, Object> field(String kind, String field, Map<String, Object> parameters) {
        return Map.of(kind, Map.of(field, parameters));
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
