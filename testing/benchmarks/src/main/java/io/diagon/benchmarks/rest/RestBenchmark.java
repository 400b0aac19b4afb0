package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.cluster.ProcessUsage;
import io.diagon.benchmarks.corpus.SyntheticCorpus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Compares the speed of OpenSearch and Diagon over HTTP and prints Markdown tables. Fails if their responses differ. */
public final class RestBenchmark {
    private static final String GETS = "get by id";
    private static final String TEXTS = "texts";

    private final RestOptions options;
    private final Sides<SearchServer> servers;
    private final RestReport report;

    private RestBenchmark(RestOptions options, Sides<SearchServer> servers) {
        this.options = options;
        this.servers = servers;
        this.report = new RestReport(options.secure() ? "no security" : "OpenSearch");
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        RestOptions options = RestOptions.parse(arguments);
        try (SearchServer baseline = options.secure()
                        ? DiagonServer.start(options.nodes())
                        : OpenSearchServer.start(options.nodes(), options.heap());
                SearchServer diagon = startDiagon(options)) {
            new RestBenchmark(options, new Sides<>(baseline, diagon)).run();
        }
    }

    private static SearchServer startDiagon(RestOptions options) throws IOException, InterruptedException {
        if (options.secure()) {
            return DiagonServer.start(options.nodes(), "--secure");
        }
        return options.standalone() ? StandaloneServer.start() : DiagonServer.start(options.nodes());
    }

    private void run() throws IOException, InterruptedException {
        report.line(Machine.description());
        report.line("\n" + options);
        Sides<Indexing.Cost> costs = indexTexts();
        new Indexing(servers, Orders.INDEX)
                .index(options.shards(), Orders.PROPERTIES, indexing -> Orders.forEach(options, indexing::add));
        Map<String, List<String>> classes = Searches.of(options);
        compare(new SearchTurns(servers), classes);
        Throughput throughput = new Throughput(servers);
        Map<String, List<byte[]>> requests = requests(classes);
        throughput.warmUp(requests.values(), Duration.ofSeconds(options.warmUp()));
        for (int connections : options.connections()) {
            report.classes(connections);
            for (Map.Entry<String, List<byte[]>> each : requests.entrySet()) {
                report.throughput(
                        each.getKey(),
                        throughput.measure(Sides.of(_ -> each.getValue()), connections, options.rounds()));
            }
            report.mean();
        }
        Sides<ProcessUsage> usage = servers.map(SearchServer::usage);
        report.indexing(options.documents(), costs, usage);
        if (!options.report().isEmpty()) {
            report.write(Path.of(options.report()));
        }
    }

    private Sides<Indexing.Cost> indexTexts() throws IOException {
        return new Indexing(servers, TEXTS)
                .index(options.shards(), new SyntheticCorpus(options.documents(), options.seed()));
    }

    private Map<String, List<byte[]>> requests(Map<String, List<String>> classes) {
        Map<String, List<byte[]>> requests = new LinkedHashMap<>();
        String login = servers.diagon().endpoint().authorization(); // a cluster without security ignores it
        if (options.wants(GETS)) {
            Random random = new Random(options.seed());
            requests.put(
                    GETS,
                    Stream.generate(() -> Connection.request(
                                    login, "GET", "/" + TEXTS + "/_doc/" + random.nextInt(options.documents()), ""))
                            .limit(1_000)
                            .toList());
        }
        classes.forEach((name, bodies) -> requests.put(
                name,
                bodies.stream()
                        .map(body -> Connection.request(login, "POST", path(name), body))
                        .toList()));
        return requests;
    }

    /** The search of a class. The request cache is off on both sides. */
    private static String path(String name) {
        return "/" + (name.startsWith(Orders.INDEX) ? Orders.INDEX : TEXTS) + "/_search?request_cache=false";
    }

    private void compare(SearchTurns turns, Map<String, List<String>> classes) throws IOException {
        int answers = 0;
        int different = 0;
        for (Map.Entry<String, List<String>> each : classes.entrySet()) {
            AnswerComparison comparison = new AnswerComparison(Searches.tolerance(each.getKey()));
            for (String body : each.getValue()) {
                String difference = turns.difference(path(each.getKey()), body, comparison);
                if (difference != null) {
                    System.err.println(difference);
                    different++;
                }
                answers++;
            }
        }
        if (different > 0) {
            throw new IllegalStateException(different + " of " + answers + " answers differ");
        }
        report.line("\nAll " + answers + " answers are equal.");
    }

    /** Runs searches on both sides and compares the responses. */
    private static final class SearchTurns {
        private static final JsonMapper JSON = JsonMapper.builder().build();

        private final Sides<SearchServer> servers;

        SearchTurns(Sides<SearchServer> servers) {
            this.servers = servers;
        }

        /** Returns the first difference between the responses, or null. */
        @Nullable
        String difference(String path, String body, AnswerComparison comparison) throws IOException {
            Sides<String> answers = servers.map(server -> server.endpoint().send("POST", path, body));
            String difference =
                    comparison.difference(JSON.readTree(answers.baseline()), JSON.readTree(answers.diagon()));
            return difference == null
                    ? null
                    : "%s: %s%n  OpenSearch %s%n  Diagon     %s"
                            .formatted(difference, body, shortened(answers.baseline()), shortened(answers.diagon()));
        }

        private static String shortened(String answer) {
            return answer.length() < 2_000 ? answer : answer.substring(0, 2_000) + "…";
        }
    }
}
