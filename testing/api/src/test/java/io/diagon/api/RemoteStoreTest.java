package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** An index in a repository gives the answers of a local one with the same documents. */
class RemoteStoreTest extends SharedClusterTest {
    private static final String SEARCH = """
    {"size": 30, "sort": ["sold", "serial"], "query": {"match": {"text": "w%d w7"}}, "track_total_hits": true,
     "aggs": {"tags": {"terms": {"field": "tags", "size": 1000}, "aggs": {"sum": {"sum": {"field": "quantity"}}}}}}""";
    private final Random random = new Random(Suite.seed());

    @AfterEach
    void deleteIndices() {
        rest.ok("DELETE", "/local,remote,logs?ignore_unavailable=true", "");
    }

    private static void create(String index, String settings) {
        rest.put("/" + index, "{\"settings\": {%s}, \"mappings\": %s}".formatted(settings, Corpus.MAPPING));
    }

    /** A data node refuses an empty location until it hears that the indices of the last one are deleted. */
    private static void register(String repository) {
        String body = "{\"type\": \"fs\", \"settings\": {\"location\": \"%s\"}}".formatted(UUID.randomUUID());
        Poll.until(
                "the repository is registered",
                () -> rest.send("PUT", "/_snapshot/" + repository, body).status() == 200);
    }

    private void start(String locality) {
        useDataNodes(2);
        register("bucket");
        create("local", "\"number_of_replicas\": 0");
        create(
                "remote",
                "\"remote_store.repository\": \"bucket\", \"remote_store.idle_after\": \"500ms\", "
                        + "\"store.data_locality\": \""
                        + locality + "\"");
        write(0, 6000);
        write(5000, 3000);
        awaitIdle("remote");
    }

    private void write(int first, int count) {
        String bulk = new Corpus(random.nextLong()).bulk(first, count) + "{\"delete\": {\"_id\": \"" + first + "\"}}\n";
        for (String index : List.of("local", "remote")) {
            rest.bulk("/" + index + "/_bulk?refresh=true", bulk);
        }
    }

    private static void awaitIdle(String index) {
        Poll.until(
                "the index has no replica",
                () -> !rest.text("GET", "/_cat/shards/" + index + "?h=prirep", "")
                        .contains("r"));
    }

    private void assertSameAnswers(String index) {
        rest.post("/" + index + "/_cache/clear?file=true", "");
        String search = SEARCH.formatted(random.nextInt(100));
        JsonNode expected = rest.search("local", search);
        JsonNode actual = rest.search(index, search);
        assertThat(actual.findValues("_source")).hasSize(30).isEqualTo(expected.findValues("_source"));
        assertThat(actual.at("/hits/total")).isEqualTo(expected.at("/hits/total"));
        assertThat(actual.get("aggregations")).isEqualTo(expected.get("aggregations"));
        assertThat(rest.get("/" + index + "/_source/5500")).isEqualTo(rest.get("/local/_source/5500"));
    }

    private static long sweep() {
        rest.put("/_cluster/settings", "{\"transient\": {\"cluster.remote_store.sweep_grace_period\": \"0s\"}}");
        return rest.post("/_snapshot/bucket/_cleanup", "")
                .at("/results/deleted_bytes")
                .asLong();
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "partial"})
    void anIdleShardMovesAndWakes(String locality) {
        start(locality);
        assertSameAnswers("remote");
        String node = rest.text("GET", "/_cat/shards/remote?h=node", "").strip();
        rest.put("/remote/_settings", "{\"routing.allocation.exclude._name\": \"" + node + "\"}");
        Poll.until(
                "the shard has moved",
                () -> rest.text("GET", "/_cat/shards/remote?h=node", "")
                        .lines()
                        .noneMatch(line -> line.matches(node + "( .*)?")));
        assertSameAnswers("remote");

        rest.put("/remote/_settings", "{\"routing.allocation.exclude._name\": null}");
        JsonNode updated =
                rest.post("/remote/_update/5500?wait_for_active_shards=all", "{\"doc\": {\"quantity\": 1000}}");
        assertThat(updated.get("_version").asInt()).isEqualTo(3);
        assertThat(updated.at("/_shards/successful").asInt()).isEqualTo(2);
        write(5400, 200);
        assertSameAnswers("remote");
    }

    @Test
    void theSweepSparesTheBlobsOfPointsInTime() {
        start("partial");
        String page = "{\"size\": 50, \"sort\": \"serial\", \"pit\": {\"id\": %s}}"
                .formatted(rest.post("/remote/_search/point_in_time?keep_alive=5m", "")
                        .get("pit_id"));
        JsonNode before = rest.post("/_search", page).get("hits");
        write(1, 100);
        rest.post("/remote/_forcemerge?max_num_segments=1", "");
        awaitIdle("remote");
        sweep();
        assertSameAnswers("remote");
        assertThat(rest.post("/_search", page).get("hits")).isEqualTo(before);

        rest.ok("DELETE", "/_search/point_in_time/_all", "");
        rest.post("/remote/_cache/clear?file=true", "");
        Poll.until("the old segments are deleted", () -> sweep() > 100_000);
        assertSameAnswers("remote");
    }

    @Test
    @Tag("full")
    void snapshotsRestoresAndSplitsNameTheSameBlobs() {
        start("partial");
        register("other");
        for (String repository : List.of("bucket", "other")) {
            rest.put("/_snapshot/" + repository + "/s?wait_for_completion=true", "{\"indices\": \"remote\"}");
            rest.post(
                    "/_snapshot/" + repository + "/s/_restore?wait_for_completion=true",
                    "{\"rename_pattern\": \".+\", \"rename_replacement\": \"from-" + repository + "\"}");
        }
        assertThat(rest.get("/_snapshot/bucket/s/_status")
                        .at("/snapshots/0/stats/incremental/size_in_bytes")
                        .asLong())
                .isZero();
        rest.post("/_snapshot/bucket/s/_restore?wait_for_completion=true", """
    {"rename_pattern": ".+", "rename_replacement": "logs", "index_settings": {"index.remote_store.repository": ""}}""");
        rest.put("/remote/_block/write", "");
        rest.post("/remote/_split/halves", "{\"settings\": {\"number_of_shards\": 2}}");
        rest.ok("DELETE", "/remote", "");
        rest.ok("DELETE", "/_snapshot/bucket/s", "");
        awaitIdle("from-*,halves");
        sweep();
        List.of("from-bucket", "from-other", "halves").forEach(this::assertSameAnswers);

        rest.ok("DELETE", "/from-bucket,from-other,halves", "");
        Poll.until("the blobs are deleted", () -> sweep() > 100_000);
        assertSameAnswers("logs");
    }

    @Test
    void aPolicyMovesAnIndex() {
        register("bucket");
        create("logs", "\"remote_store.idle_after\": \"500ms\"");
        rest.bulk("/logs/_bulk", new Corpus(1).bulk(0, 100));
        rest.put("/_plugins/_ism/policies/move", """
    {"policy": {"default_state": "cold", "states": [{"name": "cold", \
    "actions": [{"remote_store": {"repository": "bucket"}}]}]}}""");
        rest.put("/_cluster/settings", "{\"transient\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
        rest.post("/_plugins/_ism/add/logs", "{\"policy_id\": \"move\"}");
        awaitIdle("logs");
        assertThat(rest.get("/logs/_count").get("count").asInt()).isEqualTo(100);
    }

    @Test
    void settingsThatWouldLoseSegmentsAreRefused() {
        register("bucket");
        create("remote", "\"remote_store.repository\": \"bucket\"");
        for (String setting : List.of(
                "\"remote_store.repository\": \"none\"",
                "\"number_of_search_replicas\": 1",
                "\"store.data_locality\": \"partial\"")) {
            assertThat(rest.send("PUT", "/invalid", "{\"settings\": {" + setting + "}}")
                            .status())
                    .as(setting)
                    .isEqualTo(400);
        }
        assertThat(rest.send("PUT", "/remote/_settings", "{\"remote_store.repository\": null}")
                        .status())
                .isEqualTo(400);
        assertThat(rest.send("DELETE", "/_snapshot/bucket", "").text()).contains("currently used");
    }
}
