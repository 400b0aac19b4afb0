package io.diagon.coordinator.core.search.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HedgingTest {
    @Test
    void hedgesNeverExceedTheirShare() {
        long seed = Suite.seed();
        Random random = new Random(seed);
        Hedging.Budget budget = new Hedging.Budget(0.02, 20);
        int requests = 0;
        int hedges = 0;
        for (int step = 0; step < 100_000; step++) {
            if (random.nextInt(3) > 0) {
                requests++;
                budget.deposit();
            } else if (budget.tryWithdraw()) {
                hedges++;
            }
            assertThat(hedges).isLessThanOrEqualTo((int) (0.02 * requests + 1e-9));
        }
        assertThat(hedges).isGreaterThan(1_000);
    }

    @Test
    void savesOnlyALimitedNumberOfTokens() {
        Hedging.Budget budget = new Hedging.Budget(0.5, 3);
        for (int i = 0; i < 100; i++) {
            budget.deposit();
        }
        assertThat(budget.tryWithdraw()).isTrue();
        assertThat(budget.tryWithdraw()).isTrue();
        assertThat(budget.tryWithdraw()).isTrue();
        assertThat(budget.tryWithdraw()).isFalse();
    }
}
