package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Tools;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Follows the drills of {@code docs/guides/operations/backup.md}. */
class BackupTest {
    private static final String MASTER = "master-0";
    private static final String NODE = "data-node-0";
    private static final String COORDINATOR = "coordinator-0";
    private static final String BUCKET = "/_snapshot/remote-store";

    private static String drill(String heading) {
        return new Drill("backup.md", heading)
                .with("REPOSITORY", "remote-store")
                .script();
    }

    private static String restore(Path archive) {
        return new Drill("backup.md", "Most masters are lost")
                .with("ARCHIVE", archive.toString())
                .script();
    }

    /** Most tests have one master, which saves the starts of the others. */
    private static Path backUp(LocalCluster cluster) {
        String script = drill("Back up");
        cluster.runDrill(cluster.nodes().contains("master-1") ? script : script.replace("master-1", MASTER));
        return Repository.files(cluster.repositories().getParent(), ".tgz").getFirst();
    }

    private static JsonNode sweep(RestClient rest) {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.remote_store.sweep_grace_period\": \"0s\"}}");
        return rest.post(BUCKET + "/_cleanup", "").get("results");
    }

    private static void assertFenced(RestClient rest) {
        for (String change : List.of("/_cleanup", "/snapshot")) {
            RestClient.Response response = rest.send("POST", BUCKET + change, "");
            assertThat(response.status()).as(response.text()).isEqualTo(400);
            assertThat(response.text()).contains("_take_over");
        }
    }

    @Test
    @Tag("full")
    void restoredMastersTakeTheNewerStateOfTheDataNodes() {
        try (LocalCluster cluster = LocalCluster.start(1, 1, UploadedIndex.BUCKET)) {
            RestClient rest = cluster.rest();
            UploadedIndex old = new UploadedIndex(rest, "old").create("partial").write(0, 160);
            old.awaitIdle();
            Path archive = backUp(cluster);
            UploadedIndex young =
                    new UploadedIndex(rest, "young").create("full").write(0, 30);
            old.write(160, 200).awaitIdle();

            cluster.nodes().forEach(cluster::killNode);
            cluster.runDrill(restore(archive));

            old.expect(200);
            young.expect(30);
            assertFenced(rest);
            cluster.runDrill(drill("Take the repositories over"));
            old.write(200, 210).awaitIdle();
            sweep(rest);
            old.expect(210);
        }
    }

    @ParameterizedTest(name = "with a bucket: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void threeMastersAreBackedUpLostAndRestoredTwice(boolean hasBucket) {
        try (LocalCluster cluster = LocalCluster.start(3, 2, hasBucket ? UploadedIndex.BUCKET : "")) {
            RestClient rest = cluster.rest();
            UploadedIndex old = new UploadedIndex(rest, "old")
                    .create(hasBucket ? "partial" : "full")
                    .write(0, 160);
            rest.put("/deleted", "");
            String uuid = rest.get("/").get("cluster_uuid").asString();
            Path archive = backUp(cluster);
            cluster.runDrill(drill("One master is lost"));
            rest.ok("DELETE", "/deleted", "");
            assertThat(rest.get("/").get("cluster_uuid").asString()).isEqualTo(uuid);

            for (int written = 200; written <= 240; written += 40) {
                old.write(written - 40, written);
                rest.post("/old/_forcemerge?max_num_segments=1", "");
                UploadedIndex young = new UploadedIndex(rest, "young" + written)
                        .create("full")
                        .write(0, 30);
                if (hasBucket) {
                    old.awaitIdle();
                    sweep(rest);
                }
                List.of(MASTER, "master-1").forEach(cluster::killNode);
                cluster.runDrill(restore(archive) + (hasBucket ? drill("Take the repositories over") : ""));
                rest.get("/_cluster/health?wait_for_status=green&timeout=120s");
                old.expect(written);
                young.expect(30);
                assertThat(rest.send("GET", "/deleted", "").status()).isEqualTo(404);
            }
        }
    }

    @Test
    @Tag("full")
    void aSecondClusterOnlyReadsTheBucketUntilItTakesOver() {
        try (LocalCluster first = LocalCluster.start(1, 1, UploadedIndex.BUCKET);
                LocalCluster second = LocalCluster.start(
                        1, 1, "--diagon.path.repo=" + first.repositories(), "--diagon.cluster.adopt-wait=1s")) {
            UploadedIndex old =
                    new UploadedIndex(first.rest(), "old").create("partial").write(0, 160);
            UploadedIndex kept =
                    new UploadedIndex(first.rest(), "kept").create("partial").write(0, 10);
            UploadedIndex late =
                    new UploadedIndex(first.rest(), "late").create("partial").write(0, 10);
            UploadedIndex gone =
                    new UploadedIndex(first.rest(), "gone").create("partial").write(0, 10);
            List.of(old, kept, late, gone).forEach(UploadedIndex::awaitIdle);
            Path archive = backUp(first);
            first.rest().ok("DELETE", "/gone", "");
            first.rest().post(BUCKET + "/_cleanup", "");
            UploadedIndex young =
                    new UploadedIndex(first.rest(), "young").create("partial").write(0, 30);
            List.of(old.write(160, 200), young).forEach(UploadedIndex::awaitIdle);
            String blobs = listing(first);

            second.nodes().forEach(second::killNode);
            Directories.remove(second.data(NODE));
            second.runDrill(restore(archive));
            RestClient rest = second.rest();
            assertFenced(rest);
            UploadedIndex copy = new UploadedIndex(rest, "old");
            copy.expect(200);
            copy.write(200, 210);
            rest.ok("DELETE", "/kept", "");
            Poll.until("the upload is refused", () -> second.log(NODE).contains("belongs to another cluster"));
            assertThat(listing(first)).isEqualTo(blobs);

            late.write(10, 20).awaitIdle();
            assertThat(rest.send("POST", BUCKET + "/_take_over", "").text()).contains("newer uploads", "[late]");
            String uuid = rest.text("GET", "/_cat/indices/late?h=uuid", "").strip();
            rest.ok("DELETE", "/late", "");
            rest.post("/_dangling/" + uuid + "?repository=remote-store&accept_data_loss=true", "");
            new UploadedIndex(rest, "late").expect(20);
            assertThat(rest.text("GET", "/_cat/indices/gone?h=health", "")).contains("red");

            second.runDrill(drill("Take the repositories over"));
            assertFenced(first.rest());
            copy.awaitIdle();
            assertThat(sweep(rest).path("unknown_blobs").asInt()).isPositive();
            assertThat(rest.get("/_dangling?repository=remote-store").findValuesAsString("index_name"))
                    .containsExactlyInAnyOrder("young", "kept");
            copy.expect(210);
            old.expect(200);
            young.expect(30);
            kept.expect(10);
        }
    }

    @Test
    @Tag("full")
    void aDetachedNodeKeepsTheIndicesThatAnOlderVolumeLacks() {
        try (LocalCluster cluster = LocalCluster.start(1, 1)) {
            RestClient rest = cluster.rest();
            cluster.runDrill("cp -a data/master-0 volume-snapshot");
            UploadedIndex young =
                    new UploadedIndex(rest, "young").create("full").write(0, 30);
            String uuid = rest.text("GET", "/_cat/indices/young?h=uuid", "").strip();
            cluster.nodes().forEach(cluster::killNode);
            cluster.runDrill("rm -r data/master-0 && mv volume-snapshot data/master-0");
            cluster.runDrill("cd data/data-node-0 && mv cluster-state cluster-state.detached");
            cluster.startNodes(MASTER, NODE, COORDINATOR);

            Poll.until(
                    "the index dangles",
                    () -> rest.text("GET", "/_dangling", "").contains(uuid));
            rest.post("/_dangling/" + uuid + "?accept_data_loss=true", "");
            young.expect(30);
        }
    }

    private static String listing(LocalCluster cluster) {
        return Tools.run(
                Map.of(),
                List.of("ls", "-lR", "--full-time", cluster.repositories().toString()));
    }

    @ParameterizedTest(name = "with a bucket: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void dataNodesRefuseAnOlderVolumeUntilItsMastersAdoptThem(boolean hasBucket) {
        try (LocalCluster cluster = LocalCluster.start(1, 1, hasBucket ? UploadedIndex.BUCKET : "")) {
            RestClient rest = cluster.rest();
            String uuid = rest.get("/").get("cluster_uuid").asString();
            cluster.runDrill("cp -a data/master-0 volume-snapshot");
            UploadedIndex young =
                    new UploadedIndex(rest, "young").create("full").write(0, 30);
            List.of(MASTER, COORDINATOR).forEach(cluster::killNode);
            cluster.runDrill("rm -r data/master-0 && cp -a volume-snapshot data/master-0");
            cluster.startNodes(MASTER, COORDINATOR);
            // The restored log overtakes the version of the data node.
            IntStream.range(0, 30).forEach(n -> rest.put("/_ingest/pipeline/" + n, "{\"processors\": []}"));
            Poll.until("the data node is refused", () -> cluster.log(MASTER).contains("diagon.cluster.adopt=" + uuid));

            List.of(MASTER, COORDINATOR, NODE).forEach(cluster::killNode);
            startAdopting(cluster, uuid, MASTER, COORDINATOR, NODE);
            young.expect(30);
            young.write(30, 40).expect(40);

            // The same volume is now older than the incarnation of the data node.
            String later = rest.get("/").get("cluster_uuid").asString();
            List.of(MASTER, COORDINATOR, NODE).forEach(cluster::killNode);
            cluster.runDrill("rm -r data/master-0 && mv volume-snapshot data/master-0");
            startAdopting(cluster, later, MASTER, COORDINATOR);
            Thread.ofPlatform().start(() -> cluster.startNodes(NODE)); // it is not ready before it joins
            Poll.until("the uuid is refused", () -> cluster.log(MASTER).contains("older than the last restore"));
            List.of(MASTER, COORDINATOR).forEach(cluster::killNode);
            startAdopting(cluster, uuid, MASTER, COORDINATOR);
            young.expect(40);
        }
    }

    private static void startAdopting(LocalCluster cluster, String uuid, String... nodes) {
        String setting = new Drill("backup.md", "Restore snapshots of volumes")
                .with("UUID", uuid)
                .next();
        cluster.startNodes(Map.of("DIAGON_NODE_ARGS", setting), nodes);
    }
}
