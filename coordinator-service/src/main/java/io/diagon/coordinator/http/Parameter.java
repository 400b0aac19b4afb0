package io.diagon.coordinator.http;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.settings.TimeValues;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a URL parameter. A route rejects the parameters that it does not list. Its handler reads each of
 * the others with {@link RestRequest#get}, unless it is declared {@link #withoutEffect}.
 * {@code ParameterDeclarationsTest} checks this, and finds declarations only in static fields.
 *
 * @param <T> the type of its value
 */
public final class Parameter<T> implements ParameterSet {
    private final String name;
    private final String type;
    private final Function<String, T> parser;
    private final @Nullable String whyNoEffect;

    private Parameter(String name, String type, Function<String, T> parser, @Nullable String whyNoEffect) {
        this.name = name;
        this.type = type;
        this.parser = parser;
        this.whyNoEffect = whyNoEffect;
    }

    /** @param parser throws a {@link SearchException} for a bad value */
    public static <T> Parameter<T> of(String name, Function<String, T> parser) {
        return typed(name, "string", parser);
    }

    private static <T> Parameter<T> typed(String name, String type, Function<String, T> parser) {
        return new Parameter<>(name, type, parser, null);
    }

    /** Accepts any value unchanged, including an empty one. */
    public static Parameter<String> text(String name) {
        return of(name, text -> text);
    }

    /** A boolean. It is true if it has no value. */
    public static Parameter<Boolean> flag(String name) {
        return typed(name, "boolean", text -> switch (text) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw invalid("Failed to parse value [" + text + "] as only [true] or [false] are allowed.");
        });
    }

    /** A signed 64-bit integer. Reading any other value fails with {@code ILLEGAL_ARGUMENT}. */
    public static Parameter<Long> number(String name) {
        return numeric(name, "integer", "int", Long::valueOf);
    }

    /** A signed 32-bit integer. Reading any other value fails with {@code ILLEGAL_ARGUMENT}. */
    public static Parameter<Integer> integer(String name) {
        return numeric(name, "integer", "int", Integer::valueOf);
    }

    /** A number that may have a fraction. */
    public static Parameter<Float> decimal(String name) {
        return numeric(name, "number", "float", Float::valueOf);
    }

    private static <T> Parameter<T> numeric(String name, String type, String typeInErrors, Function<String, T> parser) {
        return typed(name, type, text -> {
            try {
                return parser.apply(text);
            } catch (NumberFormatException malformed) {
                throw invalid(
                        "Failed to parse " + typeInErrors + " parameter [" + name + "] with value [" + text + "]");
            }
        });
    }

    /** A duration in whole milliseconds; -1 ms for {@code -1}. */
    public static Parameter<Duration> time(String name) {
        return of(name, text -> Duration.ofMillis(TimeValues.millis(text, name)));
    }

    /** Elements that are separated by commas. */
    public static Parameter<List<String>> list(String name) {
        return of(name, Parameter::split);
    }

    static List<String> split(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    /**
     * A parameter that OpenSearch accepts and that changes nothing here. Any value is accepted.
     *
     * @param reason a sentence for {@code docs/reference/parameters.md}
     */
    public static Parameter<Void> withoutEffect(String name, String reason) {
        return new Parameter<>(
                name,
                "string",
                _ -> {
                    throw new IllegalStateException("the parameter has no effect [" + name + "]");
                },
                reason);
    }

    /** The same parameter with one more value, such as {@code all} beside numbers. */
    public Parameter<T> or(String word, T value) {
        return of(name, text -> text.equals(word) ? value : parse(text));
    }

    /** The key in the query string. */
    public String name() {
        return name;
    }

    /** The reason of a parameter {@link #withoutEffect}. */
    public Optional<String> whyNoEffect() {
        return Optional.ofNullable(whyNoEffect);
    }

    /** As in JSON Schema. */
    String type() {
        return type;
    }

    T parse(String text) {
        return parser.apply(text);
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(this);
    }
}
