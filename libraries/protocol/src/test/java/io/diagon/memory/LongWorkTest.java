package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LongWorkTest {
    private final LongWork work = new LongWork();
    private final long now = System.nanoTime();

    @Test
    void threadsThatArriveTogetherLeaveHalfOfTheTimeFree() {
        assertThat(LongStream.range(0, 3).map(_ -> work.reserve(now, Duration.ofNanos(10)) - now))
                .containsExactly(0L, 20L, 40L);
    }

    @Test
    void idleTimeIsNotSaved() {
        assertThat(work.reserve(now + 1000, Duration.ofNanos(10))).isEqualTo(now + 1000);
        assertThat(work.reserve(now + 1000, Duration.ofNanos(10))).isEqualTo(now + 1020);
    }
}
