package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.client.RemoteCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.Relay;
import io.diagon.testing.RestClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The remote cluster is the shared one, behind a relay. */
class RemoteReindexTest extends SharedClusterTest {
    private static final String SECRET = "s3cret-word";

    @BeforeAll
    static void fillOrigin() throws Exception {
        send("PUT", "/origin", "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 0}}");
        send("PUT", "/origin/_doc/odd?routing=r&version=7&version_type=external", "{\"n\": -1,\n \"exact\": 1.10}");
        fill("origin", 0, 500);
    }

    private static String request(String host, String source, String target) {
        return """
            {"source": {"index": "origin", "size": 100 %s, "remote": {"host": "%s", "username": "ann", \
            "password": "%s"}},
             "dest": {"index": "%s", "version_type": "external"}}""".formatted(source, host, SECRET, target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "4", "auto"})
    void slicesCopyIdsRoutingsVersionsAndSources(String slices) throws Exception {
        String target = "sliced-" + slices;
        JsonNode response = json("POST", "/_reindex?refresh&slices=" + slices, request(rest.base(), "", target));
        assertThat(response.path("created").asInt()).isEqualTo(501);
        assertThat(contents(target)).isEqualTo(contents("origin"));
        assertThat(send("GET", "/" + target + "/_doc/odd?routing=r", ""))
                .contains("\"_version\":7", "\"_routing\":\"r\"", "1.10");
    }

    @Test
    void theRemoteClusterRunsTheQueryAndFiltersTheFields() throws Exception {
        String source =
                ", \"query\": {\"match\": {\"text\": \"w3\"}}, \"_source\": [\"n\"], \"sort\": {\"n\": \"asc\"}";
        assertThat(json("POST", "/_reindex?refresh&max_docs=20", request(rest.base(), source, "some"))
                        .path("created")
                        .asInt())
                .isEqualTo(20);
        assertThat(send("GET", "/some/_source/193", "")).isEqualTo("{\"n\":193}");
    }

    @Test
    void rejectedSearchesAndLostConnectionsAreRepeated() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (Relay relay = new Relay(rest, call -> switch (calls.incrementAndGet()) {
            case 1, 4 -> new RestClient.Response(429, "{}");
            case 5 -> new RestClient.Response(0, "");
            default -> call.forward();
        })) {
            JsonNode response = json("POST", "/_reindex", request(relay.url(), "", "repeated"));
            assertThat(response.path("created").asInt()).isEqualTo(501);
            assertThat(response.at("/retries/search").asInt()).isEqualTo(3);
        }
    }

    @Test
    void aLostPageFailsTheRun() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (Relay relay = new Relay(rest, call -> {
            RestClient.Response response = call.forward();
            return calls.incrementAndGet() == 2 ? new RestClient.Response(0, "") : response;
        })) {
            assertThat(rest.send("POST", "/_reindex", request(relay.url(), "", "incomplete"))
                            .text())
                    .contains("[401] of [501] hits");
        }
    }

    @Test
    void aTaskHasNoPasswordAndCanBeCancelledWhileItWaits() throws Exception {
        List<String> logins = new CopyOnWriteArrayList<>();
        try (Relay relay = new Relay(rest, call -> {
            logins.add(call.login());
            return logins.size() == 1 ? call.forward() : new RestClient.Response(503, "{}");
        })) {
            String task = json("POST", "/_reindex?wait_for_completion=false", request(relay.url(), "", "cancelled"))
                    .path("task")
                    .asString();
            Poll.until("the second page is requested", () -> logins.size() > 1);
            String running = send("GET", "/_tasks?detailed&actions=*reindex", "");
            send("POST", "/_tasks/" + task + "/_cancel", "");
            String ended = send("GET", "/_tasks/" + task + "?wait_for_completion", "");
            assertThat(running).contains(relay.url());
            assertThat(ended).contains("by user request");
            assertThat(logins.getFirst()).isEqualTo(RemoteCluster.basicLogin("ann:" + SECRET));
            assertThat(running + ended).doesNotContain(SECRET, logins.getFirst().substring("Basic ".length()));
        }
    }

    @Test
    void onlyAllowedHostsGetRequestsAndNoRedirectIsFollowed() throws Exception {
        assertBadRequest(
                "POST", "/_reindex", request("http://localhost:9200", "", "x"), "[localhost:9200] not allowlisted");
        for (String host : List.of(
                "127.0.0.1:9200",
                "http://127.0.0.1",
                "file://127.0.0.1:1",
                "http://127.0.0.1:1@example.com:80",
                "http://a:" + SECRET + "@127.0.0.1:1")) {
            assertThat(rest.send("POST", "/_reindex", request(host, "", "x")).text())
                    .contains("must be of the form")
                    .doesNotContain(SECRET);
        }
        try (Relay relay = new Relay(rest, _ -> new RestClient.Response(307, ""))) {
            assertBadRequest("POST", "/_reindex", request(relay.url(), "", "x"), "status 307");
        }
        assertBadRequest("POST", "/_reindex", request(rest.base(), ", \"query\": {\"unknown\": {}}", "x"), "unknown");
    }

    @Test
    void aResponseAboveTheLimitFailsTheRun() throws Exception {
        try (Relay relay = new Relay(
                rest, call -> new RestClient.Response(200, call.forward().text() + " ".repeat(5 << 20)))) {
            send("PUT", "/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": \"10mb\"}}");
            assertThat(rest.send("POST", "/_reindex", request(relay.url(), "", "x"))
                            .status())
                    .isEqualTo(429);
        } finally {
            send("PUT", "/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": null}}");
        }
    }
}
