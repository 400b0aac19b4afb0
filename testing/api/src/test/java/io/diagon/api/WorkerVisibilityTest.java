package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A front and its workers look like one node. */
class WorkerVisibilityTest extends SecureClusterTest {
    @BeforeAll
    static void createIndex() {
        ADMIN.ok("PUT", "/_ingest/pipeline/seen", """
            {"processors": [{"set": {"field": "seen", "value": true}}]}""");
        ADMIN.ok("PUT", "/seen", """
            {"mappings": {"dynamic": false}}""");
        for (int i = 0; i < 3; i++) {
            ADMIN.ok("POST", "/seen/_doc?refresh&pipeline=seen", "{\"text\": \"" + "x".repeat(3_000_000) + "\"}");
        }
    }

    private static double metric(String series) {
        return new RestClient("http://127.0.0.1:" + addresses.ports().get(6))
                .text("GET", "/actuator/prometheus", "")
                .lines()
                .filter(line -> line.matches(series + ".*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static long stat(String path, String pointer) {
        return ADMIN.ok("GET", path, "")
                .get("nodes")
                .valueStream()
                .mapToLong(node -> node.at(pointer).asLong(0))
                .sum();
    }

    private static JsonNode tasks(String action) {
        return ADMIN.ok("GET", "/_tasks?detailed&group_by=none&actions=" + action, "")
                .get("tasks");
    }

    @Test
    void aSearchThatMovesCountsOnce() {
        ADMIN.ok("PUT", "/_cluster/settings", """
            {"transient": {"search.insights.top_queries.latency.top_n_size": 99}}""");
        Supplier<List<Long>> counts = () -> List.of(
                stat("/_nodes/usage", "/aggregations/missing/other"),
                stat("/_nodes/stats", "/search_backpressure/search_task/completion_count"),
                ADMIN.ok("GET", "/_wlm/_local/stats", "").findValues("total_completions").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum(),
                (long) metric("diagon_rest_seconds_count.*\"search\""),
                (long) metric("diagon_search_phase_seconds_count.*total"),
                ADMIN.ok("GET", "/_insights/top_queries", "").findValuesAsString("X-Opaque-Id").stream()
                        .filter("moves"::equals)
                        .count());
        List<Long> expected = counts.get().stream().map(count -> count + 1).toList();

        ADMIN.with("X-Opaque-Id", "moves").ok("POST", "/seen/_search", """
            {"aggs": {"none": {"missing": {"field": "other"}}}}""");

        assertThat(counts.get()).isEqualTo(expected);
    }

    @Test
    void aRequestIsATaskWhileItsBodyArrives() throws IOException {
        try (Socket socket = LOGIN.tls()
                .getSocketFactory()
                .createSocket("127.0.0.1", addresses.ports().getFirst())) {
            String part = " ".repeat(2_000_000);
            String head = """
                POST /_bulk HTTP/1.1
                Content-Type: application/json
                Content-Length: %d
                Authorization: %s

                """.formatted(part.length() + 1, ADMIN.headers().getLast());
            socket.getOutputStream().write((head.replace("\n", "\r\n") + part).getBytes(StandardCharsets.UTF_8));
            Poll.until(
                    "the worker measures it",
                    () -> tasks("*bulk")
                                    .at("/0/resource_stats/total/cpu_time_in_nanos")
                                    .asLong(0)
                            > 0);
            assertThat(tasks("*bulk").findValuesAsString("description")).containsExactly("POST /_bulk");

            ADMIN.ok("POST", "/_tasks/_cancel?actions=*bulk", "");

            Poll.until("it has ended", () -> tasks("*bulk").isEmpty());
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 400");
        }
    }

    @Test
    void aSmallRequestIsATaskWhileItWaits() {
        var health = CompletableFuture.runAsync(() -> ADMIN.ok("GET", "/_cluster/health/awaited", ""));
        Poll.until("it is listed", () -> tasks("*health").size() == 1);
        assertThat(tasks("*health").at("/0/cancellable").asBoolean()).isFalse();

        ADMIN.ok("PUT", "/awaited", "");

        health.join();
        Poll.until("it has ended", () -> tasks("*health").isEmpty());
    }

    @Test
    void theStatisticsOfNodesNameOnlyTheSearchGroupsOfVisibleIndices() {
        ADMIN.ok("POST", "/seen/_search", "{\"size\": 0, \"stats\": [\"campaign\"]}");
        String stats = "/_nodes/stats/indices/search?groups=*";

        assertThat(ADMIN.ok("GET", stats, "").toString()).contains("campaign");
        assertThat(user("monitor", "{\"cluster_permissions\": [\"cluster_monitor\"]}")
                        .ok("GET", stats, "")
                        .toString())
                .doesNotContain("campaign");
    }

    @Test
    void theStatisticsLeaveOutAHugePipeline() {
        ADMIN.ok(
                "PUT",
                "/_ingest/pipeline/huge",
                "{\"processors\": [" + "{\"drop\": {}},".repeat(5000) + "{\"drop\": {}}]}");
        ADMIN.ok("POST", "/seen/_doc?pipeline=huge", "{}");

        assertThat(stat("/_nodes/stats", "/ingest/pipelines/huge/count")).isZero();
        assertThat(stat("/_nodes/stats", "/ingest/pipelines/seen/count")).isEqualTo(3);
        ADMIN.ok("DELETE", "/_ingest/pipeline/huge", "");
    }

    @Test
    void progressAndCountersOutliveTheWorker() {
        String cancelled = startSlowUpdate();
        ADMIN.ok("POST", cancelled + "/_cancel?wait_for_completion=true", "");
        assertThat(ADMIN.ok("GET", cancelled, "").at("/response/updated").asInt())
                .isOne();
        String lost = startSlowUpdate();
        assertThat(tasks("*byquery")).hasSize(1);
        assertThat(stat("/_nodes/stats", "/ingest/pipelines/seen/count")).isEqualTo(3);
        double ingested = metric("diagon_ingest_documents_total");

        workers().forEach(ProcessHandle::destroyForcibly);

        JsonNode result = ADMIN.ok("GET", lost + "?wait_for_completion=true", "");
        assertThat(result.at("/error/reason").asString()).isEqualTo("the worker of the task has ended");
        assertThat(result.at("/task/status/updated").asInt()).isOne();
        assertThat(stat("/_nodes/stats", "/ingest/pipelines/seen/count")).isEqualTo(3);
        assertThat(metric("diagon_ingest_documents_total")).isPositive().isEqualTo(ingested);
        assertThat(metric("diagon_workers_heap_bytes")).isZero();
    }

    @Test
    @Tag("full")
    void aHungWorkerCountsWithItsLastAnswers() throws Exception {
        String task = startSlowUpdate();
        double ingested = metric("diagon_ingest_documents_total");
        ProcessHandle worker = workers().getFirst();
        new ProcessBuilder("sh", "-c", "kill -STOP " + worker.pid()).start().waitFor();

        assertThat(metric("diagon_ingest_documents_total")).isEqualTo(ingested);
        ADMIN.ok("GET", "/_nodes/stats", "");
        assertThat(ADMIN.ok("GET", task, "").get("completed").asBoolean()).isFalse();
        assertThat(ADMIN.status("POST", "/_tasks/_cancel", "")).isEqualTo(503);

        new ProcessBuilder("sh", "-c", "kill -CONT " + worker.pid()).start().waitFor();
        ADMIN.ok("POST", task + "/_cancel?wait_for_completion=true", "");
    }

    static List<ProcessHandle> workers() {
        String threads = ADMIN.send("GET", "/_nodes/_local/hot_threads?interval=1ms&snapshots=1", "")
                .body();
        return Pattern.compile("Worker process .(\\d+)")
                .matcher(threads)
                .results()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))).stream())
                .toList();
    }

    /** Returns the path of a task that pauses after its first document. */
    private static String startSlowUpdate() {
        ADMIN.ok("POST", "/seen/_refresh", "");
        String path = "/seen/_update_by_query?wait_for_completion=false&scroll_size=1&requests_per_second=0.01";
        String task = "/_tasks/" + ADMIN.ok("POST", path, "").get("task").asString();
        Poll.until(
                "it pauses",
                () -> ADMIN.ok("GET", task, "").at("/task/status/updated").asInt() == 1);
        return task;
    }
}
