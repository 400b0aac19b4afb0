package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Arguments;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Options of {@link RestBenchmark}, such as {@code docs=100000 classes=match}.
 *
 * @param command repeats this run
 * @param documents indexed before the searches
 * @param nodes data nodes on each side
 * @param standalone whether Diagon runs as a single process
 * @param secure whether Diagon runs with security
 * @param baseline the directory of a built checkout of Diagon that replaces OpenSearch; empty means OpenSearch
 * @param shards of each index
 * @param seed of documents and searches
 * @param classes prefixes of the classes to run; empty means all
 * @param queries different requests per class
 * @param connections number of concurrent connections
 * @param warmUp rounds before the measured ones
 * @param rounds measured turns of each side per class
 * @param turn time that a side gets for a class in a round
 * @param heap of OpenSearch's JVM
 * @param report Markdown file for the page
 */
record RestOptions(
        String command,
        int documents,
        int nodes,
        boolean standalone,
        boolean secure,
        String baseline,
        int shards,
        long seed,
        List<String> classes,
        int queries,
        int connections,
        int warmUp,
        int rounds,
        Duration turn,
        String heap,
        Path report) {
    static RestOptions parse(String... arguments) {
        // Only a run without options replaces the published page.
        boolean isStandard = arguments.length == 0;
        Arguments given = Arguments.parse(
                Map.ofEntries(
                        Map.entry("docs", "200000"),
                        Map.entry("nodes", "1"),
                        Map.entry("standalone", "false"),
                        Map.entry("secure", "false"),
                        Map.entry("baseline", ""),
                        Map.entry("shards", "1"),
                        Map.entry("seed", "42"),
                        Map.entry("classes", ""),
                        Map.entry("queries", "2000"),
                        Map.entry("connections", "8"),
                        Map.entry("warm-up", "1"),
                        Map.entry("rounds", "4"),
                        Map.entry("turn", "500"),
                        Map.entry("heap", "4g"),
                        Map.entry("report", isStandard ? "docs/reference/benchmarks.md" : "target/bench-rest.md")),
                arguments);
        RestOptions options = new RestOptions(
                "make bench-rest" + (isStandard ? "" : " BENCH=\"" + String.join(" ", arguments) + '"'),
                given.number("docs"),
                given.number("nodes"),
                Boolean.parseBoolean(given.text("standalone")),
                Boolean.parseBoolean(given.text("secure")),
                given.text("baseline"),
                given.number("shards"),
                Long.parseLong(given.text("seed")),
                given.list("classes"),
                given.number("queries"),
                given.number("connections"),
                given.number("warm-up"),
                given.number("rounds"),
                Duration.ofMillis(given.number("turn")),
                given.text("heap"),
                Path.of(given.text("report")));
        if (options.standalone() && (options.secure() || options.nodes() != 1)) {
            throw new IllegalArgumentException("standalone=true has one data node and no security");
        }
        return options;
    }

    /** Whether to measure this class. */
    boolean wants(String name) {
        return classes.isEmpty() || classes.stream().anyMatch(name::startsWith);
    }

    /** The file beside the report with the figures of each turn. */
    Path rawFile() {
        return Path.of(report.toString().replaceFirst("\\.md$", "") + ".tsv");
    }

    String baselineName() {
        return baseline.isEmpty() ? "OpenSearch" : "Baseline";
    }

    /** Describes what runs on each side. */
    String sides() {
        String diagon = standalone
                ? "in one process"
                : "with master, coordinator and data node as separate processes, as `bin/local-cluster` starts them";
        String other = baseline.isEmpty()
                ? "OpenSearch 3.8.0 has all roles in each node, and a heap of " + heap
                : "The baseline is the cluster of the checkout `" + baseline + "`, without security";
        return "Diagon runs %s%s.\n  %s. Data nodes on each side: %d."
                .formatted(diagon, secure ? ", with TLS and logins" : "", other, nodes);
    }
}
