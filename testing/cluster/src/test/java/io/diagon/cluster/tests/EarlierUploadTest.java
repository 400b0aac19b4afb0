package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the drill that saves the documents of a lost merged segment from the upload before the merge. */
@Tag("full")
class EarlierUploadTest {
    private static final String NODE = "data-node-0";

    @Test
    void theDocumentsReturnAndALaterUpdateStays() {
        try (LocalCluster first =
                        LocalCluster.start(1, 1, UploadedIndex.BUCKET, "--reindex.remote.allowlist=127.0.0.1:*");
                LocalCluster second = LocalCluster.start(1, 1, "--diagon.path.repo=" + first.repositories())) {
            RestClient rest = first.rest();
            UploadedIndex logs = new UploadedIndex(rest, "logs").create("partial");
            rest.put("/logs/_settings", "{\"number_of_replicas\": 0}");
            logs.write(0, 30).awaitIdle();
            logs.write(29, 50).awaitIdle();
            List<Path> earlier = blobs(first);
            rest.post("/logs/_forcemerge?max_num_segments=1", "");
            Poll.until("the merge is uploaded", () -> blobs(first).size() > earlier.size());
            logs.awaitIdle();
            List<Path> merged = new ArrayList<>(blobs(first));
            merged.removeAll(earlier);
            rest.put("/logs/_doc/7?refresh=true", "{\"updated\": \"word\"}");
            logs.awaitIdle();
            Poll.until(
                    "the files are gone",
                    () -> files(first.data(NODE)).stream()
                            .noneMatch(file -> file.toString().endsWith(".seg")));
            merged.forEach(Directories::remove);

            second.rest().put("/_snapshot/old", "{\"type\": \"fs\", \"settings\": {\"location\": \"bucket\"}}");
            Drill drill = new Drill("An earlier upload has the lost documents")
                    .with("REPOSITORY", "old")
                    .with("INDEX", "logs")
                    .with("SAVED", "restored-logs")
                    .with("SECOND", "http://127.0.0.1:" + second.port("coordinator-0", "http"));
            drill.with(
                    "UUID",
                    drill.request(second.rest())
                            .json()
                            .at("/dangling_indices/0/index_uuid")
                            .asString());
            drill.request(second.rest());
            drill.request(second.rest());
            assertThat(drill.finish(rest).json().get("created").asInt()).isEqualTo(50);
            assertThat(rest.get("/restored-logs/_doc/29").get("_version").asInt())
                    .isEqualTo(2);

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

    private static List<Path> blobs(LocalCluster cluster) {
        return files(cluster.repositories().resolve("bucket/diagon/indices"));
    }

    private static List<Path> files(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
