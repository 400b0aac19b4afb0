package io.diagon.benchmarks.cluster;

import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures clusters of 1, 2 and 4 data nodes on this machine and prints Markdown tables. Fails if a response is wrong.
 */
public final class ClusterBenchmark {
    private static final int SEARCHES = 1_000;
    private static final int PEAK_CLIENTS = 8;

    private final BenchmarkOptions options;
    private final SyntheticDocuments documents;
    private final SearchMix mix;

    private ClusterBenchmark(BenchmarkOptions options) {
        this.options = options;
        this.documents = new SyntheticDocuments(options.documents(), options.seed());
        this.mix = new SearchMix(documents, SEARCHES, options.seed() + 1);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        BenchmarkOptions options = BenchmarkOptions.of(arguments);
        ClusterBenchmark benchmark = new ClusterBenchmark(options);
        System.out.printf(
                "%s, %d processors, seed %d%n", options, Runtime.getRuntime().availableProcessors(), options.seed());
        if (options.replicas()) {
            ReplicaBenchmark.run(options, benchmark.documents, benchmark.mix);
            return;
        }
        for (int nodes : options.dataNodes()) {
            try (LocalCluster cluster = LocalCluster.startForMeasurement(nodes)) {
                benchmark.measure(nodes, cluster);
            }
        }
    }

    private void measure(int nodes, LocalCluster cluster) throws IOException, InterruptedException {
        Endpoint endpoint = Endpoint.of(cluster);
        BulkLoad bulk = new BulkLoad(endpoint, documents);
        double coldRate = bulk.index("warm-up", options.shards(), 0);
        endpoint.send("DELETE", "/warm-up", "");
        double bulkRate = bulk.index("bench", options.shards(), 0);
        mix.check(endpoint);
        Load load = new Load(endpoint, mix, options.seed() + 2);
        load.closed(2, options.warmUp());
        System.out.printf(
                "%n## %d data nodes, %d documents, %d shards%n%n", nodes, options.documents(), options.shards());
        System.out.printf(
                "Bulk: %.0f documents a second, %.0f just after the start. "
                        + "Load of the machine before the searches: %s%n%n",
                bulkRate, coldRate, loadAverage());
        System.out.println("| searches/s | p50 ms | p95 ms | p99 ms | max ms | failed | coordinator % | merging % |");
        System.out.println("|---|---|---|---|---|---|---|---|");
        Map<String, ProcessUsage> before = usage(cluster);
        long searches = 0;
        for (int rate : options.rates()) {
            searches += row(Integer.toString(rate), endpoint, () -> load.open(rate, options.time()));
        }
        searches += row("peak", endpoint, () -> load.closed(PEAK_CLIENTS, options.time()));
        printUsage(before, usage(cluster), searches);
    }

    private interface Measurement {
        Load.Outcome run() throws InterruptedException;
    }

    private static long row(String name, Endpoint endpoint, Measurement measurement) throws InterruptedException {
        PhaseTimes before = PhaseTimes.read(endpoint);
        Load.Outcome outcome = measurement.run();
        PhaseTimes phases = PhaseTimes.read(endpoint).since(before);
        System.out.printf(
                "| %s | %s | %d | %.1f | %.1f |%n",
                name.equals("peak") ? "peak: %.0f".formatted(outcome.perSecond()) : name,
                outcome.cells(),
                outcome.failures(),
                100 * phases.coordinatorShare(),
                100 * phases.mergeShare());
        return outcome.latencies().getTotalCount();
    }

    private static Map<String, ProcessUsage> usage(LocalCluster cluster) throws IOException {
        Map<String, ProcessUsage> usage = new TreeMap<>();
        for (Map.Entry<String, Long> process : cluster.processes().entrySet()) {
            usage.put(process.getKey(), ProcessUsage.of(process.getValue()));
        }
        return usage;
    }

    private static void printUsage(Map<String, ProcessUsage> before, Map<String, ProcessUsage> after, long searches) {
        System.out.printf("%n| process | resident MB | CPU seconds a thousand searches |%n|---|---|---|%n");
        List<String> lines = new ArrayList<>();
        after.forEach((name, usage) -> {
            double cpu = usage.cpuSeconds()
                    - before.getOrDefault(name, ProcessUsage.NONE).cpuSeconds();
            lines.add("| %s | %d | %.2f |".formatted(name, usage.residentMegabytes(), cpu * 1_000 / searches));
        });
        lines.forEach(System.out::println);
    }

    private static String loadAverage() throws IOException {
        return Files.readString(Path.of("/proc/loadavg")).substring(0, 4);
    }

    /**
     * Seconds that a coordinator has spent on searches since its start, from its own metrics.
     *
     * @param rest from the arrival of a request until its response is written
     * @param query waiting for the query phase
     * @param fetch waiting for the fetch phase
     * @param reduce merging the results of the shards
     */
    private record PhaseTimes(double rest, double query, double fetch, double reduce) {
        static PhaseTimes read(Endpoint endpoint) {
            String metrics = endpoint.send("GET", "/actuator/prometheus", "");
            return new PhaseTimes(
                    value(metrics, "diagon_rest_seconds_sum\\{api=\"search\",.*status=\"2xx\"}"),
                    value(metrics, "diagon_search_phase_seconds_sum\\{.*phase=\"query\"}"),
                    value(metrics, "diagon_search_phase_seconds_sum\\{.*phase=\"fetch\"}"),
                    value(metrics, "diagon_search_phase_seconds_sum\\{.*phase=\"reduce\"}"));
        }

        PhaseTimes since(PhaseTimes earlier) {
            return new PhaseTimes(
                    rest - earlier.rest, query - earlier.query, fetch - earlier.fetch, reduce - earlier.reduce);
        }

        /** The share of merging in the time of a search, 0 to 1. */
        double mergeShare() {
            return reduce / rest;
        }

        /** The share of a search's time in which the coordinator does not wait for data nodes, 0 to 1. */
        double coordinatorShare() {
            return (rest - query - fetch) / rest;
        }

        private static double value(String metrics, String name) {
            Matcher matcher =
                    Pattern.compile("^" + name + " (\\S+)$", Pattern.MULTILINE).matcher(metrics);
            if (!matcher.find()) {
                throw new IllegalStateException("the coordinator has no metric " + name);
            }
            return Double.parseDouble(matcher.group(1));
        }
    }
}
