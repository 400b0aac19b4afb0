package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the drill for a lost blob. The shard has uploaded 30 and then 20 documents, and keeps no files. */
@UsesCluster(dataNodes = 2)
class LostBlobTest {
    private LocalCluster cluster;
    private RestClient rest;
    private UploadedIndex logs;
    private List<Path> blobs;

    @BeforeEach
    void upload(LocalCluster lent) throws IOException {
        cluster = lent;
        rest = cluster.rest();
        Path bucket = cluster.repositories().resolve(UUID.randomUUID().toString());
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"" + bucket + "\"}}");
        rest.put("/logs", """
                {"settings": {"number_of_shards": 1, "store.data_locality": "partial", "number_of_replicas": 0,
                              "remote_store": {"repository": "bucket", "idle_after": "200ms"}}}""");
        logs = new UploadedIndex(rest, "logs");
        logs.write(0, 30).awaitIdle();
        logs.write(30, 50).awaitIdle();
        awaitNoSegments(node());
        blobs = Directories.files(bucket.resolve("diagon/indices"));
    }

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
    }

    @Test
    void theWritesAfterTheLastUploadStay() {
        rest.put("/logs/_settings", "{\"remote_store.idle_after\": \"-1\"}");
        logs.write(50, 55);
        rest.post("/logs/_flush", "");
        logs.write(55, 60);
        salvageWithout(blobs.get(blobs.size() - 2), 30, 30);
    }

    @Test
    @Tag("full")
    void theManifestIsInTheLostBlob() {
        salvageWithout(blobs.getLast(), 20, 30);
    }

    @Test
    @Tag("full")
    void theShardHasMovedAndHasNoCommit() {
        String first = node();
        rest.put("/logs/_settings", "{\"routing.allocation.exclude._name\": \"" + first + "\"}");
        Poll.until("the shard has moved", () -> node().matches("(?!" + first + ")data-node-."));
        rest.get("/_cluster/health/logs?wait_for_status=green");
        salvageWithout(blobs.get(blobs.size() - 2), 30, 20);
    }

    private void salvageWithout(Path blob, int lost, int left) {
        Directories.remove(blob);
        assertThat(new Drill("A blob is lost")
                        .with("INDEX", "logs")
                        .with("NODE", node())
                        .finish(rest)
                        .text())
                .contains("[" + lost + "] documents of segment");
        logs.expect(left);
        logs.write(100, 110).expect(left + 10);
        assertThat(rest.text("PUT", "/_snapshot/bucket/s?wait_for_completion=true", ""))
                .contains("SUCCESS");
    }

    private String node() {
        return rest.text("GET", "/_cat/shards/logs?h=node", "").strip();
    }

    private void awaitNoSegments(String node) {
        Path index = cluster.data(node)
                .resolve("indices/"
                        + rest.text("GET", "/_cat/indices/logs?h=uuid", "").strip());
        Poll.until(
                "the files are gone",
                () -> Repository.files(index.resolve("0/engine"), ".seg").isEmpty());
    }
}
