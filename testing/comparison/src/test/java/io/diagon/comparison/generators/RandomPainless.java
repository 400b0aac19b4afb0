package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Random Painless expressions. They read the given variables, so that they fit any context. */
final class RandomPainless extends RandomParts {
    static final Map<String, Object> PARAMS = Map.of(
            "n",
            3,
            "big",
            5_000_000_000L,
            "x",
            1.5,
            "word",
            "red",
            "list",
            List.of(4, 1, 3),
            "map",
            Map.of("a", 2),
            "field",
            "price");

    private final List<String> numbers;
    private final List<String> texts;

    RandomPainless(RandomSource random, List<String> numbers, List<String> texts) {
        super(random);
        this.numbers = numbers;
        this.texts = texts;
    }

    /** Expressions over the doc values and the source of {@link RandomDocuments}. */
    static RandomPainless ofDocuments(RandomSource random) {
        return new RandomPainless(
                random,
                List.of(
                        guarded("number", "value", "1"),
                        guarded("price", "value", "0.5"),
                        guarded("at", "value.dayOfYear", "0"),
                        guarded("precise", "value.getHour()", "0"),
                        guarded("place", "lat", "0.0"),
                        guarded("place", "arcDistance(10, 20) / 1000", "0.0"),
                        guarded("number", "stream().mapToLong(v -> v).sum()", "0"),
                        "doc['tag'].size()",
                        "doc[params.field].length",
                        "(doc.containsKey('unmapped') ? 1 : 2)"),
                List.of(
                        guarded("tag", "value", "'none'"),
                        guarded("name.raw", "get(0)", "''"),
                        guarded("address", "value", "'?'"),
                        guarded("at", "value.dayOfWeek.toString()", "''"),
                        guarded("flag", "value + ''", "''"),
                        "doc['tag'].toString()",
                        "doc['_id'].value"));
    }

    private static String guarded(String field, String member, String otherwise) {
        return "(doc['%1$s'].size() == 0 ? %3$s : doc['%1$s'].%2$s)".formatted(field, member, otherwise);
    }

    static Map<String, Object> script(String source) {
        return Map.of("source", source, "params", PARAMS);
    }

    /** Replaces each #N, #T and #B by a number, a text and a condition. */
    String fill(String... templates) {
        return fill(one(List.of(templates)), 2);
    }

    private String fill(String template, int depth) {
        return Pattern.compile("#[NTB]")
                .matcher(template)
                .replaceAll(hole -> Matcher.quoteReplacement(fill(
                        switch (hole.group()) {
                            case "#N" -> number(depth);
                            case "#T" -> text(depth);
                            default -> condition(depth);
                        },
                        depth - 1)));
    }

    private String number(int depth) {
        if (depth <= 0 || random.nextInt(4) == 0) {
            return random.nextInt(3) > 0
                    ? one(numbers)
                    : one(List.of(
                            "2", "7L", "0.25", "1.5f", "params.n", "params.x", "params.list[-1]", "params.map.a"));
        }
        return one(List.of(
                "(#N + #N)",
                "(#N - #N)",
                "(#N * #N)",
                "(#N / 3)",
                "(#N % 5)",
                "((int) #N << 2)",
                "(-(#N))",
                "Math.max(#N, #N)",
                "Math.round(#N)",
                "Math.sqrt(Math.abs(#N))",
                "(#B ? #N : #N)",
                "#T.length()",
                "#T.indexOf('e')",
                "[#N, #N].get(1)",
                "[#N, #N].stream().mapToDouble(Number::doubleValue).max().orElse(0)",
                "params.map.getOrDefault(#T, #N)",
                "(params.big % 7)"));
    }

    private String text(int depth) {
        if (depth <= 0 || random.nextInt(4) == 0) {
            return random.nextInt(3) > 0 ? one(texts) : one(List.of("'a b'", "params.word", "(params.none?.x ?: 'é')"));
        }
        return one(List.of(
                "(#T + #T)",
                "(#T + '-' + #N)",
                "#T.toUpperCase()",
                "#T.replace('e', 'ee')",
                "#T.splitOnToken(' ')[0]",
                "/[aeiou]+/.matcher(#T).replaceAll('_')",
                "String.join(',', [#T, #T])",
                "(#B ? #T : #T)",
                "new StringBuilder(#T).reverse().toString()",
                "#T.encodeBase64()",
                "String.format('%5s', new def[] {#T})"));
    }

    private String condition(int depth) {
        return one(
                depth > 0 && random.nextInt(3) == 0
                        ? List.of("(#B && #B)", "(#B || #B)", "(!#B)")
                        : List.of(
                                "(#N > #N)",
                                "(#N <= 20)",
                                "(#N == #N)",
                                "#T.contains('e')",
                                "(#T == #T)",
                                "(#T =~ /^r.d/)",
                                "params.list.contains(#N)"));
    }
}
