package io.diagon.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs many simulated clusters, each with another seed. {@code -Ddiagon.simulation=SEED} runs one and prints its events. */
class ClusterSimulationTest {
    private static final int SEEDS = Suite.volume(200, 10_000);
    private static final int TRACED = 400;

    @Test
    void acknowledgedWritesSurviveAllFaultsAndTheClusterBecomesGreen() {
        Long one = Long.getLong("diagon.simulation");
        if (one != null) {
            new SimulatedCluster(one, null, System.out::println).run();
            return;
        }
        LongAdder acknowledged = new LongAdder();
        LongAdder terms = new LongAdder();
        Map<String, Integer> faults = new ConcurrentSkipListMap<>();
        LongAdder events = new LongAdder();
        long start = System.nanoTime();
        long first = Suite.seed();
        LongStream.range(first, first + SEEDS).parallel().forEach(seed -> {
            SimulatedCluster cluster = new SimulatedCluster(seed, null, null);
            try {
                cluster.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Ddiagon.simulation=" + seed + "\n" + trace(seed, null), e);
            }
            acknowledged.add(cluster.acknowledged.count());
            terms.add(cluster.terms());
            cluster.faults().forEach((kind, count) -> faults.merge(kind, count, Integer::sum));
            events.add(cluster.time.happened());
        });
        System.out.printf(
                "seeds %d, seconds %.1f, events %d, acknowledged writes %d, terms %d%n",
                SEEDS, (System.nanoTime() - start) / 1e9, events.sum(), acknowledged.sum(), terms.sum());
        System.out.println("faults " + faults);
        System.out.println("violations 0");
        assertThat(faults)
                .hasSizeGreaterThan(12)
                .allSatisfy((kind, count) -> assertThat(count).as(kind).isPositive());
        assertThat(acknowledged.sum()).isGreaterThan(20L * SEEDS);
        assertThat(terms.sum()).isGreaterThan(3L * SEEDS);
    }

    /** In this run, the primary trims its log while a recovering copy is about to join the in-sync set. */
    @Test
    void aCopyBehindTheTrimmedLogBlocksNoWrites() {
        new SimulatedCluster(6711955, null, null).run();
    }

    /** In this run, a primary opens from a manifest, and its replica is promoted before the first write. */
    @Test
    void copiesOfAManifestKeepTheirCommonHistory() {
        new SimulatedCluster(5313, null, null).run();
    }

    /** The last events before the failure. */
    static String trace(long seed, @Nullable Rule broken) {
        Deque<String> last = new ArrayDeque<>();
        try {
            new SimulatedCluster(seed, broken, line -> {
                        last.add(line);
                        if (last.size() > TRACED) {
                            last.remove();
                        }
                    })
                    .run();
        } catch (RuntimeException | AssertionError again) {
            last.add(again.toString());
        }
        return String.join("\n", last);
    }
}
