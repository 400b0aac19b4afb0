package io.diagon.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Draws documents with dotted keys, odd arrays, coerced and malformed values, and nested objects. */
final class OddDocuments {
    static final JsonMapper JSON = JsonMapper.shared();

    /** A line has a name, a mapping, and pairs of a value as it is sent and as SQL shows it. */
    private static final JsonNode LEAVES = JSON.readTree("""
        {"k": [{"type": "keyword"}, "x", "x", "b", "b", "[é\\"", "[é\\"", "", "", 7, "7", true, "true"],
         "cut": [{"type": "keyword", "ignore_above": 2}, "a", "a", "long", "long"],
         "low": [{"type": "keyword", "normalizer": "lowercase"}, "Ab", "Ab", "ab", "ab"],
         "txt": [{"type": "text", "fields": {"raw": {"type": "keyword"}}}, "b a", "b a", "c", "c"],
         "n": [{"type": "long", "ignore_malformed": true}, 3, 3, -1, -1, "12", 12, 2.9, 2, "no", null,
               9007199254740993, 9007199254740993],
         "u": [{"type": "unsigned_long"}, 7, 7, 18446744073709551615, 18446744073709551615, "18446744073709551614",
               18446744073709551614],
         "half": [{"type": "half_float"}, 4.99, 4.99, "0.1", 0.1],
         "cents": [{"type": "scaled_float", "scaling_factor": 100}, 4.99, 4.99, 0.125, 0.125],
         "tiny": [{"type": "byte", "ignore_malformed": true}, 1, 1, 5, 5, 300, null],
         "f": [{"type": "float"}, 4.99, 4.99, "0.1", 0.1, -1.5, -1.5],
         "d": [{"type": "double", "doc_values": false}, 0.1, 0.1, "2.50", 2.5],
         "b": [{"type": "boolean"}, true, true, "false", false, "", false],
         "ip": [{"type": "ip"}, "9.0.0.1", "9.0.0.1", "2001:DB8:0::1", "2001:db8::1",
                "fe80::1%wlan7", "fe80::1"],
         "ts": [{"type": "date"}, "2024-02-29T01:30:00+02:00", "2024-02-28 23:30:00", 86400001,
                "1970-01-02 00:00:00.001", "2020-01-01T00:00:00.123456Z", "2020-01-01 00:00:00.123"],
         "ns": [{"type": "date_nanos"}, "2020-01-01T00:00:00.000000001Z", "2020-01-01 00:00:00.000000001"],
         "secs": [{"type": "date", "format": "epoch_second"}, 60, "1970-01-01 00:01:00", "0", "1970-01-01 00:00:00"],
         "born": [{"type": "date", "format": "dd.MM.yyyy||basic_date"}, "02.04.1960", "1960-04-02", 20010203,
                  "2001-02-03"],
         "opens": [{"type": "date", "format": "hour_minute"}, "08:30", "08:30:00", "18:00", "18:00:00"]}""");

    static final List<String> NAMES = List.copyOf(LEAVES.propertyNames());

    /** A value in the source, and the same value in a response. */
    record Value(JsonNode sent, JsonNode shown) {}

    private final Random random;

    /** Only these fields have arrays, and the longest has so many elements. So the others can be read as columns. */
    private final Map<String, Integer> maxLengths = new HashMap<>();

    OddDocuments(Random random) {
        this.random = random;
        NAMES.stream()
                .filter(_ -> random.nextInt(3) > 0)
                .forEach(name -> maxLengths.put(name, 1 + 2 * random.nextInt(2)));
    }

    /** The root and each object have a field of each name. */
    static ObjectNode mappings() {
        return withLeaves(Map.of(
                "o",
                withLeaves(Map.of("p", withLeaves(Map.of()))),
                "items",
                withLeaves(Map.of("parts", withLeaves(Map.of()).put("type", "nested")))
                        .put("type", "nested")));
    }

    private static ObjectNode withLeaves(Map<String, ObjectNode> objects) {
        ObjectNode properties = JSON.createObjectNode().setAll(objects);
        LEAVES.forEachEntry((name, leaf) -> properties.set(name, leaf.get(0)));
        return JSON.createObjectNode().set("properties", properties);
    }

    Value document(int id) {
        Value document = object(List.of("o", "items"));
        return new Value(
                document.sent.asObject().put("id", id),
                document.shown.asObject().put("id", id));
    }

    private Value object(List<String> objects) {
        ObjectNode sent = JSON.createObjectNode();
        ObjectNode shown = JSON.createObjectNode();
        Stream.concat(NAMES.stream(), objects.stream())
                .filter(_ -> random.nextInt(4) > 0)
                .forEach(name -> {
                    Value value =
                            switch (name) {
                                case "o" -> object(List.of("p"));
                                case "p" -> object(List.of());
                                case "items" -> nested(List.of("parts"));
                                case "parts" -> nested(List.of());
                                default -> leaf(name, maxLengths.getOrDefault(name, 0));
                            };
                    shown.set(name, value.shown);
                    if (!value.shown.isObject() || value.sent.isEmpty()) {
                        sent.set(name, value.sent);
                        return;
                    }
                    int dotted = random.nextInt(3);
                    value.sent.forEachEntry((key, member) -> {
                        if (random.nextInt(2) < dotted) {
                            sent.set(name + "." + key, member);
                        } else {
                            sent.withObjectProperty(name).set(key, member);
                        }
                    });
                });
        return new Value(sent, shown);
    }

    private Value nested(List<String> objects) {
        Value all = array(3, () -> object(objects));
        return all.sent.size() == 1 && random.nextBoolean() ? new Value(all.sent.get(0), all.shown) : all;
    }

    private Value leaf(String name, int maxLength) {
        if (maxLength > 0 && random.nextInt(3) == 0) {
            return array(maxLength, () -> leaf(name, maxLength - 1));
        }
        JsonNode pairs = LEAVES.get(name);
        int first = 1 + 2 * random.nextInt(pairs.size() / 2);
        return random.nextInt(9) == 0
                ? new Value(JSON.nullNode(), JSON.nullNode())
                : new Value(pairs.get(first), pairs.get(first + 1));
    }

    private Value array(int maxLength, Supplier<Value> element) {
        ArrayNode sent = JSON.createArrayNode();
        ArrayNode shown = JSON.createArrayNode();
        Stream.generate(element).limit(random.nextInt(maxLength + 1)).forEach(value -> {
            sent.add(value.sent);
            shown.add(value.shown);
        });
        return new Value(sent, shown);
    }
}
