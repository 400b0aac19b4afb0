package io.diagon.comparison.generators;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random queries over {@link RandomDocuments} for exact values, ranges and places. */
final class RandomValueQueries extends RandomParts {
    private final RandomShapes shapes;

    RandomValueQueries(RandomSource random) {
        super(random);
        this.shapes = new RandomShapes(random);
    }

    Map<String, Object> terms() {
        return Map.of(
                "terms",
                switch (random.nextInt(4)) {
                    case 0 -> {
                        String field = one(List.of("tag", "number"));
                        int id = random.nextInt(410); // the last ones do not exist
                        yield Map.of(
                                field,
                                Map.of(
                                        "index",
                                        "random1",
                                        "id",
                                        "" + id,
                                        "routing",
                                        "" + RandomDocuments.routing(id),
                                        "path",
                                        field));
                    }
                    case 1 -> Map.of("number", List.of(bitmap()), "value_type", "bitmap");
                    default ->
                        Map.of(
                                "tag",
                                Stream.generate(this::tag)
                                        .limit(1 + random.nextInt(3))
                                        .toList());
                });
    }

    /** A roaring bitmap with one array container, in base64. */
    private String bitmap() {
        int[] numbers =
                random.ints(1 + random.nextInt(20), 0, 100).distinct().sorted().toArray();
        ByteBuffer bytes = ByteBuffer.allocate(16 + 2 * numbers.length).order(ByteOrder.LITTLE_ENDIAN);
        // The cookie, the number of containers, then the key, cardinality and offset of the container.
        bytes.putInt(12_346)
                .putInt(1)
                .putShort((short) 0)
                .putShort((short) (numbers.length - 1))
                .putInt(16);
        for (int number : numbers) {
            bytes.putShort((short) number);
        }
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    Map<String, Object> term() {
        return switch (random.nextInt(7)) {
            case 0 ->
                field(
                        "term",
                        "tag",
                        some(
                                3,
                                Map.of(
                                        "value",
                                        oneAvoiding(
                                                "empty-term-without-case",
                                                List.of("red", "Red", "light blue", "GREEN"),
                                                List.of(""))),
                                p("case_insensitive", random::nextBoolean),
                                p("boost", () -> 3)));
            case 1 -> field("term", one(List.of("title", "body", "name")), Map.of("value", one(RandomDocuments.WORDS)));
            case 2 -> Map.of("term", Map.of("number", random.nextInt(100)));
            case 3 -> Map.of("term", Map.of("flag", one(List.of(true, false, "true"))));
            case 4 -> Map.of("term", Map.of("address", one(List.of("10.0.1.7", "10.0.0.0/25", "10.0.2.0/24"))));
            case 5 -> Map.of("term", Map.of("at", "2020-03-0" + random.nextInt(1, 9)));
            default -> Map.of("terms", Map.of("number", List.of(random.nextInt(100), random.nextInt(100), 7)));
        };
    }

    Map<String, Object> range() {
        int low = random.nextInt(-20, 100);
        // A reversed range is an error.
        int high = low + random.nextInt(random.avoids("error-beside-clause-without-matches") ? 2 : -5, 42);
        return switch (random.nextInt(8)) {
            case 6 ->
                field(
                        "range",
                        "span",
                        some(
                                2,
                                bounds(List.of(low, high).iterator()::next),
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

    Map<String, Object> bounds(Supplier<Object> value) {
        Map<String, Object> bounds = new HashMap<>();
        if (random.nextInt(4) > 0) {
            bounds.put(one(List.of("gt", "gte")), value.get());
        }
        if (bounds.isEmpty() || random.nextInt(3) > 0) {
            bounds.put(one(List.of("lt", "lte")), value.get());
        }
        return bounds;
    }

    Map<String, Object> ids() {
        return Map.of(
                "ids",
                Map.of(
                        "values",
                        Stream.generate(() -> "" + random.nextInt(400)).limit(3).toList()));
    }

    Map<String, Object> metadata() {
        return switch (random.nextInt(8)) {
            case 7 -> textOnMetadata();
            case 0 -> Map.of("terms", Map.of("_id", List.of("" + random.nextInt(400), "" + random.nextInt(400))));
            case 1 -> Map.of("term", Map.of("_routing", "" + RandomDocuments.routing(random.nextInt(400))));
            case 2 -> Map.of("range", Map.of("_seq_no", bounds(() -> random.nextInt(400))));
            case 3 -> Map.of("exists", Map.of("field", one(List.of("_routing", "_ignored", "_id", "_seq_no"))));
            case 4 -> Map.of("term", Map.of("_ignored", "name.raw"));
            case 5 -> Map.of("wildcard", Map.of("_index", one(List.of("random*", "o*", "*"))));
            default -> Map.of("term", Map.of("_index", one(List.of("random1", "other"))));
        };
    }

    private Map<String, Object> textOnMetadata() {
        String field = one(List.of("_id", "_index"));
        String text = field.equals("_id") ? "" + random.nextInt(400) : one(List.of("random1", "other"));
        return switch (random.nextInt(4)) {
            case 0 -> Map.of(one(List.of("match", "match_phrase")), Map.of(field, text));
            case 1 -> Map.of("multi_match", Map.of("query", text, "fields", List.of(field + "^2", "_routing")));
            case 2 -> Map.of("simple_query_string", Map.of("query", text, "fields", List.of(field)));
            default ->
                Map.of(
                        "query_string",
                        Map.of(
                                "query",
                                one(List.of("%s:%s", "NOT %s:%s", "%s:\"%s\"")).formatted(field, text)));
        };
    }

    Map<String, Object> geo() {
        double lat = random.nextInt(-80, 70);
        double lon = random.nextInt(-180, 150);
        double height = 1 + random.nextInt(20);
        double width = 1 + random.nextInt(30);
        return switch (random.nextInt(7)) {
            case 6 ->
                field(
                        "geo_polygon",
                        "place",
                        Map.of(
                                "points",
                                List.of(
                                        List.of(lon + 0.1, lat + 0.1),
                                        List.of(lon + width, lat + 0.3),
                                        List.of(lon + width / 3, lat + height + 0.2))));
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

    private String tag() {
        return one(RandomDocuments.TAGS);
    }
}
