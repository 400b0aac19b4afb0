package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.coordinator.core.admin.WorkloadStats;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.worker.Supervisor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A client cannot tell which process of a coordinator answers. */
class WorkerRequestsTest extends SecureClusterTest {
    private static final Supervisor WORKERS = cluster.coordinator().getBean(Supervisor.class);
    private static final String TEXT = "x".repeat(100_000);

    @BeforeAll
    static void fill() {
        ADMIN.ok("PUT", "/pages", "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {\"dynamic\": false}}");
        ADMIN.ok("POST", "/pages/_bulk?refresh", bulk(30));
    }

    private static String bulk(int documents) {
        return ("{\"index\": {}}\n{\"a\": \"" + TEXT + "\"}\n").repeat(documents);
    }

    @Test
    void onlyASearchWithLargeResponsesNeedsTheWorker() {
        endWorkers();

        ADMIN.ok("POST", "/small/_bulk?refresh", bulk(1));
        ADMIN.ok("PUT", "/small/_settings", "{\"number_of_replicas\": 0}");
        ADMIN.ok("GET", "/_cat/indices?format=json", "");
        ADMIN.ok("GET", "/_nodes/stats", "");
        assertThat(ADMIN.ok("GET", "/pages/_search?size=2", "").at("/hits/hits"))
                .hasSize(2);
        assertThat(WORKERS.workers()).isEmpty();

        assertThat(ADMIN.ok("POST", "/pages/_msearch", "{}\n{\"size\": 30}\n".repeat(5))
                        .findValuesAsString("a"))
                .hasSize(150)
                .containsOnly(TEXT);
        assertThat(WORKERS.workers()).hasSize(1);
    }

    @Test
    void aSmallSearchWithAHugeResponseMoves() {
        String search = """
            {"size": 0, "aggs": {"a": {"aggs": {"%s": {"sum": {"field": "n"}}},
              "histogram": {"field": "n", "interval": 1, "extended_bounds": {"min": 1, "max": 1000}}}}}
            """.formatted("n".repeat(5000));

        assertThat(inWorker("plain", "POST", "/pages/_search", search).at("/aggregations/a/buckets"))
                .hasSize(1000);
        assertThat(inWorker("filtered", "POST", "/pages/_search?filter_path=took", search))
                .hasSize(1);
    }

    @Test
    void aSmallBulkWithALongRoutingOfItsAliasMoves() {
        ADMIN.ok("PUT", "/euros", "{\"aliases\": {\"route\": {\"routing\": \"%s\"}}}".formatted("€".repeat(1024)));

        inWorker("router", "POST", "/route/_bulk?filter_path=errors", "{\"index\":{}}\n{}\n".repeat(3000));
    }

    @Test
    void aLargeResultOfATaskMoves() {
        String missing = "m".repeat(1_500_000);
        String lookup = """
            {"query": {"terms": {"a": {"index": "%s", "id": "1", "path": "a"}}}}""".formatted(missing);
        String task = "/_tasks/"
                + ADMIN.ok("POST", "/pages/_delete_by_query?wait_for_completion=false", lookup)
                        .get("task")
                        .asString();
        ADMIN.ok("GET", task + "?wait_for_completion", "");

        assertThat(inWorker("watcher", "GET", task, "")
                        .at("/error/index")
                        .asString()
                        .length())
                .isEqualTo(missing.length());
    }

    @Test
    void aSearchWithAnotherBoostForEachIndexMoves() {
        IntStream.range(0, 9).forEach(i -> ADMIN.ok("PUT", "/boosted" + i, ""));
        String boosts = IntStream.range(0, 9)
                .mapToObj("{\"boosted%d\": 1%<d}"::formatted)
                .collect(Collectors.joining(","));

        inWorker("boosts", "POST", "/boosted*/_search", "{\"indices_boost\": [" + boosts + "]}");
        ADMIN.ok("DELETE", "/boosted*", "");
    }

    @Test
    void manyEmptyBucketsMove() {
        String search = """
            {}
            {"size": 0, "aggs": {"a": {"aggs": {%s}, \
            "histogram": {"field": "n", "interval": 1, "extended_bounds": {"min": 1, "max": %d}}}}}
            """;
        String hits = "\"h\": {\"top_hits\": {\"_source\": [" + "1,".repeat(5000) + "1]}}";

        inWorker(
                "empty",
                "POST",
                "/pages/_msearch?filter_path=took",
                search.formatted("", 30_000).repeat(3));
        inWorker("defined", "POST", "/pages/_msearch?filter_path=took", search.formatted(hits, 200));
    }

    @Test
    void manySearchesOfOneRequestMove() {
        assertThat(inWorker("many", "POST", "/none*/_msearch", "{}\n{}\n".repeat(2000))
                        .get("responses"))
                .hasSize(2000);
    }

    @Test
    void aSmallBodyWithManyPartsMoves() {
        String ids = "{\"query\": {\"ids\": {\"values\": [" + "\"an-id-of-20-letters\",".repeat(1000) + "\"1\"]}}}";

        inWorker("parts", "POST", "/pages/_search", ids);
    }

    @Test
    void aSmallSearchOfALargeAliasMoves() {
        ADMIN.ok("PUT", "/routed/_doc/1", "{}");
        ADMIN.ok("PUT", "/routed/_alias/routes", "{\"search_routing\": \"" + "a,".repeat(150_000) + "a\"}");

        inWorker("routing", "GET", "/routes/_search", "");
        ADMIN.ok("DELETE", "/routed", "");
    }

    @Test
    void aSmallRequestWithManyLongErrorsMoves() {
        ADMIN.ok("PUT", "/quoted", "{\"settings\": {\"search.default_pipeline\": \"" + TEXT + "\"}}");

        inWorker("errors", "POST", "/quoted/_msearch?filter_path=took", "{}\n{}\n".repeat(50));
        ADMIN.ok("DELETE", "/quoted", "");
    }

    @Test
    void namesThatOtherPartsRepeatAreShort() {
        String name = "a".repeat(2000);

        assertThat(new RestClient(URL, LOGIN)
                        .send("GET", "/pages/_search", "", "securitytenant", name)
                        .text())
                .contains("a tenant has more than");
        assertThat(ADMIN.send("PUT", "/pages/_settings", "{\"" + name + "\": {\"b\": 1}}")
                        .body())
                .contains("the name of a setting has more than");
        assertThat(ADMIN.send("PUT", "/pages/_alias/long", "{\"index_routing\": \"" + name + "\"}")
                        .body())
                .contains("the index routing of an alias has more than");
    }

    @Test
    void administrationMovesWhileTheStateIsLarge() {
        ADMIN.ok("PUT", "/wide", "{\"mappings\": {\"_meta\": {\"a\": \"" + TEXT.repeat(3) + "\"}}}");

        inWorker("owner", "DELETE", "/wide", "");
    }

    @Test
    void aLongDefinitionMoves() {
        inWorker("author", "PUT", "/_component_template/long", """
            {"template": {}, "_meta": {"a": "%s"}}""".formatted("x".repeat(10_000)));

        ADMIN.ok("DELETE", "/_component_template/long", "");
    }

    @Test
    void aPolicyTakesItsStepsInTheWorker() {
        ADMIN.ok("PUT", "/expired", "");
        endWorkers();
        ADMIN.ok("PUT", "/_cluster/settings", """
            {"transient": {"plugins.index_state_management.job_interval": "1s"}}""");
        ADMIN.ok("PUT", "/_plugins/_ism/policies/drop", """
            {"policy": {"default_state": "s", "states": [{"name": "s", "actions": [{"delete": {}}]}]}}""");
        ADMIN.ok("POST", "/_plugins/_ism/add/expired", "{\"policy_id\": \"drop\"}");

        Poll.until("the index is deleted", () -> ADMIN.status("HEAD", "/expired", "") == 404);

        assertThat(WORKERS.workers()).hasSize(1);
        ADMIN.ok("DELETE", "/_plugins/_ism/policies/drop", "");
        ADMIN.ok("PUT", "/_cluster/settings", """
            {"transient": {"plugins.index_state_management.job_interval": null}}""");
    }

    private static void endWorkers() {
        WORKERS.workers().forEach(worker -> ProcessHandle.of(worker.pid()).ifPresent(ProcessHandle::destroyForcibly));
        Poll.until("the worker has ended", () -> WORKERS.workers().isEmpty());
    }

    /** Of a coordinator, only the worker counts the CPU time of users. */
    private static JsonNode inWorker(String name, String method, String path, String body) {
        JsonNode response = user(name, """
            {"cluster_permissions": ["*"],
              "index_permissions": [{"index_patterns": ["*"], "allowed_actions": ["*"]}]}""").ok(method, path, body);
        Poll.until(
                "the worker has answered",
                () -> cluster.coordinator().getBean(WorkloadStats.class).own().stream()
                        .anyMatch(usage -> usage.getUser().endsWith(name) && usage.getCpuNanos() > 0));
        return response;
    }

    @Test
    void aBulkThatMovesToTheWorkerWritesEachDocumentOnce() {
        ADMIN.ok("PUT", "/_ingest/pipeline/mark", "{\"processors\": [{\"set\": {\"field\": \"b\", \"value\": 1}}]}");
        String first = "{\"index\": {}}\n{}\n";
        ADMIN.ok("POST", "/once/_bulk", first + "{\"index\": {\"pipeline\": \"mark\"}}\n{}\n");
        ADMIN.ok("POST", "/once/_bulk?refresh", first + """
            {"update": {"_id": "1", "_source": true}}
            {"doc": {"b": 1}, "doc_as_upsert": true}
            """);

        assertThat(ADMIN.ok("GET", "/once/_count", "").path("count").asInt()).isEqualTo(4);
        assertThat(ADMIN.ok("GET", "/once/_count?q=b:1", "").path("count").asInt())
                .isEqualTo(2);
    }

    @Test
    void theWorkerSeesAChangedRoleAtOnce() {
        String role =
                "{\"cluster_permissions\": [\"indices:*\"], \"index_permissions\": [{\"index_patterns\": [\"%s\"], "
                        + "\"allowed_actions\": [\"read\"]}]}";
        Client reader = user("reader", role.formatted("pages"));
        for (int round = 0; round < 6; round++) {
            ADMIN.ok("PUT", API + "roles/reader", role.formatted(round % 2 == 0 ? "none" : "pages"));

            assertThat(reader.send("GET", "/pag*/_count?format=yaml", "").body())
                    .contains("count: " + round % 2 * 30);
        }
    }

    @Test
    void theAuditLogNamesAllIndicesOfAChangeInTheWorker() {
        IntStream.range(10, 35).forEach(i -> ADMIN.ok("PUT", "/audited" + i + "?wait_for_active_shards=0", ""));

        inWorker("remover", "DELETE", "/audited*,-" + "x*,-".repeat(600) + "y*", "");

        Poll.until(
                "the audit log has the last index",
                () -> Repository.read(directory.resolve("audit.json")).contains("\"audited33\",\"audited34\"]"));
    }

    @Test
    void theAuditLogHasTheRefusalsOfTheWorker() {
        Client writer = user("writer", "{\"cluster_permissions\": [\"indices:data/write/bulk\"]}");

        writer.ok("POST", "/_bulk", bulk(11).replace("{}", "{\"_index\": \"forbidden-in-bulk\"}"));

        Poll.until(
                "the refusal is logged",
                () -> Repository.read(directory.resolve("audit.json")).contains("forbidden-in-bulk"));
    }

    @Test
    void aConnectionServesTheNextRequestAfterALargeBodyWasRefused() {
        Client nobody = user("nobody", "{}");

        assertThat(nobody.status("POST", "/_bulk", bulk(30))).isEqualTo(403);
        assertThat(nobody.status("PUT", API + "account", bulk(30))).isEqualTo(413);
        assertThat(nobody.status("PUT", API + "account", bulk(1))).isEqualTo(413);
        assertThat(nobody.status("GET", API + "account", "")).isEqualTo(200);
    }

    @Test
    void aRouteOfTheFrontTakesNoLongFilter() {
        assertThat(ADMIN.status("GET", "/_cluster/health?filter_path=" + "**.".repeat(2000), ""))
                .isEqualTo(400);
    }

    @Test
    void aShortTimeoutOpensNoCircuitBreaker() {
        ADMIN.ok("PUT", "/closing", "");
        for (int i = 0; i < 100; i++) {
            ADMIN.ok("POST", "/closing/_close?timeout=0ms", "");
        }

        ADMIN.ok("GET", "/pages/_search", "");
        ADMIN.ok("DELETE", "/closing", "");
    }
}
