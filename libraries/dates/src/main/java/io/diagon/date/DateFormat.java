package io.diagon.date;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.time.temporal.WeekFields;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.time.DateFormatter;
import org.opensearch.common.time.DateFormatters;
import org.opensearch.common.util.LocaleUtils;

/**
 * One or more date formats, joined by {@code ||}: names such as {@code epoch_millis}, or patterns such as
 * {@code yyyy-MM-dd}. The first one writes dates. OpenSearch's {@link DateFormatter} does the work. Thread-safe.
 */
public final class DateFormat {
    public static final String DEFAULT = "strict_date_optional_time||epoch_millis";

    /**
     * The root locale with the weeks of ISO 8601. OpenSearch gets them from a service provider, which needs an option
     * of the JVM. The region must not be the extension {@code rg}, because the JDK's code for that is not thread-safe.
     */
    private static final Locale ROOT = Locale.of("", "GB");

    /** Bounds the depth of optional sections, which the JDK parses recursively. */
    private static final int MAX_LENGTH = 1000;

    private static final int MAX_LOCALE_LENGTH = 100;
    /** Of all patterns in the cache. Each character may take some hundred bytes. */
    private static final int MAX_CACHED_LENGTH = 16 * MAX_LENGTH;
    /** No format writes a longer date. Each attempt to parse a text copies it. */
    private static final int MAX_TEXT_LENGTH = 16 * MAX_LENGTH;

    /** For each name of a zone in a pattern, the JDK builds a tree of all names. That takes 300 KB and milliseconds. */
    private static final int MAX_ZONE_NAMES = 40;
    /** Such a name counts like so many characters in the cache. */
    private static final int ZONE_NAME_LENGTH = 250;

    private record Key(String patterns, String locale) {
        Key {
            patterns = patterns.isEmpty() ? DEFAULT : patterns;
        }
    }

    private static final Map<Key, DateFormat> CACHE = new ConcurrentHashMap<>();
    private static final AtomicInteger CACHED_LENGTH = new AtomicInteger();

    private final String patterns;
    private final Locale locale;
    private final boolean writesIso;
    private final int zoneNames;
    /** The default format loads OpenSearch's classes only when it needs them. */
    private volatile @Nullable DateFormatter formatter;

    private DateFormat(String patterns, Locale locale) {
        this.patterns = patterns;
        this.locale = locale.equals(Locale.ROOT) ? ROOT : Locales.nearestUsable(locale);
        this.writesIso = (patterns + "||").startsWith("strict_date_optional_time||");
        this.zoneNames = countZoneNames(patterns);
        if (zoneNames > MAX_ZONE_NAMES) {
            throw invalid("a date format has more than [" + MAX_ZONE_NAMES + "] names of time zones");
        }
        if (!patterns.equals(DEFAULT)) {
            var _ = formatter();
        }
    }

    /** Counts the runs of {@code z} and {@code v} outside of quotes. No name of a format has these letters. */
    private static int countZoneNames(String patterns) {
        int count = 0;
        boolean isQuoted = false;
        char last = ' ';
        for (int i = 0; i < patterns.length(); i++) {
            char next = patterns.charAt(i);
            if (next == '\'') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && next != last && (next == 'z' || next == 'v')) {
                count++;
            }
            last = next;
        }
        return count;
    }

    /** If so, the first parse may take a second, because it loads the names of all zones in the locale. */
    public boolean hasZoneNames() {
        return zoneNames > 0;
    }

    /** Whether {@link #of(String, String)} returns at once. A new format may take a millisecond. */
    public static boolean isCached(String patterns, String locale) {
        return CACHE.containsKey(new Key(patterns, locale));
    }

    /** @param patterns empty: the default of date fields */
    public static DateFormat of(String patterns) {
        return of(patterns, "");
    }

    /**
     * @param locale such as {@code de} or {@code pt_BR}; empty: the root locale
     * @throws SearchException ILLEGAL_ARGUMENT if a format or the locale is invalid
     */
    public static DateFormat of(String patterns, String locale) {
        Key key = new Key(patterns, locale);
        DateFormat format = CACHE.get(key);
        if (format == null) {
            RequestScope.current().spend((long) key.patterns.length() << 10);
            format = new DateFormat(key.patterns, locale.isEmpty() ? Locale.ROOT : locale(locale));
            int length = key.patterns.length() + locale.length() + ZONE_NAME_LENGTH * format.zoneNames;
            if (CACHED_LENGTH.addAndGet(length) > MAX_CACHED_LENGTH) {
                CACHED_LENGTH.set(0);
                CACHE.clear();
            }
            CACHE.put(key, format);
        }
        if (format.hasZoneNames()) {
            RequestScope.current().preferWorker();
        }
        return format;
    }

    /** Returns a format with the same patterns in another locale. This format does not change. */
    public DateFormat withLocale(Locale other) {
        return other.equals(Locale.ROOT) && locale.equals(ROOT) ? this : new DateFormat(patterns, other);
    }

    private static Locale locale(String name) {
        if (name.length() > MAX_LOCALE_LENGTH) {
            throw invalid("a locale has more than [" + MAX_LOCALE_LENGTH + "] characters");
        }
        try {
            return LocaleUtils.parse(name);
        } catch (RuntimeException invalid) {
            throw invalid(String.valueOf(invalid.getMessage()));
        }
    }

    private DateFormatter formatter() {
        DateFormatter known = formatter;
        if (known != null) {
            return known;
        }
        if (patterns.length() > MAX_LENGTH) {
            throw invalid("a date format has more than [" + MAX_LENGTH + "] characters");
        }
        try {
            known = DateFormatter.forPattern(patterns).withLocale(locale);
            formatter = known;
            return known;
        } catch (IllegalArgumentException invalid) {
            throw invalid(String.valueOf(invalid.getMessage()));
        } catch (RuntimeException invalid) { // the JDK has other exceptions for some padded patterns
            throw invalid("Invalid format: [" + patterns + "]", invalid);
        }
    }

    /**
     * Returns null if the text has none of the formats.
     *
     * @param zone for a text without one
     * @param roundUp missing hours, minutes, seconds and fractions have their highest value
     */
    public @Nullable Instant parse(String text, ZoneId zone, boolean roundUp) {
        if (text.length() > MAX_TEXT_LENGTH) {
            return null;
        }
        RequestScope.current().spend(8L * patterns.length()); // each alternative may throw an exception
        DateFormatter parser = formatter();
        try {
            TemporalAccessor fields = parser.parse(text);
            ZonedDateTime first = DateFormatters.from(fields, locale)
                    .withZoneSameLocal(Objects.requireNonNullElse(fields.query(TemporalQueries.zone()), zone));
            if (!roundUp) {
                return first.toInstant();
            }
            Instant last = parser.toDateMathParser().parse(text, () -> 0, true, zone);
            // The parser of date math does not know the weeks of the locale, and takes a day in 1970 instead.
            return fields.isSupported(WeekFields.of(locale).weekBasedYear())
                    ? last.atZone(first.getZone()).with(first.toLocalDate()).toInstant()
                    : last;
        } catch (RuntimeException other) {
            return roundUp ? parseOnlyRoundedUp(text, zone) : null;
        }
    }

    /** The parser that rounds up accepts some more texts, such as seconds with one digit in {@code rfc3339_lenient}. */
    private @Nullable Instant parseOnlyRoundedUp(String text, ZoneId zone) {
        try {
            boolean isMath = text.startsWith("now") || text.contains("||");
            return isMath ? null : formatter().toDateMathParser().parse(text, () -> 0, true, zone);
        } catch (RuntimeException other) {
            return null;
        }
    }

    /**
     * Evaluates a date, or date math such as {@code now-1d/d} and {@code 2020-01-01||+1M}. Returns milliseconds since
     * the epoch.
     *
     * @param roundUp a rounded time is the last millisecond of its unit
     * @throws SearchException PARSE
     */
    public long parseMath(String text, ZoneId zone, long nowMillis, boolean roundUp) {
        DateFormatter parser = formatter();
        try {
            Instant plain = parse(text, zone, roundUp);
            return (plain != null ? plain : parser.toDateMathParser().parse(text, () -> nowMillis, roundUp, zone))
                    .toEpochMilli();
        } catch (RuntimeException invalid) {
            throw new SearchException(ErrorCode.PARSE, String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Parses as the {@code date} processor of a pipeline does: a date without a year is in the current one.
     *
     * @throws IllegalArgumentException or {@link DateTimeException} if the text has none of the formats
     */
    public ZonedDateTime parseInCurrentYear(String text, ZoneId zone) {
        boolean isUtc = zone.equals(ZoneOffset.UTC);
        TemporalAccessor fields = (isUtc ? formatter() : formatter().withZone(zone)).parse(text);
        ZonedDateTime date;
        if (fields.isSupported(ChronoField.YEAR)
                || fields.isSupported(ChronoField.YEAR_OF_ERA)
                || fields.isSupported(WeekFields.of(locale).weekBasedYear())) {
            date = DateFormatters.from(fields, locale);
        } else {
            date = ZonedDateTime.of(ZonedDateTime.now(ZoneOffset.UTC).getYear(), 1, 1, 0, 0, 0, 0, ZoneOffset.UTC);
            for (ChronoField field :
                    new ChronoField[] {ChronoField.NANO_OF_DAY, ChronoField.DAY_OF_MONTH, ChronoField.MONTH_OF_YEAR}) {
                date = fields.isSupported(field) ? date.with(field, fields.getLong(field)) : date;
            }
            date = date.withZoneSameLocal(zone);
        }
        return isUtc ? date.withZoneSameInstant(zone) : date;
    }

    /** Writes epoch milliseconds in the first format, as a time in the zone. */
    public String format(long millis, ZoneId zone) {
        return writesIso && zone.equals(ZoneOffset.UTC) && IsoDate.canWrite(millis)
                ? IsoDate.write(millis)
                : format(Instant.ofEpochMilli(millis).atZone(zone));
    }

    /** Uses the first format, or ISO 8601 with an offset if the time does not fit that format. */
    public String format(ZonedDateTime time) {
        RequestScope.current().spend(patterns.length());
        try {
            return formatter().format(time);
        } catch (DateTimeException | ArithmeticException tooWide) {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time); // a part is longer than the pattern allows
        }
    }
}
