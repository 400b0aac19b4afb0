package io.diagon.coordinator.core.jobs;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.text.UpperCase;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;

/** When a job runs: by a Unix cron expression in a time zone, or at an interval. */
public interface Schedule {
    /** A list of all minutes, hours and days has about 330. */
    int MAX_CRON_LENGTH = 512;
    /** A search for a day that does not exist takes up to 80 µs for each character. The library counts nothing. */
    long STEPS_PER_CHARACTER = 40_000;

    /** The first time after this one, in milliseconds since the epoch; {@link Long#MAX_VALUE}: never. */
    long next(long afterMillis);

    /** The last time before this one; 0: there is none. */
    long previous(long beforeMillis);

    /** The start of a period that ends outside of the schedule. It is as long as the last scheduled one. */
    default long startOf(long endMillis) {
        long last = previous(endMillis + 1);
        return endMillis - (last - previous(last));
    }

    /** The times that are a multiple of the interval after the start. */
    static Schedule every(long intervalMillis, long startMillis) {
        record Interval(long millis, long start) implements Schedule {
            @Override
            public long next(long after) {
                return after < start ? start : start + ((after - start) / millis + 1) * millis;
            }

            @Override
            public long previous(long before) {
                return before <= start ? 0 : start + (before - start - 1) / millis * millis;
            }
        }
        return new Interval(intervalMillis, startMillis);
    }

    /** Reads an object with a {@code cron} or an {@code interval}. Fails with status 400 if it is malformed. */
    static Schedule parse(Json schedule) {
        schedule.allowOnly("schedule", "cron", "interval");
        try {
            return schedule.find("interval").map(Schedule::interval).orElseGet(() -> cron(schedule.required("cron")));
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException invalid) {
            throw schedule.invalid("invalid schedule: " + invalid.getMessage());
        }
    }

    private static Schedule cron(Json cron) {
        cron.allowOnly("cron", "expression", "timezone");
        ZoneId zone = ZoneId.of(cron.textOr("timezone", "UTC"));
        String expression = cron.required("expression").asText();
        if (expression.length() > MAX_CRON_LENGTH) {
            throw new IllegalArgumentException("the expression has more than [" + MAX_CRON_LENGTH + "] characters");
        }
        long steps = STEPS_PER_CHARACTER * expression.length();
        RequestScope.current().spend(steps / 10);
        ExecutionTime times = ExecutionTime.forCron(
                new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX)).parse(expression));
        record Cron(ExecutionTime times, ZoneId zone, long steps) implements Schedule {
            @Override
            public long next(long after) {
                return find(times::nextExecution, after, Long.MAX_VALUE);
            }

            // The library ignores the milliseconds.
            @Override
            public long previous(long before) {
                return find(times::lastExecution, Math.ceilDiv(before, 1000) * 1000, 0);
            }

            private long find(Function<ZonedDateTime, Optional<ZonedDateTime>> step, long millis, long none) {
                RequestScope.current().spend(steps);
                return step.apply(Instant.ofEpochMilli(millis).atZone(zone))
                        .map(time -> time.toInstant().toEpochMilli())
                        .orElse(none);
            }
        }
        return new Cron(times, zone, steps);
    }

    private static Schedule interval(Json interval) {
        interval.allowOnly("interval", "period", "unit", "start_time");
        long millis = Duration.of(
                        interval.required("period").asInt(),
                        ChronoUnit.valueOf(
                                UpperCase.of(interval.required("unit").asText())))
                .toMillis();
        long start = interval.find("start_time").map(Json::asLong).orElse(0L);
        if (millis < 1000) {
            throw new IllegalArgumentException("the interval is shorter than a second");
        }
        return every(millis, start);
    }
}
