package io.diagon.dsl.format;

import com.google.common.net.InetAddresses;
import io.diagon.date.DateFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.ValueFormat;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats the values of one field as text. Not thread-safe. */
public final class ValueFormatter {
    private final ValueFormat.Kind kind;
    private final boolean isBase64;
    private final ZoneId zone;
    private final @Nullable DateFormat date;
    private final @Nullable DecimalFormat decimal;

    /**
     * @param format the format of the field, as the shard returned it
     * @param pattern the format that the request asks for; empty for the format of the field
     */
    public ValueFormatter(ValueFormat format, String pattern, ZoneId zone) {
        this.kind = format.getKind();
        this.isBase64 = format.getIsBase64();
        this.zone = zone;
        String chosen = pattern.isEmpty() ? format.getPattern() : pattern;
        boolean isDate = kind == ValueFormat.Kind.DATE || kind == ValueFormat.Kind.DATE_NANOS;
        String usable = isUsable(chosen, isDate) ? chosen : "";
        this.date = isDate ? DateFormat.of(usable, format.getLocale()) : null;
        this.decimal = isDate || usable.isEmpty() ? null : decimal(usable);
    }

    public ValueFormatter(ValueFormat format) {
        this(format, "", ZoneOffset.UTC);
    }

    /** Throws ILLEGAL_ARGUMENT if the pattern is not a valid format for dates, or for numbers. */
    public static void checkPattern(String pattern, boolean date) {
        if (date) {
            DateFormat.of(pattern);
        } else {
            decimal(pattern);
        }
    }

    /**
     * The pattern of the request suits the type of the field in one index. In an index with another type it is ignored.
     */
    private static boolean isUsable(String pattern, boolean date) {
        try {
            if (!pattern.isEmpty()) {
                checkPattern(pattern, date);
            }
            return true;
        } catch (SearchException otherType) {
            return false;
        }
    }

    /** The kind of the field's values. The pattern of the request does not change it. */
    public ValueFormat.Kind kind() {
        return kind;
    }

    /** Returns whether responses contain the formatted value, such as {@code key_as_string}, besides the number. */
    public boolean hasStringForm() {
        return decimal != null
                || date != null
                || kind == ValueFormat.Kind.BOOLEAN
                || kind == ValueFormat.Kind.UNSIGNED_LONG;
    }

    /** Applies the decimal pattern if there is one. Otherwise a date or a boolean is truncated to a long. */
    public String text(double value) {
        if (decimal != null) {
            return decimal.format(value);
        }
        return switch (kind) {
            case DATE, DATE_NANOS, BOOLEAN -> text((long) value);
            case KIND_UNSPECIFIED, STRING, LONG, DOUBLE, UNSIGNED_LONG, IP, GEO_POINT, UNRECOGNIZED ->
                Double.toString(value);
        };
    }

    /** A date is in epoch milliseconds, or nanoseconds for DATE_NANOS. A geo point becomes {@code lat, lon}. */
    public String text(long value) {
        if (date != null) {
            return kind == ValueFormat.Kind.DATE
                    ? date.format(value, zone)
                    : date.format(Instant.EPOCH.plusNanos(value).atZone(zone));
        }
        if (kind == ValueFormat.Kind.GEO_POINT) {
            return (value >> 32) * (180.0 / (1L << 32)) + ", " + (int) value * (360.0 / (1L << 32));
        }
        if (decimal != null) {
            return decimal.format(value);
        }
        return switch (kind) {
            case BOOLEAN -> value == 0 ? "false" : "true";
            case UNSIGNED_LONG -> Long.toUnsignedString(value);
            case KIND_UNSPECIFIED, STRING, LONG, DOUBLE, DATE, DATE_NANOS, IP, GEO_POINT, UNRECOGNIZED ->
                Long.toString(value);
        };
    }

    /** Formats a string value, or the 4 or 16 bytes of an IP address. */
    public String text(byte[] value) {
        if (kind != ValueFormat.Kind.IP || (value.length != 4 && value.length != 16)) {
            String text = new String(value, StandardCharsets.UTF_8);
            return isBase64 ? text.replace("=", "") : text;
        }
        try {
            // The JDK converts IPv4-mapped IPv6 addresses to IPv4.
            InetAddress address = InetAddress.getByAddress(value);
            return InetAddresses.toAddrString(address);
        } catch (UnknownHostException invalid) {
            throw new SearchException(ErrorCode.INTERNAL, "address has a length of [" + value.length + "]", invalid);
        }
    }

    private static DecimalFormat decimal(String pattern) {
        RequestScope.current().read(32L + pattern.length());
        try {
            return new DecimalFormat(pattern, DecimalFormatSymbols.getInstance(Locale.ROOT));
        } catch (IllegalArgumentException invalid) {
            throw SearchException.invalid(String.valueOf(invalid.getMessage()), invalid);
        }
    }
}
