package io.diagon.cluster.simulation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.testing.Suite;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation detects every broken rule. That shows that its invariants can fail. */
class BrokenRulesTest {
    private static final int SEEDS = 10_000;

    /** The search for a rare violation begins where it last ended, which saves 2,000 runs. After a change of the simulation it only takes longer. */
    private static final Map<Rule, Integer> FIRST_SEEDS =
            Map.of(Rule.OPEN_ONLY_THE_ASSIGNED_COPY, 1315, Rule.ACCEPT_STARTED_ONLY_IN_ITS_TERM, 744);

    /**
     * The first needs a rare sequence of events: a primary that writes after a loss of power before the master has noticed it. With the second,
     * a single run takes a minute.
     */
    private static final Set<Rule> SLOW = EnumSet.of(Rule.NEW_TERM_AFTER_REOPENING, Rule.NEW_TERM_FOR_A_NEW_PRIMARY);

    @ParameterizedTest
    @EnumSource
    void aBrokenRuleIsFound(Rule broken) {
        assumeTrue(Suite.isFull() || !SLOW.contains(broken), "make test-full looks for it");
        for (long seed = FIRST_SEEDS.getOrDefault(broken, 0); seed < SEEDS; seed++) {
            try {
                new SimulatedCluster(seed, broken, null).run();
            } catch (RuntimeException | AssertionError found) {
                System.out.printf("%s: seed %d: %s%n", broken, seed, found.getMessage());
                return;
            }
        }
        throw new AssertionError("not found [" + broken + "]");
    }
}
