package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster whose data are in a bucket loses its nodes and their disks. */
class BucketTest {
    private static final String DATA = "data-node-0";
    private static final String SEARCH = "data-node-1";

    @Test
    @Tag("full")
    void idleIndicesOutliveAllDisks() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(
                1, 1, "--diagon.remote-store.type=fs", "--diagon.remote-store.settings.location=bucket")) {
            RestClient rest = cluster.rest();
            rest.put("/logs", """
    {"settings": {"number_of_shards": 2, "remote_store.idle_after": "500ms", "store.data_locality": "partial"}, \
    "mappings": %s}""".formatted(Corpus.MAPPING));
            rest.bulk("/logs/_bulk", new Corpus(1).bulk(0, 5000));
            rest.ok("DELETE", "/logs/_doc/0", "");
            awaitCopies(rest, "p STARTED", "p STARTED");

            cluster.killNode(DATA);
            Directories.remove(cluster.data(DATA));
            cluster.startNodes(DATA);
            Poll.until(
                    "the new node has the shards",
                    () -> rest.send("GET", "/_cat/indices/logs?h=health,docs.count", "")
                            .text()
                            .matches("green +4999\\s*"));
            assertThat(rest.post(
                                    "/logs/_search?pre_filter_shard_size=1",
                                    "{\"size\": 0, \"query\": {\"range\": {\"sold\": {\"gt\": \"2200\"}}}}")
                            .at("/_shards/skipped")
                            .asInt())
                    .isEqualTo(1);
            assertThat(count(rest)).isEqualTo(4999);
            assertThat(rest.post("/logs/_update/7", "{\"doc\": {\"quantity\": 1000}}")
                            .get("_version")
                            .asInt())
                    .isEqualTo(2);

            searchReplicasFollow(cluster);
            aMissFailsOnlyTheSearch(cluster);
            List<Path> blobs = blobs(cluster);
            rest.put("/logs/_mapping", "{\"properties\": {\"while_idle\": {\"type\": \"ip\"}}}");
            Poll.until("the new definition is uploaded", () -> !blobs.containsAll(blobs(cluster)));
            cluster.nodes().forEach(cluster::killNode);
            anotherClusterImports(cluster.repositories());
        }
    }

    @Test
    @Tag("full")
    void theSearchesOfOtherDaysLetAnIdleShardCloseItsFiles() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(
                1, 1, "--diagon.remote-store.type=fs", "--diagon.remote-store.settings.location=bucket")) {
            RestClient rest = cluster.rest();
            BooleanSupplier isClosed = () -> cluster.http(DATA)
                    .text("GET", "/actuator/prometheus", "")
                    .lines()
                    .anyMatch(line -> line.matches("diagon_mapped_bytes.* 0.0"));
            rest.put("/day-1/_doc/1?refresh=true", "{\"at\": \"2020-01-01\"}");
            rest.put("/day-2", "{}");
            Poll.until("the first day is open", () -> !isClosed.getAsBoolean());
            rest.put("/day-1/_settings", "{\"remote_store.idle_after\": \"1ms\"}");
            Poll.until("the first day is closed", () -> {
                rest.search("day-*", "{\"query\": {\"range\": {\"at\": {\"gte\": \"2020-01-02\"}}}}");
                return isClosed.getAsBoolean();
            });
            assertThat(rest.search("day-*", "{\"query\": {\"range\": {\"at\": {\"lt\": \"2020-01-02\"}}}}")
                            .at("/hits/hits"))
                    .hasSize(1);
        }
    }

    private static void searchReplicasFollow(LocalCluster cluster) {
        RestClient rest = cluster.rest();
        rest.put("/logs/_settings", "{\"auto_expand_search_replicas\": \"0-all\"}");
        cluster.startNode(SEARCH, "127.0.0.1:" + cluster.grpcPort("master-0"), "--diagon.node.role=search");
        for (int round = 0; round < 2; round++) {
            awaitCopies(rest, "p STARTED", "p STARTED", "s STARTED", "s STARTED");
            rest.post("/logs/_cache/clear?file=true", "");
            for (int written = 1; written <= 5; written++) {
                rest.post("/logs/_doc?refresh=true", "{}");
                assertThat(count(rest)).isEqualTo(4999 + 5 * round + written);
            }
        }
        assertThat(rest.get("/logs/_count?preference=_search_replica")
                        .get("count")
                        .asInt())
                .isEqualTo(5009);
        rest.put("/empty", "{\"settings\": {\"number_of_replicas\": 0, \"number_of_search_replicas\": 1}}");
        rest.get("/_cluster/health/empty?wait_for_active_shards=2");
        rest.ok("DELETE", "/empty", "");
        cluster.killNode(SEARCH);
        rest.post("/logs/_doc?refresh=true", "{}");
        awaitCopies(rest, "p STARTED", "p STARTED");
    }

    private static void aMissFailsOnlyTheSearch(LocalCluster cluster) throws IOException {
        RestClient rest = cluster.rest();
        Path bucket = cluster.repositories().resolve("bucket");
        Path away = Files.move(bucket, bucket.resolveSibling("away"));
        Poll.until("the cache is empty", () -> {
            rest.post("/logs/_cache/clear?file=true", "");
            return rest.send("GET", "/logs/_search", "").text().contains("repository_exception");
        });
        assertThat(rest.get("/_cluster/health/logs").get("status").asString()).isEqualTo("green");
        Files.move(away, bucket);
        assertThat(count(rest)).isEqualTo(5010);
    }

    private static List<Path> blobs(LocalCluster cluster) {
        return Directories.files(cluster.repositories()).stream()
                .filter(file -> file.toString().matches(".*-manifest-\\w+"))
                .toList();
    }

    private static void anotherClusterImports(Path repositories) {
        try (LocalCluster other = LocalCluster.start(1, 1, "--diagon.path.repo=" + repositories)) {
            RestClient rest = other.rest();
            rest.put("/_snapshot/old", "{\"type\": \"fs\", \"settings\": {\"location\": \"bucket\"}}");
            assertThat(rest.send("POST", "/_snapshot/old/_cleanup", "").text()).contains("belongs to another cluster");
            rest.post(
                    "/_dangling/"
                            + rest.get("/_dangling?repository=old")
                                    .at("/dangling_indices/0/index_uuid")
                                    .asString() + "?repository=old&accept_data_loss=true",
                    "");
            awaitCopies(rest, "p STARTED", "p STARTED");
            assertThat(count(rest)).isEqualTo(5010);
            assertThat(rest.text("GET", "/logs/_mapping", "")).contains("while_idle");
            assertThat(rest.ok("DELETE", "/logs/_doc/7", "").get("_version").asInt())
                    .isEqualTo(3);
        }
    }

    private static int count(RestClient rest) {
        return rest.get("/logs/_count").get("count").asInt();
    }

    private static void awaitCopies(RestClient rest, String... copies) {
        Poll.until(
                "the copies are " + List.of(copies),
                () -> rest.text("GET", "/_cat/shards/logs?h=prirep,state&s=prirep", "")
                        .lines()
                        .map(String::strip)
                        .toList()
                        .equals(List.of(copies)));
    }
}
