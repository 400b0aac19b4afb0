package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import com.google.common.primitives.Doubles;
import io.diagon.error.SearchException;
import io.diagon.text.LowerCase;

/**
 * Parses sizes such as {@code 512mb}. Like OpenSearch it accepts only whole numbers. Each unit is 1,024 times the
 * previous one.
 */
public final class ByteSizeValues {
    /** Long and short suffix of each unit, largest unit first. */
    private static final String[][] SUFFIXES = {{"pb", "p"}, {"tb", "t"}, {"gb", "g"}, {"mb", "m"}, {"kb", "k"}, {"b"}};

    private ByteSizeValues() {}

    /**
     * @param setting the name of the setting, for error messages
     * @return the size in bytes; -1 for {@code -1}
     */
    public static long parse(String text, String setting) {
        String value = LowerCase.of(text.strip());
        for (int unit = 0; unit < SUFFIXES.length; unit++) {
            for (String suffix : SUFFIXES[unit]) {
                if (value.endsWith(suffix)) {
                    String number = value.substring(0, value.length() - suffix.length());
                    return bytes(number.strip(), 1L << 10 * (SUFFIXES.length - 1 - unit), text, setting);
                }
            }
        }
        if (value.equals("-1") || value.equals("0")) {
            return Long.parseLong(value);
        }
        throw rejected(text, setting, ": unit is missing or unrecognized");
    }

    private static long bytes(String number, long factor, String text, String setting) {
        long size;
        try {
            size = Long.parseLong(number);
        } catch (NumberFormatException notWhole) {
            throw invalid(
                    factor > 1 && Doubles.tryParse(number) != null
                            ? "Failed to parse bytes value [" + text
                                    + "]. Fractional bytes values are not supported, found for setting [" + setting
                                    + "]"
                            : "Failed to parse value [" + text + "] for setting [" + setting + "]",
                    notWhole);
        }
        if (size < (factor == 1 ? -1 : 0) || size > Long.MAX_VALUE / factor) {
            throw rejected(text, setting, "");
        }
        return size * factor;
    }

    private static SearchException rejected(String text, String setting, String reason) {
        return invalid(
                "failed to parse setting [" + setting + "] with value [" + text + "] as a size in bytes" + reason);
    }
}
