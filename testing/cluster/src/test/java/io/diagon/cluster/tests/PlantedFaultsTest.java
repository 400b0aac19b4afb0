package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.io.Closer;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.RestClient.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.dataformat.cbor.CBORMapper;

/**
 * A request hurts only its sender, also where no limit expects it. Each test has a new sender, who begins in the shared
 * workers. Meanwhile another user searches and writes German texts.
 */
@Tag("full")
class PlantedFaultsTest {
    private static final String PASSWORD = "a password for tests";
    private static final String API = "/_plugins/_security/api/";
    private static final String GERMAN = """
    {"mappings": {"properties": {"text": {"type": "text", "analyzer": "german"}}}}""";

    private static LocalCluster cluster;
    private static RestClient other;
    private static int senders;

    private final String name = "sender" + senders++;
    private final RestClient sender = user(name);
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final CompletableFuture<Void> bystander = CompletableFuture.runAsync(
            () -> {
                while (!isOver.get()) {
                    sendSmallRequests();
                    LockSupport.parkNanos(100_000_000); // the rate of the load
                }
            },
            Thread::startVirtualThread);

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.startLikeTheChart(PlantedFaults.install(directory));
        cluster.rest().put("/_cluster/settings", "{\"persistent\": {\"cluster.request.timeout\": \"30s\"}}");
        other = user("other");
        other.put("/other", GERMAN);
        other.put("/other/_doc/1?refresh=true", "{\"text\": \"Häuser\"}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void nobodyElseWasHurt() {
        isOver.set(true);
        assertThat(cluster.crashedNodes()).isEmpty();
        bystander.join();
        sendSmallRequests();
    }

    /** The texts are new, so no cache has their tokens. */
    private static void sendSmallRequests() {
        other.put("/other/_doc/2", "{\"text\": \"Bäume " + System.nanoTime() + "\"}");
        assertThat(other.get("/other/_search?q=text:haus-" + System.nanoTime()).at("/hits/hits"))
                .hasSize(1);
    }

    private static RestClient user(String name) {
        RestClient admin = cluster.rest();
        admin.put(API + "roles/" + name, """
    {"cluster_permissions": ["indices:*", "cluster:admin/ingest/*", "cluster:admin/opensearch/sql"],
     "index_permissions": [{"index_patterns": ["%s*"], "allowed_actions": ["*"]}]}""".formatted(name));
        admin.put(API + "internalusers/" + name, "{\"password\": \"" + PASSWORD + "\"}");
        admin.put(API + "rolesmapping/" + name, "{\"users\": [\"" + name + "\"]}");
        return admin.as(name, PASSWORD).withTimeout(Duration.ofMinutes(3));
    }

    static List<String> faults() {
        return PlantedFaults.FAULTS;
    }

    /** The same request without the marker succeeds. */
    private static void assertRefused(String fault, Function<String, Response> request) {
        Response harmless = request.apply("harmless");
        assertThat(harmless.status()).as(harmless.text()).isIn(200, 201);
        Response refused = request.apply(PlantedFaults.marker(fault));

        assertThat(refused.status()).as(refused.text()).isIn(400, 429);
    }

    /** No estimate sees the capacity of an emptied text, or the escapes of a result. */
    @Test
    void inTheHeapOfAScript() {
        for (int id = 0; id < 100; id++) {
            sender.put("/" + name + "/_doc/" + id + "?refresh=" + (id == 99), "{}");
        }
        for (String search : List.of("""
    {"aggs": {"m": {"scripted_metric": {"init_script": "state.l = []", "combine_script": "1", "reduce_script": "1",
     "map_script": "def b = new StringBuilder(); b.setLength(8000000); b.setLength(0); state.l.add(b)"}}}}""", """
    {"size": 1, "script_fields": {"f": {"script": {"params": {"c": "\\u0001"}, "source":
     "def s = params.c; for (int i = 0; i < 20; i++) { s += s } def l = new def[30]; \
    for (int i = 0; i < 30; i++) { l[i] = s } l"}}}}""")) {
            assertThat(sender.send("POST", "/" + name + "/_search", search).status())
                    .isIn(400, 429);
        }
    }

    /** Each long script ends a call of the worker. Its large result is dropped, and the small one before it stays. */
    @Test
    void inTheResultsOfUpdates() {
        String source = "def s = '" + "a".repeat(23) + "'; for (int i = 0; i < 13; i++) { s += s } ctx.op = s;";
        String script = "{\"script\": {\"lang\": \"painless\", \"source\": \"%s//\"}}";
        cluster.rest().put("/_scripts/long", script.formatted(source + " ".repeat(65_500 - source.length())));
        sender.put("/" + name, "");
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < 5200; id++) {
            bulk.append("{\"update\": {\"_id\": \"" + id + "\"}}\n")
                    .append("{\"scripted_upsert\": true, \"upsert\": {\"a\": 0}, \"script\": ")
                    .append(id % 2 == 0 ? "\"ctx._source.a = 1\"}\n" : "{\"id\": \"long\"}}\n");
        }

        Response response = sender.send("POST", "/" + name + "/_bulk?filter_path=errors", bulk.toString());
        assertThat(response.status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"master-0", "data-node-0"})
    void inAFormOnThePortOfProbes(String node) {
        try {
            cluster.http(node)
                    .sendAndDiscard(
                            "PUT",
                            "/actuator/health",
                            new byte[140 << 20],
                            "Content-Type",
                            "application/x-www-form-urlencoded");
        } catch (UncheckedIOException _) {
            // The node has answered and closed the connection before the end of the body.
        }
        cluster.http(node).get("/actuator/health/liveness");
    }

    @ParameterizedTest
    @ValueSource(strings = {"master-0", "data-node-0"})
    void inTheLanguagesOfErrorPages(String node) throws IOException {
        URI address = URI.create(cluster.http(node).base());
        for (int i = 0; i < 100; i++) {
            String request = "GET /%zz HTTP/1.0\r\nAccept-Language: zz-ZZ-v" + (10_000 + i) + "-variant".repeat(900);
            try (Socket client = new Socket(address.getHost(), address.getPort())) {
                client.getOutputStream().write((request + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
                assertThat(client.getInputStream().readAllBytes()).asString().contains(" 400 ");
            }
        }
    }

    /** The slow clients send one byte at each poll. This resets the read timeout of their connections. */
    @ParameterizedTest
    @ValueSource(strings = {"master-0", "data-node-0"})
    void inSlowConnectionsToThePortOfProbes(String node) throws IOException {
        URI address = URI.create(cluster.http(node).base());
        try (Closer closer = Closer.create()) {
            List<Socket> slow = new ArrayList<>();
            while (slow.size() < 300) {
                slow.add(closer.register(new Socket(address.getHost(), address.getPort())));
            }
            Socket probe = closer.register(new Socket(address.getHost(), address.getPort()));
            probe.getOutputStream()
                    .write("GET /actuator/health/liveness HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            Poll.until("the probe is answered", () -> {
                slow.removeIf(
                        socket -> catchThrowable(() -> socket.getOutputStream().write('G')) != null);
                return assertDoesNotThrow(() -> probe.getInputStream().available()) > 0;
            });
        }
    }

    /** Both documents repeat a long name: in the fields of a template, and at each level of an object. */
    @Test
    void inTheNamesOfADocument() {
        String fields = IntStream.range(0, 4000)
                .mapToObj("\"p%d\": {\"type\": \"object\"}"::formatted)
                .collect(Collectors.joining(","));
        sender.put("/" + name, """
    {"mappings": {"properties": {"t": {"type": "text", "analyzer": "german"}, "f": {"type": "flat_object"}},
      "dynamic_templates": [{"t": {"match": "€*",
        "mapping": {"type": "object", "properties": {%s}}}}]}}""".formatted(fields));
        for (String document : List.of(
                "{\"€" + "k".repeat(49_000) + "\": {}}",
                "{\"f\": {\"" + "k".repeat(5_000_000) + "\": " + "{\"a\": ".repeat(480) + "null" + "}".repeat(482))) {
            assertThat(sender.send("PUT", "/" + name + "/_doc/1", document).status())
                    .isIn(400, 429);
        }
    }

    /** A block of the script has one document 4,096 times, and so more than 2^32 values. */
    @Test
    void inTheValuesOfABlock() {
        String keys = "{\"k\": " + IntStream.range(0, 4096).boxed().toList();
        sender.put("/" + name, "{\"settings\": {\"refresh_interval\": -1}}");
        sender.put("/" + name + "/_doc/1", keys + ", \"v\": [0, 1]}");
        sender.put("/" + name + "/_doc/2?refresh=true", keys + ", \"v\": [" + "1,".repeat(1 << 20) + "1]}");

        assertThat(sender.send("POST", "/" + name + "/_search?size=0", """
    {"aggs": {"k": {"terms": {"field": "k", "size": 5000},
     "aggs": {"v": {"sum": {"script": "doc['v'].value"}}}}}}""").status())
                .isEqualTo(429);
    }

    /** Updates have the new mapping, and the other writes the old one. The log gets a definition at each change. */
    @Test
    void inTheDefinitionsOfABulk() {
        sender.put(
                "/" + name + "/_doc/0",
                IntStream.range(0, 800)
                        .mapToObj(field -> '"' + new BigInteger(5000, new Random(field)).toString(36) + "\": 1")
                        .collect(Collectors.joining(",", "{", "}")));

        sender.bulk(
                "/" + name + "/_bulk",
                IntStream.range(1, 300).mapToObj("""
    {"update": {"_id": "%d"}}
    {"doc": {"n": 1}, "doc_as_upsert": true}
    {"index": {}}
    {}
    """::formatted).collect(Collectors.joining()));
        sender.ok("DELETE", "/" + name, "");
    }

    /** The sandbox sees none of these. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Collections.nCopies(100, 2000000000).stream().map(BitSet::new).toArray().length",
                "def l = [1]; Collections.nCopies(60, l).forEach(l::addAll); 1",
                "['1e999999999'].stream().map(BigDecimal::new).map(BigDecimal::toBigInteger).toArray().length",
                "["
            })
    void inAScriptOfASearch(String source) {
        sender.put("/" + name + "/_doc/1?refresh=true", "{}");
        String search = "{\"script_fields\": {\"f\": {\"script\": \"%s\"}}}"
                .formatted(source.equals("[") ? "[".repeat(16_000) + 1 + "]".repeat(16_000) : source);

        assertThat(sender.send("POST", "/" + name + "/_search", search).status())
                .isIn(400, 429);
    }

    @ParameterizedTest
    @MethodSource("faults")
    void inATokenFilter(String fault) {
        sender.put("/" + name, GERMAN);
        assertRefused(fault, text -> sender.send("PUT", "/" + name + "/_doc/1", "{\"text\": \"" + text + "\"}"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void inADecoder(String fault) {
        sender.put("/" + name, "");
        assertRefused(fault, text -> {
            try (HttpClient http = client()) {
                HttpResponse<String> response = http.sendAsync(
                                gzipped("/" + name + "/_doc/1", "cbor", cbor(text))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .join();
                return new Response(response.statusCode(), response.body());
            }
        });
    }

    @ParameterizedTest
    @MethodSource("faults")
    void inAFunctionOfSql(String fault) {
        assertRefused(fault, text -> sql("SELECT json_valid('" + text + "')"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void inAnIngestProcessor(String fault) {
        sender.put("/_ingest/pipeline/" + name, "{\"processors\": [{\"trim\": {\"field\": \"text\"}}]}");
        assertRefused(
                fault,
                text -> sender.send("PUT", "/" + name + "/_doc/1?pipeline=" + name, "{\"text\": \"" + text + "\"}"));
    }

    /** Small administration runs on the virtual threads of the front. Their carriers are far fewer than 40. */
    @Test
    void inTheFront() {
        sender.get("/_plugins/_security/authinfo");
        String path = "/" + PlantedFaults.marker(PlantedFaults.LONG_LOOP) + "/_settings";
        List<CompletableFuture<Response>> responses = IntStream.range(0, 40)
                .mapToObj(_ ->
                        CompletableFuture.supplyAsync(() -> sender.send("GET", path, ""), Thread::startVirtualThread))
                .toList();

        Poll.until(
                "more requests run than there are processors",
                () -> cluster.rest()
                                .get("/_tasks?actions=*settings*&group_by=none")
                                .path("tasks")
                                .size()
                        > Runtime.getRuntime().availableProcessors());
        other.get("/other/_mapping");

        assertThat(responses).noneMatch(CompletableFuture::isDone);
        assertThat(responses).map(response -> response.join().status()).isSubsetOf(403, 429);
    }

    /** The sender returns to the shared worker after ten minutes. */
    @Test
    void aSenderEndsWorkersForTenMinutes() {
        long end = System.nanoTime() + Duration.ofSeconds(630).toNanos();
        CompletableFuture<Void> attack = CompletableFuture.runAsync(
                () -> {
                    for (int n = 0; System.nanoTime() - end < 0; n++) {
                        sql("SELECT json_valid('" + PlantedFaults.marker(faults().get(n % faults().size())) + "')");
                        LockSupport.parkNanos(100_000_000);
                    }
                },
                Thread::startVirtualThread);
        int sent = 0;
        int failed = 0;
        for (; !attack.isDone(); sent++) {
            String query = "{\"query\": \"SELECT count(*) FROM other\"}";
            failed += other.send("POST", "/_plugins/_sql", query).status() == 200 ? 0 : 1;
            LockSupport.parkNanos(200_000_000);
        }
        attack.join();
        System.out.printf("%d of %d queries failed%n", failed, sent);

        assertThat(failed).isLessThanOrEqualTo(sent / 100);
    }

    private Response sql(String query) {
        return sender.send("POST", "/_plugins/_sql", "{\"query\": \"" + query + "\"}");
    }

    private static byte[] cbor(String key) {
        return CBORMapper.shared().writeValueAsBytes(Map.of(key, 0));
    }

    private static HttpClient client() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(cluster.admin().tls())
                .build();
    }

    private HttpRequest.Builder gzipped(String path, String format, byte[] body) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpRequest.newBuilder(URI.create(sender.base() + path))
                .header("Authorization", new RestClient.Login(cluster.admin().tls(), name, PASSWORD).header())
                .header("Content-Type", "application/" + format)
                .header("Content-Encoding", "gzip")
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(packed.toByteArray()));
    }

    @Test
    void clientsStartEndlessDecodersAndLeave() {
        cluster.rest().ok("DELETE", API + "rolesmapping/" + name, "");
        sender.get("/_plugins/_security/authinfo");
        other.post("/_plugins/_sql", "{\"query\": \"SELECT 1\"}");
        List<ProcessHandle> workers = cluster.workers("coordinator-0");
        byte[] loop = cbor(PlantedFaults.marker("loop"));
        HttpRequest request = gzipped("/_plugins/_security/authinfo", "cbor", loop)
                .timeout(Duration.ofSeconds(5))
                .build();
        try (HttpClient http = client()) {
            IntStream.range(0, 36)
                    .mapToObj(_ -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                            .handle((_, _) -> true))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        Poll.until(
                "the decoders have ended with their worker",
                () -> !workers.stream().allMatch(ProcessHandle::isAlive));
        other.post("/_plugins/_sql", "{\"query\": \"SELECT 1\"}");
    }

    @Test
    void sqlNestsMillionsOfSpaces() {
        Response response = sql("SELECT " + "abs(".repeat(40) + " ".repeat(15_000_000) + "1" + ")".repeat(40));

        assertThat(response.status()).isIn(200, 400, 429);
    }

    @Test
    void parallelSqlParsesRepeatedTexts() {
        String query = "SELECT json_valid(concat('[', repeat('{},', 300000), '1]'))";
        List<CompletableFuture<Response>> responses = IntStream.range(0, 32)
                .mapToObj(_ -> CompletableFuture.supplyAsync(() -> sql(query), Thread::startVirtualThread))
                .toList();

        assertThat(responses).map(response -> response.join().status()).isSubsetOf(200, 400, 429);
    }

    @Test
    void theSlowLogGetsALargeDocument() {
        sender.put("/" + name, """
    {"settings": {"indexing.slowlog.threshold.index.warn": "0ms", "indexing.slowlog.source": true},
     "mappings": {"dynamic": false}}""");
        sender.put("/" + name + "/_doc/1", "{\"text\":\n\"€" + "a".repeat(20 << 20) + "\"}");

        assertThat(cluster.log("data-node-0")).hasSizeLessThan(1 << 20).contains("aaa...]");
    }

    @Test
    void idleAnalyzersKeepLargeBuffers() {
        double failures = cluster.http("data-node-0").metric("diagon_workers_failures_total");
        for (int i = 0; i < 15; i++) {
            sender.put("/" + name + "-" + i, """
    {"settings": {"max_ngram_diff": 2000000, "analysis": {"analyzer": {"default": {"tokenizer": "grams"}},
       "tokenizer": {"grams": {"type": "ngram", "min_gram": 1, "max_gram": 1000000}}}}}""");
            sender.put("/" + name + "-" + i + "/_doc/1", "{\"text\": \"abc\"}");
        }
        other.put("/other/_doc/3", "{\"text\": \"" + "Bäume ".repeat(500_000) + "\"}");

        assertThat(cluster.http("data-node-0").metric("diagon_workers_failures_total"))
                .isEqualTo(failures);
    }

    /** The analyzers of each index pass their check. Together they exceed the heap of a worker. */
    @Test
    void shardsWithLargeAnalyzersOpenTogether() {
        int known = cluster.log("data-node-0").length();
        for (int i = 0; i < 8; i++) {
            sender.put("/" + name + "-" + i + "?wait_for_active_shards=0", """
    {"settings": {"number_of_replicas": 0, "max_ngram_diff": 9000000, "routing.allocation.enable": "none",
       "analysis": {"analyzer": {"a": {"tokenizer": "grams", "filter": ["german_normalization"]}},
         "tokenizer": {"grams": {"type": "ngram", "min_gram": 1, "max_gram": %d}}}},
     "mappings": {"properties": {"text": {"type": "text", "analyzer": "a"}}}}""".formatted(4_000_000 + i));
        }
        cluster.workers("data-node-0").forEach(ProcessHandle::destroyForcibly); // all openings wait for the next one
        sender.put("/" + name + "-*/_settings", "{\"routing.allocation.enable\": null}");
        cluster.rest().get("/_cluster/health/" + name + "-*?wait_for_status=green&timeout=50s");

        assertThat(cluster.log("data-node-0").substring(known)).doesNotContain("blames []");
    }
}
