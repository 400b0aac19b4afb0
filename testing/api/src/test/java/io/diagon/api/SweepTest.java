package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Directories;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The sweep deletes only what a record calls garbage. The tests play other clusters by changing the bucket. */
class SweepTest extends SharedClusterTest {
    private static final String BUCKET = "/_snapshot/bucket";
    private static final String DANGLING = "/_dangling/%s?repository=bucket&accept_data_loss=true";

    private Path bucket;
    private String uuid;

    @BeforeEach
    void upload() throws Exception {
        bucket = SharedCluster.directory()
                .resolve("repositories")
                .resolve(UUID.randomUUID().toString())
                .resolve("diagon");
        rest.put(BUCKET, "{\"type\": \"fs\", \"settings\": {\"location\": \"%s\"}}".formatted(bucket.getParent()));
        rest.put("/logs", """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 0, "remote_store.repository": "bucket"}}""");
        uuid = rest.text("GET", "/_cat/indices/logs?h=uuid", "").strip();
        fill("logs", 0, 100);
        rest.put(BUCKET + "/s?wait_for_completion=true", "");
        rest.ok("DELETE", BUCKET + "/s", "");
    }

    @AfterEach
    void empty() {
        ClusterContents.delete(rest);
    }

    private List<Path> blobs(String directory) {
        return Directories.files(bucket.resolve(directory));
    }

    private static RestClient.Response sweepAtOnce() {
        rest.put("/_cluster/settings", "{\"transient\": {\"cluster.remote_store.sweep_grace_period\": \"0s\"}}");
        return rest.send("POST", BUCKET + "/_cleanup", "");
    }

    /** A takeover drops the tombstones that are not in the bucket yet. */
    private static void forgetIndex() {
        rest.ok("DELETE", "/logs", "");
        rest.post(BUCKET + "/_take_over", "");
    }

    @Test
    void anImportedShardWithoutAnUploadDoesNotStartEmpty() throws Exception {
        rest.put("/two", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0, "remote_store.repository": "bucket"}}""");
        String two = rest.text("GET", "/_cat/indices/two?h=uuid", "").strip();
        fill("two", 0, 100);
        rest.put(BUCKET + "/s?wait_for_completion=true", "");
        rest.ok("DELETE", BUCKET + "/s", "");
        rest.ok("DELETE", "/two", "");
        forgetIndex();
        blobs("indices").stream()
                .filter(blob -> blob.toString().contains(two + "/1/"))
                .forEach(Directories::remove);

        rest.post(DANGLING.formatted(two), "");
        assertThat(rest.get("/_cluster/health/two?wait_for_active_shards=1")
                        .get("unassigned_shards")
                        .asInt())
                .isOne();
    }

    @Test
    void theBlobsOfADeletedIndexStayForTheGracePeriod() throws IOException {
        List<Path> blobs = blobs("indices");
        rest.ok("DELETE", "/logs", "");
        JsonNode result = rest.post(BUCKET + "/_cleanup", "");
        assertThat(blobs("indices")).isEqualTo(blobs);
        assertThat(result.at("/results/waiting_blobs").asInt()).isEqualTo(blobs.size());
        assertThat(rest.get("/_dangling?repository=bucket").get("dangling_indices"))
                .isEmpty();

        sweepAtOnce();
        assertThat(blobs("indices")).isEmpty();
        sweepAtOnce();
        assertThat(blobs("deleted")).isEmpty();
        assertThat(blobs("garbage")).hasSize(1);
    }

    @Test
    void anIndexWithoutATombstoneStaysUntilAnOperatorDeletesIt() throws IOException {
        List<Path> blobs = blobs("indices");
        forgetIndex();
        assertThat(sweepAtOnce().json().at("/results/unknown_blobs").asInt()).isEqualTo(blobs.size());
        assertThat(blobs("indices")).isEqualTo(blobs);

        rest.ok("DELETE", DANGLING.formatted(uuid), "");
        sweepAtOnce();
        assertThat(blobs("indices")).isEmpty();
    }

    @Test
    void theEarlierUploadsOfADamagedShardStay() throws Exception {
        List<Path> first = blobs("indices");
        fill("logs", 100, 200);
        rest.post("/logs/_forcemerge?max_num_segments=1", "");
        rest.put("/logs/_settings", "{\"store.data_locality\": \"partial\"}");
        rest.put(BUCKET + "/merged?wait_for_completion=true", "");
        rest.ok("DELETE", BUCKET + "/merged", "");
        List<Path> merged =
                blobs("indices").stream().filter(blob -> !first.contains(blob)).toList();
        rest.put("/logs/_doc/last?refresh=true", "{}");
        rest.put(BUCKET + "/last?wait_for_completion=true", "");
        rest.ok("DELETE", BUCKET + "/last", "");
        rest.put("/logs/_settings", "{\"remote_store.idle_after\": \"200ms\"}");
        Path engine;
        try (Stream<Path> indices = Files.find(SharedCluster.directory(), 3, (path, _) -> path.endsWith(uuid))) {
            engine = indices.findFirst().orElseThrow().resolve("0/engine");
        }
        Poll.until("the files are gone", () -> Repository.files(engine, ".seg").isEmpty());
        merged.forEach(Directories::remove);
        Poll.until("a search finds the loss", () -> {
            rest.post("/logs/_cache/clear?file=true", "");
            rest.send("GET", "/logs/_search?size=200", "");
            return rest.text("GET", "/_cat/indices/logs?h=health", "").contains("red");
        });
        assertThat(sweepAtOnce().status()).isEqualTo(200);
        assertThat(blobs("indices")).containsAll(first);
    }

    @Test
    void aDanglingCloneKeepsTheBlobsOfItsDeletedSource() throws Exception {
        Path first = blobs("indices").getFirst();
        fill("logs", 100, 200);
        rest.put(BUCKET + "/s?wait_for_completion=true", "");
        rest.ok("DELETE", BUCKET + "/s", "");
        String before = contents("logs");
        rest.put("/logs/_block/write", "");
        rest.post("/logs/_clone/clone", "");
        String clone = rest.text("GET", "/_cat/indices/clone?h=uuid", "").strip();
        rest.ok("DELETE", "/clone", "");
        forgetIndex();
        rest.ok("DELETE", DANGLING.formatted(uuid), "");
        Path away = Files.move(first, bucket.resolveSibling("away"));
        assertThat(sweepAtOnce().status()).isEqualTo(200);
        Files.move(away, first);
        rest.post(DANGLING.formatted(clone), "");
        rest.get("/_cluster/health/clone?wait_for_status=green");
        assertThat(contents("clone")).isEqualTo(before);
    }

    @Test
    void anUploadThatWasCutOffHidesNoIndex() throws IOException {
        Path blob = blobs("indices").getFirst();
        byte[] bytes = Files.readAllBytes(blob);
        rest.ok("DELETE", "/logs", "");
        Path other = Files.createDirectories(bucket.resolve("indices/other/bucket/copy/0"));
        Files.write(other.resolve("1-1-manifest-0"), bytes);
        Files.write(other.resolve("1-2-manifest-0"), Arrays.copyOf(bytes, bytes.length / 2));
        Files.write(other.resolve("1-3-manifest-0"), new byte[0]);

        assertThat(rest.get("/_dangling?repository=bucket").findValuesAsString("index_name"))
                .containsExactly("logs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"owners", "garbage"})
    void aLaterOwnerOrACopyOfTheClusterStopsTheSweep(String directory) throws IOException {
        sweepAtOnce();
        Path own = blobs(directory).getFirst();
        Files.copy(own, own.resolveSibling(own.getFileName().toString().replaceFirst("_\\d+_\\d+$", "_7_99999999")));
        List<Path> blobs = blobs("indices");
        rest.ok("DELETE", "/logs", "");

        assertThat(sweepAtOnce().text()).contains("_take_over", "\"status\":400");
        assertThat(blobs("indices")).isEqualTo(blobs);
        rest.post(BUCKET + "/_take_over", "");
        assertThat(sweepAtOnce().status()).isEqualTo(200);
    }

    @Test
    void aFailedRestoreDoesNotStopTheSweep() throws Exception {
        rest.put(BUCKET + "/s?wait_for_completion=true", "");
        rest.post(BUCKET + "/s/_restore", """
                {"rename_pattern": ".+", "rename_replacement": "red",
                 "index_settings": {"index.routing.allocation.require._name": "nobody"}}""");
        Path garbage = Files.write(blobs("indices").getFirst().resolveSibling("1-0-segment-0"), new byte[1]);

        assertThat(sweepAtOnce().status()).isEqualTo(200);
        assertThat(garbage).doesNotExist();
    }

    @Test
    void aSweepThatCannotReadASnapshotSaysSo() throws IOException {
        Files.write(blobs("indices").getFirst().resolveSibling("1-0-segment-0"), new byte[1]);
        Path damaged = Files.write(bucket.resolve("snapshots/damaged"), new byte[9]);
        assertThat(rest.send("POST", BUCKET + "/_cleanup", "").text())
                .contains("a snapshot cannot be read [damaged]", "\"status\":409");
        Files.delete(damaged);
    }
}
