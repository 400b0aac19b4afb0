package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.FeatureLevels;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.testing.Directories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Snapshots in a repository on the file system. Each test has a repository and an index with the same name.
 *
 * <p>The file has over 400 lines, because its cases share that setup, and a restore is the check of a snapshot.
 */
class SnapshotTest extends SharedClusterTest {
    private static void create(String name, int shards, int documents) throws Exception {
        send("PUT", "/_snapshot/" + name, "{\"type\": \"fs\", \"settings\": {\"location\": \"" + name + "\"}}");
        send("PUT", "/" + name, "{\"settings\": {\"number_of_shards\": " + shards + ", \"number_of_replicas\": 0}}");
        fill(name, 0, documents);
    }

    /** Returns the bytes that the snapshot has written. */
    private static long snapshot(String name, String snapshot) throws Exception {
        String path = "/_snapshot/" + name + "/" + snapshot;
        assertThat(json("PUT", path + "?wait_for_completion=true", "{\"indices\": \"" + name + "\"}")
                        .at("/snapshot/state")
                        .asString())
                .isEqualTo("SUCCESS");
        return json("GET", path + "/_status", "")
                .at("/snapshots/0/stats/incremental/size_in_bytes")
                .asLong();
    }

    /** @param more members of the body, each after a comma */
    private static JsonNode restore(String name, String snapshot, String target, String more) throws Exception {
        return json(
                        "POST",
                        "/_snapshot/" + name + "/" + snapshot + "/_restore?wait_for_completion=true",
                        "{\"rename_pattern\": \".+\", \"rename_replacement\": \"" + target + "\"" + more + "}")
                .get("snapshot");
    }

    private static List<Path> blobs(String name) {
        return Directories.files(
                        SharedCluster.directory().resolve("repositories").resolve(name))
                .stream()
                .filter(file -> !file.getParent().endsWith("owners")) // a claim stays for ever
                .toList();
    }

    private static Path largestBlob(String name, int shard) throws IOException {
        return blobs(name).stream()
                .filter(blob -> blob.getParent().endsWith(Integer.toString(shard)))
                .max(Comparator.comparingLong(blob -> blob.toFile().length()))
                .orElseThrow();
    }

    @Test
    void aSecondSnapshotWritesOnlyNewSegmentsAndSurvivesTheDeletionOfTheFirst() throws Exception {
        create("growing", 2, 20_000);
        long first = snapshot("growing", "first");
        String before = contents("growing");
        fill("growing", 20_000, 20_200);
        assertThat(snapshot("growing", "second")).isBetween(1L, first / 20);
        send("PUT", "/_snapshot/growing/first/_clone/clone", "{\"indices\": \"growing\"}");
        send("DELETE", "/_snapshot/growing/first", "");

        restore("growing", "clone", "older", "");
        restore("growing", "second", "newer", ", \"index_settings\": {\"refresh_interval\": \"7s\"}");

        assertThat(contents("older")).isEqualTo(before);
        assertThat(json("GET", "/older/_recovery", "").findValuesAsString("snapshot"))
                .containsOnly("clone");
        assertThat(json("GET", "/_cat/recovery/older?format=json", "").findValuesAsString("repository"))
                .contains("growing");
        assertThat(contents("newer")).isEqualTo(contents("growing"));
        assertThat(send("GET", "/newer/_settings", "")).contains("\"refresh_interval\":\"7s\"");
        assertThat(json("PUT", "/newer/_doc/1", "{}").get("_version").asInt()).isEqualTo(2);
        send("DELETE", "/_snapshot/growing/*", "");
        assertThat(blobs("growing")).isEmpty();
    }

    @Test
    void aSnapshotFailsWhileItsVolumeIsNotMounted() throws Exception {
        create("share", 1, 10);
        snapshot("share", "before");
        Path mounted = SharedCluster.directory().resolve("repositories/share");
        Path away = Files.move(mounted, mounted.resolveSibling("away"));

        assertThatThrownBy(() -> snapshot("share", "lost"))
                .hasMessageContaining("directory of the repository is missing");

        for (String action : List.of("_verify", "_take_over?accept_data_loss=true")) {
            assertThatThrownBy(() -> send("POST", "/_snapshot/share/" + action, ""))
                    .hasMessageContaining("is missing");
        }

        Files.createDirectories(mounted.resolve("diagon"));
        assertThatThrownBy(() -> snapshot("share", "stray")).hasMessageContaining("neither a claim");
        Files.delete(mounted.resolve("diagon"));

        Files.move(away, mounted, StandardCopyOption.REPLACE_EXISTING);
        snapshot("share", "after");
    }

    @Test
    void damagedAndMissingFilesAreNamedAndTheOtherShardsRestore() throws Exception {
        create("damaged", 3, 3000);
        snapshot("damaged", "s");
        Path flipped = largestBlob("damaged", 0);
        byte[] content = Files.readAllBytes(flipped);
        content[content.length / 2] ^= 1;
        Files.write(flipped, content);
        Path missing = largestBlob("damaged", 1);
        Files.delete(missing);
        String[] names = {
            flipped.getFileName().toString(), missing.getFileName().toString()
        };

        assertThat(send("POST", "/_snapshot/damaged/_verify_integrity", ""))
                .contains("\"result\":\"fail\"")
                .contains(names);
        JsonNode restored = restore("damaged", "s", "rest", "");

        assertThat(restored.get("shards")).hasToString("{\"total\":3,\"failed\":2,\"successful\":1}");
        assertThat(restored.get("failures").toString()).contains(names);
        assertThat(json("GET", "/rest/_count?preference=_shards:2", "").get("count"))
                .isEqualTo(
                        json("GET", "/damaged/_count?preference=_shards:2", "").get("count"));
        send("DELETE", "/rest", "");
    }

    @Test
    void craftedMetadataAreRefused() throws Exception {
        create("crafted", 1, 1);
        snapshot("crafted", "s");
        Path blob = metadataBlob("crafted");
        SnapshotMetadata.Builder metadata = readMetadata(blob);
        metadata.getIndicesBuilder(0).getMappingBuilder().addPropertiesBuilder().setName("_id");

        writeBlob(blob, 1, metadata.build().toByteArray(), 1);
        assertThatThrownBy(() -> restore("crafted", "s", "copy", ""))
                .hasMessageContaining("[_id] is defined more than once");
        writeBlob(blob, 1, new byte[1 << 20], (int) (Runtime.getRuntime().maxMemory() >> 23) + 1);
        assertThatThrownBy(() -> restore("crafted", "s", "copy", "")).hasMessageContaining("an eighth of the heap");
    }

    @Test
    void aSnapshotOfAHigherFeatureLevelAndItsCloneAreNeitherRestoredNorMounted() throws Exception {
        create("ahead", 1, 1);
        snapshot("ahead", "s");
        Path blob = metadataBlob("ahead");
        SnapshotMetadata.Builder metadata = readMetadata(blob);
        assertThat(metadata.getFeatureLevel()).isEqualTo(FeatureLevels.NEWEST);
        writeBlob(blob, 1, metadata.setFeatureLevel(99).build().toByteArray(), 1);
        send("PUT", "/_snapshot/ahead/s/_clone/clone", "{\"indices\": \"ahead\"}");

        for (String name : List.of("s", "clone")) {
            for (String more : List.of("", ", \"storage_type\": \"remote_snapshot\"")) {
                assertThatThrownBy(() -> restore("ahead", name, "behind", more))
                        .hasMessageContainingAll("400", "finish the upgrade first", name + "] needs [99]");
            }
        }
    }

    @Test
    void aSnapshotOfAnUnknownFormatSaysSoAndKeepsItsBlobs() throws Exception {
        create("unknown-format", 1, 1);
        snapshot("unknown-format", "s");
        List<Path> before = blobs("unknown-format");
        Path blob = before.stream()
                .filter(file -> file.getParent().endsWith("snapshots"))
                .findFirst()
                .orElseThrow();
        Path renamed =
                Files.move(blob, blob.resolveSibling("unread")); // nodes remember the snapshots that they have read
        writeBlob(renamed, 9, new byte[0], 1);

        assertThat(send("GET", "/_snapshot/unknown-format/_all", "")).contains("does not read the format [9]");
        send("POST", "/_snapshot/unknown-format/_cleanup", "");
        assertThat(before)
                .filteredOn(file -> file.toString().contains("/shards/"))
                .isNotEmpty()
                .allMatch(Files::exists);
    }

    private static Path metadataBlob(String name) {
        return blobs(name).stream()
                .filter(file -> file.getParent().endsWith("metadata"))
                .findFirst()
                .orElseThrow();
    }

    private static SnapshotMetadata.Builder readMetadata(Path blob) throws IOException {
        byte[] content = Files.readAllBytes(blob);
        InputStream message = new ByteArrayInputStream(content, 1, content.length - 1 - Integer.BYTES);
        return SnapshotMetadata.parseFrom((content[0] & 1) == 1 ? new GZIPInputStream(message) : message).toBuilder();
    }

    /** Writes the repeated message as a compressed blob with a valid checksum. */
    private static void writeBlob(Path blob, int version, byte[] message, int times) throws IOException {
        ByteArrayOutputStream member = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(member)) {
            out.write(message);
        }
        ByteBuffer content =
                ByteBuffer.allocate(1 + times * member.size() + Integer.BYTES).put((byte) (version << 1 | 1));
        IntStream.range(0, times).forEach(_ -> content.put(member.toByteArray()));
        CRC32C checksum = new CRC32C();
        checksum.update(content.array(), 0, content.position());
        Files.write(blob, content.putInt((int) checksum.getValue()).array());
    }

    @Test
    @Tag("full")
    void aRenameThatTakesExponentialTimeIsRefused() throws Exception {
        String name = "a".repeat(60);
        create(name, 1, 1);
        snapshot(name, "s");

        assertThatThrownBy(() -> send(
                        "POST",
                        "/_snapshot/" + name + "/s/_restore",
                        "{\"rename_pattern\": \"(.*a){30}b\", \"rename_replacement\": \"b\"}"))
                .hasMessageContaining("invalid [rename_pattern]");
    }

    @Test
    void aNewSnapshotDoesNotRelyOnAFileThatIsGone() throws Exception {
        create("mended", 1, 1000);
        snapshot("mended", "first");
        Files.delete(largestBlob("mended", 0));
        snapshot("mended", "second");
        restore("mended", "second", "whole", "");
        assertThat(contents("whole")).isEqualTo(contents("mended"));
    }

    @Test
    void aRestoreReplacesOnlyAClosedIndex() throws Exception {
        create("replaced", 2, 100);
        snapshot("replaced", "s");
        String before = contents("replaced");
        fill("replaced", 100, 200);
        assertThatThrownBy(() -> restore("replaced", "s", "replaced", ""))
                .hasMessageContaining("snapshot_restore_exception");
        send("POST", "/replaced/_close", "");
        assertThat(send("PUT", "/_snapshot/replaced/closed?wait_for_completion=true", "{\"indices\": \"replaced\"}"))
                .contains("\"indices\":[\"replaced\"]", "SUCCESS");
        restore("replaced", "s", "replaced", "");
        assertThat(contents("replaced")).isEqualTo(before);
    }

    @Test
    void deletingARunningSnapshotAbortsIt() throws Exception {
        create("aborted", 2, 5000);
        send(
                "PUT",
                "/_snapshot/aborted",
                "{\"type\": \"fs\", \"settings\": {\"location\": \"aborted\", "
                        + "\"max_snapshot_bytes_per_sec\": \"1kb\"}}");
        send("PUT", "/_snapshot/aborted/s", "{\"indices\": \"aborted\"}");
        assertThat(send("GET", "/_snapshot/_status", "")).contains("\"state\":\"STARTED\"");
        assertThatThrownBy(() -> send("DELETE", "/aborted", "")).hasMessageContaining("snapshot_in_progress_exception");
        assertThatThrownBy(() -> send("POST", "/aborted/_close", ""))
                .hasMessageContaining("snapshot_in_progress_exception");
        fill("aborted", 5000, 5001);

        send("DELETE", "/_snapshot/aborted/s", "");

        assertThat(json("GET", "/_snapshot/aborted/_all", "").get("snapshots")).isEmpty();
        assertThat(blobs("aborted")).isEmpty();
    }

    @Test
    void aCleanupDeletesWhatNoSnapshotUses() throws Exception {
        create("littered", 1, 100);
        snapshot("littered", "s");
        List<Path> used = blobs("littered");
        Files.writeString(largestBlob("littered", 0).resolveSibling("left"), "12345");
        assertThat(json("POST", "/_snapshot/littered/_cleanup", "").get("results"))
                .hasToString("{\"deleted_bytes\":5,\"deleted_blobs\":1}");
        assertThat(blobs("littered")).containsExactlyInAnyOrderElementsOf(used);
    }

    @Test
    void templatesAndPipelinesAreRestoredByNameOrAllAtOnce() throws Exception {
        create("global", 1, 10);
        send("PUT", "/global/_alias/global-alias", "");
        send("PUT", "/_index_template/t", "{\"index_patterns\": \"t-*\"}");
        for (String name : List.of("a", "b")) {
            send("PUT", "/_ingest/pipeline/" + name, "{\"processors\": []}");
        }
        snapshot("global", "s");
        for (String path : List.of("/_index_template/t", "/_ingest/pipeline/*", "/global")) {
            send("DELETE", path, "");
        }

        send(
                "POST",
                "/_snapshot/global/s/_restore",
                "{\"indices\": \"-*\", \"resources\": {\"ingest_pipelines\": [\"b\"]}}");
        assertThat(json("GET", "/_ingest/pipeline", "").propertyNames()).containsExactly("b");
        assertThatThrownBy(() -> send("GET", "/global", "")).hasMessageContaining("404");
        assertThatThrownBy(
                        () -> send("POST", "/_snapshot/global/s/_restore", "{\"resources\": {\"functions\": \"f\"}}"))
                .hasMessageContaining("does not have");

        restore("global", "s", "global", ", \"include_global_state\": true");
        assertThat(json("GET", "/_ingest/pipeline", "").propertyNames()).containsExactlyInAnyOrder("a", "b");
        assertThat(send("GET", "/_index_template/t", "")).contains("t-*");
        assertThat(contents("global-alias")).isEqualTo(contents("global"));
    }

    @Test
    void anIndexWithMoreFieldsThanItsLoweredLimitIsRestored() throws Exception {
        create("lowered", 1, 10);
        send("PUT", "/lowered/_settings", "{\"index.mapping.total_fields.limit\": 0}");
        snapshot("lowered", "s");
        restore("lowered", "s", "lowered-copy", "");

        assertThat(contents("lowered-copy")).isEqualTo(contents("lowered"));
    }

    @Test
    void aSnapshotIsSearchedWithoutARestore() throws Exception {
        create("remote", 2, 20_000);
        send("DELETE", "/remote/_doc/19993?refresh=true", "");
        snapshot("remote", "s");
        restore("remote", "s", "mounted", ", \"storage_type\": \"remote_snapshot\"");

        assertThat(contents("mounted")).isEqualTo(contents("remote"));
        assertThat(json("GET", "/mounted/_doc/7", "").at("/_source/n").asInt()).isEqualTo(7);
        assertThatThrownBy(() -> send("PUT", "/mounted/_doc/7", "{}")).hasMessageContaining("cluster_block_exception");
        assertThatThrownBy(() -> send("DELETE", "/_snapshot/remote/s", ""))
                .hasMessageContaining("restore or search")
                .hasMessageNotContaining("mounted");
        send("POST", "/mounted/_close", "");
        send("POST", "/mounted/_open", "");
        assertThat(contents("mounted")).isEqualTo(contents("remote"));
        send("DELETE", "/mounted", "");
        send("DELETE", "/_snapshot/remote/s", "");
    }

    @Test
    void aRepositoryStaysInsideThePermittedDirectoriesAndServers() {
        assertThatThrownBy(() -> send(
                        "PUT",
                        "/_snapshot/outside",
                        "{\"type\": \"fs\", \"settings\": {\"location\": \"../outside\"}}"))
                .hasMessageContaining("diagon.path.repo");
        for (String endpoint : new String[] {"http://169.254.169.254", "http://127.0.0.1:1@169.254.169.254"}) {
            String body = """
                    {"type": "s3", "settings": {"bucket": "b", "endpoint": "%s"}}""".formatted(endpoint);
            assertThatThrownBy(() -> send("PUT", "/_snapshot/outside", body))
                    .hasMessageContaining("diagon.path.s3-endpoints");
        }
    }

    @Test
    void aPolicyTakesSnapshotsAndKeepsTheNewest() throws Exception {
        create("scheduled", 1, 10);
        snapshot("scheduled", "by-hand");
        send("POST", "/_plugins/_sm/policies/often", """
                {"creation": {"schedule": {"interval": {"period": 1, "unit": "Seconds"}}},
                 "deletion": {"condition": {"max_count": 2}},
                 "snapshot_config": {"repository": "scheduled", "indices": "scheduled"}}""");
        await("/_snapshot/scheduled/often-*", "/snapshots/0/state", "SUCCESS");
        String first = json("GET", "/_snapshot/scheduled/often-*", "")
                .at("/snapshots/0/snapshot")
                .asString();

        await("/_snapshot/scheduled/" + first + ",by-hand?ignore_unavailable=true", "/snapshots/1/snapshot", "");
        send("POST", "/_plugins/_sm/policies/often/_stop", "");

        await("/_plugins/_sm/policies/often/_explain", "/policies/0/creation/latest_execution/status", "SUCCESS");
        assertThat(send("GET", "/_cat/snapshots/scheduled", ""))
                .contains("by-hand", "often-")
                .doesNotContain(first);
    }

    @Test
    void aSplitThatCannotEndStopsNoSnapshot() throws Exception {
        create("splitting", 1, 20);
        send("PUT", "/splitting/_settings", "{\"routing.allocation.total_shards_per_node\": 1}");
        send("POST", "/splitting/_split?wait_for_completion=false", "{\"settings\": {\"number_of_shards\": 2}}");

        snapshot("splitting", "s");
        restore("splitting", "s", "unsplit", "");

        assertThat(contents("unsplit")).isEqualTo(contents("splitting"));
        send("DELETE", "/splitting/_split", "");
    }
}
