package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches of texts whose mappings change their scores: similarities, boosts, synonyms, and indexed phrases and
 * prefixes.
 */
public final class RandomScoring extends RandomParts {

    public static final String INDEX = """
        {"settings": {"number_of_replicas": 0, "refresh_interval": -1,
          "similarity": {
            "tuned": {"type": "BM25", "k1": 2.1, "b": 0.3}, \
        "dfi": {"type": "DFI", "independence_measure": "chisquared"},
            "dfr": {"type": "DFR", "basic_model": "g", "after_effect": "l", "normalization": "h2", \
        "normalization.h2.c": 3},
            "ine": {"type": "DFR", "basic_model": "ine", "after_effect": "b", "normalization": "z"},
            "ib": {"type": "IB", "distribution": "spl", "lambda": "ttf", "normalization": "h3"},
            "dirichlet": {"type": "LMDirichlet", "mu": 10}, "mercer": {"type": "LMJelinekMercer", "lambda": 0.7}},
          "analysis": {"filter": {"same": {"type": "synonym_graph", "synonyms": ["fox, dog", "lazy, river bank"]}},
            "analyzer": {"same": {"tokenizer": "standard", "filter": ["lowercase", "same"]}}}},
         "mappings": {"properties": {"text": {"type": "text", "copy_to": "typed", "fields": {
           "tuned": {"type": "text", "similarity": "tuned"}, "dfi": {"type": "text", "similarity": "dfi"}, \
        "dfr": {"type": "text", "similarity": "dfr"},
           "ine": {"type": "text", "similarity": "ine"}, "ib": {"type": "text", "similarity": "ib"}, \
        "dirichlet": {"type": "text", "similarity": "dirichlet"},
           "mercer": {"type": "text", "similarity": "mercer"}, "boolean": {"type": "text", "similarity": "boolean"}, \
        "boosted": {"type": "text", "boost": 3},
           "phrases": {"type": "text", "index_phrases": true}, "prefixes": {"type": "text", "index_prefixes": {}},
           "synonyms": {"type": "text", "analyzer": "standard", "search_analyzer": "same"},
           "whole": {"type": "keyword", "boost": 2}, "scored": {"type": "keyword", "use_similarity": true}}},
           "typed": {"type": "search_as_you_type"}}}}""";

    private static final List<String> FIELDS = Stream.concat(
                    Stream.of(
                                    "tuned",
                                    "dfi",
                                    "dfr",
                                    "ine",
                                    "ib",
                                    "dirichlet",
                                    "mercer",
                                    "boolean",
                                    "boosted",
                                    "phrases",
                                    "prefixes",
                                    "synonyms")
                            .map(name -> "text." + name),
                    Stream.of("typed", "typed._2gram", "typed._3gram"))
            .toList();
    private static final List<String> WORDS = List.of("quick", "quack", "brown", "fox", "dog", "lazy", "river", "bank");

    public RandomScoring(RandomSource random) {
        super(random);
    }

    public String bulk(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> "{\"index\":{\"_id\":\"" + id + "\"}}\n" + json(Map.of("text", text(8))) + "\n")
                .collect(Collectors.joining());
    }

    public String next() {
        String field = one(FIELDS);
        String start = text(3) + " " + one(WORDS).substring(0, 1 + random.nextInt(3));
        Map<String, Object> query =
                switch (random.nextInt(9)) {
                    case 0 ->
                        Map.of(
                                one(List.of("term", "match")),
                                Map.of(one(List.of("text.whole", "text.scored", field)), text(1)));
                    case 1 -> field("match_phrase", field, Map.of("query", text(4), "slop", random.nextInt(2)));
                    case 2 -> Map.of(one(List.of("match_phrase_prefix", "match_bool_prefix")), Map.of(field, start));
                    case 3 ->
                        Map.of(
                                "multi_match",
                                Map.of(
                                        "query",
                                        start,
                                        "type",
                                        "bool_prefix",
                                        "fields",
                                        List.of("typed", "typed._2gram", "typed._3gram")));
                    case 4 ->
                        Map.of(
                                "multi_match",
                                Map.of(
                                        "query",
                                        text(3),
                                        "type",
                                        one(List.of("best_fields", "most_fields", "phrase")),
                                        "fields",
                                        List.of(field, one(FIELDS))));
                    case 5 -> Map.of("prefix", Map.of(field, one(WORDS).substring(0, 2)));
                    case 6 ->
                        Map.of(
                                one(List.of("query_string", "simple_query_string")),
                                Map.of("query", one(WORDS).substring(0, 2) + "*", "fields", List.of(field)));
                    default ->
                        field(
                                "match",
                                field,
                                Map.of(
                                        "query",
                                        text(3),
                                        "operator",
                                        one(List.of("or", "and")),
                                        "boost",
                                        1 + random.nextInt(2)));
                };
        return json(Map.of("size", 400, "_source", false, "query", query));
    }

    private String text(int mostWords) {
        return Stream.generate(() -> one(WORDS))
                .limit(1 + random.nextInt(mostWords))
                .collect(Collectors.joining(" "));
    }
}
