package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No end of a query leaves a file in the spill directory. */
@Tag("full")
class SpillDirectoryTest {
    private static final String COORDINATOR = "coordinator-0";

    /** Sorts so many rows of a kilobyte, and then counts a billion rows for each. */
    private static RestClient.Response query(RestClient rest, int rows) {
        return rest.send("POST", "/_plugins/_ppl", """
            {"query": "source=one | eval a = split(space(999), '') | expand a | eval b = split(space(999), '') \
            | expand b | head %d | eval line = repeat(b, 999) | eventstats max(line) as n \
            | eval c = split(line, ''), d = c, e = c \
            | expand c | expand d | expand e | stats max(n)"}""".formatted(rows));
    }

    private static CompletableFuture<RestClient.Response> startSpilling(LocalCluster cluster) {
        var response = CompletableFuture.supplyAsync(() -> query(cluster.rest(), 5000));
        Poll.until("the query has a file", () -> openFiles(cluster) == 1);
        return response;
    }

    private static long openFiles(LocalCluster cluster) {
        return cluster.workers(COORDINATOR).stream()
                .flatMap(worker -> Stream.ofNullable(new File("/proc/" + worker.pid() + "/fd").listFiles()))
                .flatMap(Stream::of)
                .filter(descriptor -> {
                    try {
                        return Files.readSymbolicLink(descriptor.toPath())
                                .toString()
                                .matches(".*/spill/.* \\(deleted\\)");
                    } catch (IOException closed) {
                        return false;
                    }
                })
                .count();
    }

    @Test
    void rejectedCancelledAndKilledQueriesLeaveNoFile() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1, 1, "--diagon.sql.spill.limit=30MB")) {
            RestClient rest = cluster.rest();
            Path directory = cluster.data(COORDINATOR).resolve("spill");
            rest.put("/one/_doc/1?refresh=true", "{\"id\": 1}");
            rest.put("/_cluster/settings", "{\"transient\": {\"plugins.query.memory_limit\": \"4mb\"}}");

            Files.createFile(directory);
            assertThat(query(rest, 5000).text()).contains("not writable", "\"status\":429");
            Files.delete(directory);

            assertThat(query(rest, 50_000).text()).contains("diagon.sql.spill.limit", "\"status\":429");
            Poll.until("the file is closed", () -> openFiles(cluster) == 0);

            var cancelled = startSpilling(cluster);
            rest.post("/_tasks/_cancel?actions=*/ppl", "");
            assertThat(cancelled.join().text()).contains("task_cancelled_exception");
            Poll.until("the file is closed", () -> openFiles(cluster) == 0);
            Poll.until("the disk space is free", () -> rest.metric("diagon_sql_spill_bytes") == 0);

            var _ = startSpilling(cluster);
            cluster.killNode(COORDINATOR);
            assertThat(directory).isEmptyDirectory();
        }
    }
}
