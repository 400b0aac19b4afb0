package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Arguments;
import java.util.List;
import java.util.Map;

/**
 * Options of {@link RestBenchmark}, such as {@code docs=100000 classes=match}.
 *
 * @param documents indexed before the searches
 * @param nodes data nodes on each side
 * @param standalone whether Diagon runs as a single process
 * @param secure whether to compare Diagon with security to Diagon without, instead of Diagon to OpenSearch
 * @param shards of the index
 * @param seed of documents and searches
 * @param classes prefixes of the classes to run; empty means all
 * @param queries per class
 * @param connections numbers of concurrent connections; one measurement for each
 * @param warmUp seconds of warm-up on each side
 * @param rounds turns of each side per class
 * @param heap of OpenSearch's JVM
 * @param report Markdown file for the tables; empty means none
 */
record RestOptions(
        int documents,
        int nodes,
        boolean standalone,
        boolean secure,
        int shards,
        long seed,
        List<String> classes,
        int queries,
        List<Integer> connections,
        int warmUp,
        int rounds,
        String heap,
        String report) {
    static RestOptions parse(String[] arguments) {
        Arguments given = Arguments.parse(
                Map.ofEntries(
                        Map.entry("docs", "500000"),
                        Map.entry("nodes", "1"),
                        Map.entry("standalone", "false"),
                        Map.entry("secure", "false"),
                        Map.entry("shards", "1"),
                        Map.entry("seed", "42"),
                        Map.entry("classes", ""),
                        Map.entry("queries", "20"),
                        Map.entry("connections", "1,8"),
                        Map.entry("warm-up", "30"),
                        Map.entry("rounds", "3"),
                        Map.entry("heap", "4g"),
                        Map.entry("report", "")),
                arguments);
        return new RestOptions(
                given.number("docs"),
                given.number("nodes"),
                Boolean.parseBoolean(given.text("standalone")),
                Boolean.parseBoolean(given.text("secure")),
                given.number("shards"),
                Long.parseLong(given.text("seed")),
                given.list("classes"),
                given.number("queries"),
                given.list("connections").stream().map(Integer::valueOf).toList(),
                given.number("warm-up"),
                given.number("rounds"),
                given.text("heap"),
                given.text("report"));
    }

    /** Whether to measure this class. */
    boolean wants(String name) {
        return classes.isEmpty() || classes.stream().anyMatch(name::startsWith);
    }
}
