package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random inputs of completion fields, and the beginnings that they complete. */
public final class RandomCompletions extends RandomParts {
    private static final List<String> KINDS = List.of("book", "film", "song");
    private static final List<String> CELLS = List.of("u33d", "u33db", "u09t", "r3gx");

    public static final String INDEX = """
        {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, "mappings": {"properties": {
          "whole": {"type": "completion"}, "exact": {"type": "completion", "analyzer": "keyword", \
        "preserve_separators": false},
          "within": {"type": "completion", "contexts": [{"name": "kind", "type": "category"}, \
        {"name": "place", "type": "geo", "precision": 4}]}}}}""";

    public RandomCompletions(RandomSource random) {
        super(random);
    }

    public String bulk(int count) {
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < count; id++) {
            Map<String, Object> contexts =
                    Map.of("kind", some(KINDS), "place", random.nextInt(4) > 0 ? place() : List.of(place(), place()));
            Map<String, Object> document = Map.of(
                    "whole",
                    input(Map.of()),
                    "exact",
                    random.nextBoolean() ? words() : input(Map.of()),
                    "within",
                    input(Map.of("contexts", contexts)));
            bulk.append("{\"index\":{\"_id\":\"").append(id).append("\"}}\n");
            bulk.append(json(document)).append('\n');
        }
        return bulk.toString();
    }

    private Map<String, Object> input(Map<String, ?> given) {
        Map<String, Object> input = some(2, given, p("weight", () -> random.nextInt(1000)));
        input.put("input", random.nextInt(3) > 0 ? words() : List.of(words(), words()));
        return input;
    }

    public String next() {
        String field = one(List.of("whole", "exact", "within"));
        Map<String, Object> completion = some(
                2, Map.of("field", field), p("size", () -> random.nextInt(1, 20)), p("skip_duplicates", () -> true));
        if (field.equals("within")) {
            completion.put("contexts", one(List.of(kinds(), places())));
        }
        boolean isRegex = random.nextInt(5) == 0;
        if (!isRegex && random.nextInt(3) == 0) {
            completion.put(
                    "fuzzy",
                    some(
                            3,
                            Map.of(),
                            p("fuzziness", () -> one(List.of("AUTO", 1, 2))),
                            p("transpositions", random::nextBoolean),
                            p("min_length", () -> random.nextInt(1, 5)),
                            p("prefix_length", () -> random.nextInt(3)),
                            p("unicode_aware", random::nextBoolean)));
        }
        String text = isRegex ? one(List.of("[a-f].*", "(the|qu)i?", "b.+n")) : prefix();
        return json(
                Map.of("suggest", Map.of("s", Map.of(isRegex ? "regex" : "prefix", text, "completion", completion))));
    }

    private Map<String, Object> kinds() {
        Object boosted = Stream.generate(() -> some(
                        2,
                        Map.of("context", one(KINDS)),
                        p("boost", () -> random.nextInt(1, 5)),
                        p("prefix", () -> true)))
                .limit(random.nextInt(1, 3))
                .toList();
        return Map.of("kind", one(List.of(one(KINDS), some(KINDS), boosted)));
    }

    private Map<String, Object> places() {
        Map<String, Object> near = some(
                2,
                Map.of("context", point()),
                p("precision", () -> random.nextInt(1, 5)),
                p("boost", () -> random.nextInt(1, 5)),
                p("neighbours", () -> List.of(1, 2)));
        return Map.of("place", one(List.of(place(), near)));
    }

    private Object place() {
        return random.nextBoolean() ? one(CELLS) : point();
    }

    private Object point() {
        return Map.of("lat", 50 + random.nextInt(20) / 10.0, "lon", 13 + random.nextInt(20) / 10.0);
    }

    private List<String> some(List<String> values) {
        return values.stream().filter(value -> random.nextBoolean()).toList();
    }

    private String prefix() {
        String words = words();
        return words.substring(0, Math.min(words.length(), random.nextInt(1, 7)));
    }

    private String words() {
        return Stream.generate(() -> one(RandomDocuments.WORDS))
                .limit(random.nextInt(1, 4))
                .collect(Collectors.joining(" "));
    }
}
