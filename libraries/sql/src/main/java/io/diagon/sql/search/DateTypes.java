package io.diagon.sql.search;

import io.diagon.date.DateFormat;
import io.diagon.sql.value.Type;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The type of a date field follows from its formats: DATE if none has a time, and TIME if none has a date. */
final class DateTypes {
    private static final ZonedDateTime MIDNIGHT = ZonedDateTime.of(2001, 1, 1, 0, 0, 0, 0, ZoneOffset.UTC);

    /** It has another zone too, because a day in a zone does not begin at midnight in UTC. */
    private static final ZonedDateTime SAME_DAY =
            ZonedDateTime.of(2001, 1, 1, 13, 1, 1, 111_111_111, ZoneOffset.ofHours(1));

    private static final ZonedDateTime SAME_TIME = ZonedDateTime.of(2002, 6, 15, 0, 0, 0, 0, ZoneOffset.UTC);

    /** The default format, and the named ones without a day. OpenSearch reads these as timestamps. */
    private static final Pattern TIMESTAMPS = Pattern.compile("|(strict_)?(week_?)?year(_month|_week)?");

    private DateTypes() {}

    /** @param formats as in a mapping */
    static Type of(String formats) {
        return Type.widest(
                Stream.of(formats.split("\\|\\|", -1)).map(DateTypes::ofOne).toList());
    }

    private static Type ofOne(String pattern) {
        if (TIMESTAMPS.matcher(pattern.strip()).matches()) {
            return Type.TIMESTAMP;
        }
        DateFormat format = DateFormat.of(pattern.strip());
        String text = format.format(MIDNIGHT);
        return text.equals(format.format(SAME_DAY))
                ? Type.DATE
                : text.equals(format.format(SAME_TIME)) ? Type.TIME : Type.TIMESTAMP;
    }
}
