package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.runtime.JsonMaps;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The processors that change the type of a value. */
final class ValueOperations {
    /** Integers, longs and floats. */
    private static final List<Function<Object, Object>> NUMBERS = List.of(
            value -> number(value, "integer", Integer::decode, Integer::parseInt),
            value -> number(value, "long", Long::decode, Long::parseLong),
            value -> number(value, "float", Float::parseFloat, Float::parseFloat));

    private static final Map<String, Function<Object, Object>> CONVERSIONS = Map.of(
            "integer",
            NUMBERS.get(0),
            "long",
            NUMBERS.get(1),
            "float",
            NUMBERS.get(2),
            "double",
            value -> number(value, "double", Double::parseDouble, Double::parseDouble),
            "boolean",
            ValueOperations::flag,
            "string",
            Object::toString,
            "ip",
            ValueOperations::address,
            "auto",
            ValueOperations::guess);

    private static final CharMatcher JSON_SPACE = CharMatcher.anyOf(" \t\r\n");

    private ValueOperations() {}

    static Operation convert(ProcessorOptions options) {
        Field field = Field.of(options);
        String type = options.text("type").toLowerCase(Locale.ROOT);
        Function<Object, Object> conversion = CONVERSIONS.get(type);
        if (conversion == null) {
            throw options.error("type", "type [" + type + "] not supported, cannot convert field.");
        }
        Field target = field.target(options);
        return document -> {
            Object value = field.find(document);
            if (value == null) {
                if (!field.ignoresMissing()) {
                    throw invalid("Field [" + field.name() + "] is null, cannot be converted to type [" + type + "]");
                }
                return;
            }
            if (!(value instanceof List<?> list)) {
                document.set(target.validPath(), conversion.apply(value));
            } else if (!type.equals("auto") && list.stream().anyMatch(Objects::isNull)) {
                throw invalid("unable to convert [null] to " + type);
            } else {
                document.set(target.validPath(), new ArrayList<>(Lists.transform(list, conversion::apply)));
            }
        };
    }

    /** @param decode parses hexadecimal numbers too */
    private static Object number(
            Object value, String type, Function<String, Object> decode, Function<String, Object> parse) {
        String text = value.toString();
        boolean isHexadecimal = text.startsWith("0x") || text.startsWith("-0x");
        try {
            return (isHexadecimal ? decode : parse).apply(text);
        } catch (NumberFormatException malformed) {
            throw Errors.causedBy("unable to convert [" + value + "] to " + type, ErrorCode.NUMBER_FORMAT, malformed);
        }
    }

    private static Object flag(Object value) {
        return switch (value.toString().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid("[" + value + "] is not a boolean value, cannot convert to boolean");
        };
    }

    private static Object address(Object value) {
        boolean isAddress = value instanceof String text
                && text.indexOf('[') < 0
                && (NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text));
        if (!isAddress) {
            throw invalid("[" + value + "] is not a valid ipv4/ipv6 address");
        }
        return value;
    }

    /** The first type that fits a text: a boolean, or the smallest number. */
    private static Object guess(Object value) {
        if (!(value instanceof String text)) {
            return value;
        }
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return flag(value);
        }
        // Most texts are no numbers, and exceptions are slow. Numbers may also be NaN, Infinity, and have spaces around
        // them.
        String bare = text.strip();
        if (bare.isEmpty() || "+-.0123456789NI".indexOf(bare.charAt(0)) < 0) {
            return value;
        }
        for (Function<Object, Object> type : NUMBERS) {
            try {
                return type.apply(value);
            } catch (SearchException other) {
                // the next type may fit
            }
        }
        return value;
    }

    static Operation json(ProcessorOptions options) {
        Field field = Field.of(options.text("field"), false);
        String target = options.optionalText("target_field");
        boolean addsToRoot = options.flag("add_to_root", false);
        if (addsToRoot && target != null) {
            throw options.error("target_field", "Cannot set a target field while also setting `add_to_root` to true");
        }
        FieldPath path = target == null ? field.path() : FieldPath.parse(target);
        return document -> {
            if (!addsToRoot) {
                document.set(path == null ? field.validPath() : path, parse(field.find(document)));
            } else if (parse(document.fields().get(field.name())) instanceof Map<?, ?> map) {
                document.fields().putAll(JsonMaps.cast(map));
            } else {
                throw invalid("cannot add non-map fields to root of document");
            }
        };
    }

    private static @Nullable Object parse(@Nullable Object value) {
        try {
            return value == null || JSON_SPACE.matchesAllOf(value.toString())
                    ? null
                    : JsonMaps.read(ByteString.copyFromUtf8(value.toString()));
        } catch (SearchException malformed) {
            throw SearchException.causedBy(
                    malformed, ErrorCode.ILLEGAL_ARGUMENT, "the value is not valid JSON [" + value + "]");
        }
    }
}
