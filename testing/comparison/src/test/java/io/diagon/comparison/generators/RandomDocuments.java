package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Random documents with every field type, and with missing and multiple values. There are few distinct values, so that
 * searches match.
 */
public final class RandomDocuments extends RandomParts {
    static final List<String> WORDS = List.of(
            "quick", "quack", "quickly", "brown", "browse", "fox", "foxes", "jump", "jumped", "lazy", "dog", "dogs",
            "the", "over", "river", "rivers", "bank", "go", "Dog's", "x-ray");
    static final List<String> TAGS = List.of("red", "green", "blue", "light blue", "Red", "reddish", "");
    static final long FIRST = 1_577_836_800_000L;
    static final long SPAN = 400L * 86_400_000;
    /** How many documents have the same routing, so that they can be parents and children. */
    private static final int FAMILY = 6;

    public static final String MAPPING = """
        {"properties": {"title": {"type": "text"}, "body": {"type": "text", "analyzer": "english"}, \
        "tag": {"type": "keyword"},
          "number": {"type": "integer"}, "price": {"type": "double", "store": true}, "at": {"type": "date"}, \
        "flag": {"type": "boolean"},
          "join": {"type": "join", "relations": {"question": "answer", "answer": "vote"}},
          "address": {"type": "ip", "store": true}, "place": {"type": "geo_point"}, "area": {"type": "geo_shape"}, \
        "span": {"type": "integer_range"},
          "rank": {"type": "rank_feature"}, "length": {"type": "rank_feature", "positive_score_impact": false},
          "topics": {"type": "rank_features"}, "precise": {"type": "date_nanos"}, \
        "review": {"type": "nested", "properties": {
            "by": {"type": "keyword"}, "stars": {"type": "integer"}, "words": {"type": "text"}}}, \
        "name": {"type": "text", "fields": {"raw": {"type": "keyword", "ignore_above": 13}}}}}""";

    /** Some fields have another type, and others are not mapped, such as the nested ones. */
    public static final String OTHER_MAPPING = """
        {"dynamic": false, "properties": {"title": {"type": "text"}, "body": {"type": "text", "analyzer": "english"}, \
        "tag": {"type": "keyword"},
          "number": {"type": "long"}, "price": {"type": "double"}, "at": {"type": "date"}, "flag": {"type": "boolean"},
          "address": {"type": "ip"}, "place": {"type": "geo_point"}, "rank": {"type": "rank_feature"}}}""";

    private final RandomShapes shapes;

    public RandomDocuments(RandomSource random) {
        super(random);
        this.shapes = new RandomShapes(random);
    }

    public static int routing(int id) {
        return id / FAMILY;
    }

    /** The body of a bulk request with this number of documents. Their ids start at {@code first}. */
    public String bulk(int first, int count) {
        StringBuilder bulk = new StringBuilder();
        for (int id = first; id < first + count; id++) {
            String routing = "\",\"routing\":\"" + routing(id);
            bulk.append("{\"index\":{\"_id\":\"").append(id).append(routing).append("\"}}\n");
            Map<String, Object> document = document();
            join(document, id);
            bulk.append(json(document)).append('\n');
        }
        return bulk.toString();
    }

    /** The first document of each family is a question, and the last one has no relation. */
    private static void join(Map<String, Object> document, int id) {
        int question = id - id % FAMILY;
        switch (id % FAMILY) {
            case 0 -> document.put("join", "question");
            case 1, 2, 3 -> document.put("join", Map.of("name", "answer", "parent", question));
            case 4 -> document.put("join", Map.of("name", "vote", "parent", question + 1));
            default -> {}
        }
    }

    Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("title", text(1 + random.nextInt(6)));
        maybe(document, "body", () -> text(random.nextInt(30)));
        maybe(document, "name", () -> text(2));
        maybe(document, "tag", () -> severalOf(() -> one(TAGS)));
        maybe(document, "number", () -> severalOf(() -> random.nextInt(-20, 100)));
        maybe(document, "price", () -> random.nextInt(10_000) / 100.0);
        maybe(document, "at", () -> FIRST + (long) (SPAN * random.nextDouble()));
        maybe(document, "flag", random::nextBoolean);
        maybe(document, "address", () -> "10.0." + random.nextInt(3) + "." + random.nextInt(256));
        maybe(document, "place", () -> severalOf(this::place));
        maybe(document, "area", shapes::shape);
        maybe(
                document,
                "span",
                () -> severalOf(() -> {
                    int low = random.nextInt(-20, 100);
                    return Map.of("gte", low, one(List.of("lt", "lte")), low + 1 + random.nextInt(30));
                }));
        maybe(document, "precise", () -> FIRST + (long) (SPAN * random.nextDouble()));
        maybe(document, "rank", () -> (1 + random.nextInt(200)) / 8.0);
        maybe(document, "length", () -> 1 + random.nextInt(1_000));
        maybe(document, "topics", () -> Map.of(one(List.of("a", "b")), 1 + random.nextInt(9), "c", 0.3));
        maybe(document, "review", () -> severalOf(this::review));
        return document;
    }

    private Object review() {
        Map<String, Object> review = new LinkedHashMap<>();
        maybe(review, "by", () -> one(TAGS));
        maybe(review, "stars", () -> severalOf(() -> random.nextInt(6)));
        maybe(review, "words", () -> text(1 + random.nextInt(5)));
        return review;
    }

    /** A point on a coarse grid, so that boxes and polygons have points on their borders. */
    private Object place() {
        return Map.of("lat", random.nextInt(-89, 90), "lon", random.nextInt(-180, 181) / 2.0);
    }

    private interface Value {
        Object draw();
    }

    private void maybe(Map<String, Object> document, String field, Value value) {
        if (random.nextInt(8) > 0) {
            document.put(field, value.draw());
        }
    }

    private Object severalOf(Value value) {
        return random.nextInt(4) > 0
                ? value.draw()
                : Stream.generate(value::draw).limit(random.nextInt(4)).toList();
    }

    private String text(int words) {
        List<String> text = new ArrayList<>();
        IntStream.range(0, words).forEach(place -> text.add(one(WORDS)));
        return String.join(" ", text);
    }
}
