package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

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

    private static FairExecutor withSpareThreads() {
        return new FairExecutor(
                1,
                2,
                100,
                new FairExecutor.Scheduling(true, (_, _) -> {}),
                Thread.ofPlatform().factory());
    }

    @Test
    void aUserPassesTheTasksOfAnother() {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        try (FairExecutor pool = withSpareThreads()) {
            IntStream.range(0, 5).forEach(_ -> CurrentUser.run("greedy", () -> pool.execute(passed::join)));
            assertThat(pool.active()).isOne();
            CurrentUser.run("other", () -> pool.execute(() -> passed.complete(true)));
        }
    }

    private record Endless(long shape, Future<?> until, List<Integer> niceValues) implements FairExecutor.Shaped {
        @Override
        public void run() {
            while (!until.isDone()) {
                Thread.onSpinWait();
            }
            niceValues.add(nice());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aLongTaskLosesItsPriorityAndLetsAnotherShapePass() {
        assumeTrue(nice() < 10);
        CompletableFuture<Integer> passed = new CompletableFuture<>();
        List<Integer> niceValues = new CopyOnWriteArrayList<>();
        try (FairExecutor pool = withSpareThreads()) {
            IntStream.range(0, 3).forEach(_ -> pool.execute(new Endless(1, passed, niceValues)));
            pool.execute(() -> passed.complete(nice()));
        }
        assertThat(passed).isCompletedWithValue(nice());
        assertThat(niceValues).containsExactly(10, nice(), nice());
    }

    private static int nice() {
        try {
            String status = Files.readString(Path.of("/proc/thread-self/stat"));
            return Integer.parseInt(status.substring(status.lastIndexOf(')')).split(" ", -1)[17]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theLastPlacesAreForOtherUsers() {
        IntStream.range(0, 80).forEach(_ -> submit("greedy"));
        assertThatThrownBy(() -> submit("greedy")).isInstanceOf(RejectedExecutionException.class);
        submit("other");
    }

    @Test
    void aRemovedTaskFreesItsPlaceAndDoesNotRun() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
        Runnable expired = () -> hasRun.complete(true);
        try (FairExecutor pool = withSpareThreads()) {
            pool.execute(end::join);
            pool.execute(expired);
            List<Runnable> removed = pool.removeWaiting(expired::equals);
            end.complete(true);
            assertThat(removed).containsExactly(expired);
            assertThat(pool.queued()).isZero();
        }
        assertThat(hasRun).isNotDone();
    }
}
