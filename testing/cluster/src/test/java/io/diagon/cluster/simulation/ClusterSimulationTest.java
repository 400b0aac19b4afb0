package io.diagon.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Runs many simulated clusters, each with another seed. {@code -Ddiagon.simulation=SEED} runs one and prints its
 * events. {@code -Ddiagon.simulation.runs} sets their number, and {@code -Ddiagon.simulation.fault} their main fault.
 */
class ClusterSimulationTest {
    private static final int RUNS =
            Integer.getInteger("diagon.simulation.runs", Suite.volume(Faults.Kind.values().length, 10_000));
    private static final String FAULT = System.getProperty("diagon.simulation.fault", "");
    /** One of so many runs is repeated, and must be the same again. */
    private static final int REPEAT_EVERY = 23;

    @Test
    void acknowledgedWritesSurviveAllFaultsAndTheClusterRecovers() throws IOException {
        Long one = Long.getLong("diagon.simulation");
        if (one != null) {
            try (SimulationJvm jvm = new SimulationJvm(SimulationJvm.FEW_RUNS, "-Ddiagon.trace=true")) {
                assertThat(jvm.run(one).violation()).isEmpty();
            }
            return;
        }
        int jvms = Math.clamp(RUNS / 1000, 1, Runtime.getRuntime().availableProcessors());
        Map<String, Long> counts = new ConcurrentSkipListMap<>();
        List<String> violations = new CopyOnWriteArrayList<>();
        AtomicInteger next = new AtomicInteger();
        IntStream.range(0, jvms)
                .parallel()
                .forEach(_ -> Unchecked.call(() -> run(next, violations))
                        .forEach((what, count) -> counts.merge(what, count, Long::sum)));
        System.out.println("runs " + RUNS + ", violations " + violations.size() + ", " + counts);
        assertThat(violations).isEmpty();
        assertThat(Faults.Kind.values()).allMatch(kind -> counts.containsKey(kind.name()));
        assertThat(counts.get("acknowledged writes")).isGreaterThan(20L * RUNS);
        assertThat(counts).containsKey("switches");
        assertThat(counts.get("terms")).isGreaterThan(3L * RUNS);
    }

    private static long seed(int run) {
        return FAULT.isEmpty() ? Suite.seed() + run : Faults.Kind.valueOf(FAULT).seed(Suite.seed() + run);
    }

    private static Map<String, Long> run(AtomicInteger next, List<String> violations) throws IOException {
        try (SimulationJvm jvm = RUNS < 500 ? new SimulationJvm(SimulationJvm.FEW_RUNS) : new SimulationJvm()) {
            for (int run; (run = next.getAndIncrement()) < RUNS; ) {
                SimulationJvm.Result result = jvm.run(seed(run));
                if (run % 500 == 499) {
                    System.out.println("runs " + (run + 1) + ", violations " + violations.size());
                }
                boolean differs = run % REPEAT_EVERY == 0
                        && !jvm.run(result.seed()).fingerprint().equals(result.fingerprint());
                if (differs || !result.violation().isEmpty()) {
                    String violation = "-Ddiagon.simulation=" + result.seed() + (differs ? " is not repeatable " : " ")
                            + result.violation();
                    System.out.println(violation);
                    violations.add(violation);
                }
            }
            return jvm.counts();
        }
    }
}
