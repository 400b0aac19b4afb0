package io.diagon.dsl.reduce;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.testing.Suite;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.opensearch.common.Rounding;
import org.opensearch.common.unit.TimeValue;

class DateRoundingTest {
    private static DateRounding fixed(long millis, ZoneId zone) {
        DateHistogramAggregation.Builder histogram =
                DateHistogramAggregation.newBuilder().setFixedMillis(millis);
        histogram.getTimeZoneBuilder().setId(zone.getId());
        return new DateRounding(histogram.build());
    }

    @Test
    void fixedIntervalsAreThoseOfOpenSearch() {
        Random random = new Random(Suite.seed());
        for (String id : List.of("Europe/Berlin", "America/St_Johns", "Australia/Lord_Howe", "Pacific/Apia")) {
            ZoneId zone = ZoneId.of(id);
            for (int i = 0; i < 2000; i++) {
                long step = 60_000 * random.nextLong(1, 2L << random.nextInt(21));
                Instant after = Instant.ofEpochSecond(random.nextLong(1_250_000_000, 1_400_000_000));
                long time = zone.getRules().nextTransition(after).toEpochSecond() * 1000 + random.nextLong(-step, step);
                Rounding.Prepared theirs = Rounding.builder(TimeValue.timeValueMillis(step))
                        .timeZone(zone)
                        .build()
                        .prepareForUnknown();
                DateRounding ours = fixed(step, zone);
                long key = theirs.round(time);
                assertThat(List.of(ours.floor(time), ours.next(key)))
                        .as("%s %d %d", id, step, time)
                        .containsExactly(key, theirs.nextRoundingValue(key));
            }
        }
    }

    @Test
    void anIntervalMaySpanManyChangesOfTheClocks() {
        long step = Duration.ofDays(36_500_000).toMillis();
        assertThat(fixed(step, ZoneId.of("Europe/Berlin")).next(-3_600_000)).isBetween(step - 7_200_000, step);
    }
}
