package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.corpus.SyntheticCorpus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures a snapshot and its restore beside OpenSearch, on the same disk and without limits of the rate. Fails if a
 * restored index differs.
 */
public final class SnapshotBenchmark {
    private static final int DOCUMENTS = 1_000_000;
    private static final int SHARDS = 2;
    private static final int ROUNDS = 7;
    private static final String FIRST = "/_snapshot/r/first";

    private SnapshotBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SearchServer openSearch = OpenSearchServer.start(1, "4g");
                SearchServer diagon = StandaloneServer.start()) {
            System.out.println(Machine.description());
            Sides<SearchServer> servers = new Sides<>(openSearch, diagon);
            Sides<Indexing.Cost> costs =
                    new Indexing(servers, "texts").index(SHARDS, new SyntheticCorpus(DOCUMENTS, 42));
            for (SearchServer server : servers) {
                send(
                        server,
                        "PUT",
                        "/_cluster/settings",
                        "{\"persistent\": {\"indices.recovery.max_bytes_per_sec\": \"0\"}}");
                send(server, "PUT", "/_snapshot/r", """
                    {"type": "fs", "settings": {"location": "r", "max_snapshot_bytes_per_sec": "0", \
                    "max_restore_bytes_per_sec": "0"}}""");
            }
            System.out.printf(
                    Locale.ROOT,
                    "%n| ms: snapshot · restore · CPU of both | OpenSearch, %.0f MB | Diagon, "
                            + "%.0f MB |%n|---|---:|---:|%n",
                    costs.baseline().megabytes(),
                    costs.diagon().megabytes());
            for (int round = 1; round <= ROUNDS; round++) {
                print("in turn, round " + round, servers.map(SnapshotBenchmark::round));
            }
            // A virtual machine may return free memory to its host within seconds, and then pays for each new page of
            // the cache. Rounds in a row reuse the pages.
            Sides<List<String>> rows = servers.map(server -> {
                List<String> cells = new ArrayList<>();
                while (cells.size() < ROUNDS) {
                    cells.add(round(server));
                }
                return cells;
            });
            for (int round = 0; round < ROUNDS; round++) {
                print(
                        "in a row, round " + (round + 1),
                        new Sides<>(rows.baseline().get(round), rows.diagon().get(round)));
            }
            print("second snapshot with 1 % more documents", servers.map(SnapshotBenchmark::secondSnapshot));
        }
    }

    private static void print(String name, Sides<String> cells) {
        System.out.println("| " + name + " | " + cells.baseline() + " | " + cells.diagon() + " |");
    }

    private static JsonNode send(SearchServer server, String method, String path, String body) {
        return JsonMapper.shared().readTree(server.endpoint().send(method, path, body));
    }

    private static String round(SearchServer server) throws IOException {
        double cpu = server.usage().cpuSeconds();
        long start = System.nanoTime();
        send(server, "PUT", FIRST + "?wait_for_completion=true", "");
        long saved = System.nanoTime();
        send(
                server,
                "POST",
                FIRST + "/_restore?wait_for_completion=true",
                "{\"rename_pattern\": \".+\", \"rename_replacement\": \"copy\"}");
        long restored = System.nanoTime();
        cpu = server.usage().cpuSeconds() - cpu;
        String search = "/_search?filter_path=aggregations";
        String stats = "{\"size\": 0, \"aggs\": {\"a\": {\"stats\": {\"field\": \"value\"}}}}";
        if (!send(server, "POST", "/copy" + search, stats).equals(send(server, "POST", "/texts" + search, stats))) {
            throw new IllegalStateException("the restored index differs");
        }
        send(server, "DELETE", "/copy", "");
        send(server, "DELETE", FIRST, "");
        return String.format(
                Locale.ROOT, "%.0f · %.0f · %.0f", (saved - start) / 1e6, (restored - saved) / 1e6, cpu * 1e3);
    }

    private static String secondSnapshot(SearchServer server) {
        send(server, "PUT", FIRST + "?wait_for_completion=true", "");
        StringBuilder bulk = new StringBuilder();
        new SyntheticCorpus(DOCUMENTS / 100, 43)
                .forEach(document ->
                        bulk.append("{\"index\": {}}\n").append(document.json()).append('\n'));
        send(server, "POST", "/texts/_bulk", bulk.toString());
        send(server, "PUT", "/_snapshot/r/second?wait_for_completion=true", "");
        return String.format(
                Locale.ROOT,
                "%.1f %% of the first",
                100.0 * written(server, "/_snapshot/r/second") / written(server, FIRST));
    }

    private static long written(SearchServer server, String snapshot) {
        return send(server, "GET", snapshot + "/_status", "")
                .at("/snapshots/0/stats/incremental/size_in_bytes")
                .asLong();
    }
}
