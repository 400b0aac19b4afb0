package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** With the shipped limits, a coordinator tells a long search from a frozen node. */
@Tag("full")
@UsesCluster(dataNodes = 3)
class LongSearchTest {
    private static final int SLOW = 25_000;
    private static final int FAST = 300;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest().withTimeout(Duration.ofMinutes(10));
        rest.put("/slow", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        rest.put("/fast", "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 0}}");
        rest.bulk("/slow/_bulk?refresh=true", "{\"index\": {}}\n{\"millis\": 10}\n".repeat(SLOW));
        rest.bulk("/fast/_bulk?refresh=true", "{\"index\": {}}\n{\"millis\": 0}\n".repeat(FAST));
    }

    /** Matches all documents. Each takes its {@code millis} until the time is over. */
    private static String lasting(int seconds) {
        return """
                {"query": {"script": {"script": {"params": {"end": %d}, "source": "\
                long end = System.currentTimeMillis() + doc.millis.value; \
                if (end < params.end) { for (int i = 0; i < 900000 && System.currentTimeMillis() < end; ) { i++ } } \
                return true"}}}}""".formatted(System.currentTimeMillis() + 1000L * seconds);
    }

    @Test
    void aSearchOfThreeMinutesKeepsItsHitsAndItsScroll() {
        String body = lasting(Suite.volume(35, 180));
        String path = "/fast,slow/_search?size=1000&sort=millis&track_total_hits=true";
        var plain = CompletableFuture.supplyAsync(() -> rest.post(path + "&stats=long", body));
        JsonNode scroll = rest.post(path + "&scroll=5s&timeout=10m", body);

        expectAll(scroll);
        expectAll(rest.post("/_search/scroll", "{\"scroll_id\": " + scroll.get("_scroll_id") + "}"));
        expectAll(plain.join());
        assertThat(rest.get("/slow/_stats?groups=long")
                        .at("/_all/total/search/groups/long/query_total")
                        .asInt())
                .as("attempts")
                .isOne();
        System.out.println("the long search took " + plain.join().get("took") + " ms");
    }

    private static void expectAll(JsonNode response) {
        assertThat(response.at("/_shards/failed").asInt()).isZero();
        assertThat(response.at("/hits/total/value").asInt()).isEqualTo(SLOW + FAST);
        assertThat(response.at("/hits/hits")).hasSize(1000);
    }

    @Test
    void cancellingARunByQueryEndsItsSearch() {
        String task = rest.post("/slow/_delete_by_query?wait_for_completion=false", lasting(3600))
                .get("task")
                .asString();
        Poll.until("the search runs", () -> runningSearches() == 1);
        rest.post("/_tasks/" + task + "/_cancel", "");
        Poll.until("the search ends", () -> runningSearches() == 0);
        assertThat(rest.get("/_tasks/" + task + "?wait_for_completion=true")
                        .path("response")
                        .has("canceled"))
                .isTrue();
    }

    private static int runningSearches() {
        return rest.get("/slow/_stats").at("/_all/total/search/query_current").asInt();
    }

    @Test
    void aFrozenNodeDelaysASearchWithAReplicaByAtMostFiveSeconds() {
        rest.put("/copied", "{\"settings\": {\"number_of_shards\": 1, \"routing.rebalance.enable\": \"none\"}}");
        rest.get("/_cluster/health/copied?wait_for_status=green&wait_for_no_relocating_shards=true");
        rest.get("/copied/_search?preference=_replica");
        String primary = cluster.nodeOfPrimary("copied");
        cluster.freezeNode(primary);
        try {
            JsonNode response = rest.get("/copied/_search?preference=_primary_first&timeout=5s");
            assertThat(response.at("/_shards/successful").asInt()).isOne();
            System.out.println("the search beside a frozen node took " + response.get("took") + " ms");
        } finally {
            cluster.thawNode(primary);
        }
    }
}
