package io.diagon.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.node.SearchStats;
import io.diagon.settings.BackpressureSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SearchBackpressureTest {
    private static final double BUSY = 0.95;

    private final Map<String, String> settings = new HashMap<>(Map.of("search_backpressure.mode", "enforced"));
    private final List<FakeSearch> running = new ArrayList<>();
    private final List<String> cancelled = new ArrayList<>();
    private final SearchBackpressure backpressure =
            new SearchBackpressure(BackpressureSettings.SEARCH_SHARD_TASK, () -> settings, () -> running);
    private long now;

    private final class FakeSearch implements RunningSearch {
        private final long elapsed;
        private final long cpu;
        private final long heap;

        FakeSearch(long elapsed, long cpu, long heap) {
            this.elapsed = elapsed;
            this.cpu = cpu;
            this.heap = heap;
        }

        @Override
        public long elapsedMillis() {
            return elapsed;
        }

        @Override
        public long cpuMillis() {
            return cpu;
        }

        @Override
        public long heapBytes() {
            return heap;
        }

        @Override
        public void cancel(String reason) {
            cancelled.add(reason);
            running.remove(this);
        }
    }

    private void run(int seconds, double cpu, double heap) {
        for (int i = 0; i < seconds; i++) {
            backpressure.run(cpu, heap, now += 1000);
        }
    }

    @Test
    void cancelsExpensiveSearchesOfANodeThatStaysInDuress() {
        running.add(new FakeSearch(1, 1, 1));
        running.add(new FakeSearch(20_000, 16_000, 1));
        running.add(new FakeSearch(31_000, 31_000, 1));
        run(2, BUSY, 0);
        run(1, 0.5, 0);
        run(2, BUSY, 0);
        assertThat(cancelled).isEmpty();

        run(1, BUSY, 0);
        assertThat(cancelled)
                .containsExactly(
                        "cancelled task with reason: cpu usage exceeded [31000ms], elapsed time exceeded [31000ms]",
                        "cancelled task with reason: cpu usage exceeded [16000ms]");
        SearchStats stats = backpressure.stats();
        assertThat(stats.getCancelled()).isEqualTo(2);
        assertThat(stats.getCpuMillis().getCancellations()).isEqualTo(2);
        assertThat(stats.getElapsedMillis().getCancellations()).isEqualTo(1);
    }

    @Test
    void heapCountsOnlyIfItIsInDuressAndUsedBySearches() {
        long heap = Runtime.getRuntime().maxMemory();
        running.add(new FakeSearch(1, 1, heap / 100));
        run(3, BUSY, 0.9);
        assertThat(cancelled).isEmpty();

        running.add(new FakeSearch(1, 1, heap / 10));
        run(3, BUSY, 0.5);
        assertThat(cancelled).isEmpty();
        run(3, 0, 0.9);
        assertThat(cancelled).hasSize(2);
    }

    @Test
    void aSearchLikeTheOthersIsNotExpensive() {
        long heap = Runtime.getRuntime().maxMemory() / 10;
        backpressure.onHeapUsed(heap);
        running.add(new FakeSearch(1, 1, heap));
        run(3, 0, 0.9);
        assertThat(cancelled).isEmpty();
    }

    @Test
    void monitorOnlyAndDisabledCancelNothing() {
        running.add(new FakeSearch(60_000, 60_000, 1));
        for (String mode : List.of("monitor_only", "disabled")) {
            settings.put("search_backpressure.mode", mode);
            run(5, BUSY, 0.9);
        }
        assertThat(cancelled).isEmpty();
    }

    @Test
    void cancellationsAreLimitedByTimeOrByCompletions() {
        settings.put("search_backpressure.search_shard_task.cancellation_burst", "2");
        settings.put("search_backpressure.search_shard_task.cancellation_rate", "0.001");
        settings.put("search_backpressure.search_shard_task.cancellation_ratio", "0.5");
        for (int i = 0; i < 20; i++) {
            running.add(new FakeSearch(60_000, 60_000, 1));
        }
        run(3, BUSY, 0);
        assertThat(cancelled).as("two bursts").hasSize(4);
        assertThat(backpressure.stats().getLimitReached()).isEqualTo(1);

        run(1, BUSY, 0);
        assertThat(cancelled).as("one for the second").hasSize(5);
        backpressure.onCompleted();
        backpressure.onCompleted();
        run(1, BUSY, 0);
        assertThat(cancelled).as("one for the second, one for two completions").hasSize(7);
    }
}
