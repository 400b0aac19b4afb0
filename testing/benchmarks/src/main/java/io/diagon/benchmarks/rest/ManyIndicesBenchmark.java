package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates up to 10,000 indices of one document on one data node, searches all of them and restarts that node.
 * OpenSearch runs afterwards.
 */
public final class ManyIndicesBenchmark {
    private static final int INDICES = 10_000;

    /** The figures of a row are medians of this many requests. */
    private static final int SAMPLE = 100;

    /** A server gets no more indices after this time. */
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private final SearchServer server;

    private ManyIndicesBenchmark(SearchServer server) throws IOException, InterruptedException {
        server.endpoint()
                .send(
                        "PUT",
                        "/_cluster/settings",
                        "{\"persistent\": {\"cluster.max_shards_per_node\": " + INDICES + "}}");
        this.server = server;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.out.println(Machine.description());
        try (SearchServer diagon = DiagonServer.start(1)) {
            new ManyIndicesBenchmark(diagon).run("Diagon");
        }
        try (SearchServer openSearch = OpenSearchServer.start(1, "2g")) {
            new ManyIndicesBenchmark(openSearch).run("OpenSearch");
        }
    }

    private void run(String name) throws IOException, InterruptedException {
        System.out.println(
                "\n| " + name + ": indices | create, ms | search over all, ms | resident MB |\n|---:|---:|---:|---:|");
        long end = System.nanoTime() + LIMIT.toNanos();
        int count = 0;
        for (boolean isLast = false; !isLast; ) {
            double create = medianMillis(IntStream.range(count, count + SAMPLE).mapToLong(this::create));
            count += SAMPLE;
            isLast = count == INDICES || System.nanoTime() - end > 0;
            if (isLast || count == SAMPLE || count == 1000) {
                int expected = count;
                server.endpoint().send("POST", "/_refresh", "");
                System.out.printf(
                        Locale.ROOT,
                        "| %,d | %.0f | %.0f | %,d |%n",
                        count,
                        create,
                        medianMillis(LongStream.generate(() -> search(expected)).limit(SAMPLE)),
                        server.usage().residentMegabytes());
            }
        }
        long stopped = server.restart();
        while (!isGreen()) {
            if (System.nanoTime() - stopped > LIMIT.toNanos()) {
                throw new IOException("the cluster is not green after the restart");
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
        System.out.printf(
                Locale.ROOT, "%nGreen %.0f s after the start of the process.%n", (System.nanoTime() - stopped) / 1e9);
        search(count);
    }

    private static double medianMillis(LongStream nanos) {
        long[] sorted = nanos.sorted().toArray();
        return sorted[sorted.length / 2] / 1e6;
    }

    /** Returns the nanoseconds of the creation, without the document. */
    private long create(int number) {
        long start = System.nanoTime();
        server.endpoint()
                .send(
                        "PUT",
                        "/index-" + number,
                        "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {\"properties\": {\"text\": "
                                + "{\"type\": \"text\"}}}}");
        long nanos = System.nanoTime() - start;
        server.endpoint().send("PUT", "/index-" + number + "/_doc/1", "{\"text\": \"document " + number + "\"}");
        return nanos;
    }

    private long search(int expected) {
        long start = System.nanoTime();
        String response = server.endpoint()
                .send("POST", "/index-*/_search", "{\"query\": {\"match\": {\"text\": \"document\"}}}");
        long nanos = System.nanoTime() - start;
        if (JsonMapper.shared().readTree(response).at("/hits/total/value").asInt() != expected) {
            throw new IllegalStateException("the search has not found every document: " + response);
        }
        return nanos;
    }

    /** A master may still list the shards as started, so each is searched too. */
    private boolean isGreen() {
        try {
            return server.endpoint()
                                    .exchange("GET", "/_cluster/health?wait_for_status=green&timeout=1s", "")
                                    .statusCode()
                            == 200
                    && server.endpoint()
                                    .exchange("GET", "/_search?size=0&allow_partial_search_results=false", "")
                                    .statusCode()
                            == 200;
        } catch (CompletionException notYet) {
            return false;
        }
    }
}
