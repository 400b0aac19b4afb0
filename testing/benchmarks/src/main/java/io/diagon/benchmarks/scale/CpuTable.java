package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Measures the CPU time of each process for a request. A few cores cannot show the speed of eight machines, but they
 * show the work of each. The figures leave out the network and the disks.
 */
final class CpuTable {
    private final ScaleOptions options;
    private final AnswerCheck answers;
    private final Endpoint server;
    private final CpuClock coordinator;
    private final List<String> nodes;
    private final List<CpuClock> clocks;
    private final Map<String, List<Cost>> rows = new LinkedHashMap<>();

    /** Milliseconds of CPU for one request. */
    private record Cost(double coordinator, double busiestNode, double allNodes) {
        /** The latency with one core for each process. */
        double latency() {
            return coordinator + busiestNode;
        }
    }

    /** Returns the number of its requests. */
    private interface Work {
        double run(LogIndex index) throws IOException, InterruptedException;
    }

    CpuTable(ScaleOptions options, AnswerCheck answers, LocalCluster cluster) {
        this.options = options;
        this.answers = answers;
        server = Endpoint.of(cluster);
        coordinator = new CpuClock(cluster.pid("coordinator-0"));
        nodes = options.nodeNames("data-node-", 0);
        clocks = nodes.stream().map(node -> new CpuClock(cluster.pid(node))).toList();
    }

    void print() throws IOException, InterruptedException {
        LogIndex warmUp = LogIndex.create(server, nodes, options.documents() / 5, options.seed());
        warmUp.load(1);
        warmUp.delete();
        List<LogIndex> indices = options.createIndices(server, nodes, options.documents());
        measure("bulk of 2,000, with merges", indices, index -> {
            index.load(2);
            index.merge();
            return (double) index.documents() / LogIndex.BULK_DOCUMENTS;
        });
        List<Workload> workloads = answers.keepEqual(options.workloads(), indices);
        for (int round : IntStream.rangeClosed(1, options.rounds()).toArray()) {
            for (Workload workload : workloads) {
                measure(workload.name(), indices, index -> index.runTurn(workload, round, 1, options.turn()));
            }
        }
        System.out.print("| ms of CPU | 1: coordinator + node |");
        options.nodes().stream()
                .skip(1)
                .forEach(count -> System.out.printf(" %d: coordinator + busiest | speed-up |", count));
        System.out.printf(" data nodes for one coordinator |%n|---|%s%n", "---:|".repeat(2 * indices.size()));
        SpeedUpPlot plot = new SpeedUpPlot(options.nodes());
        rows.forEach((name, costs) -> {
            System.out.println(row(name, costs));
            plot.add(name, speedUps(costs));
        });
        plot.write(options.plot());
    }

    /** Replaces the row of an earlier round. */
    private void measure(String name, List<LogIndex> indices, Work work) throws IOException, InterruptedException {
        List<Cost> costs = new ArrayList<>();
        for (LogIndex index : indices) {
            lap(index, 1);
            costs.add(lap(index, work.run(index)));
        }
        rows.put(name, costs);
        System.err.println(row(name, costs));
    }

    private Cost lap(LogIndex index, double requests) throws IOException {
        DoubleSummaryStatistics millis = new DoubleSummaryStatistics();
        for (CpuClock clock : clocks.subList(0, index.nodes().size())) {
            millis.accept(clock.lap() / requests);
        }
        return new Cost(coordinator.lap() / requests, millis.getMax(), millis.getSum());
    }

    private static List<Double> speedUps(List<Cost> costs) {
        return costs.stream()
                .map(cost -> costs.getFirst().latency() / cost.latency())
                .toList();
    }

    private static String row(String name, List<Cost> costs) {
        StringBuilder row = new StringBuilder("| " + name + " |");
        for (int i = 0; i < costs.size(); i++) {
            Cost cost = costs.get(i);
            row.append(String.format(Locale.ROOT, " %,.1f + %,.1f |", cost.coordinator(), cost.busiestNode()));
            if (i > 0) {
                row.append(String.format(Locale.ROOT, " %.2f |", speedUps(costs).get(i)));
            }
        }
        Cost widest = costs.getLast();
        return row + String.format(Locale.ROOT, " %.1f |", widest.allNodes() / widest.coordinator());
    }
}
