package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.migration.compare.AnswerComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Loads log lines into one shard of each server, one server at a time. Then it compares their searches, and restarts
 * them.
 */
public final class LogsBenchmark {
    private static final int BULK_DOCUMENTS = 2000;
    private static final Duration DASHBOARD_INTERVAL = Duration.ofSeconds(2);

    private static final Duration RESTART_LIMIT = Duration.ofMinutes(5);

    private final int documents;
    private final int queries;
    private final long seed;
    private final List<String> differences = new ArrayList<>();

    private LogsBenchmark(Arguments arguments) {
        documents = arguments.number("docs");
        queries = arguments.number("queries");
        seed = arguments.number("seed");
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogsBenchmark benchmark =
                new LogsBenchmark(Arguments.parse(Map.of("docs", "5000000", "queries", "100", "seed", "1"), arguments));
        System.out.println(Machine.description());
        try (SearchServer baseline = OpenSearchServer.start(1, "2g");
                SearchServer diagon = DiagonServer.start(1)) {
            benchmark.run(new Sides<>(baseline, diagon));
        }
    }

    /** What a load cost, for each document. */
    private record Load(
            double micros, double cpuMicros, double storedBytes, double writtenBytes, double dashboardMillis) {}

    private void run(Sides<SearchServer> servers) throws IOException, InterruptedException {
        Sides<Load> loads = new Sides<>(load(servers.baseline()), load(servers.diagon()));
        System.err.println(loads);
        List<Figure> searches = new ArrayList<>();
        for (LogSearches.Kind kind : LogSearches.KINDS) {
            searches.add(search(servers, kind));
            System.err.println(searches.getLast());
        }
        Tables tables = new Tables("OpenSearch");
        System.out.println(tables.figures(List.of(
                cost("µs of a document", loads.map(Load::micros)),
                cost("µs of CPU of a document, merges included", loads.map(Load::cpuMicros)),
                cost("bytes of a document on the disk", loads.map(Load::storedBytes)),
                cost("bytes written for a document", loads.map(Load::writtenBytes)),
                cost("median ms of a dashboard's search during the load", loads.map(Load::dashboardMillis)),
                cost("MB of the index in memory after a restart", servers.map(LogsBenchmark::readByRestart)))));
        System.out.println(tables.figures(searches));
        System.out.printf(
                "geometric mean %.2f%n",
                Math.exp(searches.stream()
                        .mapToDouble(each -> Math.log(each.ratio()))
                        .average()
                        .orElseThrow()));
        if (!differences.isEmpty()) {
            differences.forEach(System.err::println);
            throw new IllegalStateException("answers differ [" + differences.size() + "]");
        }
    }

    private static Figure cost(String name, Sides<Double> values) {
        return Figure.lessIsBetter(name, values.baseline(), values.diagon());
    }

    private Load load(SearchServer server) throws IOException, InterruptedException {
        Endpoint endpoint = server.endpoint();
        endpoint.send("PUT", "/logs", LogLines.DEFINITION);
        double cpu = server.usage().cpuSeconds();
        long written = io(server, "write_bytes");
        long start = System.nanoTime();
        AtomicLong next = new AtomicLong();
        CompletableFuture<Long> end = CompletableFuture.allOf(
                        Stream.generate(() -> write(endpoint, next)).limit(2).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> System.nanoTime());
        List<Double> dashboard = new ArrayList<>();
        do {
            Thread.sleep(DASHBOARD_INTERVAL); // a dashboard refreshes at a fixed interval
            long asked = System.nanoTime();
            endpoint.send("POST", "/logs/_search", LogSearches.DASHBOARD);
            dashboard.add((System.nanoTime() - asked) / 1e6);
        } while (!end.isDone());
        double micros = (end.join() - start) / 1e3;
        awaitMerges(server);
        JsonNode stats = JsonMapper.shared()
                .readTree(endpoint.send("GET", "/logs/_stats", ""))
                .at("/_all/primaries");
        return new Load(
                micros / documents,
                (server.usage().cpuSeconds() - cpu) * 1e6 / documents,
                stats.at("/store/size_in_bytes").asDouble() / documents,
                (double) (io(server, "write_bytes") - written) / documents,
                median(dashboard));
    }

    private CompletableFuture<Void> write(Endpoint endpoint, AtomicLong next) {
        return CompletableFuture.runAsync(
                () -> {
                    for (long first = next.getAndAdd(BULK_DOCUMENTS);
                            first < documents;
                            first = next.getAndAdd(BULK_DOCUMENTS)) {
                        String bulk = new LogLines(seed).bulk(first, (int) Math.min(BULK_DOCUMENTS, documents - first));
                        String answer = endpoint.send("POST", "/logs/_bulk", bulk);
                        if (!answer.contains("\"errors\":false")) {
                            throw new IllegalStateException(answer.substring(0, Math.min(500, answer.length())));
                        }
                    }
                },
                Thread.ofPlatform()::start);
    }

    private static void awaitMerges(SearchServer server) throws IOException, InterruptedException {
        double before;
        do {
            before = server.usage().cpuSeconds();
            server.endpoint().send("POST", "/logs/_refresh", "");
            server.endpoint().send("POST", "/logs/_flush", "");
            Thread.sleep(Duration.ofSeconds(3)); // the CPU time of this pause shows whether merges still run
        } while (server.usage().cpuSeconds() - before > 0.5);
    }

    /** Sends each search once to each server. The first half of the searches warms them up. */
    private Figure search(Sides<SearchServer> servers, LogSearches.Kind kind) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Sides<List<Double>> micros = Sides.of(_ -> new ArrayList<>());
        AnswerComparison comparison = new AnswerComparison(
                kind.name().equals("cardinality") ? AnswerComparison.APPROXIMATE : AnswerComparison.EXACT);
        try (Connection baseline = new Connection(servers.baseline().endpoint());
                Connection diagon = new Connection(servers.diagon().endpoint())) {
            for (int i = 0; i < queries; i++) {
                String body = new LogSearches(documents).draw(kind, random);
                byte[] request = Connection.request("", "POST", "/logs/_search", body);
                String difference = comparison.difference(
                        timed(baseline, request, micros.baseline()), timed(diagon, request, micros.diagon()));
                if (difference != null) {
                    differences.add(difference + ": " + body);
                }
            }
        }
        return cost(kind.name() + ", median µs", micros.map(all -> median(all.subList(queries / 2, queries))));
    }

    /** Returns the answer without what depends on generated ids, and on the order of equal hits. */
    private static JsonNode timed(Connection connection, byte[] request, List<Double> micros) throws IOException {
        long start = System.nanoTime();
        byte[] bytes = connection.fetch(request);
        micros.add((System.nanoTime() - start) / 1e3);
        JsonNode answer = JsonMapper.shared().readTree(bytes);
        answer.at("/hits/hits").forEach(hit -> ((ObjectNode) hit).retain("sort", "_score"));
        return answer;
    }

    /** The pages of the index that the processes have touched, in MB. */
    private static double readByRestart(SearchServer server) throws IOException {
        server.restart();
        long deadline = System.nanoTime() + RESTART_LIMIT.toNanos();
        while (server.endpoint()
                .sendAsync("GET", "/logs/_count", "")
                .exceptionally(_ -> "")
                .join()
                .isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the index does not answer after the restart");
            }
            LockSupport.parkNanos(DASHBOARD_INTERVAL.toNanos());
        }
        long kilobytes = 0;
        for (long process : server.processes()) {
            boolean isOfIndex = false;
            for (String line : Files.readAllLines(Path.of("/proc/" + process + "/smaps"))) {
                if (line.matches("[0-9a-f]+-.*")) {
                    isOfIndex = line.contains("/indices/");
                } else if (isOfIndex && line.startsWith("Rss:")) {
                    kilobytes += Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        }
        return kilobytes / 1e3;
    }

    private static long io(SearchServer server, String counter) throws IOException {
        long sum = 0;
        for (long process : server.processes()) {
            for (String line : Files.readAllLines(Path.of("/proc/" + process + "/io"))) {
                sum += line.startsWith(counter) ? Long.parseLong(line.replaceAll("\\D", "")) : 0;
            }
        }
        return sum;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
