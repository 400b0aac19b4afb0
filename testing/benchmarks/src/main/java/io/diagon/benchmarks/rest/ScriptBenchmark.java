package io.diagon.benchmarks.rest;

import com.dylibso.chicory.wabt.Wat2Wasm;
import io.diagon.benchmarks.Machine;
import io.diagon.migration.compare.AnswerComparison;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures what the code of users costs for each document, over HTTP and beside OpenSearch. Fails if the answers
 * differ.
 */
public final class ScriptBenchmark {
    private static final int DOCUMENTS = 1_000_000;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 3;
    private static final int SEARCHES_PER_ROUND = 10;
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String PREDICATE = """
    (module (memory 1)
      (func (export "matches") (param $count i32) (param $results i32) (param $prices i32) (param $limit f64)
        (loop $next
          (i32.store8 (local.get $results) (f64.gt (f64.mul (f64.load (local.get $prices)) (f64.const 1.19)) \
    (local.get $limit)))
          (local.set $results (i32.add (local.get $results) (i32.const 1)))
          (local.set $prices (i32.add (local.get $prices) (i32.const 8)))
          (br_if $next (local.tee $count (i32.sub (local.get $count) (i32.const 1)))))))""";
    private static final String PIPELINE = """
    {"processors": [{"set": {"field": "origin", "value": "web"}}, {"lowercase": {"field": "level"}},
      {"rename": {"field": "host", "target_field": "server"}},
      {"convert": {"field": "bytes", "type": "long"}}, {"script": {"source": "ctx.large = ctx.bytes > 5000"}}]}""";

    private final Sides<SearchServer> servers;
    private final Random random = new Random(42);

    private ScriptBenchmark(Sides<SearchServer> servers) {
        this.servers = servers;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SearchServer openSearch = OpenSearchServer.start(1, "4g");
                SearchServer diagon = StandaloneServer.start()) {
            System.out.println(Machine.description());
            ScriptBenchmark benchmark = new ScriptBenchmark(new Sides<>(openSearch, diagon));
            benchmark.searches();
            benchmark.bulks();
        }
    }

    private void searches() throws IOException {
        new Indexing(servers, "prices")
                .index(
                        1,
                        "{\"price\": {\"type\": \"double\"}}",
                        indexing -> IntStream.range(0, DOCUMENTS)
                                .forEach(id ->
                                        indexing.add("" + id, "{\"price\": " + random.nextInt(100_000) / 100.0 + "}")));
        servers.diagon().endpoint().send("PUT", "/_udf/expensive", """
    {"wasm": "%s", "function": "matches", "returns": "boolean",
     "parameters": [{"name": "price", "type": "double", "field": "price"},
      {"name": "limit", "type": "double"}]}""".formatted(
                        Base64.getEncoder().encodeToString(Wat2Wasm.parse(PREDICATE))));
        System.out.println("\n| ns per document: time · CPU | OpenSearch, Painless | Diagon |\n|---|---:|---:|");
        String counted = "{\"size\": 0, \"track_total_hits\": true, \"query\": %s}";
        String filter = counted.formatted("""
    {"script": {"script": {"source": "doc['price'].value * 1.19 > params.limit", "params": {"limit": 600}}}}""");
        search("filter, WASM", new Sides<>(filter, counted.formatted("""
    {"udf": {"name": "expensive", "parameters": {"limit": 600}}}""")));
        search("filter, Painless", Sides.of(_ -> filter));
        search("script_score", Sides.of(_ -> """
    {"query": {"script_score": {"query": {"match_all": {}}, \
    "script": {"source": "_score * Math.sqrt(2 + doc['price'].value)"}}}}"""));
        search("sort", Sides.of(_ -> """
    {"sort": {"_script": {"type": "number", "script": "Math.abs(doc['price'].value - 500)"}}}"""));
        search("sum", Sides.of(_ -> """
    {"size": 0, "aggs": {"a": {"sum": {"script": "doc['price'].value * 1.19"}}}}"""));
    }

    /** The sides take turns, also while they warm up. */
    private void search(String name, Sides<String> bodies) throws IOException {
        IntFunction<String> send = side ->
                servers.get(side).endpoint().send("POST", "/prices/_search?request_cache=false", bodies.get(side));
        String difference = new AnswerComparison(AnswerComparison.EXACT)
                .difference(JSON.readTree(send.apply(0)), JSON.readTree(send.apply(1)));
        if (difference != null) {
            throw new IllegalStateException(name + " differs in " + difference);
        }
        double[] nanos = new double[2];
        double[] cpuNanos = new double[2];
        for (int turn = 0; turn < 2 * (WARM_UP_ROUNDS + ROUNDS); turn++) {
            int side = turn % 2;
            double cpu = servers.get(side).usage().cpuSeconds();
            long start = System.nanoTime();
            for (int i = 0; i < SEARCHES_PER_ROUND; i++) {
                var _ = send.apply(side);
            }
            double share = turn < 2 * WARM_UP_ROUNDS ? 0 : 1.0 / ROUNDS / SEARCHES_PER_ROUND / DOCUMENTS;
            nanos[side] += (double) (System.nanoTime() - start) * share;
            cpuNanos[side] += (servers.get(side).usage().cpuSeconds() - cpu) * 1e9 * share;
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f · %.1f | %.1f · %.1f |%n",
                name,
                nanos[0],
                cpuNanos[0],
                nanos[1],
                cpuNanos[1]);
    }

    private void bulks() throws IOException {
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/_ingest/pipeline/five", PIPELINE);
            server.endpoint().send("PUT", "/_template/piped", """
      {"index_patterns": ["piped*"], "settings": {"default_pipeline": "five"}}""");
        }
        System.out.println("\n| documents per second | OpenSearch | Diagon |\n|---|---:|---:|");
        int documents = DOCUMENTS / 5;
        for (String index : List.of("piped-warm-up", "plain-warm-up", "piped", "plain")) {
            Sides<Indexing.Cost> costs = new Indexing(servers, index)
                    .index(
                            1,
                            "{}",
                            indexing -> IntStream.range(0, documents)
                                    .forEach(id -> indexing.add("" + id, """
      {"level": "INFO", "host": "host-%d", "bytes": "%d", \
      "message": "user %d has fetched page %d of the catalogue"}""".formatted(
                                                    id % 50,
                                                    random.nextInt(10_000),
                                                    random.nextInt(100_000),
                                                    random.nextInt(500)))));
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,.0f | %,.0f |%n",
                    index,
                    documents / costs.baseline().seconds(),
                    documents / costs.diagon().seconds());
        }
    }
}
