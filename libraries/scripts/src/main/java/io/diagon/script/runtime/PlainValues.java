package io.diagon.script.runtime;

import static io.diagon.error.SearchException.invalid;

import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.ValueSize;
import java.lang.reflect.Array;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.geo.GeoPoint;

/**
 * Copies what a script has made into the values of {@link JsonMaps}. Nothing else leaves the sandbox: no cycle, no
 * lambda, nothing huge.
 */
public final class PlainValues {
    private static final DateTimeFormatter DATE = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 3, 9, true)
            .appendOffsetId()
            .toFormatter(Locale.ROOT);

    private PlainValues() {}

    /** Fails with ILLEGAL_ARGUMENT if JSON can not hold the value. */
    public static @Nullable Object of(@Nullable Object value) {
        checkSize(value);
        return plain(value);
    }

    /** A deep copy. Fails with ILLEGAL_ARGUMENT if the map is too large, or if JSON can not hold a value. */
    public static Map<String, @Nullable Object> copy(Map<String, @Nullable Object> map) {
        return JsonMaps.cast((Map<?, ?>) Objects.requireNonNull(of(map)));
    }

    /** Returns the {@link ValueSize}. Fails with ILLEGAL_ARGUMENT if it exceeds the limit of the sandbox. */
    public static long checkSize(@Nullable Object value) {
        long size;
        try {
            size = ValueSize.of(value);
        } catch (ConcurrentModificationException stale) {
            throw invalid("the result of the script has a view of a list that has changed", stale);
        }
        if (size > Sandbox.MAX_BYTES) {
            throw invalid(
                    "the result of the script contains itself or has more than [" + Sandbox.MAX_BYTES + "] bytes");
        }
        return size;
    }

    private static @Nullable Object plain(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Short _, Byte _ -> ((Number) value).intValue();
            case String _, Number _, Boolean _ -> value;
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> copy = new LinkedHashMap<>();
                map.forEach((name, member) -> copy.put(String.valueOf(name), plain(member)));
                yield copy;
            }
            case Collection<?> elements -> copyArray(elements.toArray());
            case ZonedDateTime time -> DATE.format(time);
            case Instant time -> plain(time.atZone(ZoneOffset.UTC));
            case Date time -> plain(time.toInstant());
            case GeoPoint point -> plain(new TreeMap<>(Map.of("lat", point.lat(), "lon", point.lon())));
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            case CharSequence _, Character _, Enum<?> _, TemporalAccessor _, TemporalAmount _, ZoneId _, UUID _ ->
                value.toString();
            default -> {
                if (!value.getClass().isArray()) {
                    throw invalid("cannot write xcontent for unknown value of type " + value.getClass());
                }
                yield copyArray(value);
            }
        };
    }

    private static List<@Nullable Object> copyArray(Object array) {
        List<@Nullable Object> copy = new ArrayList<>();
        for (int i = 0; i < Array.getLength(array); i++) {
            copy.add(plain(Array.get(array, i)));
        }
        return copy;
    }

    /** Returns a copy of JSON values that a script can not change at any depth. */
    public static Map<String, @Nullable Object> readOnly(Map<String, @Nullable Object> map) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((name, member) -> copy.put(name, readOnlyValue(member)));
        return Collections.unmodifiableMap(copy);
    }

    private static @Nullable Object readOnlyValue(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> readOnly(JsonMaps.cast(map));
            case List<?> list -> list.stream().map(PlainValues::readOnlyValue).toList();
            case null, default -> value;
        };
    }
}
