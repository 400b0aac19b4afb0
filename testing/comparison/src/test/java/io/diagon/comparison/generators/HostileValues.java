package io.diagon.comparison.generators;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Draws random names and values. Most are ordinary, some are extreme or invalid. */
abstract class HostileValues extends RandomParts {
    private static final List<String> ODD_FIELDS = List.of(
            "_id",
            "_source",
            "_index",
            "_score",
            "_doc",
            "_routing",
            "_seq_no",
            "_version",
            "_field_names",
            "*",
            "t*",
            "",
            " ",
            ".",
            "..",
            ".a",
            "a.",
            "a..b",
            "a/b",
            "a\\b",
            "a\"b",
            "a\nb",
            "a\u0000b",
            "ü",
            "\ud83d\ude00",
            "%61",
            "a,b",
            "object.*",
            "text^2",
            "n".repeat(300));
    private static final List<Object> ODD_VALUES = List.of(
            "",
            " ",
            "\u0000",
            "\ud83d\ude00\ud83d\ude01",
            "ﬃ İ ß",
            "*",
            "?",
            "(((",
            "[a",
            "a\\",
            "\"",
            "/(a|b)*c{1,20}/",
            "w".repeat(33_000),
            "a ".repeat(2_000),
            "NaN",
            "Infinity",
            "-Infinity",
            "1e400",
            "null",
            "true",
            "false",
            "now",
            "now-1d/d",
            "2020-02-30",
            "0000-00-00",
            "+292278994-08-17",
            "-1",
            "0x10",
            "1.5m",
            "10kb",
            "-5%",
            "2<75%",
            "::1",
            "10.0.0.0/8",
            "256.1.1.1",
            Long.MAX_VALUE,
            Long.MIN_VALUE,
            Integer.MAX_VALUE,
            Integer.MIN_VALUE,
            0,
            -1,
            1,
            2,
            0.5,
            -0.0,
            1.0e308,
            -1.0e308,
            4.9e-324,
            65_536,
            true,
            false,
            List.of(),
            Map.of(),
            List.of(1, "x", true),
            List.of(List.of(1), List.of(2, 3)),
            Map.of("a", 1),
            Map.of("type", "point"));

    HostileValues(RandomSource random) {
        super(random);
    }

    /** Returns true with a probability of one in {@code times}. */
    boolean once(int times) {
        return random.nextInt(times) == 0;
    }

    @SafeVarargs
    final <T> T one(T... of) {
        return of[random.nextInt(of.length)];
    }

    <T> List<T> some(int most, Supplier<T> each) {
        return Stream.generate(each).limit(random.nextInt(most + 1)).toList();
    }

    /**
     * Creates an object from alternating names and values. It always has the first {@code required} members, and each
     * of the others with a probability of one in four.
     */
    Map<String, Object> object(int required, Object... members) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int at = 0; at < members.length; at += 2) {
            if (at / 2 < required || once(4)) {
                Object value = members[at + 1];
                object.put((String) members[at], value instanceof Supplier<?> drawn ? drawn.get() : value);
            }
        }
        return object;
    }

    String field() {
        return once(40) ? one(ODD_FIELDS) : one(AllFields.NAMES);
    }

    String word() {
        return once(4) ? one("red", "blue", "a", "10", "2020-03-01") : one(RandomDocuments.WORDS);
    }

    String words() {
        return String.join(
                " ", Stream.generate(this::word).limit(1 + random.nextInt(5)).toList());
    }

    /** A value for a field of any type. */
    Object value() {
        return switch (random.nextInt(12)) {
            case 0 -> random.nextInt(-10, 100);
            case 1 -> random.nextInt(1000) / 8.0;
            case 2 -> random.nextBoolean();
            case 3 -> "10.0.%d.%d".formatted(random.nextInt(3), random.nextInt(256));
            case 4 ->
                "2020-%02d-%02dT%02d:00:00Z"
                        .formatted(1 + random.nextInt(12), 1 + random.nextInt(28), random.nextInt(24));
            case 5 -> words();
            case 6 -> odd();
            case 7 -> 1_577_836_800_000L + random.nextInt();
            default -> word();
        };
    }

    Object valueOrOdd() {
        return once(4) ? odd() : value();
    }

    Object odd() {
        return one(ODD_VALUES);
    }

    /** A number below {@code most}, and rarely an invalid value. */
    Object number(int most) {
        return once(30) ? odd() : random.nextInt(most);
    }

    String time() {
        return once(10) ? String.valueOf(odd()) : one("1s", "100ms", "1m", "30s", "0s");
    }

    Object format() {
        return once(3)
                ? odd()
                : one("yyyy-MM-dd", "epoch_millis", "#.00", "strict_date", "use_field_mapping", "'", "%s", "qqqqqq");
    }
}
