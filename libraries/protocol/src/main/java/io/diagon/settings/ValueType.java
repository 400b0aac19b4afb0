package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses and validates the value of a setting in the same way as OpenSearch. */
@FunctionalInterface
public interface ValueType<T> {
    /**
     * @param setting the name of the setting, for error messages
     * @throws SearchException ILLEGAL_ARGUMENT if the value is invalid
     */
    T parse(String text, String setting);

    static ValueType<String> text() {
        return (text, setting) -> text;
    }

    static ValueType<Boolean> bool() {
        return (text, setting) -> switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid("Failed to parse value [" + text + "] as only [true] or [false] are allowed.");
        };
    }

    static ValueType<Integer> integer(int min) {
        return integer(min, Integer.MAX_VALUE);
    }

    static ValueType<Integer> integer(int min, int max) {
        return between(Integer::valueOf, min, max);
    }

    static ValueType<Long> whole(long min) {
        return (text, setting) -> {
            try {
                long number = Long.parseLong(text);
                requireAtLeast(number >= min, text, setting, Long.toString(min));
                return number;
            } catch (NumberFormatException malformed) {
                throw malformed(text, setting, malformed);
            }
        };
    }

    /** Texts with commas between them. */
    static ValueType<List<String>> list() {
        return (text, setting) -> Stream.of(text.split(","))
                .map(String::trim)
                .filter(one -> !one.isEmpty())
                .toList();
    }

    static ValueType<Float> decimal(float min, float max) {
        return between(Float::valueOf, min, max);
    }

    static ValueType<Double> number(double min, double max) {
        return between(Double::valueOf, min, max);
    }

    static ValueType<Duration> duration(String min) {
        Duration least = TimeValues.parse(min, "min");
        return (text, setting) -> {
            Duration duration = TimeValues.parse(text, setting);
            requireAtLeast(duration.compareTo(least) >= 0, text, setting, min);
            return duration;
        };
    }

    /** A size; the parsed value is in bytes. */
    static ValueType<Long> size(String min) {
        long least = ByteSizeValues.parse(min, "min");
        return (text, setting) -> {
            long size = ByteSizeValues.parse(text, setting);
            requireAtLeast(size >= least, text, setting, min);
            return size;
        };
    }

    /** One of these words, in any case. The parsed value is in lower case. */
    static ValueType<String> choice(String... choices) {
        String allowed = String.join(", ", choices);
        return oneOf(
                "unknown value for [%2$s] must be one of [" + allowed + "] but was: %1$s",
                Set.of(LowerCase.of(allowed).split(", ")));
    }

    /** @param message the format of the error message; its arguments are the value and the name of the setting */
    static ValueType<String> oneOf(String message, Set<String> allowed) {
        return (text, setting) -> {
            String choice = LowerCase.of(text);
            if (!allowed.contains(choice)) {
                throw invalid(String.format(Locale.ROOT, message, text, setting));
            }
            return choice;
        };
    }

    private static <N extends Number> ValueType<N> between(Function<String, N> parser, N min, N max) {
        return (text, setting) -> {
            N number;
            try {
                number = parser.apply(text);
            } catch (NumberFormatException malformed) {
                throw malformed(text, setting, malformed);
            }
            double value = number.doubleValue();
            if (!(value >= min.doubleValue() && value <= max.doubleValue())) {
                throw invalid("Failed to parse value [" + text + "] for setting [" + setting + "] must be "
                        + (value > max.doubleValue() ? "<= " + max : ">= " + min));
            }
            return number;
        };
    }

    private static void requireAtLeast(boolean isEnough, String text, String setting, String min) {
        if (!isEnough) {
            throw invalid(
                    "failed to parse value [" + text + "] for setting [" + setting + "], must be >= [" + min + "]");
        }
    }

    private static SearchException malformed(String text, String setting, NumberFormatException cause) {
        return invalid("Failed to parse value [" + text + "] for setting [" + setting + "]", cause);
    }
}
