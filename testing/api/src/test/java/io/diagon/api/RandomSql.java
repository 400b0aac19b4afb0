package io.diagon.api;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Random documents with missing and several values, and random queries over them. */
final class RandomSql {
    static final String MAPPINGS = """
        {"properties": {"id": {"type": "long"}, "k": {"type": "keyword"}, "i": {"type": "integer"}, "l": {"type": "long"}, "f": {"type": "float"},
         "d": {"type": "double"}, "b": {"type": "boolean"}, "t": {"type": "date"}, "cut": {"type": "keyword", "ignore_above": 2},
         "text": {"type": "text", "fields": {"keyword": {"type": "keyword", "ignore_above": 256}}}}}""";

    private static final List<String> WORDS =
            List.of("", "a", "A", "ab", "b c", "a*", "é", "É", "😀", "\uFFFD", "%", "12");
    private static final Map<String, List<?>> VALUES = new TreeMap<>(Map.of(
            "k", WORDS,
            "cut", WORDS,
            "text", WORDS,
            "i", List.of(-2, 0, 1, 2, 7, Integer.MAX_VALUE),
            "l", List.of(-1L, 0L, 3L, 4_000_000_000L, (1L << 53) + 1),
            "f", List.of(-1.5, 0.0, 1.1, 2.0),
            "d", List.of(-0.25, 0.0, 0.1, 2.0, 1e10),
            "b", List.of(true, false),
            "t", List.of("1969-12-31T23:59:59.999", "2020-01-01", "2020-01-01T00:00:00.001", "2024-02-29T12:30:00")));
    private static final List<String> FIELDS = List.copyOf(VALUES.keySet());

    private final Random random = new Random(Suite.seed());

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    ObjectNode document(int id) {
        ObjectNode document = JsonMapper.shared().createObjectNode().put("id", id);
        VALUES.forEach((field, values) -> {
            int count = pick(List.of(0, 1, 1, 1, 2));
            document.putPOJO(
                    field,
                    count == 1
                            ? pick(values)
                            : Stream.generate(() -> pick(values)).limit(count).toList());
        });
        return document;
    }

    /** It has a total order, or no limit. */
    String query(String table) {
        String from = " FROM " + table + (random.nextInt(4) == 0 ? "" : " WHERE " + condition(3));
        String field = pick(FIELDS);
        String keys = pick(List.of(field, field + ", " + pick(FIELDS)));
        return switch (random.nextInt(6)) {
            case 0 -> "SELECT id, " + field + from;
            case 1 ->
                "SELECT id" + from + " ORDER BY " + field
                        + pick(List.of("", " DESC", " NULLS LAST", " DESC NULLS FIRST")) + ", id LIMIT "
                        + random.nextInt(20) + " OFFSET " + random.nextInt(3);
            case 2 -> "SELECT " + aggregate() + ", " + aggregate() + from;
            case 3 -> "SELECT " + keys + ", " + aggregate() + from + " GROUP BY " + keys;
            case 4 -> "SELECT DISTINCT " + keys + from;
            default ->
                "SELECT a.id, a.%s FROM %s a %s JOIN (SELECT id + 1 AS next%s) b ON a.id = b.next"
                        .formatted(field, table, pick(List.of("", "LEFT", "RIGHT")), from);
        };
    }

    private String aggregate() {
        String call =
                switch (random.nextInt(5)) {
                    case 0 -> "count(" + pick(List.of("*", pick(FIELDS))) + ")";
                    case 1 -> "count(DISTINCT " + pick(FIELDS) + ")";
                    case 2 -> pick(List.of("min", "max")) + "(" + pick(FIELDS) + ")";
                    default -> pick(List.of("sum", "avg")) + "(" + pick(List.of("i", "l", "f", "d")) + ")";
                };
        return random.nextInt(5) == 0 ? call + " FILTER (WHERE " + condition(1) + ")" : call;
    }

    private String condition(int depth) {
        String field = pick(FIELDS);
        String not = pick(List.of(" ", " NOT "));
        return switch (random.nextInt(depth == 0 ? 6 : 9)) {
            case 0, 1 -> field + pick(List.of(" = ", " <> ", " < ", " <= ", " > ", " >= ")) + constant(field);
            case 2 ->
                field + not + "IN (" + constant(field) + ", " + (random.nextInt(9) == 0 ? "NULL" : constant(field))
                        + ")";
            case 3 -> field + not + "BETWEEN " + constant(field) + " AND " + constant(field);
            case 4 -> field + " IS" + not + "NULL";
            case 5 ->
                pick(List.of("k", "text", "cut")) + not + "LIKE '"
                        + pick(List.of("a%", "_", "%", "", "%B%", "é", "a*", "\\%", "_ _")) + "'";
            case 6 -> "NOT (" + condition(depth - 1) + ")";
            default -> "(" + condition(depth - 1) + pick(List.of(" AND ", " OR ")) + condition(depth - 1) + ")";
        };
    }

    private String constant(String field) {
        Object value = pick(VALUES.get(field));
        return value instanceof String text
                ? "'" + text + "'"
                : value instanceof Number && random.nextInt(4) == 0
                        ? pick(List.of("1.5", "1e12", "1"))
                        : value.toString();
    }

    /** The rows of a response, with twelve digits of each decimal number. They are sorted unless the query has an order. */
    static List<String> rows(String query, JsonNode response) {
        if (!response.has("datarows")) {
            throw new AssertionError(query + " " + response);
        }
        Stream<String> rows = response.path("datarows")
                .valueStream()
                .map(row -> row.valueStream()
                        .map(cell -> cell.isFloatingPointNumber()
                                ? "%.11e".formatted(Math.abs(cell.asDouble()) < 1e-9 ? 0 : cell.asDouble())
                                : cell.toString())
                        .collect(Collectors.joining(" ")));
        return (query.contains("ORDER BY") ? rows : rows.sorted()).toList();
    }
}
