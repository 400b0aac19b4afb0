package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.benchmarks.rest.OpenSearchServer;
import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * Measures indexing and aggregations a second while each process has the same share of a core, like a machine of its
 * own. Diagon runs first, then OpenSearch.
 */
final class ThroughputTable {
    /** Enough requests wait at each node to fill its share while another process is throttled. */
    private static final int CLIENTS = 12;

    private final ScaleOptions options;
    private final AnswerCheck answers;

    /** Returns the number of its requests or documents. */
    private interface Work {
        int run(LogIndex index) throws IOException, InterruptedException;
    }

    ThroughputTable(ScaleOptions options, AnswerCheck answers) {
        this.options = options;
        this.answers = answers;
        // The coordinator and the clients take one share each.
        double cores = (options.mostNodes() + 2) * options.share();
        if (cores > Runtime.getRuntime().availableProcessors()) {
            throw new IllegalArgumentException("the shares need more cores than this machine has [" + cores + "]");
        }
    }

    void print() throws IOException, InterruptedException {
        System.out.printf("| a second, with %s cores for each process | 1 data node |", options.share());
        options.nodes().stream().skip(1).forEach(count -> System.out.printf(" %d | speed-up |", count));
        System.out.printf("%n|---|%s%n", "---:|".repeat(2 * options.nodes().size() - 1));
        try (LocalCluster cluster = LocalCluster.startForMeasurement(options.mostNodes())) {
            measure(
                    "Diagon",
                    Endpoint.of(cluster),
                    options.nodeNames("data-node-", 0),
                    cluster.processes().values());
        }
        // Its first node holds no shards, so it has a coordinator too.
        try (OpenSearchServer cluster = OpenSearchServer.start(options.mostNodes() + 1, "1g")) {
            measure("OpenSearch", cluster.endpoint(), options.nodeNames("node-", 1), cluster.processes());
        }
    }

    private void measure(String side, Endpoint server, List<String> nodes, Collection<Long> processes)
            throws IOException, InterruptedException {
        try (CpuLimits limits = new CpuLimits()) {
            List<LogIndex> indices = options.createIndices(server, nodes, options.documents());
            List<Workload> workloads = loadAndWarmUp(indices);
            for (long process : processes) {
                limits.limit(process, options.share());
            }
            for (Workload workload : workloads) {
                printRow(
                        side + ": " + workload.name(),
                        indices,
                        index -> index.runTurn(workload, options.rounds(), CLIENTS, options.turn()));
            }
            printRow(
                    side + ": indexed documents",
                    options.createIndices(server, nodes, options.documents() / 4),
                    index -> {
                        index.load(CLIENTS);
                        index.delete(); // its merges would slow the next index
                        return index.documents();
                    });
        }
    }

    /** Runs without limits, because the JIT compilers would use up the shares. Returns the workloads to measure. */
    private List<Workload> loadAndWarmUp(List<LogIndex> indices) throws IOException, InterruptedException {
        for (LogIndex index : indices) {
            index.load(2);
            index.merge();
        }
        List<Workload> workloads = answers.keepEqual(options.workloads(), indices);
        for (int round = 1; round < options.rounds(); round++) {
            for (Workload workload : workloads) {
                for (LogIndex index : indices) {
                    index.runTurn(workload, round, CLIENTS, options.turn());
                }
            }
        }
        return workloads;
    }

    private static void printRow(String name, List<LogIndex> indices, Work work)
            throws IOException, InterruptedException {
        List<Double> rates = new ArrayList<>();
        for (LogIndex index : indices) {
            long start = System.nanoTime();
            rates.add(work.run(index) * 1e9 / (System.nanoTime() - start));
        }
        System.out.printf(Locale.ROOT, "| %s | %,.1f |", name, rates.getFirst());
        rates.stream()
                .skip(1)
                .forEach(rate -> System.out.printf(Locale.ROOT, " %,.1f | %.2f |", rate, rate / rates.getFirst()));
        System.out.println();
    }
}
