package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.corpus.SyntheticCorpus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the answers and then the speed of Diagon and OpenSearch over HTTP, and writes a page. Fails afterwards if a
 * class was not comparable.
 */
public final class RestBenchmark {
    private final RestOptions options;
    private final Sides<SearchServer> servers;

    private RestBenchmark(RestOptions options, Sides<SearchServer> servers) {
        this.options = options;
        this.servers = servers;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        RestOptions options = RestOptions.parse(arguments);
        String machine = Machine.description();
        RestResults results;
        try (SearchServer baseline = options.baseline().isEmpty()
                        ? OpenSearchServer.start(options.nodes(), options.heap())
                        : DiagonServer.start(Path.of(options.baseline()), options.nodes());
                SearchServer diagon = startDiagon(options)) {
            results = new RestBenchmark(options, new Sides<>(baseline, diagon)).run();
        }
        String page = new RestPage(options, results).text(machine);
        System.out.println(page);
        Files.createDirectories(
                options.report().toAbsolutePath().resolveSibling(".").normalize());
        Files.writeString(options.report(), page);
        Files.writeString(options.rawFile(), results.raw());
        if (!results.checks().stream().allMatch(AnswerCheck::isComparable)) {
            throw new IllegalStateException("the answers of some classes differ; see " + options.report());
        }
    }

    private static SearchServer startDiagon(RestOptions options) throws IOException, InterruptedException {
        if (options.secure()) {
            return DiagonServer.start(options.nodes(), "--secure");
        }
        return options.standalone() ? StandaloneServer.start() : DiagonServer.start(options.nodes());
    }

    private RestResults run() throws IOException, InterruptedException {
        Indexing orders = new Indexing(servers, Orders.INDEX);
        orders.index(options.shards(), Orders.PROPERTIES, indexing -> Orders.forEach(options, indexing::add));
        Indexing texts = new Indexing(servers, RequestClasses.TEXTS);
        List<Figure> resources = new ArrayList<>(Figure.ofIndexing(
                options.documents(),
                texts.index(options.shards(), new SyntheticCorpus(options.documents(), options.seed()))));
        String login = servers.diagon().endpoint().authorization(); // a cluster without security ignores it
        List<AnswerCheck> checks = compareAnswers(login);
        Map<String, Sides<List<byte[]>>> classes = new LinkedHashMap<>();
        for (AnswerCheck check : checks) {
            if (check.isComparable()) {
                List<byte[]> requests = check.checked().requests().stream()
                        .map(request -> request.bytes(login))
                        .toList();
                classes.put(check.checked().name(), Sides.of(_ -> requests));
            }
        }
        List<ClassResult> measured = new Throughput(servers, options.connections())
                .measure(classes, options.warmUp(), options.rounds(), options.turn());
        // By now, both sides have deleted the segments that the merge replaced.
        resources.add(texts.size());
        resources.add(orders.size());
        return new RestResults(resources, checks, measured);
    }

    private List<AnswerCheck> compareAnswers(String login) throws IOException, InterruptedException {
        List<AnswerCheck> checks = new ArrayList<>();
        try (Clients clients = new Clients(servers, options.connections())) {
            for (RequestClass each : RequestClasses.draw(options)) {
                AnswerCheck check = AnswerCheck.run(clients, each, login);
                System.err.printf(
                        "%s: %d of %d answers differ%n",
                        each.name(), check.differences().size(), each.requests().size());
                check.differences().stream().limit(3).forEach(difference -> System.err.println("  " + difference));
                checks.add(check);
            }
        }
        return checks;
    }
}
