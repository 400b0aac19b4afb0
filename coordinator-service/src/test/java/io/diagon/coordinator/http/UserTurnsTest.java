package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class UserTurnsTest {
    private final UserTurns turns = new UserTurns();

    @Test
    void aStepOfAnotherUserOvertakesAFloodOnAnEventLoop() {
        EmbeddedChannel channel = new EmbeddedChannel();
        List<String> done = new ArrayList<>();
        int sent = 0;
        while (sent - done.size() < 100) {
            sent++;
            turns.run(channel.eventLoop(), "greedy", () -> done.add("greedy"));
        }
        done.clear();

        turns.run(channel.eventLoop(), "other", () -> done.add("other"));
        while (done.size() < 101) {
            channel.runPendingTasks();
        }

        assertThat(done).startsWith("greedy", "other");
    }

    @Test
    void aStepThatComputesForLongMarksItsUser() {
        UserTurns strict = new UserTurns(Duration.ofMillis(5));
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();

        strict.run(new EmbeddedChannel().eventLoop(), "slow", () -> {
            long end = threads.getCurrentThreadCpuTime() + 10_000_000;
            while (threads.getCurrentThreadCpuTime() < end) {}
        });

        assertThat(strict.isSlow("slow")).isTrue();
        assertThat(strict.isSlow("other")).isFalse();
    }

    @Test
    void stepsThatBlockDoNotHoldUpOthers() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1000);
        for (int i = 0; i < 1000; i++) {
            turns.start("user " + i % 3, () -> {
                started.countDown();
                Uninterruptibles.awaitUninterruptibly(started);
            });
        }
        started.await();
    }
}
