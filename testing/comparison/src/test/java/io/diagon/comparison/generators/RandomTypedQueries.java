package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Query strings as people type them: random pieces of both syntaxes, which often are not well-formed. They search
 * {@link RandomDocuments}.
 */
public final class RandomTypedQueries extends RandomParts {

    private static final List<String> CHARACTERS = List.of("+-!(){}[]^\"~*?:\\/<>=&|.,'_@#é1 ".split(""));
    private static final Pattern FUZZY_AMONG_WORDS = Pattern.compile("\\w~.* \\w|\\w .*\\w~");
    private static final List<String> PIECES = List.of(
            " AND ",
            " OR ",
            " NOT ",
            " TO ",
            "&&",
            "||",
            " - ",
            "title:",
            "body:",
            "tag:",
            "number:",
            "price:",
            "at:",
            "flag:",
            "address:",
            "name.raw:",
            "na\\*:",
            "_id:",
            "_index:",
            "_exists_:",
            "*:",
            "~1",
            "~2",
            "^2",
            ">=",
            "10",
            "-5",
            "2020-03",
            "true",
            "10.0.1.7",
            "red",
            "qu",
            "FOX",
            "\"quick brown\"",
            "[1 TO 50]");

    public RandomTypedQueries(RandomSource random) {
        super(random);
    }

    public String next() {
        StringBuilder text = new StringBuilder();
        for (int pieces = 1 + random.nextInt(7); pieces > 0; pieces--) {
            text.append(
                    one(one(List.of(CHARACTERS, PIECES, RandomDocuments.WORDS, RandomDocuments.WORDS, List.of(" ")))));
        }
        boolean isSimple = random.nextInt(3) == 0;
        Map<String, Object> options = some(
                3,
                Map.of("query", text.toString()),
                p(
                        "fields",
                        () -> one(List.of(
                                List.of("title"),
                                List.of("title^2", "body"),
                                List.of("tag", "name*"),
                                List.of("title", "number")))),
                p("default_operator", () -> "and"),
                p("analyze_wildcard", () -> true),
                p("lenient", random::nextBoolean));
        options.putAll(
                isSimple
                        ? some(
                                8,
                                Map.of(),
                                p("flags", () -> one(List.of("OR|AND|PREFIX", "NONE", "PHRASE|WHITESPACE|NOT"))))
                        : some(
                                8,
                                Map.of(),
                                p("time_zone", () -> "+01:00"),
                                p("allow_leading_wildcard", () -> false),
                                p("phrase_slop", () -> 1),
                                p("enable_position_increments", () -> false),
                                p("type", () -> one(List.of("most_fields", "phrase", "cross_fields")))));
        Map<String, Object> query = Map.of(isSimple ? "simple_query_string" : "query_string", options);
        // Only the scores of that difference depend on chance, so the matches are still compared.
        boolean dropsScores = FUZZY_AMONG_WORDS.matcher(text).find() && random.avoids("fuzzy-words-with-one-term");
        return json(Map.of(
                "size",
                400,
                "_source",
                false,
                "query",
                dropsScores ? Map.of("constant_score", Map.of("filter", query)) : query));
    }
}
