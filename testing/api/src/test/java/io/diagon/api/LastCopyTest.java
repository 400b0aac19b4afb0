package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing removes an index, a snapshot or a write whose successor does not have it. */
class LastCopyTest extends SharedClusterTest {
    private static final String NOWHERE = "{\"index.routing.allocation.require._name\": \"nobody\"}";
    private static final String REMOVE = "{\"actions\": [{\"remove_index\": {\"index\": \"books\"}}]}";
    private static final String REPOSITORY = "{\"type\": \"fs\", \"settings\": {\"location\": \"last-copy%s\"%s}}";

    @BeforeEach
    void create() throws Exception {
        rest.put("/books", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        fill("books", 0, 100);
        rest.put("/_snapshot/backup", REPOSITORY.formatted("", ""));
    }

    @AfterEach
    void empty() {
        ClusterContents.delete(rest);
    }

    @Test
    void theSourceOfAnUnfinishedCloneStays() {
        rest.put("/books/_block/write", "");
        rest.post("/books/_clone/clone?wait_for_active_shards=0", "{\"settings\": " + NOWHERE + "}");
        assertBadRequest("DELETE", "/books", "", "unfinished resize");
        assertBadRequest("POST", "/_aliases", REMOVE, "unfinished resize");
        assertBadRequest(
                "PUT", "/books/_mapping", "{\"properties\": {\"x\": {\"type\": \"ip\"}}}", "unfinished resize");
        rest.ok("DELETE", "/books,clone", "");
    }

    @Test
    void aCloneThatARestoreIsToReplaceStillFixesTheMappingOfItsSource() {
        rest.put("/_snapshot/backup/s?wait_for_completion=true", "");
        rest.put("/books/_block/write", "");
        rest.post("/books/_clone/clone?wait_for_active_shards=0", "{\"settings\": " + NOWHERE + "}");
        rest.post("/clone/_close?wait_for_active_shards=0", "");
        rest.post("/_snapshot/backup/s/_restore", """
            {"indices": "books", "rename_pattern": "books", "rename_replacement": "clone",
             "index_settings": %s}""".formatted(NOWHERE));

        assertBadRequest(
                "PUT", "/books/_mapping", "{\"properties\": {\"x\": {\"type\": \"ip\"}}}", "unfinished resize");
        rest.ok("DELETE", "/clone", "");
        rest.ok("DELETE", "/books,clone", "");
    }

    private void shrink() throws Exception {
        String node = rest.text("GET", "/_cat/shards/books?h=node", "").strip();
        rest.put("/wide", """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 0,
                              "routing.allocation.require._name": "%s"}}""".formatted(node));
        fill("wide", 0, 100);
        rest.put("/wide/_block/write", "");
        rest.post("/wide/_shrink/narrow", "{\"settings\": {\"blocks.write\": null}}");
    }

    @Test
    void aDeletionInAShrunkIndexOutlastsItsScroll() throws Exception {
        shrink();
        long documents = rest.get("/narrow/_count").get("count").asLong();
        String task = "/_tasks/"
                + rest.post(
                                "/narrow/_delete_by_query?q=*:*&scroll_size=25&requests_per_second=40&"
                                        + "wait_for_completion=false",
                                "")
                        .get("task")
                        .asString();
        Poll.until(
                "the run has begun",
                () -> rest.get(task).at("/task/status/deleted").asInt() > 0);
        rest.send("DELETE", "/_search/scroll/_all", "");
        assertThat(rest.get(task + "?wait_for_completion=true")
                        .at("/response/deleted")
                        .asLong(0))
                .isEqualTo(documents);
    }

    @Test
    void aReindexCopiesAllDocumentsOfAShrunkIndex() throws Exception {
        shrink();
        rest.post("/_reindex?refresh=true", """
                {"source": {"index": "narrow", "size": 10}, "dest": {"index": "copy"}}""");
        assertThat(rest.get("/copy/_count").get("count"))
                .isEqualTo(rest.get("/narrow/_count").get("count"));
    }

    @Test
    void anAliasActionRemovesNoReadOnlyIndex() {
        rest.put("/books/_block/read_only", "");
        assertThat(rest.send("POST", "/_aliases", REMOVE).status()).isEqualTo(403);
        rest.put("/books/_settings", "{\"blocks.read_only\": null}");
    }

    @Test
    void aClosedIndexOutlivesRestoresThatDoNotFinish() throws Exception {
        rest.put("/_snapshot/backup/s?wait_for_completion=true", "");
        fill("books", 100, 200);
        String newest = contents("books");
        String node = rest.text("GET", "/_cat/shards/books?h=node", "").strip();
        for (int attempt = 0; attempt < 2; attempt++) {
            rest.post("/books/_close", "");
            rest.post("/_snapshot/backup/s/_restore", "{\"index_settings\": " + NOWHERE + "}");
        }
        assertThat(rest.send("POST", "/_cluster/reroute", """
                {"commands": [{"allocate_empty_primary":
                  {"index": "books", "shard": 0, "node": "%s", "accept_data_loss": true}}]}""".formatted(node)).text())
                .contains("would replace a closed index");
        rest.ok("DELETE", "/books", "");
        rest.post("/books/_open", "");
        assertThat(contents("books")).isEqualTo(newest);

        rest.post("/books/_close", "");
        rest.post("/_snapshot/backup/s/_restore?wait_for_completion=true", "");
        rest.ok("DELETE", "/books", "");
        assertThat(rest.send("GET", "/books", "").status()).isEqualTo(404);
    }

    @Test
    void aPartialRestoreReplacesNoClosedIndex() {
        rest.put("/later?wait_for_active_shards=0", """
                {"settings": {"routing.allocation.require._name": "nobody",
                              "unassigned.node_left.delayed_timeout": "0s"}}""");
        rest.put("/_snapshot/backup/s?wait_for_completion=true", "{\"indices\": \"later\", \"partial\": true}");
        rest.post("/books/_close", "");
        assertThat(rest.send("POST", "/_snapshot/backup/s/_restore", """
                {"partial": true, "rename_pattern": ".+", "rename_replacement": "books"}""").text())
                .contains("cannot restore partial index");
    }

    @Test
    void aRestoredIndexKeepsTheAliasesAndTheDataStreamOfTheClosedOne() {
        rest.put("/_index_template/logs", "{\"index_patterns\": [\"logs\"], \"data_stream\": {}}");
        rest.post("/logs/_doc", "{\"@timestamp\": \"2026-01-01\"}");
        rest.post("/logs/_rollover", "");
        rest.put("/_snapshot/backup/s?wait_for_completion=true", "");
        rest.put("/books/_alias/shelf", "");
        rest.post("/books,.ds-logs-000001/_close", "");
        rest.post("/_snapshot/backup/s/_restore?wait_for_completion=true", """
                {"indices": "books,.ds-logs-000001", "include_aliases": false}""");
        assertThat(rest.get("/logs/_count").get("count").asInt()).isOne();
        rest.get("/shelf");
    }

    @Test
    void anIdWithHalfASurrogatePairIsRefused() {
        String bulk = "{\"index\": {\"_id\": \"a\\ud83d%s\"}}\n{}\n";
        rest.bulk("/books/_bulk", bulk.formatted("\\ude00"));
        assertThat(rest.send("POST", "/books/_bulk", bulk.formatted("")).text()).contains("half a surrogate pair");
    }

    @Test
    void aRestoreOfAMissingNameFailsAlsoWithoutWildcards() {
        rest.put("/_snapshot/backup/all?wait_for_completion=true", "");
        String body = "{\"indices\": \"missing\", \"expand_wildcards\": \"none\"}";
        assertThat(rest.send("POST", "/_snapshot/backup/all/_restore", body).status())
                .isEqualTo(404);
        rest.post("/_snapshot/backup/all/_restore", """
                {"indices": "missing", "ignore_unavailable": true, "allow_no_indices": false}""");
    }

    @Test
    void aSnapshotCanHaveTheClosedIndices() {
        rest.post("/books/_close", "");
        rest.put("/_snapshot/backup/all?wait_for_completion=true", "{\"expand_wildcards\": \"all\"}");
        rest.ok("DELETE", "/books", "");
        rest.post("/_snapshot/backup/all/_restore?wait_for_completion=true", "");
        assertThat(rest.get("/books/_count").get("count").asInt()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"PUT, _block/write, 403", "POST, _close, 400"})
    void aWriteThatWaitsDuringTheStartOfABlockIsRefused(String method, String block, int status) {
        rest.put("/routed", "{\"settings\": {\"number_of_replicas\": 0}}");
        rest.put("/books/_settings", "{\"number_of_replicas\": 1}");
        CompletableFuture<RestClient.Response> write =
                CompletableFuture.supplyAsync(() -> rest.send("POST", "/_bulk?wait_for_active_shards=all", """
                {"index": {"_index": "books"}}
                {}
                {"index": {"_index": "routed"}}
                {}
                """));
        Poll.until(
                "the bulk is routed",
                () -> rest.get("/routed/_count").get("count").asInt() == 1);
        rest.ok(method, "/books/" + block, "");
        rest.put("/books/_settings", "{\"number_of_replicas\": 0}");
        assertThat(write.join().json().at("/items/0/index/status").asInt()).isEqualTo(status);
    }

    @Test
    void aPolicyKeepsTheClonesOfItsSnapshots() {
        rest.put(
                "/_snapshot/backup/often-1-00000000?wait_for_completion=true",
                "{\"metadata\": {\"sm_policy\": \"often\"}}");
        rest.put("/_snapshot/backup/often-1-00000000/_clone/often-monthly-20260301", "{\"indices\": \"books\"}");
        rest.post("/_plugins/_sm/policies/often", """
                {"creation": {"schedule": {"interval": {"period": 1, "unit": "Seconds"}}},
                 "deletion": {"condition": {"max_count": 1}}, "snapshot_config": {"repository": "backup"}}""");
        await("/_snapshot/backup/often-2*", "/snapshots/0/state", "SUCCESS");
        String first = rest.get("/_snapshot/backup/often-2*")
                .at("/snapshots/0/snapshot")
                .asString();
        Poll.until(
                "a younger snapshot has expired",
                () -> !rest.text("GET", "/_cat/snapshots/backup", "").contains(first));
        rest.post("/_plugins/_sm/policies/often/_stop", "");
        await("/_plugins/_sm/policies/often/_explain", "/policies/0/creation/latest_execution/status", "SUCCESS");
        rest.get("/_snapshot/backup/often-monthly-20260301");
    }

    @Test
    void aCleanupKeepsARepositoryWithinItsOwn() {
        rest.put("/_snapshot/inner", REPOSITORY.formatted("/diagon/snapshots", ""));
        rest.put("/_snapshot/inner/s?wait_for_completion=true", "");
        rest.post("/_snapshot/backup/_cleanup", "");
        rest.get("/_snapshot/inner/s");
    }

    @Test
    void aCleanupWaitsForASnapshotUnderAnotherSpellingOfItsLocation() {
        rest.put("/_snapshot/slow", REPOSITORY.formatted("/", ", \"max_snapshot_bytes_per_sec\": \"4kb\""));
        rest.put("/_snapshot/slow/s", "");
        rest.post("/_snapshot/backup/_cleanup", "");
        assertThat(rest.get("/_snapshot/slow/s").at("/snapshots/0/state").asString())
                .isEqualTo("SUCCESS");
    }
}
