package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Directories;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Snapshots in the bucket of a server that throttles requests and loses connections. */
class S3RepositoryTest extends SharedClusterTest {
    private static final int DOCUMENTS = 4000;

    @TempDir
    private Path disk;

    @Test
    void aSnapshotIsUploadedRestoredSearchedAndDeleted() throws Exception {
        Tools.requirePrograms("minio");
        try (UnreliableS3 s3 = new UnreliableS3(disk)) {
            fill();
            rest.put("/_snapshot/s3", """
                    {"type": "s3", "settings": {"bucket": "%s", "base_path": "a/b", "endpoint": "%s", \
                    "path_style_access": true,
                      "buffer_size": "5mb", "server_side_encryption": \
                    true}}""".formatted(UnreliableS3.BUCKET, s3.endpoint()));

            JsonNode snapshot = rest.put("/_snapshot/s3/s?wait_for_completion=true", "");
            assertThat(snapshot.at("/snapshot/state").asString())
                    .as("%s", snapshot)
                    .isEqualTo("SUCCESS");
            assertThat(rest.post("/_snapshot/s3/_verify_integrity", "").get("anomalies"))
                    .isEmpty();
            for (String storage : List.of("local", "remote_snapshot")) {
                rest.post(
                        "/_snapshot/s3/s/_restore?wait_for_completion=true",
                        "{\"storage_type\": \"%s\", \"rename_pattern\": \".+\", \"rename_replacement\": \"%1$s\"}"
                                .formatted(storage));
                // All pages together are larger than the cache.
                for (int from = 0; from < DOCUMENTS; from += 400) {
                    String page = "{\"size\": 100, \"sort\": \"n\", \"from\": " + from + "}";
                    assertThat(rest.search(storage, page).findValues("_source"))
                            .hasSize(100)
                            .isEqualTo(rest.search("large", page).findValues("_source"));
                }
                rest.ok("DELETE", "/" + storage, "");
            }
            rest.ok("DELETE", "/_snapshot/s3/s", "");

            assertThat(rest.post("/_snapshot/s3/_verify_integrity", "")
                            .get("unused_blobs")
                            .asInt())
                    .isZero();
            assertThat(Directories.files(disk.resolve(UnreliableS3.BUCKET)))
                    .singleElement()
                    .asString()
                    .contains("/owners/");
            assertThat(s3.seen()).contains("throttled", "lost response", "broken download", "multipart", "AES256");
        }
    }

    @Test
    @Tag("full")
    void aLostBlobIsWrittenAgain() throws Exception {
        Tools.requirePrograms("minio");
        try (UnreliableS3 s3 = new UnreliableS3(disk)) {
            fill();
            rest.put("/_snapshot/s3", """
                    {"type": "s3", "settings": {"bucket": "%s", "endpoint": "%s", "path_style_access": true,
                     "buffer_size": "5mb"}}""".formatted(UnreliableS3.BUCKET, s3.endpoint()));
            rest.put("/large/_settings", "{\"remote_store.repository\": \"s3\"}");
            rest.put("/_snapshot/s3/before?wait_for_completion=true", "");
            Directories.remove(disk.resolve(UnreliableS3.BUCKET).resolve("diagon/indices"));
            assertThat(rest.text("PUT", "/_snapshot/s3/after?wait_for_completion=true", ""))
                    .contains("SUCCESS");
            assertThat(rest.post("/_snapshot/s3/_verify_integrity", "").get("anomalies"))
                    .isEmpty();
        }
    }

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
    }

    /** Makes one segment of about 20 MB. */
    private static void fill() {
        rest.put(
                "/large",
                "{\"settings\": {\"number_of_replicas\": 0}, "
                        + "\"mappings\": {\"dynamic\": false, \"properties\": {\"n\": {\"type\": \"long\"}}}}");
        Random random = new Random(1);
        byte[] noise = new byte[4000];
        StringBuilder bulk = new StringBuilder();
        for (int n = 0; n < DOCUMENTS; n++) {
            random.nextBytes(noise);
            bulk.append("{\"index\": {}}\n{\"n\": %d, \"noise\": \"%s\"}\n"
                    .formatted(n, Base64.getEncoder().encodeToString(noise)));
            if (n % 500 == 499) {
                rest.bulk("/large/_bulk", bulk.toString());
                bulk.setLength(0);
            }
        }
        rest.post("/large/_forcemerge?max_num_segments=1", "");
        rest.post("/large/_refresh", "");
    }
}
