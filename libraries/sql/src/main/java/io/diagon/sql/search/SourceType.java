package io.diagon.sql.search;

import com.google.common.primitives.Longs;
import io.diagon.dsl.FieldCatalog;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.text.Normalizer;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.network.InetAddresses;

/** The type of a mapped field, which reads the scalars of a source as the index did. */
record SourceType(FieldMapping mapping, Type type) {
    private static final Pattern ACCENTS = Pattern.compile("\\p{M}");

    boolean isObject() {
        return mapping.getType() == FieldType.OBJECT
                || mapping.getType() == FieldType.NESTED
                || mapping.getType() == FieldType.FLAT_OBJECT;
    }

    /**
     * Returns null for a malformed value. A float keeps all its digits.
     *
     * @param text of a string, a number or a boolean, as it was sent
     */
    @Nullable
    Object read(String text) {
        return switch (type) {
            case BOOLEAN ->
                text.equals("true") ? Boolean.TRUE : text.equals("false") || text.isEmpty() ? Boolean.FALSE : null;
            case INTEGER, LONG, UNSIGNED_LONG, FLOAT, DOUBLE -> number(text);
            case DATE, TIME, TIMESTAMP -> Values.convert(time(text), type);
            default -> mapping.getType() == FieldType.IP ? address(text) : text;
        };
    }

    /** Reads a value of the parent of this multi-field, or of a field that is copied to this one. */
    @Nullable
    Object readCopy(Object value) {
        return type.isTemporal() && Type.of(value).isTemporal() ? value : Values.convert(read(value.toString()), type);
    }

    boolean hasNormalizer() {
        return !mapping.getNormalizer().isEmpty();
    }

    /** Is equal for a value and its doc value, unless a normalizer changes more than case, accents and outer spaces. */
    @Nullable
    Object key(@Nullable Object value) {
        return hasNormalizer() && value instanceof String text
                ? ACCENTS.matcher(Normalizer.normalize(text.strip(), Normalizer.Form.NFKD))
                        .replaceAll("")
                        .toLowerCase(Locale.ROOT)
                : value;
    }

    /** Drops a zone, as the index does. */
    private static @Nullable String address(String text) {
        String address = text.contains(":") ? text.split("%", 2)[0] : text;
        return InetAddresses.isInetAddress(address)
                ? InetAddresses.toAddrString(InetAddresses.forString(address))
                : null;
    }

    /** An array of a longitude and a latitude is one point. */
    Object ofArray(List<@Nullable Object> array) {
        return mapping.getType() == FieldType.GEO_POINT
                        && array.size() >= 2
                        && array.get(0) instanceof Number lon
                        && array.get(1) instanceof Number lat
                ? new TreeMap<>(Map.of("lon", lon, "lat", lat))
                : array;
    }

    private @Nullable Number number(String text) {
        Number number = Longs.tryParse(text);
        try {
            number = number != null ? number : Values.toNumber(text);
        } catch (SearchException malformed) {
            return null;
        }
        long whole = number.longValue();
        boolean fits =
                switch (mapping.getType()) {
                    case BYTE -> whole == (byte) whole;
                    case SHORT -> whole == (short) whole;
                    case INTEGER -> whole == (int) whole;
                    case LONG -> number instanceof Long || Math.abs(number.doubleValue()) < 0x1p63;
                    case UNSIGNED_LONG ->
                        number.doubleValue() > -1 && (Values.isExact(number) || number.doubleValue() < 0x1p64);
                    case FLOAT, HALF_FLOAT -> Float.isFinite(number.floatValue());
                    default -> true;
                };
        return !fits ? null : type.isWhole() ? (Number) whole : number;
    }

    private @Nullable LocalDateTime time(String text) {
        Instant time = FieldCatalog.dateFormat(mapping, "").parse(text, ZoneOffset.UTC, false);
        ChronoUnit precision = mapping.getType() == FieldType.DATE ? ChronoUnit.MILLIS : ChronoUnit.NANOS;
        return time == null ? null : LocalDateTime.ofInstant(time.truncatedTo(precision), ZoneOffset.UTC);
    }
}
