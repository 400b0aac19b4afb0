package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.net.URL;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** When one user has exhausted an item that outlives a request, another user still gets one. */
class LedgerTest extends SecureClusterTest {
    static final String ROLE = """
    {"cluster_permissions": ["cluster_composite_ops", "*scroll*", "*script/put", "*template*", "*/restore"],
     "index_permissions": [{"index_patterns": ["*"], "allowed_actions": ["*"]}], "workload_group": "%s"}""";
    private static final String SLOW = "?wait_for_completion=false&requests_per_second=0.001";
    private static final Client GREEDY = Client.basic("greedy", PASSWORD);
    private static final Client OTHER = Client.basic("other", PASSWORD);

    @BeforeAll
    static void createUsers() {
        user("greedy", ROLE.formatted(""));
        user("other", ROLE.formatted(""));
    }

    @BeforeEach
    void fillIndex() {
        ADMIN.ok("POST", "/logs/_bulk?refresh", "{\"index\": {}}\n{}\n".repeat(400));
    }

    @AfterEach
    void everythingIsReturned() {
        ADMIN.ok("POST", "/_tasks/_cancel?actions=*reindex", "");
        Poll.until(
                "the tasks have ended",
                () -> held("greedy", "background_tasks") + held("other", "background_tasks") == 0);
        ClusterContents.delete(new RestClient(URL, LOGIN));
        Poll.until("the user holds nothing", () -> entries("greedy").allMatch(JsonNode::isEmpty));
    }

    private static Stream<JsonNode> entries(String user) {
        return ADMIN.ok("GET", "/_wlm/stats?users", "").findValues("internal/" + user).stream()
                .map(usage -> usage.path("held"));
    }

    static long held(String user, String item) {
        return entries(user).mapToLong(held -> held.path(item).asLong(0)).sum();
    }

    private static String reindex(String source) {
        return "{\"source\": {\"index\": \"logs\", \"size\": 1" + source + "}, \"dest\": {\"index\": \"copy\"}}";
    }

    static Stream<Arguments> items() {
        String script = "{\"script\": {\"lang\": \"mustache\", \"source\": \"" + "x".repeat(10_000) + "\"}}";
        return Stream.of(
                Arguments.of("scrolls", "\"search.max_open_scroll_context\": 10", "/logs/_search?scroll=5m", ""),
                Arguments.of(
                        "points_in_time",
                        "\"search.max_open_pit_context\": 10",
                        "/logs/_search/point_in_time?keep_alive=5m",
                        ""),
                Arguments.of("background_tasks", "", "/_reindex" + SLOW, reindex("")),
                Arguments.of("shards", "\"cluster.max_shards_per_node\": 14", "/new-#/_doc", "{}"),
                Arguments.of("state_bytes", "\"cluster.max_state_size\": \"200kb\"", "/_scripts/new-#", script));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("items")
    void anotherUserStillGetsOne(String item, String limit, String path, String body) {
        if (!limit.isEmpty()) {
            ADMIN.ok("PUT", "/_cluster/settings", "{\"transient\": {" + limit + "}}");
        }
        String refusal = IntStream.range(0, 200)
                .mapToObj(i -> GREEDY.send("POST", path.replace("#", "n" + i), body))
                .filter(response -> response.statusCode() >= 400)
                .findFirst()
                .orElseThrow()
                .body();

        OTHER.ok("POST", path.replace("#", "other"), body);
        assertThat(refusal).contains("one user or group gets only a share");
        assertThat(held("other", item)).isPositive().isLessThan(held("greedy", item));
    }

    @Test
    @Tag("full")
    void slicesGetOnlyAShareOfTheThreads() {
        String remote = ", \"remote\": {\"host\": \"%s\", \"username\": \"admin\", \"password\": \"%s\"}"
                .formatted(URL, PASSWORD);
        for (int i = 0; i < 2; i++) {
            GREEDY.ok("POST", "/_reindex" + SLOW + "&slices=100", reindex(remote));
        }
        Poll.until("the user has 80 % of the threads", () -> held("greedy", "threads") == 51);

        OTHER.ok("POST", "/_reindex" + SLOW + "&slices=2", reindex(""));
        Poll.until("the other user has a thread", () -> held("other", "threads") == 1);
    }

    @Test
    void anIndexBelongsToItsCreator() {
        ADMIN.ok("PUT", "/_index_template/stream", "{\"index_patterns\": \"stream*\", \"data_stream\": {}}");
        ADMIN.ok("PUT", "/_ingest/pipeline/p", "{\"processors\": []}");
        ADMIN.ok("PUT", "/_snapshot/r", "{\"type\": \"fs\", \"settings\": {\"location\": \"ledger\"}}");
        ADMIN.ok("PUT", "/_snapshot/r/s?wait_for_completion=true", "{\"indices\": \"logs\"}");
        ADMIN.ok("PUT", "/logs/_block/write", "");
        """
PUT /own-1 {"aliases": {"own": {}}}
POST /own/_rollover {}
POST /piped/_doc?pipeline=p {}
POST /stream/_doc {"@timestamp": 1}
POST /logs/_clone/cloned {}
POST /_snapshot/r/s/_restore?wait_for_completion=true {"rename_pattern": "logs", "rename_replacement": "back"}
""".lines().map(line -> line.split(" ", 3)).forEach(request -> {
            long before = held("greedy", "shards");
            GREEDY.ok(request[0], request[1], request[2]);
            assertThat(held("greedy", "shards")).as(request[1]).isEqualTo(before + 2);
        });
    }
}
