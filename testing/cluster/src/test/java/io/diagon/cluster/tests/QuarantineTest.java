package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A shard that crashes its data node repeatedly. A replaced library causes the crash when it decompresses documents.
 */
@UsesCluster(dataNodes = 0)
@Tag("full")
class QuarantineTest {
    private static final String NODE = "data-node-0";
    private static final String CRASHING_LIBRARY = """
        #define _GNU_SOURCE
        #include <dlfcn.h>
        #include <signal.h>
        #include <stdlib.h>
        #include <unistd.h>
        size_t ZSTD_decompress_usingDDict(void* c, void* d, size_t n, const void* s, size_t m, const void* w) {
          const char* sign = getenv("DIAGON_TEST_CRASH");
          if (sign != 0 && access(sign, F_OK) == 0) raise(SIGSEGV);
          typeof(ZSTD_decompress_usingDDict)* real = dlsym(RTLD_NEXT, "ZSTD_decompress_usingDDict");
          return real(c, d, n, s, m, w);
        }
        """;

    @TempDir
    static Path temporary;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @AfterAll
    static void unloadTheLibrary() {
        cluster.stopNode(NODE);
    }

    @Test
    void aShardThatCrashesItsNodeTwiceStaysClosedUntilAnOperatorRetries() throws Exception {
        Path library = CrashingLibrary.compile(temporary, CRASHING_LIBRARY, "libzstd.so.1");
        Path sign = temporary.resolve("crash-now");
        Map<String, String> environment =
                Map.of("LD_PRELOAD", library.toString(), "DIAGON_TEST_CRASH", sign.toString());
        cluster.startNodes(environment, NODE);
        cluster.startNodes("data-node-1");
        cluster.awaitNodes(2);
        rest.put("/poison", """
            {"settings": {"number_of_shards": 1, "number_of_replicas": 1, \
            "unassigned.node_left.delayed_timeout": "10m"},
             "mappings": {"dynamic": false, "properties": {"a": {"type": "long"}}}}\
            """);
        green();
        // Only the values without a column are compressed.
        rest.put("/poison/_doc/1?refresh=true", "{\"a\": 1, \"unmapped\": \"text\"}");
        rest.post("/poison/_refresh", "");

        // The searches have different shapes, because crashes by searches of the same shape count once.
        String[] searches = {"{}", "{\"query\": {\"exists\": {\"field\": \"a\"}}}"};
        for (int crash = 0; crash < 2; crash++) {
            rest.post("/poison/_refresh", "");
            Files.createFile(sign);
            rest.send("POST", "/poison/_search?preference=_only_nodes:" + NODE, searches[crash]);
            Poll.until("the process is gone", () -> !cluster.isRunning(NODE));
            Files.delete(sign);
            cluster.startNodes(environment, NODE);
            cluster.awaitNodes(2);
            if (crash == 0) {
                green();
            }
        }

        assertThat(cluster.log(NODE)).contains("QUARANTINED", "[SEARCH]");
        Poll.until(
                "the reason is told",
                () -> rest.get("/_cat/shards/poison?format=json&h=state,unassigned.reason,unassigned.details")
                        .toString()
                        .contains("quarantined"));
        assertThat(rest.get("/_nodes/stats").toString()).contains("quarantined");
        assertThat(rest.search("poison", "{}").at("/hits/hits/0/_source/a").asInt())
                .isEqualTo(1);
        rest.put("/poison/_doc/2", "{\"a\": 2}");

        Files.delete(marker());
        rest.post("/_cluster/reroute?retry_failed=true", "");
        green();
    }

    private static Path marker() throws IOException {
        try (var files = Files.walk(cluster.data(NODE))) {
            return files.filter(file -> file.endsWith("corrupted")).findFirst().orElseThrow();
        }
    }

    private static void green() {
        rest.get("/_cluster/health/poison?wait_for_status=green&timeout=120s");
    }
}
