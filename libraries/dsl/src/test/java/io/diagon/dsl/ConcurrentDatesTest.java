package io.diagon.dsl;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.date.DateFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConcurrentDatesTest {
    /** The pattern needs the weeks of the locale, which the JDK looks up in each call. */
    @Test
    void threadsThatShareAFormatReadTheSameDate() {
        DateFormat format = DateFormat.of("YYYY-ww-e");

        assertThat(IntStream.range(0, 20_000)
                        .parallel()
                        .mapToObj(_ -> format.parse("2021-01-1", ZoneOffset.UTC, false))
                        .collect(Collectors.toSet()))
                .containsOnly(Instant.parse("2021-01-04T00:00:00Z"));
    }
}
