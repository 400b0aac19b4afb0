package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.FeedReader;
import io.diagon.testing.Poll;
import io.diagon.testing.RandomWrites;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A rebuilt index equals a fresh one with the new definition and the same writes. */
class RebuildTest extends SharedClusterTest {
    private static final List<String> SEARCHES = List.of(
            "{\"query\": {\"match\": {\"text\": \"run\"}}}",
            "{\"query\": {\"match\": {\"text\": \"running w3\"}}}",
            "{\"query\": {\"range\": {\"tag\": {\"gte\": \"2\"}}}}",
            "{\"query\": {\"range\": {\"n\": {\"lt\": \"20\"}}}}",
            "{\"query\": {\"term\": {\"parts.size\": 3}}}",
            """
            {"query": {"nested": {"path": "parts", "ignore_unmapped": true, "query": {"term": {"parts.size": 3}}}}}""");

    private final Random random = new Random(Suite.seed());

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
    }

    private String pick(String... values) {
        return values[random.nextInt(values.length)];
    }

    /** Tombstones outlive the test, so both indices continue the same versions. */
    private String definition(int shards) {
        boolean isNested = random.nextBoolean();
        return """
            {"settings": {"number_of_shards": %d, "history.retention": "1h", "gc_deletes": "1d", "sort.field": %s},
             "mappings": {"properties": {"n": {"type": "%s"}, "tag": {"type": "%s"},
               "text": {"type": "text", "analyzer": "%s"},
               "parts": {"type": "%s", "properties": {"size": {"type": "long"}}}}}}""".formatted(
                        shards,
                        isNested ? "null" : pick("null", "\"n\"", "\"tag\""),
                        pick("long", "double", "keyword"),
                        pick("keyword", "integer"),
                        pick("standard", "english", "whitespace"),
                        isNested ? "nested" : "object");
    }

    private static Map<String, JsonNode> documents(String index) {
        return FeedReader.documentsOf(rest, index).entrySet().stream()
                .collect(Collectors.toMap(each -> each.getKey().substring(index.length()), Map.Entry::getValue));
    }

    private static Map<String, JsonNode> scores(String index, String search) {
        return rest.post("/" + index + "/_search?size=500", search)
                .at("/hits/hits")
                .valueStream()
                .collect(Collectors.toMap(hit -> hit.path("_id").asString(), hit -> hit.path("_score")));
    }

    private static JsonNode status(String index) {
        return rest.get("/" + index + "/_rebuild").at("/rebuilds/0");
    }

    private static void awaitPhase(String index, String phase) {
        Poll.until(
                "the rebuild is " + phase,
                () -> status(index).path("phase").asString().equals(phase));
    }

    private static void assertRefused(String path, String body, String text) {
        RestClient.Response response = rest.send("POST", path, body);
        assertThat(response.text()).contains(text);
        assertThat(response.status()).isEqualTo(400);
    }

    @Test
    void randomChangesUnderWritesEqualAFreshIndex() {
        useDataNodes(2);
        RandomWrites writes = new RandomWrites(Suite.seed(), 400);
        for (int series = 0; series < Suite.volume(1, 67); series++) {
            rest.put("/live", definition(1));
            FeedReader reader = new FeedReader(rest::get, "live", "now", 200).catchUp();
            StringBuilder all = new StringBuilder(writes.bulk(1000));
            rest.bulk("/live/_bulk", all.toString());
            for (int shards : List.of(3, 2, 2)) {
                String definition = definition(shards);
                CompletableFuture<JsonNode> rebuild =
                        CompletableFuture.supplyAsync(() -> rest.post("/live/_rebuild", definition));
                while (!rebuild.isDone()) {
                    String bulk = writes.bulk(5);
                    rest.bulk("/live/_bulk", bulk);
                    all.append(bulk);
                    reader.catchUp();
                }
                assertThat(rebuild.join().at("/rebuilds/0/phase").asString()).isEqualTo("done");
                rest.put("/fresh", definition);
                rest.bulk("/fresh/_bulk", all.toString());
                assertThat(documents("live")).isEqualTo(documents("fresh"));
                assertThat(rest.get("/live/_mapping").path("live"))
                        .isEqualTo(rest.get("/fresh/_mapping").path("fresh"));
                rest.post("/live,fresh/_forcemerge?max_num_segments=1", "");
                rest.post("/live,fresh/_refresh", "");
                for (String search : SEARCHES) {
                    assertThat(scores("live", search)).as(search).isEqualTo(scores("fresh", search));
                }
                rest.ok("DELETE", "/fresh", "");
            }
            reader.assertEqualTo(rest, "live");
            assertThat(reader.changes()).hasSize(all.toString().split("\"_id\"", -1).length - 1);
            rest.ok("DELETE", "/live", "");
        }
    }

    @Test
    void aDocumentThatDoesNotFitBlocksTheSwitchAndIsNamed() {
        rest.put("/shop", """
            {"aliases": {"cheap": {"filter": {"range": {"price": {"lt": "5"}}}}},
             "mappings": {"properties": {"price": {"type": "keyword"}, "unused": {"type": "long"}}}}""");
        rest.put("/shop/_doc/good", "{\"price\": \"10\", \"unused\": 1}");
        rest.put("/shop/_doc/bad", "{\"price\": \"free\"}");
        rest.put("/shop/_doc/gone?version=7&version_type=external", "{}");
        rest.ok("DELETE", "/shop/_doc/gone?version=8&version_type=external", "");
        JsonNode before = rest.get("/shop/_doc/good");
        String body = """
            {"mappings": {"properties": {"price": {"type": "double"}, "unused": null}}, "switch": "manual"}""";

        JsonNode trial = rest.post("/shop/_rebuild?dry_run", body);
        assertThat(trial.at("/mappings/properties/price/type").asString()).isEqualTo("double");
        assertThat(trial.path("rejected").toString()).contains("bad", "price", "free");
        assertThat(trial.path("warnings").toString()).contains("[unused]", "[cheap]");
        assertThat(rest.get("/shop/_rebuild").path("rebuilds")).isEmpty();

        assertRefused("/shop/_rebuild", body, "document [bad]");
        assertRefused("/shop/_rebuild", "{}", "is being rebuilt");
        assertRefused("/shop/_rebuild/_switch?wait_for_completion=true", "", "free");
        assertThat(status("shop").path("phase").asString()).isEqualTo("blocked");
        rest.put("/shop/_mapping", "{\"properties\": {\"later\": {\"type\": \"ip\"}}}");
        rest.put("/shop/_settings", "{\"max_result_window\": 77}");
        Poll.until(
                "the new index answers by numbers",
                () -> rest.get("/shop/_search?rebuilt&q=price:%3E9")
                        .findValuesAsString("_id")
                        .equals(List.of("good")));
        rest.put("/shop/_doc/bad", "{\"price\": \"0\"}");
        awaitPhase("shop", "done");

        assertThat(rest.get("/cheap/_search").findValuesAsString("_id")).containsExactly("bad");
        assertThat(rest.get("/shop").toString()).contains("\"ip\"", "\"77\"");
        assertThat(rest.send("PUT", "/shop/_doc/gone?version=7&version_type=external", "{}")
                        .status())
                .isEqualTo(409);
        String stale = "/shop/_doc/good?if_seq_no=%s&if_primary_term=%s"
                .formatted(before.path("_seq_no"), before.path("_primary_term"));
        assertThat(rest.send("PUT", stale, "{}").status()).isEqualTo(409);
    }

    @Test
    void documentsWithOneIdAndSeveralRoutingsAreNeitherLostNorLeftBehind() {
        rest.put("/shop", "{\"settings\": {\"number_of_shards\": 2, \"number_of_replicas\": 0}}");
        for (int routing = 0; routing < 8; routing++) {
            rest.put("/shop/_doc/twin?routing=" + routing, "{}");
        }
        assertRefused("/shop/_rebuild", "{\"settings\": {\"number_of_shards\": 1}}", "the same id");
        rest.ok("DELETE", "/shop/_rebuild", "");
        assertThat(status("shop").path("failure").asString()).contains("cancelled");

        rest.ok("DELETE", "/shop/_doc/twin?routing=7", "");
        rest.put("/_ingest/pipeline/mark", "{\"processors\": [{\"set\": {\"field\": \"marked\", \"value\": 1}}]}");
        rest.post("/shop/_rebuild", """
                {"settings": {"number_of_shards": 7, "refresh_interval": "50ms"}, "switch": "manual",
                 "pipeline": "mark"}""");
        for (int routing = 0; routing < 8; routing++) {
            rest.put("/shop/_doc/moving?routing=" + routing, "{}");
            String last = Integer.toString(routing);
            Poll.until(
                    "the change is copied or rejected",
                    () -> status("shop").toString().contains("moving")
                            || rest.get("/shop/_search?rebuilt&q=_id:moving")
                                    .findValuesAsString("_routing")
                                    .contains(last));
        }
        rest.ok("DELETE", "/shop/_doc/moving?routing=7&refresh", "");
        List<String> routings = rest.get("/shop/_search").findValuesAsString("_routing");
        rest.post("/shop/_rebuild/_switch?wait_for_completion=false", "");
        awaitPhase("shop", "done");
        assertThat(rest.get("/shop/_search?q=marked:1").findValuesAsString("_routing"))
                .containsExactlyInAnyOrderElementsOf(routings);
        assertThat(rest.get("/shop/_count").path("count").asInt()).isEqualTo(routings.size());
    }

    @Test
    void aDataStreamIsRebuiltIndexByIndex() {
        rest.put("/_index_template/logs", "{\"index_patterns\": [\"logs\"], \"data_stream\": {}}");
        rest.post("/logs/_doc?refresh", "{\"@timestamp\": 1, \"code\": 200}");
        rest.post("/logs/_rollover", "");
        assertRefused(
                "/logs/_rebuild", "{\"mappings\": {\"properties\": {\"@timestamp\": null}}}", "must be of type [date]");
        rest.post("/logs/_doc?refresh", "{\"@timestamp\": 2, \"code\": 500}");
        String tail = rest.post("/logs/_tail", "").path("cursor").asString();
        rest.post("/logs/_doc", "{\"@timestamp\": 3, \"code\": 503}");
        assertThat(rest.post("/logs/_rebuild", "{\"mappings\": {\"properties\": {\"code\": {\"type\": \"keyword\"}}}}")
                        .findValuesAsString("phase"))
                .containsExactly("done", "done");
        rest.post("/logs/_doc?refresh", "{\"@timestamp\": 4, \"code\": \"5xx\"}");
        assertThat(rest.get("/logs/_count?q=code:5*").path("count").asInt()).isEqualTo(3);
        JsonNode ofOldIndex = rest.post("/logs/_tail?since=" + tail, "");
        assertThat(ofOldIndex.findValuesAsString("code")).containsExactly("503");
        assertThat(ofOldIndex.path("has_more").asBoolean()).isTrue();
        assertThat(rest.post("/logs/_tail?since=" + ofOldIndex.path("cursor").asString(), "")
                        .findValuesAsString("code"))
                .containsExactly("5xx");
    }

    @Test
    void aPipelineRunsOnceAndEndsTheCursors() {
        rest.put("/shop/_doc/1", "{\"price\": 1, \"unused\": 1}");
        rest.put("/_ingest/pipeline/cents", """
            {"processors": [{"script": {"source": "ctx.price *= 100; ctx.remove('unused')"}}]}""");
        rest.put("/shop/_settings", "{\"history.retention\": \"1h\"}");
        String cursor = rest.get("/shop/_changes").path("cursor").asString();
        for (int i = 0; i < 2; i++) {
            rest.post(
                    "/shop/_rebuild", "{\"pipeline\": \"cents\", \"mappings\": {\"properties\": {\"unused\": null}}}");
            assertThat(rest.get("/shop/_source/1")).hasToString("{\"price\":100}");
        }
        assertThat(rest.send("GET", "/shop/_changes?since=" + cursor, "").text())
                .contains("has changed its documents");
    }

    @Test
    void aRequestThatCannotSucceedChangesNothing() {
        rest.put("/part", "{\"mappings\": {\"_source\": {\"excludes\": [\"a\"]}}}");
        rest.put("/shop/_doc/1", "{\"a\": 1}");
        assertRefused("/part/_rebuild", "{}", "would lose");
        assertRefused("/shop/_rebuild", "{\"mappings\": {\"properties\": {\"b\": null}}}", "no field to remove");
        assertRefused("/shop/_rebuild", "{\"mappings\": {\"properties\": {\"a.k\": {\"type\": \"ip\"}}}}", "no object");
        assertRefused("/shop/_rebuild", "{\"pipeline\": \"none\"}", "does not exist");
        assertRefused("/shop/_rebuild", "{\"settings\": {\"sort.field\": \"b\"}}", "unknown index sort field");
        assertRefused(
                "/shop/_rebuild",
                "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"text\", \"analyzer\": \"none\"}}}}",
                "none");
        assertRefused("/shop/_rebuild", "{\"settings\": {\"none\": null}}", "unknown setting");
        assertRefused("/shop/_search?rebuilt", "", "needs a running rebuild");
        assertThat(rest.get("/*/_rebuild").path("rebuilds")).isEmpty();
    }
}
