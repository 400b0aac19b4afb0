package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.benchmarks.rest.Connection;
import io.diagon.benchmarks.rest.LogLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An index of log lines with one shard on each of its nodes. */
record LogIndex(Endpoint server, String name, List<String> nodes, int documents, long seed) {
    static final int BULK_DOCUMENTS = 2000;
    private static final Pattern SCROLL_ID = Pattern.compile("\"_scroll_id\":\"([^\"]+)\"");

    /** One request of a client. Returns false instead, if no work is left. */
    private interface Step {
        boolean run(Connection connection, int number) throws IOException;
    }

    /** Creates an empty index. */
    static LogIndex create(Endpoint server, List<String> nodes, int documents, long seed) {
        LogIndex index = new LogIndex(server, "logs_" + documents + "_" + nodes.size(), nodes, documents, seed);
        JsonNode definition = JsonMapper.shared().readTree(LogLines.DEFINITION);
        definition
                .withObject("settings")
                .put("number_of_shards", nodes.size())
                .put("routing.allocation.total_shards_per_node", 1)
                .put("routing.allocation.include._name", String.join(",", nodes));
        server.send("PUT", "/" + index.name, definition.toString());
        return index;
    }

    /** Indexes all documents and refreshes. */
    void load(int clients) throws IOException, InterruptedException {
        repeat(clients, (connection, number) -> {
            int first = number * BULK_DOCUMENTS;
            if (first >= documents) {
                return false;
            }
            String bulk = new LogLines(seed).bulk(first, Math.min(BULK_DOCUMENTS, documents - first));
            require(post(connection, "/" + name + "/_bulk", bulk), "\"errors\":false");
            return true;
        });
        server.send("POST", "/" + name + "/_refresh", "");
    }

    /** Merges each shard into one segment, so that no merge runs during a measurement. */
    void merge() throws IOException {
        try (Connection connection = new Connection(server)) {
            post(connection, "/" + name + "/_forcemerge?max_num_segments=1", "");
            post(connection, "/" + name + "/_refresh", "");
        }
    }

    void delete() {
        server.send("DELETE", "/" + name, "");
    }

    /** Sends requests in a closed loop, and returns their number. All indices get the same ones in a round. */
    int runTurn(Workload workload, int round, int clients, Duration turn) throws IOException, InterruptedException {
        long start = System.nanoTime();
        return repeat(clients, (connection, number) -> {
            if (number > 0 && System.nanoTime() - start > turn.toNanos()) {
                return false;
            }
            send(connection, workload, (long) round << 32 | number);
            return true;
        });
    }

    /** Sends the request with this number, and returns its response, or the pages of a scroll. */
    List<String> send(Connection connection, Workload workload, long number) throws IOException {
        String body = workload.draw(name, documents, new SplittableRandom(seed << 48 | number));
        return switch (workload.kind()) {
            case HITS, AGGREGATION -> List.of(search(connection, "/" + name + "/_search", body));
            case SCROLL -> scroll(connection, body);
            case SQL -> List.of(post(connection, "/_plugins/_sql", body));
        };
    }

    private List<String> scroll(Connection connection, String body) throws IOException {
        List<String> pages = new ArrayList<>(List.of(search(connection, "/" + name + "/_search?scroll=1m", body)));
        String id = SCROLL_ID
                .matcher(pages.getFirst())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String scroll = "{\"scroll_id\":\"" + id + "\"}";
        while (pages.size() < Workload.SCROLL_PAGES) {
            pages.add(search(connection, "/_search/scroll?scroll=1m", scroll));
        }
        connection.fetch(Connection.request("", "DELETE", "/_search/scroll", scroll));
        return pages;
    }

    private static String search(Connection connection, String path, String body) throws IOException {
        return require(post(connection, path, body), "\"failed\":0");
    }

    private static String require(String response, String text) throws IOException {
        if (!response.contains(text)) {
            throw new IOException("answered " + response.substring(0, Math.min(500, response.length())));
        }
        return response;
    }

    private static String post(Connection connection, String path, String body) throws IOException {
        return new String(connection.fetch(Connection.request("", "POST", path, body)), StandardCharsets.UTF_8);
    }

    /** Returns the number of steps that had work. */
    private int repeat(int clients, Step step) throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Callable<Integer> client = () -> {
            try (Connection connection = new Connection(server)) {
                int steps = 0;
                while (step.run(connection, next.getAndIncrement())) {
                    steps++;
                }
                return steps;
            }
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            int steps = 0;
            for (Future<Integer> each : threads.invokeAll(Collections.nCopies(clients, client))) {
                steps += each.get();
            }
            return steps;
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        }
    }
}
