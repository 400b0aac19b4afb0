package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** An asynchronous search shows partial results, and ends with the response of a search. */
class AsynchronousSearchTest extends SharedClusterTest {
    private static final String PATH = "/_plugins/_asynchronous_search";
    private static final String BODY = """
        {"sort": "n", "size": 3, "track_total_hits": true, "aggs": {"n": {"stats": {"field": "n"}}}, "query": %s}""";

    /** It takes very long on the second index. */
    private static final String SLOW = """
        {"script": {"script":
          "double x; for (int i = doc['n'].value < 50 ? 0 : 900000; i > 0; i--) x += Math.sin(i); return x < 9;"}}""";

    @BeforeAll
    static void prepare() throws Exception {
        fill("a", 0, 50);
        fill("b", 50, 20_000);
    }

    private static boolean isRunning() {
        return !rest.get("/_tasks?actions=*read/search").path("nodes").isEmpty();
    }

    @Test
    void theResultIsThatOfASearchAndIsStoredOnlyIfNeeded() {
        String body = BODY.formatted("{\"match\": {\"text\": \"w3\"}}");
        JsonNode expected = rest.search("a,b", body);
        JsonNode waited = rest.post(PATH + "?index=a,b&wait_for_completion_timeout=1m", body);
        JsonNode kept = rest.post(PATH + "?index=a,b&wait_for_completion_timeout=0s&keep_on_completion", body);
        String path = PATH + "/" + kept.path("id").asString();
        JsonNode stored = rest.get(path + "?wait_for_completion_timeout=1m&keep_alive=2d");

        assertThat(stored.path("state").asString()).isEqualTo("STORE_RESIDENT");
        assertThat(stored.path("expiration_time_in_millis").asLong())
                .isGreaterThan(kept.path("expiration_time_in_millis").asLong());
        for (String member : List.of("hits", "aggregations", "_shards")) {
            assertThat(List.of(waited, stored))
                    .allMatch(each -> each.path("response").path(member).equals(expected.path(member)));
        }
        assertThat(rest.send("GET", PATH + "/" + waited.path("id").asString(), "")
                        .status())
                .isEqualTo(404);
        rest.send("GET", path + "?keep_alive=0s", "");
        assertThat(rest.send("GET", path, "").status()).isEqualTo(404);
        assertThat(rest.send("POST", PATH, "{\"query\": {\"unknown\": {}}}").status())
                .isEqualTo(400);
        assertThat(rest.post(PATH + "?index=a&wait_for_completion_timeout=1m", "{\"sort\": \"text\"}")
                        .at("/error/type")
                        .asString())
                .isEqualTo("search_phase_execution_exception");
    }

    @Test
    void aRunningSearchShowsTheShardsThatHaveAnsweredUntilItIsDeleted() {
        String path = PATH + "/"
                + rest.post(
                                PATH + "?index=a,b&wait_for_completion_timeout=0s&max_concurrent_shard_requests=1",
                                BODY.formatted(SLOW))
                        .path("id")
                        .asString();
        await(path, "/response/aggregations/n/count", "50");
        JsonNode partial = rest.get(path);
        assertThat(partial.path("state").asString()).isEqualTo("RUNNING");
        assertThat(partial.at("/response/_shards/successful").asInt()).isEqualTo(1);
        assertThat(partial.at("/response/hits/total/value").asInt()).isEqualTo(50);
        assertThat(isRunning()).isTrue();

        rest.ok("DELETE", path, "");
        Poll.until("the search has ended", () -> !isRunning());
        assertThat(rest.send("GET", path, "").status()).isEqualTo(404);
        assertThat(rest.get(PATH + "/stats").findValue("cancelled").asInt()).isEqualTo(1);
    }
}
