package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.cluster.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The options of {@link ClusterBenchmark}, which the module's README describes.
 *
 * @param nodes the numbers of data nodes, in ascending order and from 1
 * @param share of a core for each process; 0: no limit
 */
record ScaleOptions(
        int documents,
        List<Integer> nodes,
        List<Workload> workloads,
        int rounds,
        Duration turn,
        double share,
        long seed,
        Path plot) {
    static ScaleOptions parse(String... arguments) {
        boolean isLimited = Stream.of(arguments).anyMatch(each -> each.startsWith("share="));
        Arguments given = Arguments.parse(
                Map.of(
                        "docs", isLimited ? "1000000" : "4000000",
                        "nodes", isLimited ? "1,4" : "1,2,4,8",
                        "classes", "",
                        "rounds", "3",
                        "turn", isLimited ? "10000" : "3000",
                        "share", "0",
                        "seed", "1",
                        "plot", "target/scale-out.svg"),
                arguments);
        Pattern classes = Pattern.compile(given.text("classes").replace(',', '|'));
        return new ScaleOptions(
                given.number("docs"),
                Stream.concat(Stream.of(1), given.numbers("nodes").stream())
                        .distinct()
                        .sorted()
                        .toList(),
                Workload.ALL.stream()
                        .filter(each -> classes.matcher(each.name()).find())
                        .filter(each -> !isLimited || each.kind() == Workload.Kind.AGGREGATION)
                        .toList(),
                given.number("rounds"),
                Duration.ofMillis(given.number("turn")),
                Double.parseDouble(given.text("share")),
                given.number("seed"),
                Path.of(given.text("plot")));
    }

    int mostNodes() {
        return nodes.getLast();
    }

    /** The names of all data nodes, which count from {@code first}. */
    List<String> nodeNames(String prefix, int first) {
        return IntStream.range(first, first + mostNodes())
                .mapToObj(number -> prefix + number)
                .toList();
    }

    /** Creates one empty index for each number of nodes. */
    List<LogIndex> createIndices(Endpoint server, List<String> names, int lines) {
        return nodes.stream()
                .map(count -> LogIndex.create(server, names.subList(0, count), lines, seed))
                .toList();
    }
}
