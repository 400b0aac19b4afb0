package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.dylibso.chicory.wabt.Wat2Wasm;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** WASM functions and scripts on several nodes: beside hostile code, and after failures. */
@TestMethodOrder(OrderAnnotation.class)
@UsesCluster(masters = 3, dataNodes = 2)
class UserCodeTest {
    private static final int DOCUMENTS = 6_000;
    private static final List<String> INDICES = List.of("one", "three");
    /** Computes {@code n / divisor}, rounded down. */
    private static final String QUOTIENT = """
    (loop $next
      (f64.store (local.get 1) (f64.floor (f64.div (f64.load (local.get 2)) (local.get 3))))
      (local.set 1 (i32.add (local.get 1) (i32.const 8)))
      (local.set 2 (i32.add (local.get 2) (i32.const 8)))
      (br_if $next (local.tee 0 (i32.sub (local.get 0) (i32.const 1)))))""";

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < DOCUMENTS; id++) {
            bulk.append("{\"index\": {\"_id\": \"%d\"}}\n{\"id\": %d, \"n\": %s}\n"
                    .formatted(id, id, id % 7 == 0 ? null : id * 37 % 1000));
        }
        for (int id = 0; id < DOCUMENTS; id += 11) {
            bulk.append("{\"delete\": {\"_id\": \"%d\"}}\n".formatted(id));
        }
        for (String index : INDICES) {
            rest.put(
                    "/" + index,
                    "{\"settings\": {\"number_of_shards\": " + (index.equals("one") ? 1 : 3)
                            + ", \"number_of_replicas\": 1}}");
            rest.get("/_cluster/health?wait_for_status=green&timeout=60s");
            rest.bulk("/" + index + "/_bulk?refresh=true", bulk.toString());
        }
        store("quotient", QUOTIENT);
    }

    private static JsonNode store(String name, String body) {
        byte[] module =
                Wat2Wasm.parse("(module (memory 1) (func $f (export \"f\") (param i32 i32 i32 f64) " + body + "))");
        return rest.put("/_udf/" + name, """
    {"wasm": "%s", "function": "f", "returns": "double",
     "parameters": [{"name": "n", "type": "double", "field": "n"}, \
    {"name": "divisor", "type": "double", "default": 300}]}""".formatted(Base64.getEncoder().encodeToString(module)));
    }

    private static JsonNode hits(String index, String query) {
        JsonNode response = rest.search(
                index,
                "{\"size\": 10000, \"sort\": \"id\", \"track_scores\": true, \"_source\": false, \"query\": " + query
                        + "}");
        assertThat(response.at("/_shards/failed").asInt())
                .as("%s", response.get("_shards"))
                .isZero();
        return response.at("/hits/hits");
    }

    /** An {@code expr} query has no scores of its own, so each quotient gets one clause with a boost. */
    private static void assertFunctionEqualsExpr() {

        for (String index : INDICES) {
            assertThat(hits(index, "{\"udf\": {\"name\": \"quotient\"}}"))
                    .hasSizeBetween(3000, 4000)
                    .isEqualTo(hits(index, expr(">", 0, 1)));
            String scores = IntStream.range(0, 4)
                    .mapToObj(value -> expr("==", value, value))
                    .collect(Collectors.joining(",", "{\"bool\": {\"should\": [", "]}}"));
            assertThat(hits(index, "{\"udf\": {\"name\": \"quotient\", \"score\": true}}"))
                    .isEqualTo(hits(index, scores));
        }
    }

    private static String expr(String operator, int value, int score) {
        return """
  {"constant_score": {"boost": %d, "filter": {"expr": {"op": "%s", "right": {"const": %d},
    "left": {"op": "floor", "args": [{"op": "/", "left": {"field": "n"}, \
  "right": {"const": 300}}]}}}}}""".formatted(score, operator, value);
    }

    @Test
    @Order(1)
    void aFunctionFiltersScoresSortsAndComputesFields() {
        assertFunctionEqualsExpr();
        JsonNode first = rest.search("three", """
    {"sort": {"_udf": {"name": "quotient", "parameters": {"divisor": 1}, "order": "desc"}},
     "script_fields": {"q": {"udf": {"name": "quotient", "parameters": {"divisor": 10}}}}}""").at("/hits/hits/0");
        assertThat(first.get("sort") + " " + first.get("fields")).isEqualTo("[999.0] {\"q\":[99.0]}");
        assertThat(rest.post(
                        "/_udf/quotient/_test",
                        "{\"document\": {\"a\": {\"b\": 650}}, \"parameters\": {\"n\": \"a.b\"}}"))
                .hasToString("{\"result\":2.0}");
        rest.put(
                "/_ingest/pipeline/divide",
                "{\"processors\": [{\"udf\": {\"name\": \"quotient\", \"target_field\": \"q\"}}]}");
        assertThat(rest.post("/_ingest/pipeline/divide/_simulate", "{\"docs\": [{\"_source\": {\"n\": 900}}]}")
                        .at("/docs/0/doc/_source"))
                .hasToString("{\"n\":900,\"q\":3.0}");
    }

    @Test
    @Order(2)
    void theNextSearchUsesANewVersionOnAllNodes() {
        for (int version = 1; version <= 6; version++) {
            boolean matches = version % 2 == 0;
            assertThat(store("changing", matches ? QUOTIENT : "").get("version").asInt())
                    .isEqualTo(version);
            assertThat(hits("three", "{\"udf\": {\"name\": \"changing\"}}").size())
                    .isEqualTo(matches ? hits("three", expr(">", 0, 1)).size() : 0);
        }
        rest.ok("DELETE", "/_udf/changing", "");
        assertThat(rest.send("POST", "/one/_search", "{\"query\": {\"udf\": {\"name\": \"changing\"}}}")
                        .status())
                .isEqualTo(404);
    }

    @Test
    @Order(3)
    void manyHostileRequestsAtOnceFailAlone() throws Exception {
        store("spin", "(loop br 0)");
        store("grow", "(loop (drop (memory.grow (i32.const 1))) br 0)");
        store(
                "fill",
                "(drop (memory.grow (i32.const 200))) (loop (memory.fill (i32.const 0) (i32.const 1) "
                        + "(i32.const 13000000)) br 0)");
        store("recurse", "(call $f (local.get 0) (local.get 1) (local.get 2) (local.get 3))");
        List<String> searches = new ArrayList<>();
        Stream.of("spin", "grow", "fill", "recurse")
                .forEach(name -> searches.add("{\"query\": {\"udf\": {\"name\": \"" + name + "\"}}}"));
        Stream.of(
                        "int i = 0; while (i >= 0) { i = 1 } true",
                        "boolean f() { f() } f()",
                        "def s = 'a'; while (s != '') { s += s } true",
                        "'no boolean'")
                .forEach(source -> searches.add("{\"query\": {\"script\": {\"script\": \"" + source + "\"}}}"));
        searches.add("""
    {"aggs": {"a": {"scripted_metric": {"map_script": "state[doc['id'].value] = new long[100000]", \
    "combine_script": "1", "reduce_script": "1"}}}}""");
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<RestClient.Response>> responses = IntStream.range(0, Suite.volume(2 * searches.size(), 100))
                    .mapToObj(i ->
                            clients.submit(() -> rest.send("POST", "/one/_search", searches.get(i % searches.size()))))
                    .toList();
            for (Future<RestClient.Response> response : responses) {
                assertThat(hits("three", "{\"term\": {\"id\": 1}}")).hasSize(1);
                assertThat(response.get().status()).as(response.get().text()).isIn(400, 429);
            }
        }
    }

    @Test
    @Order(4)
    @Tag("full")
    void functionsSurviveAFailoverTheLossOfTheLeaderAndARestart() {
        cluster.killNode(rest.send("GET", "/_cat/master?h=node", "").text().strip());
        cluster.killNode("data-node-0");
        assertFunctionEqualsExpr();
        Poll.until(
                "the replicas are promoted",
                () -> rest.send("GET", "/_cluster/health", "").text().contains("yellow"));
        store("later", QUOTIENT);
        cluster.startNodes("data-node-0");
        rest.get("/_cluster/health?wait_for_status=green&timeout=120s");
        cluster.killNode("data-node-1");
        assertFunctionEqualsExpr();
        assertThat(hits("three", "{\"udf\": {\"name\": \"later\"}}")).isEqualTo(hits("three", expr(">", 0, 1)));
    }
}
