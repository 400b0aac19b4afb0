package io.diagon.date;

import io.diagon.error.SearchException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Bounds the locales that reach the JDK. It keeps tables for each one until the process ends, also for an invented one.
 * Thread-safe.
 */
public final class Locales {
    private static final int MAX_UNKNOWN = 256;
    private static final int MAX_LENGTH = 100;
    private static final Set<Locale> KNOWN = Locale.availableLocales().collect(Collectors.toUnmodifiableSet());
    /** Such as {@code en_RU}, whose language and country the JDK knows only apart. */
    private static final Set<Locale> UNKNOWN = new HashSet<>();

    private Locales() {}

    /** Fails with ILLEGAL_ARGUMENT if the locale is unknown, and one too many. */
    public static void requireUsable(Locale locale) {
        if (!isUsable(locale)) {
            throw SearchException.invalid("the node has used too many unknown locales, limit [" + MAX_UNKNOWN + "]");
        }
    }

    /** The locale itself if it is usable, else the one whose texts it has. So no accepted mapping becomes invalid. */
    static Locale nearestUsable(Locale locale) {
        return isUsable(locale)
                ? locale
                : Stream.of(Locale.of(locale.getLanguage(), locale.getCountry()), Locale.of(locale.getLanguage()))
                        .filter(KNOWN::contains)
                        .findFirst()
                        .orElse(Locale.ROOT);
    }

    private static boolean isUsable(Locale locale) {
        if (KNOWN.contains(locale)) {
            return true;
        }
        synchronized (UNKNOWN) {
            return UNKNOWN.contains(locale)
                    || (UNKNOWN.size() < MAX_UNKNOWN
                            && locale.toString().length() <= MAX_LENGTH
                            && UNKNOWN.add(locale));
        }
    }
}
