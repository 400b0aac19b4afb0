package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the drill that saves the documents of a lost merged segment from the upload before the merge. */
@Tag("full")
class EarlierUploadTest {
    private static final String NODE = "data-node-0";

    enum Loss {
        MISSING_BLOB,
        DAMAGED_BLOB,
        /** The index is a clone, and has the blob from its deleted source. */
        BLOB_OF_A_DELETED_SOURCE
    }

    @ParameterizedTest
    @EnumSource
    void theDocumentsReturnAndALaterUpdateStays(Loss loss, @TempDir Path outside) throws IOException {
        try (LocalCluster first =
                        LocalCluster.start(1, 1, UploadedIndex.BUCKET, "--reindex.remote.allowlist=127.0.0.1:*");
                LocalCluster second = LocalCluster.start(1, 1, "--diagon.path.repo=" + first.repositories())) {
            RestClient rest = first.rest();
            Path bucket = first.repositories().resolve("bucket/diagon");
            String source = loss == Loss.BLOB_OF_A_DELETED_SOURCE ? "source" : "logs";
            List<Path> merged = uploadAMerge(new UploadedIndex(rest, source), bucket.resolve("indices"));
            String uuid =
                    rest.text("GET", "/_cat/indices/" + source + "?h=uuid", "").strip();
            if (loss == Loss.BLOB_OF_A_DELETED_SOURCE) {
                rest.put("/source/_block/write", "");
                rest.post("/source/_clone/logs", "{\"settings\": {\"index.blocks.write\": null}}");
                new UploadedIndex(rest, "logs").awaitIdle();
                rest.ok("DELETE", "/source", "");
                rest.post("/_snapshot/remote-store/_cleanup", ""); // it writes the tombstone
            }
            UploadedIndex logs = new UploadedIndex(rest, "logs");
            rest.put("/logs/_doc/7?refresh=true", "{\"updated\": \"word\"}");
            logs.awaitIdle();
            Poll.until(
                    "the files are gone",
                    () -> Directories.files(first.data(NODE)).stream()
                            .noneMatch(file -> file.toString().endsWith(".seg")));

            // The operator moves these files out of the repository during the import.
            List<Path> hidden =
                    switch (loss) {
                        case MISSING_BLOB -> List.of();
                        case DAMAGED_BLOB -> merged;
                        case BLOB_OF_A_DELETED_SOURCE -> List.of(bucket.resolve("deleted/" + uuid));
                    };
            for (Path blob : merged) {
                if (loss == Loss.DAMAGED_BLOB) {
                    Files.write(blob, new byte[(int) Files.size(blob)]);
                } else {
                    Files.delete(blob);
                }
            }
            for (Path file : hidden) {
                Files.move(file, outside.resolve(file.getFileName()));
            }
            save(source, uuid, second, rest);
            for (Path file : hidden) {
                Files.move(outside.resolve(file.getFileName()), file);
            }

            new Drill("A blob is lost").with("INDEX", "logs").with("NODE", NODE).finish(rest);
            logs.expect(1);
            first.runDrill(new Drill("snapshots.md", "Copy lost documents back")
                    .script()
                    .replace("orders", "logs"));
            rest.post("/logs/_refresh", "");
            logs.expect(50);
            assertThat(rest.get("/logs/_doc/7").get("_source").has("updated")).isTrue();
        }
    }

    /** Uploads 50 documents in two segments, and then their merge. Returns the blobs of the merge. */
    private static List<Path> uploadAMerge(UploadedIndex index, Path blobs) {
        index.create("partial").rest().put("/" + index.name() + "/_settings", "{\"number_of_replicas\": 0}");
        index.write(0, 30).awaitIdle();
        index.write(29, 50).awaitIdle();
        List<Path> earlier = Directories.files(blobs);
        index.rest().post("/" + index.name() + "/_forcemerge?max_num_segments=1", "");
        Poll.until("the merge is uploaded", () -> Directories.files(blobs).size() > earlier.size());
        index.awaitIdle();
        return Directories.files(blobs).stream()
                .filter(blob -> !earlier.contains(blob))
                .toList();
    }

    /** Imports the index into the second cluster, and copies its documents to restored-logs of the damaged one. */
    private static void save(String index, String uuid, LocalCluster second, RestClient damaged) {
        second.rest().put("/_snapshot/old", "{\"type\": \"fs\", \"settings\": {\"location\": \"bucket\"}}");
        Drill drill = new Drill("An earlier upload has the lost documents")
                .with("REPOSITORY", "old")
                .with("INDEX", index)
                .with("UUID", uuid)
                .with("SAVED", "restored-logs")
                .with("SECOND", "http://127.0.0.1:" + second.port("coordinator-0", "http"));
        assertThat(drill.request(second.rest()).json().findValuesAsString("index_uuid"))
                .contains(uuid);
        drill.request(second.rest());
        drill.request(second.rest());
        assertThat(drill.finish(damaged).json().get("created").asInt()).isEqualTo(50);
        assertThat(damaged.get("/restored-logs/_doc/29").get("_version").asInt())
                .isEqualTo(2);
    }
}
