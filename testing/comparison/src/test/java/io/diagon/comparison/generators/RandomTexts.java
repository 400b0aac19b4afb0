package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random documents with sentences, and searches with highlights and corrections of them. */
public final class RandomTexts extends RandomParts {
    private static final List<String> MORE_WORDS = List.of(
            "correction",
            "corrections",
            "connection",
            "sentence",
            "sentences",
            "between",
            "letter",
            "better",
            "U.S.",
            "3.5",
            "the",
            "a",
            "of");
    private static final List<String> ENDS =
            List.of(". ", "! ", "? ", ", ", "; ", ".\n", " (", ") ", " \"", "\" ", " ");

    public static final String INDEX = """
        {"settings": {"number_of_shards": 1, "number_of_replicas": 0, "analysis": {
            "filter": {"grams": {"type": "shingle", "max_shingle_size": 3},
                "synonyms": {"type": "synonym_graph", "synonyms": ["fox, lazy dog", "letter, better sentence, \
        a correction of"]}},
            "analyzer": {"grams": {"tokenizer": "standard", "filter": ["lowercase", "grams"]},
                "synonyms": {"tokenizer": "standard", "filter": ["lowercase", "synonyms"]}}}},
         "mappings": {"properties": {"number": {"type": "integer"}, "text": {"type": "text", "fields": {
            "vectors": {"type": "text", "term_vector": "with_positions_offsets"}, \
        "english": {"type": "text", "analyzer": "english"},
            "stems": {"type": "text", "analyzer": "english", "term_vector": "with_positions_offsets"},
            "grams": {"type": "text", "analyzer": "grams"}, "whole": {"type": "keyword"}}}}}}""";

    public RandomTexts(RandomSource random) {
        super(random);
    }

    /** The body of a bulk request with this number of documents. */
    public String bulk(int count) {
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < count; id++) {
            Object text = random.nextInt(4) > 0
                    ? text()
                    : Stream.generate(this::text).limit(random.nextInt(1, 4)).toList();
            bulk.append("{\"index\":{\"_id\":\"").append(id).append("\"}}\n");
            bulk.append(json(Map.of("number", id, "text", text))).append('\n');
        }
        return bulk.toString();
    }

    private String text() {
        String text = Stream.generate(() -> words(random.nextInt(1, 12)) + one(ENDS))
                .limit(random.nextInt(1, 20))
                .collect(Collectors.joining());
        if (random.avoids("sentence-boundary-after-abbreviation")) {
            text = text.replace("U.S.;", "U.S.");
        }
        // No query matches the last words.
        return random.avoids("fragments-of-plain-highlighter") ? text + " end end" : text;
    }

    private String words(int count) {
        return Stream.generate(() -> one(random.nextInt(3) > 0 ? MORE_WORDS : RandomDocuments.WORDS))
                .limit(count)
                .collect(Collectors.joining(" "));
    }

    public String next() {
        return json(
                switch (random.nextInt(7)) {
                    case 0 -> synonyms();
                    case 1, 2 -> suggest();
                    default -> highlight();
                });
    }

    private Map<String, Object> synonyms() {
        String text =
                words(random.nextInt(2)) + one(List.of(" fox ", " lazy dog ", " letter ")) + words(random.nextInt(2));
        Map<String, Object> match = some(
                2,
                Map.of("query", text, "analyzer", "synonyms"),
                p("auto_generate_synonyms_phrase_query", random::nextBoolean),
                p("operator", () -> "and"));
        return Map.of("_source", false, "query", field("match", "text", match));
    }

    private Map<String, Object> highlight() {
        String type = one(List.of("unified", "unified", "plain", "fvh"));
        String field = type.equals("fvh") ? "text.vectors" : one(List.of("text", "text.english", "text.vectors"));
        Map<String, Object> options = some(
                3,
                Map.of("type", type),
                p("fragment_size", () -> random.nextInt(18, 200)),
                p("number_of_fragments", () -> random.nextInt(8)),
                p("no_match_size", () -> random.nextInt(1, 100)),
                p("order", () -> "score"),
                p("require_field_match", random::nextBoolean));
        if (random.nextInt(4) == 0) {
            options.putAll(Map.of("pre_tags", List.of("<a>", "<b>", "<c>"), "post_tags", List.of("</a>", "</b>")));
        }
        options.putAll(some(
                6,
                Map.of(),
                p("highlight_query", () -> query(field)),
                switch (type) {
                    case "fvh" -> p("boundary_scanner", () -> one(List.of("chars", "word", "sentence")));
                    case "unified" -> p("boundary_scanner", () -> one(List.of("word", "sentence")));
                    default -> p("fragmenter", () -> one(List.of("simple", "span")));
                }));
        options.putAll(some(6, Map.of(), p("max_analyzer_offset", () -> random.nextInt(1, 300))));
        Object query = query(field);
        if (!type.equals("plain")
                && (field.equals(type.equals("fvh") ? "text.vectors" : "text")
                        || (field.equals("text.vectors") && !random.avoids("matched-fields-with-term-vectors")))
                && random.nextInt(3) == 0) {
            String other = type.equals("fvh") ? "text.stems" : "text.english";
            options.put(
                    "matched_fields",
                    type.equals("fvh") && random.nextBoolean() ? List.of(field, other) : List.of(other));
            query = Map.of("bool", Map.of("should", List.of(query, query(other))));
            if (random.avoids("tags-of-matched-fields")) {
                options.keySet().removeAll(List.of("pre_tags", "post_tags"));
            }
        }

        if (type.equals("plain")
                && List.of(query, options).toString().contains("match_phrase")
                && random.avoids("fragments-of-plain-highlighter")) {
            options.put("fragmenter", "simple");
        }
        return Map.of(
                "size",
                5,
                "_source",
                false,
                "sort",
                "number",
                "query",
                query,
                "highlight",
                Map.of("fields", Map.of(field, options), "encoder", one(List.of("default", "html"))));
    }

    private Object query(String field) {
        return switch (random.nextInt(5)) {
            case 0 -> Map.of("match_phrase", Map.of(field, words(2)));
            case 1 -> Map.of("prefix", Map.of(field, one(List.of("se", "qui", "con", "ri"))));
            case 2 -> Map.of("bool", Map.of("should", List.of(query(field), query(field))));
            default -> Map.of("match", Map.of(field, words(random.nextInt(1, 4))));
        };
    }

    private Map<String, Object> suggest() {
        Map<String, Object> suggester = random.nextBoolean()
                ? Map.of("text", misspelled(random.nextInt(1, 4)), "term", term())
                : Map.of("text", misspelled(random.nextInt(2, 5)), "phrase", phrase());
        return Map.of("suggest", Map.of("s", suggester));
    }

    private String misspelled(int words) {
        return Stream.generate(() -> {
                    StringBuilder word = new StringBuilder(words(1));
                    if (word.length() > 3 && random.nextInt(3) > 0) {
                        int at = random.nextInt(1, word.length());
                        if (random.nextBoolean()) {
                            word.deleteCharAt(at);
                        } else {
                            word.setCharAt(at, (char) ('a' + random.nextInt(26)));
                        }
                    }
                    return word.toString();
                })
                .limit(words)
                .collect(Collectors.joining(" "));
    }

    private Map<String, Object> term() {
        return some(
                4,
                Map.of("field", one(List.of("text", "text.english"))),
                p("suggest_mode", () -> one(List.of("missing", "popular", "always"))),
                p("sort", () -> "frequency"),
                p("size", () -> random.nextInt(1, 10)),
                p("max_edits", () -> 1),
                p("prefix_length", () -> random.nextInt(4)),
                p("min_word_length", () -> random.nextInt(1, 8)),
                p("max_term_freq", () -> one(List.of(0.5, 20))),
                p("min_doc_freq", () -> one(List.of(0.1, 5))),
                p(
                        "string_distance",
                        () -> one(List.of("levenshtein", "jaro_winkler", "ngram", "damerau_levenshtein"))));
    }

    private Map<String, Object> collate() {
        String source = one(List.of(
                "{\"match_phrase\": {\"text\": \"{{suggestion}}\"}}",
                "{\"match\": {\"{{field}}\": {\"query\": \"{{suggestion}}\", \"operator\": \"and\"}}}",
                "{\"bool\": {\"must\": {\"match\": {\"text\": \"{{suggestion}}\"}}, "
                        + "\"filter\": {\"term\": {\"number\": {{number}} }}}}"));
        return some(
                2,
                Map.of(
                        "query",
                        Map.of("source", source),
                        "params",
                        Map.of("field", one(List.of("text", "text.grams")), "number", random.nextInt(20))),
                p("prune", random::nextBoolean));
    }

    private Map<String, Object> phrase() {
        return some(
                4,
                Map.of("field", "text.grams"),
                p("confidence", () -> one(List.of(0.0, 0.5, 2.0))),
                p("max_errors", () -> one(List.of(0.5, 2.0))),
                p("gram_size", () -> random.nextInt(1, 4)),
                p("highlight", () -> Map.of("pre_tag", "<b>", "post_tag", "</b>")),
                p("collate", this::collate),
                p("size", () -> random.nextInt(1, 10)),
                p("direct_generator", () -> List.of(Map.of("field", "text", "suggest_mode", "always"))),
                p(
                        "smoothing",
                        () -> one(List.of(
                                Map.of("laplace", Map.of("alpha", 0.7)),
                                Map.of("stupid_backoff", Map.of("discount", 0.3)),
                                Map.of(
                                        "linear",
                                        Map.of("trigram_lambda", 0.6, "bigram_lambda", 0.3, "unigram_lambda", 0.1))))));
    }
}
