package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two processors in virtual time. The kernel shares them equally between the tasks that do not pause. */
class CpuSharesTest {
    private static final long TICK = 10_000_000;

    private final CpuShares<CpuShares.Task> shares = new CpuShares<>(2);

    private List<CpuShares.Task> start(String group, double weight, int count) {
        List<CpuShares.Task> tasks = Stream.generate(
                        () -> new CpuShares.Task(new Sender("user", group, weight, 1, false, true)))
                .limit(count)
                .toList();
        tasks.forEach(shares::add);
        return tasks;
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            List<CpuShares.Task> running = shares.tasks().stream()
                    .filter(task -> task.wantsCpu && !task.isPaused)
                    .toList();
            running.forEach(task -> shares.charge(task, task.cpuNanos + Math.min(TICK, 2 * TICK / running.size())));
            shares.advance(TICK);
        }
    }

    private static double seconds(List<CpuShares.Task> tasks) {
        return tasks.stream().mapToLong(task -> task.cpuNanos).sum() / 1e9;
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 15", "2, 30, 15", "30, 1, 15", "1, 30, 10"})
    void groupsGetTheirSharesAndNoProcessorIsIdle(int largeTasks, int smallTasks, double expected) {
        List<CpuShares.Task> large = start("large", 0.75, largeTasks);
        List<CpuShares.Task> small = start("small", 0.25, smallTasks);
        run(1000);
        assertThat(seconds(large)).isCloseTo(expected, within(0.3));
        assertThat(seconds(large) + seconds(small)).isCloseTo(20, within(0.01));
    }

    @Test
    void tasksThatWaitOrEndFreeTheirProcessors() {
        List<CpuShares.Task> busy = start("busy", 0.5, 4);
        run(100);
        List<CpuShares.Task> late = start("late", 0.5, 2);
        assertThat(busy).allMatch(task -> task.isPaused);
        late.getFirst().wantsCpu = false;
        shares.remove(late.getLast());
        assertThat(busy).noneMatch(task -> task.isPaused);
    }

    @Test
    void shortTasksOfABusyGroupPauseAlsoIfOtherProcessesTakeMostCpu() {
        start("large", 0.75, 2);
        shares.charge(start("small", 0.25, 4).getFirst(), TICK);
        shares.advance(100 * TICK);
        assertThat(start("small", 0.25, 1)).allMatch(task -> task.isPaused);
    }

    @Test
    void aBurstDoesNotPauseTheShortTasksOfAGroupBelowItsShare() {
        List<CpuShares.Task> earlier = start("steady", 0.5, 1);
        run(10);
        earlier.forEach(shares::remove);
        start("burst", 0.5, 8);
        assertThat(start("steady", 0.5, 1)).noneMatch(task -> task.isPaused);
    }
}
