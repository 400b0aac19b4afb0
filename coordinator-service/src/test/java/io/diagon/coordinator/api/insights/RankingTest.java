package io.diagon.coordinator.api.insights;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RankingTest {
    private final Ranking<Long> ranking = new Ranking<>(Metric.CPU);

    private void offer(long millis, String group, long cpu) {
        ranking.offer(millis, group, new Measurements(1, 0, cpu, 0), () -> cpu);
    }

    @Test
    void eachWindowKeepsItsMostExpensiveSearchesAndTheHistoryIsBounded() {
        ranking.setLimits(new Ranking.Limits(100, 5, 5, false));
        Random random = new Random(Suite.seed());
        for (long start = 0; start < 20_000; start += 100) {
            List<Long> costs =
                    random.longs(100, 0, 1 + random.nextInt(1000)).boxed().toList();
            for (int i = 0; i < 100; i++) {
                offer(start + i, "", costs.get(i));
            }
            assertThat(ranking.between(start, start + 99))
                    .extracting(Ranking.Entry::query)
                    .isEqualTo(costs.stream()
                            .sorted(Comparator.reverseOrder())
                            .limit(5)
                            .toList());
        }
        assertThat(ranking.recent(19_999)).hasSize(10);
        assertThat(ranking.recent(20_100)).isEmpty();
        assertThat(ranking.between(0, 20_000)).hasSize(505);
    }

    @Test
    void aGroupFallsBehindWhenItsAverageSinks() {
        ranking.setLimits(new Ranking.Limits(100, 1, 2, true));
        offer(1, "a", 10);
        offer(2, "b", 7);
        offer(3, "c", 1);
        offer(4, "a", 2);
        assertThat(ranking.recent(5)).extracting(Ranking.Entry::query).containsExactly(7L);
    }
}
