package io.diagon.datanode.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpThrottleTest {
    private long now;
    private final CatchUpThrottle throttle = new CatchUpThrottle(() -> now);

    @Test
    void aCopyCatchesUpWithWritersOfAnySpeed() {
        long backlog = 1_000_000;
        long written = backlog;
        for (long replayed = 0; replayed < written; replayed += 700) {
            throttle.onReplayed(replayed);
            while (throttle.tryAcquire(2000)) {
                written += 2000;
                assertThat(written).isLessThan(2 * backlog + 3 * CatchUpThrottle.BURST);
            }
        }
        assertThat(written).isGreaterThan(2 * backlog);
    }

    @Test
    void onlyACopyThatMakesProgressHoldsWritesBack() {
        throttle.onReplayed(0);
        assertThat(throttle.tryAcquire(2 * CatchUpThrottle.BURST)).isTrue();
        assertThat(throttle.tryAcquire(1)).isFalse();
        throttle.acquire(1, now); // returns at its deadline

        now += CatchUpThrottle.STALLED.toNanos();
        assertThat(throttle.tryAcquire(1)).isTrue();
        throttle.onReplayed(1);
        assertThat(throttle.tryAcquire(1)).isFalse();
        throttle.end();
        assertThat(throttle.tryAcquire(1)).isTrue();
    }
}
