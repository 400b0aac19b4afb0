package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Relay;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The moves of documents that must work from every old server. */
@UsesCluster(dataNodes = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MigrationCases {
    private static final List<String> INDICES = List.of("odd", "odd-sorted", "odd-wide", "odd-shrunk");

    @TempDir
    Path home;

    LocalCluster cluster;
    RestClient old;
    RestClient diagon;
    OddDocuments documents;

    abstract RestClient startOld(LocalCluster cluster) throws Exception;

    @BeforeAll
    void fillOld(LocalCluster lent) throws Exception {
        cluster = lent;
        diagon = lent.rest();
        old = startOld(lent);
        documents = new OddDocuments(old);
        documents.fill();
    }

    @AfterEach
    void emptyDiagon() {
        ClusterContents.delete(diagon);
    }

    /** Takes a snapshot into a new repository, and returns the directory of that. */
    String snapshot(String name) {
        String location = old.get("/_nodes/settings").findValue("repo").path(0).asString() + "/" + name;
        old.put("/_snapshot/" + name, """
            {"type": "fs", "settings": {"location": "%s", "chunk_size": "20kb", "compress": true, \
            "shard_path_type": "HASHED_PREFIX"}}""".formatted(location));
        old.put("/_snapshot/" + name + "/first?wait_for_completion=true", "");
        old.ok("DELETE", "/_snapshot/" + name, "");
        return location;
    }

    void assertEqualDocuments(List<String> indices) {
        for (String index : indices) {
            assertThat(OddDocuments.read(diagon, index))
                    .as(index)
                    .isNotEmpty()
                    .isEqualTo(OddDocuments.read(old, index));
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopySurvivesTheLossOfTheToolAndOfADataNode(boolean fromSnapshot) throws Exception {
        String option = fromSnapshot ? "--snapshot=" + snapshot("killed") + ":first" : "--from=" + old.base();
        AtomicInteger bulks = new AtomicInteger();
        CompletableFuture<MigrateProcess> first = new CompletableFuture<>();
        try (Relay relay = new Relay(diagon, call -> {
            RestClient.Response response = call.forward();
            int number = call.path().contains("_bulk") ? bulks.incrementAndGet() : 0;
            if (number == 6) {
                first.join().close();
            } else if (number == 10) {
                cluster.killNode("data-node-0");
                Thread.startVirtualThread(() -> cluster.startNodes("data-node-0"));
            }
            return response;
        })) {
            first.complete(MigrateProcess.start(home, "copy", option, "--to", relay.url(), "--index", "odd*"));
            first.join().await(137);
            assertThat(MigrateProcess.run(0, home, "copy", option, "--to", relay.url(), "--index", "odd*"))
                    .contains("equal    odd-shrunk");
        }
        assertEqualDocuments(INDICES);
        assertThat(diagon.get("/odd/_alias")).isEqualTo(old.get("/odd/_alias"));
        assertThat(diagon.get("/odd-wide/_settings?flat_settings")
                        .at("/odd-wide/settings")
                        .propertyNames())
                .contains("index.blocks.write")
                .doesNotContain("index.refresh_interval", "index.final_pipeline", "index.gc_deletes");
    }

    @Test
    @Tag("full")
    void followRepeatsWritesUpdatesDeletesAndNewIndices() throws Exception {
        old.put("/odd-short-lived/_doc/1", "{}");
        old.put("/odd-replaced/_doc/1", "{}");
        MigrateProcess.run(
                0,
                home,
                "copy",
                "--snapshot",
                snapshot("followed") + ":first",
                "--to",
                diagon.base(),
                "--index",
                "odd*");
        documents.write("odd", 500);
        old.ok("DELETE", "/odd-short-lived", "");
        for (int run = 0; run < 2; run++) {
            try (MigrateProcess follow =
                    MigrateProcess.start(home, "follow", "--from", old.base(), "--to", diagon.base())) {
                Poll.until("follow has made some rounds", () -> {
                    Stream.of("odd", "odd-sorted", "odd-new").forEach(index -> documents.write(index, 20));
                    assertThat(follow.process().isAlive()).as(follow::output).isTrue();
                    return follow.output().split(" lag ", -1).length > 20;
                });
                assertThat(follow.output()).doesNotContain("failed");
            }
        }
        documents.write("odd", 100);
        old.put("/odd-new/_alias/late", "");
        old.ok("DELETE", "/odd-replaced", "");
        old.put("/odd-new/_alias/odd-replaced", "");
        old.put("/odd/_mapping", "{\"properties\": {\"unused\": {\"type\": \"ip\"}}}");
        assertThat(MigrateProcess.run(0, home, "follow", "--finish", "--from", old.base(), "--to", diagon.base()))
                .contains(" equal");
        assertEqualDocuments(List.of("odd", "odd-sorted", "late", "odd-replaced"));
        assertThat(diagon.get("/odd/_mapping").findValue("unused")).isNotNull();
        assertThat(diagon.text("GET", "/_cat/indices?expand_wildcards=all", ""))
                .doesNotContain("short-lived", ".migration");
        assertThat(MigrateProcess.run(1, home, "follow", "--from", old.base(), "--to", diagon.base()))
                .contains("no migration");
    }
}
