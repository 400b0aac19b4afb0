package io.diagon.benchmarks.cluster;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.Machine;
import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures on three data nodes how much a replica slows indexing, and how much it helps searches while one node pauses
 * repeatedly.
 */
public final class ReplicaBenchmark {
    private static final int NODES = 3;
    private static final int ROUNDS = 3;
    private static final int SEARCHES = 1_000;
    private static final long PAUSE_MILLIS = 200;

    private ReplicaBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Arguments options = Arguments.parse(
                Map.of(
                        "docs", "100000",
                        "shards", "4",
                        "rates", "10,50,100",
                        "warm-up", "60",
                        "seconds", "30",
                        "seed", "42"),
                arguments);
        SyntheticDocuments documents = new SyntheticDocuments(options.number("docs"), options.number("seed"));
        SearchMix mix = new SearchMix(documents, SEARCHES, options.number("seed") + 1L);
        System.out.println(Machine.description());
        try (LocalCluster cluster = LocalCluster.startForMeasurement(NODES)) {
            Endpoint endpoint = Endpoint.of(cluster);
            BulkLoad bulk = new BulkLoad(endpoint, documents);
            bulk.index("warm-up", options.number("shards"), 1);
            endpoint.send("DELETE", "/warm-up", "");
            List<Double> ratios = new ArrayList<>();
            System.out.println("\n| documents/s without replicas | with one | ratio |\n|---|---|---|");
            for (int round = 0; round < ROUNDS; round++) {
                double alone = bulk.index("alone", options.number("shards"), 0);
                endpoint.send("DELETE", "/alone", "");
                double replicated = bulk.index("bench", options.number("shards"), 1);
                ratios.add(replicated / alone);
                System.out.printf("| %.0f | %.0f | %.2f |%n", alone, replicated, replicated / alone);
                if (round < ROUNDS - 1) {
                    endpoint.send("DELETE", "/bench", "");
                }
            }
            ratios.sort(null);
            System.out.printf("%nMedian: %.2f%n%n", ratios.get(ROUNDS / 2));
            mix.check(endpoint);
            searches(options, cluster, new Load(endpoint, mix, options.number("seed") + 2L));
        }
    }

    private static void searches(Arguments options, LocalCluster cluster, Load load)
            throws IOException, InterruptedException {
        long victim = cluster.processes().getOrDefault("data-node-1", -1L);
        load.closed(2, Duration.ofSeconds(options.number("warm-up")));
        Duration time = Duration.ofSeconds(options.number("seconds"));
        System.out.println(
                "| searches/s | nodes | p50 ms | p95 ms | p99 ms | max ms | failed |\n|---|---|---|---|---|---|---|");
        for (int rate : options.numbers("rates")) {
            for (int round = 0; round < ROUNDS; round++) {
                Load.Outcome healthy = load.open(rate, time);
                print(rate, "all well", healthy);
                Pauses pauses = new Pauses(victim);
                try {
                    Load.Outcome paused = load.open(rate, time);
                    print(rate, "one stands still " + PAUSE_MILLIS + " ms a second", paused);
                } finally {
                    pauses.stop();
                }
            }
        }
    }

    private static void print(int rate, String nodes, Load.Outcome outcome) {
        System.out.printf("| %d | %s | %s | %d |%n", rate, nodes, outcome.cells(), outcome.failures());
    }

    /** Pauses a process for a part of every second. */
    private static final class Pauses {
        private final long pid;
        private final Thread thread;
        private volatile boolean over;

        Pauses(long pid) {
            this.pid = pid;
            this.thread = Thread.ofPlatform().name("pauses").start(this::run);
        }

        private void run() {
            try {
                while (!over) {
                    signal("STOP");
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                    signal("CONT");
                    TimeUnit.MILLISECONDS.sleep(1000 - PAUSE_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void signal(String signal) throws InterruptedException {
            try {
                int code = new ProcessBuilder("kill", "-" + signal, Long.toString(pid))
                        .start()
                        .waitFor();
                if (code != 0) {
                    throw new IllegalStateException("kill -" + signal + " " + pid + " failed");
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        void stop() throws InterruptedException {
            over = true;
            thread.join();
        }
    }
}
