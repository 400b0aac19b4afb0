package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.testing.Poll;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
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
    void endlessStepsOnAllCarriersStopNobodyAndMarkTheirUser() throws InterruptedException {
        int carriers = Runtime.getRuntime().availableProcessors();
        CountDownLatch spinning = new CountDownLatch(carriers);
        CountDownLatch answered = new CountDownLatch(1);
        AtomicBoolean isOver = new AtomicBoolean();
        try (UserTurns strict = new UserTurns(Duration.ofMillis(100))) {
            for (int i = 0; i < carriers; i++) {
                strict.start("slow", () -> {
                    spinning.countDown();
                    while (!isOver.get()) {}
                });
            }
            spinning.await();
            strict.watchCarriers();
            strict.start("other", answered::countDown);

            Poll.until("the other user is answered", () -> answered.getCount() == 0);
            Poll.until("the slow user is marked", () -> strict.isSlow("slow"));
            assertThat(strict.isSlow("other")).isFalse();
            isOver.set(true);
            var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            Poll.until("the further carriers are gone", () -> scheduler.getParallelism() == carriers);
        } finally {
            isOver.set(true);
        }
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
