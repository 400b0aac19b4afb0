package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Documents with any JSON value in a field of any type, with and without {@code coerce} and {@code ignore_malformed}.
 */
public final class RandomValues extends RandomParts {

    private static final List<String> NUMBERS = List.of(
            "long", "integer", "short", "byte", "double", "float", "half_float", "unsigned_long", "scaled_float");
    private static final List<String> LENIENT = List.of("date", "date_nanos", "ip", "geo_point", "geo_shape");
    private static final List<String> OTHERS = List.of(
            "keyword",
            "text",
            "boolean",
            "binary",
            "wildcard",
            "match_only_text",
            "version",
            "flat_object",
            "integer_range",
            "date_range",
            "ip_range",
            "token_count",
            "rank_feature",
            "completion",
            "object",
            "nested");

    private static final List<String> SCALARS = List.of("""
            null true false 0 -0 -0.0 1 -1 1.0 1.50 -1.5 0.1 1e2 1E-2 127 128 32768 70000 2147483648 9007199254740993 \
            9223372036854775807 9223372036854775808
            18446744073709551616 123456789012345678901234567890 1e39 1e400 1e-400 1577836800000 "" "_" "1" "_1" "1_" \
            "+1" "-1" "01" "1.0" "1.50" "1e2" "1f" "0x10" "1,5"
            "NaN" "Infinity" "true" "false" "TRUE" "null" "x" "Two_words" "é😀" "a\\ud83db" "\\u0000" "2020-01-01" \
            "2020-01-01T10:00:00.123456789Z" "2020-13-01" "1969-12-31"
            "10.0.0.1" "::1" "10.0.0.0/8" "10,20" "91,0" "u0j" "POINT_(1_2)" "YQ==" "1.2.3" "1.2.3-rc.1" {} [] {"a":1} \
            {"lat":1,"lon":2} {"lat":"1","lon":"2"} {"lat":1}
            {"gte":1,"lt":3} {"gte":"1.5"} {"gte":3,"lte":1} {"type":"Point","coordinates":[1,2]} \
            {"input":"x"}""".split("\\s+"));

    /** The names of known differences, by a pattern of the documents that show them. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            ".*(scaled_float|unsigned_long)_lenient\":(?!\"?\\d{1,18}(\\.\\d+)?\"?}).*",
            "unlisted-malformed-values",
            ".*(byte|short|integer).*NaN.*|.*scaled_float.*(\\d{19}|e39).*",
            "numbers-beyond-the-type",
            ".*(geo_point_lenient|binary)\":\\[.*,.*",
            "unlisted-malformed-values");

    /** The definitions of the fields, by their names. */
    private static final SortedMap<String, Map<String, Object>> FIELDS = fields();

    public RandomValues(RandomSource random) {
        super(random);
    }

    private static SortedMap<String, Map<String, Object>> fields() {
        SortedMap<String, Map<String, Object>> fields = new TreeMap<>();
        Stream.of(NUMBERS, LENIENT, OTHERS).flatMap(List::stream).forEach(type -> fields.put(type, field(type)));
        Stream.of(NUMBERS, LENIENT)
                .flatMap(List::stream)
                .forEach(type -> fields.computeIfAbsent(type + "_lenient", _ -> field(type))
                        .put("ignore_malformed", true));
        NUMBERS.forEach(type ->
                fields.computeIfAbsent(type + "_strict", _ -> field(type)).put("coerce", false));
        return fields;
    }

    private static Map<String, Object> field(String type) {
        Map<String, Object> field = new HashMap<>(Map.of("type", type));
        switch (type) {
            case "scaled_float" -> field.put("scaling_factor", 10);
            case "token_count" -> field.put("analyzer", "standard");
            case "object", "nested" -> field.put("dynamic", false);
            default -> {}
        }
        return field;
    }

    public String index() {
        return json(Map.of(
                "settings",
                Map.of("number_of_replicas", 0, "refresh_interval", -1),
                "mappings",
                Map.of("properties", FIELDS)));
    }

    /** @param hasDocValues whether {@code docvalue_fields} can return the indexed value */
    public record Document(String field, String source, boolean hasDocValues) {}

    public Document next() {
        String field = one(List.copyOf(FIELDS.keySet()));
        String type = (String) FIELDS.getOrDefault(field, Map.of()).getOrDefault("type", "");
        String value = random.nextInt(6) > 0 ? value() : "[" + value() + "," + value() + "]";
        boolean hasDocValues = NUMBERS.contains(type)
                || List.of("date", "date_nanos", "ip", "geo_point", "keyword", "boolean", "token_count", "version")
                        .contains(type);
        String source = "{\"" + field + "\":" + value + "}";
        boolean differs = DIFFERENCES.entrySet().stream()
                .anyMatch(known -> source.matches(known.getKey()) && random.avoids(known.getValue()));
        return differs ? next() : new Document(field, source, hasDocValues);
    }

    private String value() {
        return one(SCALARS).replace('_', ' ');
    }
}
