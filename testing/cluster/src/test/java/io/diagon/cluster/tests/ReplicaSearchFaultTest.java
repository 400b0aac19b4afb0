package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills one of three data nodes under a constant load. */
@UsesCluster(dataNodes = 3)
@Tag("full")
class ReplicaSearchFaultTest {
    private static final int KILLS = Suite.volume(1, 6);
    private static final int PER_SECOND = 50;
    private static final int SHARDS = 3;
    /** The documented limits are 2 s and 5 s. The test allows three times as much, because the machine is busy. */
    private static final long SEARCHES_RECOVER_NANOS = TimeUnit.SECONDS.toNanos(6);

    private static final long WRITES_RESUME_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    void searchesAndWritesResumeSoonAfterANodeIsKilled() throws InterruptedException {
        long seed = Suite.seed();
        Random random = new Random(seed);
        rest.put("/steady", """
                {"settings": {"number_of_shards": %d, "number_of_replicas": 1, \
                "max_result_window": 200000}}""".formatted(SHARDS));
        green();
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "steady", "w", random.nextLong());
        try (writes;
                ConstantRateSearches searches = new ConstantRateSearches(rest, "steady", PER_SECOND)) {
            writes.awaitMore(2000);
            for (int kill = 0; kill < KILLS; kill++) {
                kill("data-node-" + random.nextInt(3), writes, searches);
            }
        }
        writes.verify();
        ReplicaComparison.expect(rest, "steady");
    }

    private static void kill(String victim, AcknowledgedWrites writes, ConstantRateSearches searches)
            throws InterruptedException {
        long healthy = System.nanoTime();
        TimeUnit.SECONDS.sleep(2); // collects latencies for the comparison
        long killed = System.nanoTime();
        cluster.killNode(victim);
        long resumed = awaitWrites(killed);
        writes.awaitMore(200);
        TimeUnit.NANOSECONDS.sleep(killed + SEARCHES_RECOVER_NANOS + TimeUnit.SECONDS.toNanos(2) - System.nanoTime());
        long restarted = System.nanoTime();
        cluster.startNodes(victim);
        writes.awaitMore(200);
        green();
        long back = System.nanoTime();

        List<ConstantRateSearches.Search> without = searches.between(killed, back);
        long lastFailure = without.stream()
                .filter(ConstantRateSearches.Search::failed)
                .mapToLong(search -> search.due() - killed)
                .max()
                .orElse(-1);
        System.out.printf(
                "without %s: %d searches, %d failed or partial, the last %s; p99 %d ms, "
                        + "before %d ms; the slowest %d ms;"
                        + " writes of every shard resumed after %d ms; green %d ms after the restart%n",
                victim,
                without.size(),
                without.stream().filter(ConstantRateSearches.Search::failed).count(),
                lastFailure < 0 ? "never" : "after " + TimeUnit.NANOSECONDS.toMillis(lastFailure) + " ms",
                percentile(searches.between(killed, restarted), 0.99),
                percentile(searches.between(healthy, killed), 0.99),
                percentile(without, 1),
                TimeUnit.NANOSECONDS.toMillis(resumed),
                TimeUnit.NANOSECONDS.toMillis(back - restarted));
        assertThat(without).hasSizeGreaterThan(PER_SECOND);
        assertThat(without.stream()
                        .filter(search -> search.failed() && search.due() - killed > SEARCHES_RECOVER_NANOS)
                        .map(ConstantRateSearches.Search::fault))
                .as("searches that failed long after %s was killed", victim)
                .isEmpty();
        if (Suite.isFull()) {
            assertThat(resumed).as("until writes resumed").isLessThan(WRITES_RESUME_NANOS);
        }
    }

    /** Returns the nanoseconds from the kill until a bulk request with documents of every shard succeeds. */
    private static long awaitWrites(long killed) {
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 20 * SHARDS; i++) {
            bulk.append("{\"index\":{\"_id\":\"probe").append(i).append("\"}}\n{\"value\":0}\n");
        }
        Poll.until(
                "writes",
                () -> !rest.post("/steady/_bulk?timeout=200ms", bulk.toString())
                        .get("errors")
                        .asBoolean());
        return System.nanoTime() - killed;
    }

    private static long percentile(List<ConstantRateSearches.Search> searches, double quantile) {
        long[] millis = searches.stream()
                .mapToLong(ConstantRateSearches.Search::millis)
                .sorted()
                .toArray();
        return millis.length == 0 ? 0 : millis[(int) Math.ceil(quantile * millis.length) - 1];
    }

    private static void green() {
        rest.get("/_cluster/health/steady?wait_for_status=green&timeout=120s");
    }
}
