package io.diagon.date;

import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;

/** Parses the dates of the engine, in a data node or in its worker. Thread-safe. */
public final class DateRequests {
    private static final Instant EARLIEST = Instant.ofEpochMilli(Long.MIN_VALUE);
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    private DateRequests() {}

    /** Fails with ILLEGAL_ARGUMENT for an invalid format or locale. An invalid text gives no match. */
    public static TextResponse parse(TextRequest.Date date) {
        DateFormat format = DateFormat.of(date.getFormat(), date.getLocale());
        ZoneId zone = date.getTimeZone().isEmpty() ? ZoneOffset.UTC : ZoneId.of(date.getTimeZone());
        Instant time = date.hasText() ? format.parse(date.getText(), zone, date.getRoundUp()) : null;
        if (time == null) {
            return TextResponse.getDefaultInstance();
        }
        time = time.isBefore(EARLIEST) ? EARLIEST : time.isAfter(LATEST) ? LATEST : time; // as in OpenSearch
        return TextResponse.newBuilder()
                .setMatches(true)
                .setEpochMillis(time.toEpochMilli())
                .setNanos(time.get(ChronoField.NANO_OF_SECOND) % 1_000_000)
                .build();
    }
}
