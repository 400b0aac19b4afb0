package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random documents and searches with the field types that {@link RandomDocuments} does not have. */
public final class RandomFieldTypes extends RandomParts {
    public static final String MAPPING = """
        {"properties": {"id": {"type": "integer"},
          "long": {"type": "long"}, "short": {"type": "short"}, "byte": {"type": "byte"}, \
        "unsigned": {"type": "unsigned_long"},
          "float": {"type": "float"}, "half": {"type": "half_float"}, \
        "scaled": {"type": "scaled_float", "scaling_factor": 4},
          "alias": {"type": "alias", "path": "long"}, "count": {"type": "token_count", "analyzer": "standard"},
          "longs": {"type": "long_range"}, "floats": {"type": "float_range"}, "doubles": {"type": "double_range"},
          "dates": {"type": "date_range"}, "addresses": {"type": "ip_range"},
          "wildcard": {"type": "wildcard"}, "lower": {"type": "keyword", "normalizer": "lowercase", \
        "null_value": "none"},
          "constant": {"type": "constant_keyword", "value": "same"}, "flat": {"type": "flat_object"},
          "only": {"type": "match_only_text"}, "typed": {"type": "search_as_you_type"},
          "phrases": {"type": "text", "index_phrases": true}, "bytes": {"type": "binary", "doc_values": true}}}""";
    private static final List<String> NUMBERS =
            List.of("long", "short", "byte", "unsigned", "float", "half", "scaled", "count");
    private static final List<String> SORTED = List.of("long", "short", "byte", "float", "half", "count", "lower");

    private static final List<String> RANGES = List.of("longs", "floats", "doubles", "dates", "addresses");
    private static final List<String> KEYWORDS = List.of("wildcard", "lower");
    private static final List<String> TEXTS = List.of("only", "typed", "phrases");

    public RandomFieldTypes(RandomSource random) {
        super(random);
    }

    /** The body of a bulk request with this number of documents. */
    public String bulk(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> "{\"index\":{\"_id\":\"" + id + "\"}}\n" + json(document(id)) + "\n")
                .collect(Collectors.joining());
    }

    Map<String, Object> document(int id) {
        Map<String, Object> document = new HashMap<>(Map.of("id", id));
        NUMBERS.forEach(field -> put(document, field, () -> field.equals("count") ? text(4) : number(field)));
        RANGES.forEach(field -> put(document, field, () -> range(field)));
        KEYWORDS.forEach(field -> put(document, field, () -> text(2)));
        TEXTS.forEach(field -> put(document, field, () -> text(5)));
        put(document, "bytes", () -> "aGk=");
        if (random.nextInt(3) > 0) {
            document.put("flat", Map.of("a", one(RandomDocuments.WORDS), "b", Map.of("c", one(RandomDocuments.WORDS))));
        }
        return document;
    }

    private void put(Map<String, Object> document, String field, Supplier<Object> value) {
        if (random.nextInt(4) > 0) {
            List<Object> values =
                    Stream.generate(value).limit(random.nextInt(1, 4)).toList();
            document.put(field, random.nextInt(3) > 0 ? values.getFirst() : values);
        }
    }

    private String text(int words) {
        return Stream.generate(() -> one(RandomDocuments.WORDS))
                .limit(random.nextInt(words) + 1)
                .collect(Collectors.joining(" "));
    }

    private Object number(String field) {
        return switch (field) {
            case "count" -> random.nextInt(1, 6);
            case "unsigned" -> random.nextInt(50);
            case "float", "half", "scaled" -> random.nextInt(-50, 50) / 10.0;
            default -> random.nextInt(-50, 50);
        };
    }

    private Map<String, Object> range(String field) {
        int from = random.nextInt(1, 16);
        int to = from + random.nextInt(2, 13);
        Map<String, Object> range = new HashMap<>();
        range.put(random.nextInt(4) > 0 ? "gte" : "gt", bound(field, from));
        range.put(random.nextInt(4) > 0 ? "lte" : "lt", bound(field, to));
        return range;
    }

    private static Object bound(String field, int value) {
        return switch (field) {
            case "dates" -> "2020-01-%02d".formatted(value);
            case "addresses" -> "10.0.0." + value;
            case "longs" -> value;
            default -> value / 4.0;
        };
    }

    public String next() {
        return json(some(
                2,
                Map.of("size", 50, "query", query(2)),
                p("sort", () -> List.of(Map.of(sorted(), one(List.of("asc", "desc"))), "id")),
                p("fields", () -> List.of(one(RANGES), one(TEXTS), "short", "bytes")),
                p(
                        "aggs",
                        () -> Map.of("a", Map.of(one(List.of("terms", "value_count")), Map.of("field", counted()))))));
    }

    private String sorted() {
        String field = oneAvoiding("sort-by-unsigned-long-and-scaled-float", SORTED, List.of("unsigned", "scaled"));
        return field.equals("unsigned") && random.avoids("sort-by-several-unsigned-longs") ? "long" : field;
    }

    private String counted() {
        return one(List.of("long", "short", "byte", "alias", "count", "lower"));
    }

    private Map<String, Object> query(int depth) {
        if (depth > 0 && random.nextBoolean()) {
            List<Object> clauses = List.of(query(depth - 1), query(depth - 1));
            return Map.of("bool", Map.of(one(List.of("must", "should", "filter", "must_not")), clauses));
        }
        return switch (random.nextInt(5)) {
            case 0 -> {
                String field = one(RANGES);
                Map<String, Object> bounds = range(field);
                bounds.put("relation", one(List.of("intersects", "within", "contains")));
                yield Map.of("range", Map.of(field, bounds));
            }
            case 1 -> {
                String field = one(NUMBERS);
                yield one(List.of(
                        Map.of("range", Map.of(field, Map.of(one(List.of("gt", "gte", "lt", "lte")), number(field)))),
                        Map.of("terms", Map.of(field, List.of(number(field), number(field)))),
                        Map.of("term", Map.of(field, number(field)))));
            }
            case 2 -> {
                String field = one(List.of("wildcard", "lower", "constant", "flat", "flat.a", "flat.b.c"));
                String word = field.equals("constant") ? "same" : one(RandomDocuments.WORDS);
                yield Map.of(
                        "bool",
                        Map.of(
                                "must",
                                one(List.of(
                                        Map.of("term", Map.of(field, word)),
                                        Map.of("prefix", Map.of(field, word.substring(0, 2))),
                                        Map.of("wildcard", Map.of(field, word.charAt(0) + "*")),
                                        Map.of("terms", Map.of(field, List.of(word, "fox")))))));
            }
            case 3 -> {
                String field = one(TEXTS);
                yield one(List.of(
                        Map.of("match", Map.of(field, text(3))),
                        Map.of("match_phrase", Map.of(field, text(2))),
                        Map.of("match_bool_prefix", Map.of(field, text(2) + " f"))));
            }
            default ->
                Map.of("exists", Map.of("field", one(List.of("bytes", "long", "unsigned", "half", "alias", "dates"))));
        };
    }
}
