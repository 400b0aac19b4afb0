package io.diagon.dsl.declaration;

import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.TimeZone;
import io.diagon.protocol.script.Script;
import io.diagon.text.LowerCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The values of a member of a JSON object. Immutable.
 *
 * @param description for the reference, such as {@code boolean}
 * @param examples JSON; single quotes become double ones. A test sends each of them to Diagon and to OpenSearch
 * @param reader fails with a status of 400 for an invalid value
 */
public record MemberType<T>(String description, List<String> examples, BiFunction<Json, Place, T> reader) {
    public static final MemberType<Boolean> BOOLEAN = of("boolean", Json::asBoolean, "true", "false");
    public static final MemberType<Double> NUMBER = of("number", Json::asDouble, "2.5");
    public static final MemberType<Float> FLOAT = of("number", Json::asFloat, "0.5");
    public static final MemberType<Integer> INTEGER = of("integer", Json::asInt, "1");
    public static final MemberType<Integer> POSITIVE =
            of("integer from 1", Json::asInt, "2").where(number -> number > 0, "greater than 0");
    public static final MemberType<Long> COUNT =
            of("integer from 0", Json::asLong, "0", "2").where(number -> number >= 0, "greater than or equal to 0");
    public static final MemberType<TimeZone> TIME_ZONE = of("time zone", TimeZones::parse, "'Asia/Tokyo'");

    public MemberType {
        examples = examples.stream().map(example -> example.replace('\'', '"')).toList();
    }

    /** A type whose reader needs only the value. */
    public static <T> MemberType<T> of(String description, Function<Json, T> reader, String... examples) {
        return new MemberType<>(description, List.of(examples), (value, _) -> reader.apply(value));
    }

    /** A value that the member reads by itself. */
    public static MemberType<Json> json(String description, String... examples) {
        return of(description, value -> value, examples);
    }

    /** A script that runs in this context. */
    public static MemberType<Script> script(Script.Context context) {
        return new MemberType<>(
                "script", List.of(), (value, place) -> place.context().script(value, context));
    }

    /** Any text. The examples have no quotes. */
    public static MemberType<String> text(String description, String... examples) {
        return choice(description, Json::asText, examples);
    }

    /** A text that the reader interprets. The examples have no quotes. */
    public static <T> MemberType<T> choice(String description, Function<Json, T> reader, String... examples) {
        return of(
                description,
                reader,
                Stream.of(examples).map(each -> "'" + each + "'").toArray(String[]::new));
    }

    /** One of these words, in any case. The result is in lower case. */
    public static MemberType<String> oneOf(String... words) {
        return choice("choice", value -> LowerCase.of(value.asText()), words)
                .where(List.of(words)::contains, "one of " + List.of(words));
    }

    /**
     * A constant of a protobuf enum, by its name in any case.
     *
     * @param prefix of the constants, which requests leave out
     * @param reason of the error, with {@code %s} for the value
     */
    public static <E extends Enum<E>> MemberType<E> constant(
            E[] constants, String prefix, ErrorCode code, String reason) {
        Map<String, E> byName = new LinkedHashMap<>();
        Stream.of(constants)
                .filter(each -> !each.name().equals("UNRECOGNIZED"))
                .forEach(each -> byName.put(LowerCase.of(each.name().substring(prefix.length())), each));
        Function<Json, E> reader = value -> Optional.ofNullable(byName.get(LowerCase.of(value.asText())))
                .orElseThrow(() -> value.error(code, reason.formatted(value.asText())));
        return choice("choice", reader, byName.keySet().toArray(String[]::new));
    }

    /** One value, or an array of values. Its example has all examples of this type. */
    public MemberType<List<T>> list() {
        return new MemberType<>(
                description + ", or an array",
                examples.isEmpty() ? examples : List.of(examples.toString()),
                (json, place) -> json.asList().stream()
                        .map(each -> reader.apply(each, place))
                        .toList());
    }

    /**
     * Refuses some values before it reads them.
     *
     * @param reason see {@link Place#describe}; it may also have {@code <value>} and its {@code <token>}
     */
    public MemberType<T> unless(Predicate<Json> isInvalid, ErrorCode code, String reason) {
        return new MemberType<>(description, examples, (json, place) -> {
            if (isInvalid.test(json)) {
                throw json.error(
                        code,
                        place.describe(reason)
                                .replace("<token>", json.kind().token())
                                .replace("<value>", json.text()));
            }
            return reader.apply(json, place);
        });
    }

    /** The same type with other examples. */
    public MemberType<T> like(String... others) {
        return new MemberType<>(description, List.of(others), reader);
    }

    /** @param demand ends the sentence "[member] must be …" of the error */
    public MemberType<T> where(Predicate<T> isValid, String demand) {
        return new MemberType<>(description, examples, (json, place) -> {
            T value = reader.apply(json, place);
            if (!isValid.test(value)) {
                throw json.invalid(
                        "[%s] must be %s. Found [%s] in [%s]".formatted(place.key(), demand, value, place.name()));
            }
            return value;
        });
    }

    /** Converts each valid value. */
    public <R> MemberType<R> map(Function<T, R> convert) {
        return new MemberType<>(description, examples, reader.andThen(convert));
    }
}
