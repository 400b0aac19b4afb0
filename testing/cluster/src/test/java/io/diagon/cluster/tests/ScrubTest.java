package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files and blobs are damaged behind the back of a cluster. Its answers stay the same, or it is not green. The file has
 * over 400 lines because all cases damage the same index.
 */
@UsesCluster(dataNodes = 2)
class ScrubTest {
    private static final List<String> NODES = List.of("data-node-0", "data-node-1");
    private static final String BUCKET = "\"remote_store.repository\": \"bucket\"";
    private static final String IDLE = "{\"remote_store.idle_after\": \"200ms\"}";

    private LocalCluster cluster;
    private RestClient rest;
    private Path bucket;
    private String uuid;
    private int expected;

    @BeforeEach
    void register(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
        bucket = cluster.repositories().resolve(UUID.randomUUID().toString());
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"" + bucket + "\"}}");
    }

    @AfterEach
    void clear() {
        NODES.stream().filter(node -> !cluster.isRunning(node)).forEach(cluster::startNodes);
        cluster.awaitNodes(2);
        ClusterContents.delete(rest);
    }

    @Test
    @Tag("full")
    void aNodeThatReturnsRepairsTheBlobsBeforeItDeletesItsFiles() {
        String node = failOverWithoutBlobs();
        cluster.startNodes(node);
        awaitNoSegments(node);
        assertReadable("logs");
    }

    @Test
    @Tag("full")
    void aNewCopyKeepsTheFilesOfTheOldOneForRepairs() {
        String node = failOverWithoutBlobs();
        cluster.killNode(other(node));
        cluster.startNodes(node);
        awaitPrimaryOn(node);
        assertReadable("logs");
        Poll.until(
                "the spare files are gone", () -> !Files.exists(directory(node).resolve("spare")));
    }

    @Test
    @Tag("full")
    void aCopyThatReturnsAsAReplicaKeepsItsFilesForRepairs() {
        String node = failOverWithADamagedBlob();
        rest.put("/logs/_settings", """
                {"store.data_locality": "partial", "remote_store.idle_after": "-1", "number_of_replicas": 1}""");
        rest.send("DELETE", "/logs/_doc/missing", "");
        cluster.startNodes(node);
        Poll.until("the search works", () -> documents("logs") == expected);
    }

    @Test
    @Tag("full")
    void aSplitWaitsForTheNodeWithTheIntactFiles() {
        String node = failOverWithADamagedBlob();
        assertThat(rest.send("POST", "/logs/_split", "{\"settings\": {\"number_of_shards\": 2}}")
                        .text())
                .contains("the index is unchanged");
        cluster.startNodes(node);
        assertReadable("logs");
    }

    @Test
    void theLastReplicaRepairsItsPrimaryBeforeItGoes() {
        String node = create("");
        Path segment = segments(node).getLast();
        int intact = flipBit(segment);
        rest.put("/logs/_settings", "{\"number_of_replicas\": 0}");
        awaitNoSegments(other(node));
        assertThat(hash(segment)).isEqualTo(intact);
    }

    @Test
    @Tag("full")
    void aCloneInheritsNoDamageThatAReplicaCanRepair() {
        String node = create("");
        flipBit(segments(node).getLast());
        rest.put("/logs/_block/write", "");
        for (String holder : NODES) {
            rest.post("/logs/_clone/" + holder, """
                    {"settings": {"number_of_replicas": 0, \
                    "routing.allocation.require._name": "%s"}}""".formatted(holder));
        }
        rest.ok("DELETE", "/logs", "");
        NODES.forEach(this::assertReadable);
    }

    @Test
    @Tag("full")
    void anUploadedSegmentOutlivesACrashUntilItsBlobIsRead() {
        String node = createIdle();
        rest.put("/logs/_settings", "{\"store.data_locality\": \"partial\"}");
        awaitNoSegments(node);
        rest.put("/logs/_settings", "{\"remote_store.idle_after\": \"-1\"}");
        rest.post("/logs/_update_by_query?refresh=true&max_docs=150", "");
        expected = documents("logs");
        List<Path> earlier = blobs();
        snapshot("uploads");
        cluster.killNode(node);
        blobs().stream().filter(blob -> !earlier.contains(blob)).forEach(ScrubTest::flipBit);
        cluster.startNodes(node);
        assertReadable("logs");
    }

    @Test
    @Tag("full")
    void aCopyWithoutItsCommitDoesNotGoBackToItsLastUpload() {
        String node = create(BUCKET + ", \"number_of_replicas\": 0");
        snapshot("uploads");
        rest.put("/logs/_doc/later", "{}");
        rest.post("/logs/_flush", "");
        cluster.killNode(node);
        Directories.remove(directory(node).resolve("engine/commit"));
        cluster.startNodes(node);
        assertThat(health("logs")).isEqualTo("red");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aSalvageTakesDamagedDeletionsFromTheLastUpload(boolean areMissing) {
        String node = create(BUCKET + ", \"number_of_replicas\": 0");
        snapshot("uploads");
        rest.put("/logs/_doc/later?refresh=true", "{}");
        expected = documents("logs");
        cluster.killNode(node);
        Path deletions = bySize(directory(node), ".live").getFirst();
        if (areMissing) {
            Directories.remove(deletions);
        } else {
            flipBit(deletions);
        }
        cluster.startNodes(node);
        Poll.until(
                "the salvage begins",
                () -> rest.send("POST", "/_cluster/reroute", """
                {"commands": [{"allocate_stale_primary":
                  {"index": "logs", "shard": 0, "node": "%s", "accept_data_loss": true}}]}""".formatted(node))
                                .status()
                        == 200);
        assertReadable("logs");
    }

    @Test
    @Tag("full")
    void aShardWithADamagedLogMovesDuringWrites() {
        String node = create("\"number_of_replicas\": 0");
        for (int id = 0; id < 50; id++) {
            rest.put("/logs/_doc/" + id, "{}");
        }
        flipBit(bySize(directory(node), ".tlog").getLast());
        rest.put("/logs/_settings", "{\"routing.allocation.exclude._name\": \"" + node + "\"}");
        Poll.until("the shard has moved", () -> {
            rest.put("/logs/_doc/0", "{}");
            return rest.text("GET", "/_cat/shards/logs?h=node", "").strip().equals(other(node));
        });
        for (int id = 0; id < 50; id++) {
            rest.get("/logs/_doc/" + id);
        }
    }

    @Test
    @Tag("full")
    void anIndexChecksItsBlobsWhenItOpens() {
        String node = createIdle();
        rest.put("/logs/_settings", "{\"store.data_locality\": \"partial\"}");
        awaitNoSegments(node);
        rest.post("/logs/_close", "");
        Directories.remove(blobs().getLast());

        rest.post("/logs/_open", "");

        assertThat(health("logs")).isNotEqualTo("green");
        awaitHealth("logs", "red");
    }

    private String failOverWithADamagedBlob() {
        String node = createIdle();
        flipBit(blobs().getLast());
        cluster.killNode(node);
        awaitPrimaryOn(other(node));
        return node;
    }

    private String failOverWithoutBlobs() {
        String node = createIdle();
        cluster.freezeNode(node); // or it might repair them
        blobs().forEach(Directories::remove);
        cluster.killNode(node);
        awaitPrimaryOn(other(node));
        assertThat(health("logs")).isNotEqualTo("green");
        awaitHealth("logs", "red");
        return node;
    }

    @Test
    void anIdleShardWithADamagedBlobMoves() {
        String node = createIdle();
        Path blob = blobs().getLast();
        int intact = flipBit(blob);
        rest.put("/logs/_settings", "{\"routing.allocation.exclude._name\": \"" + node + "\"}");
        awaitPrimaryOn(other(node));
        assertReadable("logs");
        awaitNoSegments(node);
        assertThat(hash(blob)).isEqualTo(intact);
    }

    @Test
    @Tag("full")
    void theReplicaOfAnIdleShardStaysUntilTheBlobsAreIntact() {
        String node = create(BUCKET);
        snapshot("uploads");
        Path blob = blobs().getLast();
        int intact = flipBit(blob);
        rest.put("/logs/_settings", IDLE);
        awaitNoSegments(other(node));
        assertThat(hash(blob)).isEqualTo(intact);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSnapshotRepairsMissingBlobs(boolean isManifestSaved) {
        create(BUCKET);
        snapshot("uploads");
        blobs().forEach(Directories::remove);
        if (!isManifestSaved) { // as after an upgrade from 1.0
            NODES.forEach(node -> Directories.remove(directory(node).resolve("uploaded")));
        }
        assertThat(snapshot("next")).isEqualTo("SUCCESS");
        assertThat(blobs()).isNotEmpty();
        restore("next");
        assertReadable("restored");
    }

    @Test
    @Tag("full")
    void theSourceOfARestoredIndexRepairsTheirBlob() {
        create(BUCKET);
        snapshot("uploads");
        flipBit(blobs().getLast());
        restore("uploads");
        Poll.until("the search works", () -> documents("restored") == expected);
        assertReadable("restored");
    }

    @Test
    @Tag("full")
    void aFailedRestoreMakesItsSourceRepairTheBlob() {
        createIdle();
        snapshot("uploads");
        Path blob = blobs().getLast();
        int intact = flipBit(blob);
        rest.post("/_snapshot/bucket/uploads/_restore", """
                {"rename_pattern": ".+", "rename_replacement": "restored",
                 "ignore_index_settings": ["index.remote_store.*"]}""");
        Poll.until("the blob is repaired", () -> hash(blob) == intact);
    }

    @Test
    @Tag("full")
    void aRestoredIndexRepairsTheBlobOfItsSource() {
        String node = createIdle();
        snapshot("uploads");
        restore("uploads");
        String restored = rest.text("GET", "/_cat/indices/restored?h=uuid", "").strip();
        Path files = cluster.data(
                        rest.text("GET", "/_cat/shards/restored?h=node", "").strip())
                .resolve("indices/" + restored + "/0/engine");
        rest.put("/restored/_settings", "{\"remote_store.idle_after\": \"-1\"}");
        rest.put("/restored/_doc/wakes", "{}");
        Poll.until(
                "the restored index has its files",
                () -> bySize(files, ".seg").stream()
                        .anyMatch(file -> file.toString().endsWith(".seg")
                                && file.toFile().length() > 1 << 20));
        rest.put("/logs/_settings", "{\"store.data_locality\": \"partial\"}");
        awaitNoSegments(node);
        Path blob = blobs().getLast();
        int intact = flipBit(blob);
        Poll.until("the blob is repaired", () -> {
            rest.post("/logs/_cache/clear?file=true", "");
            rest.send("GET", "/logs/_search?size=10000", "");
            return hash(blob) == intact;
        });
    }

    @Test
    @Tag("full")
    void aRepairDoesNotHideTheFilesThatStayLost() {
        create(BUCKET);
        snapshot("first");
        Path pack = blobs().getLast();
        rest.put("/logs/_doc/other?refresh=true", "{}");
        snapshot("second");
        StringBuilder deletions = new StringBuilder();
        IntStream.range(201, 400).forEach(id -> deletions.append("{\"delete\": {\"_id\": \"" + id + "\"}}\n"));
        rest.bulk("/logs/_bulk?refresh=true", deletions.toString()); // drops the first segment of the pack
        snapshot("third");
        Directories.remove(pack);
        assertThat(snapshot("fourth")).isEqualTo("SUCCESS");
        assertThat(pack).exists();
        assertThat(rest.send("PUT", "/_snapshot/bucket/second/_clone/clone", "{\"indices\": \"logs\"}")
                        .text())
                .contains("is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bucket", ""})
    void aPolicyDeletesAnIndexOnlyAfterAnIntactSnapshot(String repository) {
        create("\"remote_store.repository\": \"" + repository + "\"");
        snapshot("nightly");
        flipBit(blobs().getLast());
        rest.put("/_cluster/settings", "{\"transient\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
        rest.put("/_plugins/_ism/policies/archive", """
                {"policy": {"default_state": "gone", "states": [{"name": "gone", "actions": [
                  {"read_only": {}}, {"snapshot": {"repository": "bucket", "snapshot": "last"}}, \
                {"delete": {}}]}]}}""");
        rest.post("/_plugins/_ism/add/logs", "{\"policy_id\": \"archive\"}");
        Poll.until("the index is deleted", () -> rest.send("GET", "/logs", "").status() == 404);

        restore(rest.get("/_snapshot/bucket/last*").at("/snapshots/0/snapshot").asString());
        assertThat(documents("restored")).isEqualTo(expected);
    }

    private void restore(String snapshot) {
        rest.post(
                "/_snapshot/bucket/" + snapshot + "/_restore?wait_for_completion=true",
                "{\"rename_pattern\": \".+\", \"rename_replacement\": \"restored\"}");
    }

    @Test
    void filesLeaveTheDiskOnlyForIntactBlobsAndALaterLossIsReported() throws IOException {
        String node = createIdle();
        Path blob = blobs().getLast();
        flipBit(blob);
        rest.put("/logs/_settings", "{\"store.data_locality\": \"partial\"}");
        awaitNoSegments(node);
        assertReadable("logs");
        assertThat(snapshot("whole")).isEqualTo("SUCCESS");

        flipBit(blob);
        Poll.until("a search finds the damage", () -> {
            rest.post("/logs/_cache/clear?file=true", "");
            return rest.send("GET", "/logs/_search?size=10000", "").text().contains("repository_exception");
        });
        awaitHealth("logs", "red");
        assertThat(rest.text("GET", "/_cluster/state/routing_table", ""))
                .contains(blob.getFileName().toString());
        assertThat(cluster.http(node).text("GET", "/actuator/prometheus", ""))
                .containsPattern("diagon_scrub_damaged_copies\\S* 1");
        Path away = Files.move(blob, bucket.resolve("away"));
        flipBit(away);
        assertThat(snapshot("broken")).isEqualTo("PARTIAL");
        assertThat(rest.send("PUT", "/_snapshot/bucket/whole/_clone/clone", "{\"indices\": \"logs\"}")
                        .text())
                .contains("is missing");
        Files.move(away, blob);
        assertReadable("logs");
    }

    @Test
    void theScrubRepairsTheDiskAndTheBucketFromEachOther() {
        String node = create(BUCKET + ", \"number_of_replicas\": 0");
        snapshot("uploads");
        awaitScrubRepairs(blobs().getLast(), segments(node).getFirst());
    }

    @Test
    @Tag("full")
    void theScrubRepairsTwoDisksFromEachOtherAndReportsTheRest() {
        String node = create("");
        awaitScrubRepairs(segments(node).getFirst(), segments(other(node)).getLast());
        scrubEvery("-1");
        rest.put("/logs/_settings", "{\"number_of_replicas\": 0}");
        awaitNoSegments(other(node));
        flipBit(segments(node).getLast());
        scrubEvery("1s");
        awaitHealth("logs", "red");
    }

    @Test
    @Tag("full")
    void theOnlyCopyIsRepairedAfterASearchFindsDamage() {
        String node = create(BUCKET + ", \"number_of_replicas\": 0");
        snapshot("uploads");
        cluster.killNode(node);
        Path segment = segments(node).getLast();
        int intact = flipBit(segment);
        cluster.startNodes(node);
        Poll.until("the search works", () -> documents("logs") == expected);
        assertThat(hash(segment)).isEqualTo(intact);
    }

    @Test
    @Tag("full")
    void aPrimaryWhoseDiskHasGoneBackGivesWayToItsReplica() {
        String node = create("");
        cluster.runDrill("cp -a " + directory(node) + " earlier");
        rest.put("/logs/_doc/later?refresh=true", "{}");
        rest.post("/logs/_flush", "");
        expected = documents("logs");
        NODES.forEach(cluster::freezeNode);
        NODES.forEach(cluster::killNode);
        cluster.runDrill("rm -r %1$s && mv earlier %1$s".formatted(directory(node)));
        cluster.startNodes(node);
        awaitHealth("logs", "yellow");
        cluster.startNodes(other(node));
        assertReadable("logs");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyCopyWritesItsCommitAndItsRecordAgainFromMemory(boolean areMissing) {
        String node = create("\"number_of_replicas\": 0");
        Path record = directory(node).resolve("shard");
        int intact = hash(record);
        Stream.of(
                        record,
                        bySize(directory(node), areMissing ? ".live" : "/commit")
                                .getFirst())
                .forEach(areMissing ? Directories::remove : ScrubTest::flipBit);
        scrubEvery("1s");
        Poll.until("a round has passed", () -> Files.exists(directory(node).resolve("scrubbed")));
        assertReadable("logs");
        assertThat(hash(record)).isEqualTo(intact);
        assertThat(bySize(directory(node), ".live")).hasSize(1);
    }

    private void awaitScrubRepairs(Path... files) {
        List<Integer> intact = Stream.of(files).map(ScrubTest::flipBit).toList();
        scrubEvery("1s");
        Poll.until(
                "the files are repaired",
                () -> Stream.of(files).map(ScrubTest::hash).toList().equals(intact));
        assertReadable("logs");
    }

    private void scrubEvery(String interval) {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.scrub.interval\": \"" + interval + "\"}}");
    }

    /** Returns the node of the primary. One segment is small, and the other too large to be read when it opens. */
    private String create(String settings) {
        rest.put(
                "/logs?wait_for_active_shards=all",
                "{\"settings\": {" + settings + "}, \"mappings\": {\"dynamic\": false}}");
        uuid = rest.text("GET", "/_cat/indices/logs?h=uuid", "").strip();
        Random random = new Random(Suite.seed());
        for (int documents : List.of(200, 10)) {
            StringBuilder bulk = new StringBuilder();
            for (int id = documents; id < 2 * documents; id++) {
                byte[] noise = new byte[8000];
                random.nextBytes(noise);
                bulk.append("{\"index\": {\"_id\": \"%d\"}}\n{\"noise\": \"%s\"}\n"
                        .formatted(id, Base64.getEncoder().encodeToString(noise)));
            }
            rest.bulk("/logs/_bulk?refresh=true", bulk.toString());
        }
        rest.ok("DELETE", "/logs/_doc/200?refresh=true", "");
        rest.post("/logs/_flush", "");
        expected = documents("logs");
        return rest.text("GET", "/_cat/shards/logs?h=node&s=prirep", "")
                .lines()
                .findFirst()
                .orElseThrow()
                .strip();
    }

    private String createIdle() {
        String node = create(BUCKET + ", \"number_of_replicas\": 0");
        rest.put("/logs/_settings", IDLE);
        Poll.until(
                "the shard is idle",
                () -> rest.text("GET", "/_cluster/state/routing_table", "").contains("\"idle\""));
        return node;
    }

    private String snapshot(String name) {
        return rest.put("/_snapshot/bucket/" + name + "?wait_for_completion=true", "{\"indices\": \"logs\"}")
                .at("/snapshot/state")
                .asString();
    }

    /** A hash of all sources. */
    private int documents(String index) {
        return rest.get("/" + index + "/_search?size=10000")
                .findValues("_source")
                .hashCode();
    }

    private void assertReadable(String index) {
        awaitHealth(index, "green");
        assertThat(documents(index)).isEqualTo(expected);
    }

    private String health(String index) {
        return rest.get("/_cluster/health/" + index).get("status").asString();
    }

    private void awaitHealth(String index, String status) {
        Poll.until(index + " is " + status, () -> health(index).equals(status));
    }

    private void awaitPrimaryOn(String node) {
        Poll.until(
                "the shard is on " + node,
                () -> rest.text("GET", "/_cat/shards/logs?h=state,node", "")
                        .strip()
                        .equals("STARTED " + node));
    }

    private void awaitNoSegments(String node) {
        Poll.until(node + " has no segments", () -> segments(node).isEmpty());
    }

    private static String other(String node) {
        return NODES.get(1 - NODES.indexOf(node));
    }

    private Path directory(String node) {
        return cluster.data(node).resolve("indices/" + uuid + "/0");
    }

    private List<Path> segments(String node) {
        return bySize(directory(node), ".seg");
    }

    private List<Path> blobs() {
        return bySize(bucket, uuid + "/0/");
    }

    private static List<Path> bySize(Path root, String part) {
        try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
            return files.filter(file -> file.toString().contains(part))
                    .sorted(Comparator.comparingLong(file -> file.toFile().length()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the hash from before. */
    private static int flipBit(Path path) {
        int before = hash(path);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(file.length() / 2);
            int value = file.read();
            file.seek(file.length() / 2);
            file.write(value ^ 1);
            return before;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int hash(Path file) {
        try {
            return Arrays.hashCode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
