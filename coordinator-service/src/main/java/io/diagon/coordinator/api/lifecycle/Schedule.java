package io.diagon.coordinator.api.lifecycle;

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
import java.time.temporal.ChronoUnit;

/** When a job runs: by a Unix cron expression in a time zone, or at an interval. */
@FunctionalInterface
public interface Schedule {
    /** A list of all minutes, hours and days has about 330. */
    int MAX_CRON_LENGTH = 512;
    /** A search for a day that does not exist takes up to 80 µs for each character. The library counts nothing. */
    long STEPS_PER_CHARACTER = 40_000;

    /** The first time after this one, in milliseconds since the epoch; {@link Long#MAX_VALUE}: never. */
    long next(long afterMillis);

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
        return after -> {
            RequestScope.current().spend(steps);
            return times.nextExecution(Instant.ofEpochMilli(after).atZone(zone))
                    .map(next -> next.toInstant().toEpochMilli())
                    .orElse(Long.MAX_VALUE);
        };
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
        return after -> after < start ? start : start + ((after - start) / millis + 1) * millis;
    }
}
