package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Requests that crash data nodes. Three nodes have a copy of the shard. A replaced library crashes the engine on
 * certain words.
 */
@Tag("full")
class PoisonRequestTest {
    private static final String CRASHING_LIBRARY = """
        #define _GNU_SOURCE
        #include <dlfcn.h>
        #include <signal.h>
        #include <string.h>
        #include <unistd.h>
        #define PARSE "_ZN6google8protobuf11MessageLite14ParseFromArrayEPKvi"
        static int has(const void* d, int n, const char* word) { return memmem(d, n, word, strlen(word)) != 0; }
        _Bool _ZN6google8protobuf11MessageLite14ParseFromArrayEPKvi(void* message, const void* d, int n) {
          if (has(d, n, "segfault")) raise(SIGSEGV);
          if (has(d, n, "vanish")) kill(getpid(), SIGKILL);
          return ((_Bool(*)(void*, const void*, int))dlsym(RTLD_NEXT, PARSE))(message, d, n);
        }
        """;
    private static final String[] NODES = {"data-node-0", "data-node-1", "data-node-2"};

    @TempDir
    static Path temporary;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start() throws Exception {
        Path library = CrashingLibrary.compile(temporary, CRASHING_LIBRARY, "libprotobuf-lite.so.32");
        cluster = LocalCluster.start(Map.of("LD_PRELOAD", library.toString()), 1, NODES.length);
        rest = cluster.rest();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void threeCopies() {
        rest.send("DELETE", "/books", "");
        rest.put("/books", """
            {"settings": {"number_of_shards": 1, "number_of_replicas": 2, "refresh_interval": "100ms"}}\
            """);
        rest.get("/_cluster/health/books?wait_for_status=green&timeout=120s");
        rest.put("/books/_doc/1?refresh=true", "{\"title\": \"one\"}");
    }

    @Test
    void aSearchThatCrashesNodesIsBlockedAfterTwoAndReported() {
        crashBySearch("segfault", "match_phrase", true);
    }

    @Test
    void aSearchThatKillsNodesWithoutAReportIsBlockedAfterTwo() {
        crashBySearch("vanish", "prefix", false);
    }

    private static void crashBySearch(String word, String query, boolean reported) {
        // The searches have different shapes. Otherwise the second one would be blocked after one node.
        String poison = "{\"query\": {\"%s\": {\"title\": \"%s\"}}}".formatted(query, word);
        try (ConstantRateSearches others = new ConstantRateSearches(rest, "books", 20)) {
            long start = System.nanoTime();
            RestClient.Response first = rest.send("POST", "/books/_search", poison);
            assertThat(first.status()).as(first.text()).isEqualTo(400);
            assertThat(first.json().at("/error/type").asString()).isEqualTo("request_blocked_exception");
            List<String> dead = awaitDead();
            for (int i = 0; i < 3; i++) {
                RestClient.Response again = rest.send("POST", "/books/_search", poison);
                assertThat(again.json().at("/error/reason").asString()).contains("refused for [");
            }
            assertThat(dead()).as("nodes that died").isEqualTo(dead);
            assertThat(rest.search("books", "{}").at("/hits/total/value").asInt())
                    .isEqualTo(1);
            assertThat(others.between(start, System.nanoTime()))
                    .as("searches of others")
                    .isNotEmpty()
                    .noneMatch(ConstantRateSearches.Search::failed);
            restart(dead);
            for (String name : dead) {
                assertThat(cluster.log(name)).contains(query + "{field{title} ");
                JsonNode shutdown = uncleanShutdown(name);
                assertThat(shutdown.has("crash_report")).as("%s", shutdown).isEqualTo(reported);
                assertThat(shutdown.get("calls").toString())
                        .contains("\"search\"", query, "\"books\"")
                        .doesNotContain(word);
            }
        }
    }

    @Test
    void aDocumentThatCrashesNodesIsBlockedAfterTwoAndTheOthersAreWritten() {
        String bulk = """
            {"index": {"_id": "2"}}
            {"title": "two"}
            {"index": {"_id": "3"}}
            {"title": "vanish"}
            {"index": {"_id": "4"}}
            {"title": "four"}
            """;
        JsonNode items = rest.post("/books/_bulk?refresh=true", bulk).get("items");
        assertThat(items.get(0).at("/index/status").asInt()).as("%s", items).isEqualTo(201);
        assertThat(items.get(1).at("/index/error/type").asString()).isEqualTo("request_blocked_exception");
        assertThat(items.get(2).at("/index/status").asInt()).as("%s", items).isEqualTo(201);
        List<String> dead = awaitDead();

        RestClient.Response again = rest.send("PUT", "/books/_doc/3", "{\"title\": \"vanish\"}");
        assertThat(again.status()).as(again.text()).isEqualTo(400);
        assertThat(dead()).as("nodes that died").isEqualTo(dead);
        assertThat(rest.search("books", "{}").at("/hits/total/value").asInt()).isEqualTo(3);
        restart(dead);
        for (String name : dead) {
            assertThat(uncleanShutdown(name).get("calls").toString())
                    .contains("\"write\"", "source{title}")
                    .doesNotContain("vanish");
        }
    }

    @Test
    void aTextThatCrashesNodesIsBlockedAfterTwo() {
        String poison = "{\"analyzer\": \"standard\", \"text\": \"vanish\"}";
        for (int i = 0; i < 3; i++) {
            assertThat(rest.send("POST", "/_analyze", poison).status()).isEqualTo(400);
        }
        List<String> dead = awaitDead();
        assertThat(rest.post("/_analyze", "{\"text\": \"fine\"}").get("tokens")).hasSize(1);
        restart(dead);
    }

    private static List<String> awaitDead() {
        Poll.until("two nodes are gone", () -> dead().size() >= 2);
        assertThat(dead()).as("nodes that died").hasSize(2);
        return dead();
    }

    private static List<String> dead() {
        return cluster.crashedNodes();
    }

    private static void restart(List<String> dead) {
        cluster.startNodes(dead.toArray(String[]::new));
        cluster.awaitNodes(NODES.length);
        rest.get("/_cluster/health/books?wait_for_status=green&timeout=120s");
    }

    private static JsonNode uncleanShutdown(String name) {
        for (JsonNode node : rest.get("/_nodes/" + name + "/stats").get("nodes")) {
            return node.get("unclean_shutdown");
        }
        throw new AssertionError("no such node " + name);
    }
}
