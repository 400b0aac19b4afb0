package io.diagon.dsl;

import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.TimeZone;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/** Parses a time zone and lists its UTC offsets up to the year 2100, so that shards need no time zone database. */
public final class TimeZones {
    private static final Instant END = Instant.parse("2100-01-01T00:00:00Z");
    /** The heap of a time and an offset, in arrays that have grown. */
    private static final int TRANSITION_BYTES = 16;

    private TimeZones() {}

    /** Accepts a zone id, an offset, or a number of hours. An unknown zone fails with ILLEGAL_ARGUMENT. */
    public static TimeZone parse(Json value) {
        try {
            if (value.isNumber()) {
                int hours = value.asInt();
                return table(ZoneId.of(ZoneOffset.ofHours(hours).getId()));
            }
            return table(ZoneId.of(value.asText()));
        } catch (DateTimeException unknown) {
            throw value.invalid("unknown time zone [" + value.asText() + "]");
        }
    }

    /** Returns UTC if the request has no time zone. */
    public static ZoneId toZoneId(TimeZone zone) {
        return zone.getId().isEmpty() ? ZoneOffset.UTC : ZoneId.of(zone.getId());
    }

    private static TimeZone table(ZoneId zone) {
        ZoneRules rules = zone.getRules();
        TimeZone.Builder table = TimeZone.newBuilder().setId(zone.getId());
        table.addOffsetSeconds(rules.getOffset(Instant.MIN).getTotalSeconds());
        ZoneOffsetTransition transition = rules.nextTransition(Instant.MIN);
        while (transition != null && transition.getInstant().isBefore(END)) {
            table.addTransitionMillis(transition.getInstant().toEpochMilli());
            table.addOffsetSeconds(transition.getOffsetAfter().getTotalSeconds());
            transition = rules.nextTransition(transition.getInstant());
        }
        RequestScope.current().spend((long) TRANSITION_BYTES * table.getTransitionMillisCount());
        return table.build();
    }
}
