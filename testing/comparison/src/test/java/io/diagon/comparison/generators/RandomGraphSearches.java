package io.diagon.comparison.generators;

import io.diagon.testing.WorldTexts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An index whose fields have random chains with synonyms, word delimiters and languages, and searches in it. */
public final class RandomGraphSearches extends RandomParts {
    private static final int FIELDS = 12;
    private static final List<String> WORDS = List.of(
            "wifi",
            "Wi-Fi",
            "wi fi",
            "wireless",
            "net",
            "new york",
            "NY",
            "big apple",
            "city",
            "PowerShot500",
            "power",
            "shot",
            "500",
            "the",
            "of",
            "running",
            "runs",
            "Häuser",
            "haus",
            "café",
            "cafe",
            "東京都",
            "京都",
            "O'Neil's",
            "e-mail",
            "email",
            "fast");
    private static final List<String> SYNONYMS =
            List.of("wifi, wireless net", "ny, new york, big apple", "fast, running", "email => e mail");

    /** The fields of the current index in which tokens of different lengths share a position. */
    private final Set<String> overlapping = new HashSet<>();

    /** The fields of the current index in which one word becomes several similar tokens. */
    private final Set<String> withGrams = new HashSet<>();

    public RandomGraphSearches(RandomSource random) {
        super(random);
    }

    /** The fields {@code f0} to {@code f11}. Each has a multi-field {@code twin} with the same analyzers. */
    public String index() {
        Map<String, Object> filters = new HashMap<>();
        Map<String, Object> analyzers = new HashMap<>();
        Map<String, Object> fields = new HashMap<>();
        overlapping.clear();
        withGrams.clear();
        filters.put("graph", Map.of("type", "synonym_graph", "synonyms", SYNONYMS));
        filters.put("flat", Map.of("type", "synonym", "synonyms", SYNONYMS));
        filters.put("german", Map.of("type", "stemmer", "language", "light_german"));
        filters.put("folded", Map.of("type", "asciifolding", "preserve_original", true));
        filters.put("grams", Map.of("type", "edge_ngram", "min_gram", 2, "max_gram", 4, "preserve_original", true));
        for (int i = 0; i < FIELDS; i++) {
            Map<String, Object> parts = some(
                    3,
                    Map.of("type", "word_delimiter_graph"),
                    p("catenate_all", () -> true),
                    p("catenate_words", () -> true),
                    p("preserve_original", () -> true),
                    p("split_on_numerics", () -> false));
            filters.put("parts" + i, parts);
            String last = one(List.of(
                    "trim",
                    "stop",
                    "german",
                    "folded",
                    "grams",
                    "cjk_bigram",
                    "keyword_repeat,porter_stem",
                    "shingle"));
            boolean hasParts = i % 3 == 0;
            if (last.equals("shingle")
                    || (hasParts && !Set.of("type", "split_on_numerics").containsAll(parts.keySet()))) {
                overlapping.add("f" + i);
            }
            if (last.equals("grams")) {
                withGrams.add("f" + i);
            }
            String tokenizer = hasParts ? "whitespace" : "standard";
            String first = hasParts ? "parts" + i + ",lowercase," : "lowercase,";
            analyzers.put(
                    "index" + i,
                    Map.of("tokenizer", tokenizer, "filter", first + (hasParts ? "flatten_graph," : "") + last));
            analyzers.put(
                    "search" + i,
                    Map.of(
                            "tokenizer",
                            tokenizer,
                            "filter",
                            first + (hasParts ? "" : one(List.of("graph,", "graph,", "flat,"))) + last));
            Map<String, Object> field = i < FIELDS - 2
                    ? Map.of("type", "text", "analyzer", "index" + i, "search_analyzer", "search" + i)
                    : Map.of("type", "text", "analyzer", one(List.of("german", "french", "cjk", "russian", "pattern")));
            fields.put("f" + i, some(1, field, p("fields", () -> Map.of("twin", field))));
        }
        fields.put("number", Map.of("type", "integer"));
        return json(Map.of(
                "settings",
                        Map.of(
                                "number_of_shards",
                                1,
                                "number_of_replicas",
                                0,
                                "analysis",
                                Map.of("filter", filters, "analyzer", analyzers)),
                "mappings", Map.of("properties", fields)));
    }

    /** A document with one field, because a chain may refuse a text. */
    public String document(int number) {
        Object text = random.nextInt(4) > 0 ? words(12) : List.of(words(4), words(4) + ' ' + WorldTexts.real(random));
        return json(Map.of("number", number, "f" + number % FIELDS, text));
    }

    public String next() {
        String field = "f" + random.nextInt(FIELDS);
        Map<String, Object> query = query(field);
        Map<String, Object> search = new HashMap<>(Map.of("_source", false, "size", 100, "query", query));
        String type = one(List.of("unified", "plain"));
        // The paths of a graph become phrases, and the last one of a prefix query becomes a phrase prefix.
        boolean differs = (json(query).contains("cross_fields") && random.avoids("missing-highlights"))
                || (type.equals("plain")
                        ? json(query).contains("_prefix") && random.avoids("plain-highlights-of-phrase-prefixes")
                        : overlapping.contains(field) && random.avoids("highlights-of-overlapping-tokens"));
        if (random.nextInt(3) == 0 && !differs) {
            search.put("highlight", Map.of("fields", Map.of(field, Map.of("number_of_fragments", 0, "type", type))));
        }
        return json(search);
    }

    private Map<String, Object> query(String field) {
        Map<String, Object> text = Map.of("query", words(3));
        Parameter operator = p("operator", () -> "and");
        Parameter phrases = p("auto_generate_synonyms_phrase_query", () -> false);
        Parameter minimum = p("minimum_should_match", () -> one(List.of(2, "60%")));
        return switch (random.nextInt(10)) {
            case 0, 1 -> field("match_phrase", field, some(3, text, p("slop", () -> 2)));
            case 2 -> field("match_phrase_prefix", field, text);
            case 3 -> field("match_bool_prefix", field, some(3, text, operator));
            case 4 ->
                Map.of(
                        "multi_match",
                        some(
                                3,
                                Map.of(
                                        "query",
                                        words(3),
                                        "fields",
                                        List.of(field, field + ".twin^2"),
                                        "type",
                                        one(List.of("cross_fields", "best_fields", "most_fields", "phrase"))),
                                operator));
            case 5 ->
                Map.of(
                        "query_string",
                        Map.of(
                                "default_field",
                                field,
                                "query",
                                one(List.of("\"" + words(2) + "\"", "HÄU*", "Caf?", "CAFÉ~1", "NY city"))));
            default -> {
                Map<String, Object> match = some(4, text, operator, phrases, minimum, p("fuzziness", () -> 1));
                boolean dropsScores = match.containsKey("fuzziness")
                        && (withGrams.contains(field)
                                || text.get("query").toString().contains(" "))
                        && random.avoids("fuzzy-words-with-one-term");
                Map<String, Object> query = field("match", field, match);
                yield dropsScores ? Map.of("constant_score", Map.of("filter", query)) : query;
            }
        };
    }

    private String words(int most) {
        return Stream.generate(() -> one(WORDS))
                .limit(random.nextInt(1, most + 1))
                .collect(Collectors.joining(" "));
    }
}
