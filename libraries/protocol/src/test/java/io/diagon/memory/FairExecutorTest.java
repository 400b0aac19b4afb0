package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    private final FairExecutor executor =
            new FairExecutor(1, 100, Thread.ofPlatform().factory());
    private final Semaphore gate = new Semaphore(0);
    private final StringBuffer order = new StringBuffer();

    @BeforeEach
    void occupyTheThread() {
        executor.execute(gate::acquireUninterruptibly);
    }

    @AfterEach
    void runAll() {
        gate.release();
        executor.close();
    }

    private void submit(String user) {
        CurrentUser.run(user, () -> executor.execute(() -> order.append(CurrentUser.name())));
    }

    @Test
    void usersTakeTurns() {
        Stream.of("a", "a", "a", "b", "c", "b").forEach(this::submit);
        runAll();
        assertThat(order).hasToString("abcaba");
    }

    @Test
    void aUserWithoutATaskPassesTheLongTasksOfAnother() {
        Semaphore longTasks = new Semaphore(0);
        Semaphore done = new Semaphore(0);
        try (FairExecutor withSpare =
                new FairExecutor(1, 1, 100, Thread.ofPlatform().factory())) {
            IntStream.range(0, 3)
                    .forEach(
                            _ -> CurrentUser.run("greedy", () -> withSpare.execute(longTasks::acquireUninterruptibly)));
            CurrentUser.run("other", () -> withSpare.execute(done::release));
            done.acquireUninterruptibly();
            longTasks.release(3);
        }
    }

    @Test
    void theLastPlacesAreForOtherUsers() {
        IntStream.range(0, 80).forEach(_ -> submit("greedy"));
        assertThatThrownBy(() -> submit("greedy")).isInstanceOf(RejectedExecutionException.class);
        submit("other");
    }
}
