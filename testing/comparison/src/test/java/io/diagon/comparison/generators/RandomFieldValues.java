package io.diagon.comparison.generators;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Values that suit a type of field. Each type has few, so that queries find them. */
final class RandomFieldValues extends RandomParts {
    private static final List<String> WORDS = List.of("red", "Red", "fox", "foxes", "the", "kettle", "tea-pot");

    RandomFieldValues(RandomSource random) {
        super(random);
    }

    /** Whether a text field could take the values of this type too. */
    static boolean isScalar(String type) {
        return !type.matches(".*_range|geo_.*|flat_object|rank_features");
    }

    /** One value or several, and sometimes a null or a malformed one. */
    Object inDocument(String type) {
        return switch (type.matches("rank_.*|constant_keyword|geo_shape") ? -1 : random.nextInt(20)) {
            case 0, 1, 2, 3 -> List.of(next(type), next(type));
            case 4, 5 -> isScalar(type) ? Arrays.asList(null, next(type)) : next(type);
            case 6 -> "none";
            default -> next(type);
        };
    }

    Object next(String type) {
        return switch (type) {
            case "long", "integer", "short", "byte", "unsigned_long" -> one(List.of(0, 1, 2, 7, 100, "7"));
            case "double", "float", "half_float", "scaled_float", "rank_feature" -> one(List.of(0.5, 2.0, 4.99, 7.25));
            case "boolean" -> one(List.of(true, false, "true"));
            case "date", "date_nanos" -> one(List.of("2024-01-05", "2024-01-07", "2024-01-06T03:04:05.678Z"));
            case "ip" -> one(List.of("10.0.0.1", "10.0.0.9", "::1", "fe80::1", "fe80::1%eth0", "::ffff:10.0.0.1"));
            case "version" -> one(List.of("1.2.3", "1.10.0", "1.2.3-rc.1"));
            case "binary" -> one(List.of("Zm94", "YQ=="));
            case "constant_keyword" -> "fox";
            case "geo_point" -> one(List.of("10,20", "POINT (50 60)", "-30.5,170"));
            case "geo_shape" -> one(List.of("POINT (20 10)", "LINESTRING (0 0, 50 60)"));
            case "flat_object" -> Map.of("k", one(WORDS));
            case "rank_features" -> Map.of("k", next("float"));
            default ->
                type.endsWith("_range")
                        ? Map.of(one(List.of("gte", "lte")), next(type.replace("_range", "")))
                        : Stream.generate(() -> one(WORDS))
                                .limit(one(List.of(1, 1, 2, 3)))
                                .collect(Collectors.joining(" "));
        };
    }
}
