package io.diagon.api;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Random documents with missing and several values, and random queries over them. */
final class RandomSql {
    static final String MAPPINGS = """
        {"properties": {"id": {"type": "long"}, "k": {"type": "keyword"}, "i": {"type": "integer"}, \
        "l": {"type": "long"}, "f": {"type": "float"},
         "d": {"type": "double"}, "b": {"type": "boolean"}, "t": {"type": "date"}, \
        "cut": {"type": "keyword", "ignore_above": 2},
         "text": {"type": "text", "fields": {"keyword": {"type": "keyword", "ignore_above": 256}}},
          "ip": {"type": "ip"}, "nanos": {"type": "date_nanos"}, "k1": {"type": "keyword"}, "i1": {"type": "integer"}, \
        "l1": {"type": "long"},
          "f1": {"type": "float"}, "d1": {"type": "double"}, "t1": {"type": "date"}, \
        "nanos1": {"type": "date_nanos"}}}""";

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

    static {
        VALUES.put("ip", List.of("9.0.0.1", "10.0.0.1", "::1", "2001:db8::1:0:0:1"));
        VALUES.put("nanos", List.of("2020-01-01", "2020-01-01T00:00:00.000000001", "2024-02-29T12:30:59.9999"));
        // These fields have at most one value, which expressions need.
        List.of("k", "i", "l", "f", "d", "t", "nanos").forEach(field -> VALUES.put(field + "1", VALUES.get(field)));
    }

    private static final Pattern DECIMAL = Pattern.compile("-?\\d\\.\\d{11}e[-+]\\d+");
    private static final List<String> FIELDS = List.copyOf(VALUES.keySet());

    private final Random random = new Random(Suite.seed());

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    ObjectNode document(int id) {
        ObjectNode document = JsonMapper.shared().createObjectNode().put("id", id);
        VALUES.forEach((field, values) -> {
            int count = pick(List.of(0, 1, 1, 1, field.endsWith("1") ? 1 : 2));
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
        String keys = pick(List.of(key(), key() + ", " + key()));
        return switch (random.nextInt(10)) {
            case 8, 9 ->
                ("SELECT * FROM (SELECT id, %s, row_number() OVER (%s ORDER BY %s%s, id) AS r%s) x"
                                + " WHERE r %s ORDER BY id")
                        .formatted(
                                field,
                                pick(List.of("", "PARTITION BY k1", "PARTITION BY " + keys, "PARTITION BY " + keys)),
                                key(),
                                direction(),
                                from,
                                pick(List.of(
                                        "= 1",
                                        "= 1",
                                        "= 2",
                                        "<= 3",
                                        "< 2 AND id > 9",
                                        "IN (1, 5)",
                                        "= 1 OR id = 7",
                                        "> 1")));
            case 5, 6 ->
                "SELECT %s, %s, %s, %s%s GROUP BY 1, 2 ORDER BY %s LIMIT %d"
                        .formatted(
                                key(),
                                key(),
                                pick(List.of("count(*)", "count(DISTINCT " + field + ")")),
                                aggregate(),
                                from,
                                pick(List.of("3 DESC, 1, 2", "2 DESC, 1 NULLS LAST", "3, 1 DESC NULLS FIRST, 2")),
                                random.nextInt(9));
            case 0 -> "SELECT id, " + field + from;
            case 1 ->
                "SELECT id" + from + " ORDER BY " + key()
                        + direction() + ", id LIMIT "
                        + random.nextInt(20) + " OFFSET " + random.nextInt(3);
            case 2 -> "SELECT " + aggregate() + ", " + aggregate() + from;
            case 3 -> "SELECT " + keys + ", " + aggregate() + from + " GROUP BY " + keys;
            case 4 -> "SELECT DISTINCT " + keys + from;
            default ->
                "SELECT a.id, a.%s FROM %s a %s JOIN (SELECT id + 1 AS next%s) b ON a.id = b.next"
                        .formatted(field, table, pick(List.of("", "LEFT", "RIGHT")), from);
        };
    }

    /** A query of PPL. Its rows have a total order. */
    String dedup(String table) {
        return "source=%s | eval low = lower(k1) | sort %s %s, id | dedup %d %s keepempty=%b | %s"
                .formatted(
                        table,
                        pick(List.of("+", "-")),
                        pick(FIELDS),
                        1 + random.nextInt(2),
                        pick(List.of(pick(FIELDS), "k1", "low", "i1, t1")),
                        random.nextBoolean(),
                        pick(List.of("head 5", "streamstats count() as position", "stats list(id)")));
    }

    private String direction() {
        return pick(List.of("", " DESC", " NULLS LAST", " DESC NULLS FIRST"));
    }

    private String key() {
        String time = pick(List.of("t1", "nanos1"));
        return switch (random.nextInt(9)) {
            case 0, 1 -> number(2);
            case 2 ->
                pick(List.of(
                                "date(%s)",
                                "month(%s)",
                                "date_format(%s, '%%Y %%H')",
                                "date_trunc('week', %s)",
                                "date_trunc('year', %s)",
                                "date_trunc('minute', %s)",
                                "date_sub(%s, INTERVAL 1 HOUR)",
                                "concat(upper(k1), hour(%s))"))
                        .formatted(time);
            case 3 -> "CASE WHEN %s THEN 'x' WHEN %s THEN k1 END".formatted(condition(0), condition(1));
            case 4 -> "(" + condition(1) + ")";
            default -> pick(FIELDS);
        };
    }

    /** It never overflows, because a limit or another condition may spare one side the row with the error. */
    private String number(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 8)) {
            case 0, 1 -> pick(List.of("id", "i1", "l1", "f1", "d1", "length(k1)", "(i1 * i1 % 9)", "(f1 * d1)"));
            case 2 ->
                pick(List.of(
                                "hour(",
                                "second(",
                                "weekday(",
                                "dayofweek(",
                                "extract(minute FROM ",
                                "datediff(DATE '2021-01-01', ",
                                "timestampdiff(hour, t1, "))
                        + pick(List.of("t1", "nanos1")) + ")";
            case 3, 4 ->
                "(" + number(depth - 1) + pick(List.of(" + ", " - ", " / ", " % "))
                        + pick(List.of(number(depth - 1), "-3", "2", "0.5")) + ")";
            case 5 ->
                pick(List.of(
                                "abs(%s)",
                                "-(%s)",
                                "floor(%s)",
                                "ceil(%s)",
                                "round(%s)",
                                "sqrt(%s)",
                                "coalesce(%s, 1.5)",
                                "CAST(%s AS long)",
                                "CAST(%s AS float)",
                                "sign(%s)",
                                "(%s * 3)"))
                        .formatted(number(depth - 1));
            default ->
                "CASE WHEN %s THEN %s ELSE %s END"
                        .formatted(condition(0), number(depth - 1), pick(List.of(number(0), "NULL", "1")));
        };
    }

    private String aggregate() {
        String call =
                switch (random.nextInt(8)) {
                    case 3 -> "sum(abs(" + number(2) + " % 1000))";
                    case 4 ->
                        "percentile(" + pick(List.of("i", "d", number(1))) + ", " + pick(List.of(0, 50, 95, 100)) + ")";
                    case 5 -> pick(List.of("var_pop", "stddev_samp")) + pick(List.of("(f)", "(id)"));
                    case 0 -> "count(" + pick(List.of("*", key())) + ")";
                    case 1 -> "count(DISTINCT " + key() + ")";
                    case 2 -> pick(List.of("min", "max")) + "(" + key() + ")";
                    default -> pick(List.of("sum", "avg")) + "(" + pick(List.of("i", "l", "f", "d")) + ")";
                };
        return random.nextInt(5) == 0 ? call + " FILTER (WHERE " + condition(1) + ")" : call;
    }

    private String condition(int depth) {
        String field = pick(FIELDS);
        String not = pick(List.of(" ", " NOT "));
        return switch (random.nextInt(depth == 0 ? 6 : 11)) {
            case 7 -> number(1) + pick(List.of(" = ", " <> ", " < ", " >= ", " BETWEEN 1 AND ")) + number(0);
            case 8 ->
                pick(List.of("lower(k1) = 'a'", "year(t1) = 2020", number(1) + " IS NULL", number(1) + " IN (0, 2)"));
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

    /**
     * The rows of a response, with twelve digits of each decimal number. They are sorted unless the query has an order.
     */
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

    /**
     * Whether two results of {@link #rows} are equal. A sum depends on the order of its terms, so its last digit may
     * round the other way.
     */
    static boolean areEqual(List<String> one, List<String> other) {
        String[] a = String.join(" | ", one).split(" ", -1);
        String[] b = String.join(" | ", other).split(" ", -1);
        return a.length == b.length
                && IntStream.range(0, a.length)
                        .allMatch(i -> a[i].equals(b[i])
                                || (DECIMAL.matcher(a[i]).matches()
                                        && DECIMAL.matcher(b[i]).matches()
                                        && Math.abs(Double.parseDouble(a[i]) / Double.parseDouble(b[i]) - 1)
                                                < 1.1e-11));
    }
}
