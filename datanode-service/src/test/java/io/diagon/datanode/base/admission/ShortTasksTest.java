package io.diagon.datanode.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.Attempt;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ShortTasksTest {
    private static final long SHORT = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long LONG = TimeUnit.MILLISECONDS.toNanos(20);

    private long nanos;
    private final ShortTasks tasks = new ShortTasks(() -> nanos);
    private final long kind = ShortTasks.kind(1, 2);

    @Test
    void onlyAKnownKindIsShort() {
        tasks.record(kind, SHORT);

        assertThat(tasks.areShort(kind, 1)).isTrue();
        assertThat(tasks.areShort(kind, 10)).as("ten tasks in a row").isFalse();
        assertThat(tasks.areShort(ShortTasks.kind(1, 3), 1)).isFalse();
    }

    @Test
    void aTaskThatIsAloneMayTakeLonger() {
        assertThat(tasks.isShortAlone(kind)).isFalse();
        tasks.record(kind, 20 * SHORT);
        assertThat(tasks.areShort(kind, 1)).isFalse();
        assertThat(tasks.isShortAlone(kind)).isTrue();
        tasks.record(kind, LONG);
        assertThat(tasks.isShortAlone(kind)).isFalse();
    }

    @Test
    void aKindThatNeedsAWorkerThreadIsLongForAWhile() {
        assertThat(tasks.<String>tryOnEventLoop(kind, () -> {
                    throw new SearchException(ErrorCode.WORKER_THREAD_REQUIRED, "");
                }))
                .isEqualTo(new Attempt.Again<>(Attempt.Threads.WORKERS));
        for (int i = 0; i < 100; i++) {
            assertThat(i < 30 && tasks.areShort(kind, 1)).isFalse();
            tasks.record(kind, SHORT);
        }

        assertThat(tasks.areShort(kind, 1)).isTrue();
    }

    @Test
    void aUserWhoHeldTheEventLoopUsesThePoolForAMinute() {
        Function<String, Boolean> stays = user ->
                CurrentUser.call(user, () -> tasks.tryOnEventLoop(kind, () -> 1) instanceof Attempt.Done<Integer>);
        CurrentUser.run("slow", () -> tasks.tryOnEventLoop(kind, () -> nanos += TimeUnit.SECONDS.toNanos(1)));

        assertThat(stays.apply("slow")).isFalse();
        assertThat(stays.apply("other")).isTrue();
        nanos += TimeUnit.MINUTES.toNanos(2);
        assertThat(stays.apply("slow")).isTrue();
    }

    @Test
    void aLongTimeCountsUntilEnoughShortOnesFollow() {
        tasks.record(kind, SHORT);
        tasks.record(kind, LONG);
        assertThat(tasks.areShort(kind, 1)).isFalse();

        for (int i = 0; i < 30; i++) {
            tasks.record(kind, SHORT);
        }
        assertThat(tasks.areShort(kind, 1)).isTrue();
    }
}
