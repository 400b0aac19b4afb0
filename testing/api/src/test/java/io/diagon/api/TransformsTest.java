package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import io.diagon.testing.WebhookReceiver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Transforms and rollups give the aggregations of their raw documents. */
class TransformsTest extends SharedClusterTest {
    private static final String TRANSFORM = "/_plugins/_transform/t";
    private static final String ROLLUP = "/_plugins/_rollup/jobs/r";
    private static final String EACH_SECOND = """
        "continuous": true, "schedule": {"interval": {"period": 1, "unit": "Seconds"}}""";
    private static final String ONCE = """
        "schedule": {"interval": {"period": 1, "unit": "Days"}}""";
    private static final String SUMMARIES = """
        "page_size": 70, "dimensions": [
          {"date_histogram": {"source_field": "at", "calendar_interval": "1d", "timezone": "Europe/Berlin"}},
          {"terms": {"source_field": "host"}}, {"histogram": {"source_field": "size", "interval": 50}}],
        "metrics": [{"source_field": "ms", "metrics": [{"avg": {}}, {"max": {}}]},
          {"source_field": "seen", "metrics": [{"min": {}}]},
          {"source_field": "user", "metrics": [{"cardinality": {"precision_threshold": 100}}, {"value_count": {}}]}]""";
    private static final String METRICS = """
        {"a": {"avg": {"field": "ms"}}, "s": {"stats": {"field": "ms"}}, "first": {"min": {"field": "seen"}},
         "users": {"cardinality": {"field": "user", "precision_threshold": 100}},
           "n": {"value_count": {"field": "user"}}}""";
    private static final List<String> AGGREGATIONS = List.of("""
            {"terms": {"field": "host", "missing": "none", "order": {"a": "desc"}}, "aggs": %s}""", """
            {"date_histogram": {"field": "at", "calendar_interval": "1w", "time_zone": "Europe/Berlin"},
             "aggs": %s}""", """
            {"histogram": {"field": "size", "interval": 100}, "aggs": %s}""", """
            {"filter": {"bool": {"must_not": {"term": {"host": "h1"}}}}, "aggs": %s}""");

    /** The clocks of Berlin change in the days after it. */
    private static final long START = Instant.parse("2024-03-25T00:00:00Z").toEpochMilli();

    private final Random random = new Random(Suite.seed());

    @BeforeEach
    void prepare() {
        rest.put("/_index_template/logs", """
            {"index_patterns": ["logs-*"], "template": {"settings": {"number_of_shards": 2}, "mappings": {"properties":
              {"at": {"type": "date"}, "seen": {"type": "date"}, "host": {"type": "keyword"},
                "user": {"type": "keyword"},
               "size": {"type": "byte"}, "ms": {"type": "long"}}}}}""");
    }

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
    }

    /** The times are in no order. Each field but the time may be missing, and some have two values. */
    private void log(String index, int count) {
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < count; i++) {
            Stream<String> fields = Stream.of(
                    "\"host\": \"h" + random.nextInt(4) + '"',
                    "\"size\": " + random.nextInt(-128, 128),
                    "\"seen\": " + random.nextLong(START),
                    "\"user\": \"u" + random.nextInt(5000) + '"',
                    "\"ms\": [" + random.nextInt(1000) + (random.nextBoolean() ? ", -7]" : "]"));
            bulk.append("{\"index\": {}}\n{\"at\": ")
                    .append(START + random.nextLong(Duration.ofDays(12).toMillis()));
            fields.filter(_ -> random.nextInt(10) > 0)
                    .forEach(field -> bulk.append(", ").append(field));
            bulk.append("}\n");
        }
        rest.bulk("/" + index + "/_bulk?refresh", bulk.toString());
    }

    private static List<JsonNode> aggregations(String index) {
        rest.post("/" + index + "/_refresh", "");
        return AGGREGATIONS.stream()
                .map(each -> rest.post(
                                "/" + index + "/_search?typed_keys&size=0&allow_partial_search_results=false",
                                "{\"aggs\": {\"x\": " + each.formatted(METRICS) + "}}")
                        .path("aggregations"))
                .toList();
    }

    private static void awaitSame(String rollup, List<JsonNode> expected) {
        Poll.until(rollup + " has all documents", () -> {
            assertThat(aggregations(rollup)).isEqualTo(expected);
            return true;
        });
    }

    private static void rollup(String path, String schedule, String source, String target) {
        rest.put(path, """
            {"rollup": {%s, "source_index": "%s", "target_index": "%s",
              %s}}""".formatted(schedule, source, target, SUMMARIES));
    }

    private static JsonNode metadata(String path) {
        return rest.get(path + "/_explain").findParent("status");
    }

    private static void awaitStatus(String path, String status) {
        Poll.until(
                path + " is " + status,
                () -> rest.get(path + "/_explain").findValuesAsString("status").contains(status));
    }

    /** A document for each group, in the order of the keys. */
    private static List<String> groups(String index, String composite, String metric) {
        return rest.search(index, """
                {"size": 0, "aggs": {"x": {"composite": {"size": 10000, "sources": [
                  {"host": {"terms": {"field": "host", "missing_bucket": true}}}, {"day": %s}]},
                  "aggs": {"total": {"sum": {"field": "%s"}}}}}}""".formatted(composite, metric))
                .at("/aggregations/x/buckets")
                .valueStream()
                .map(JsonNode::toString)
                .toList();
    }

    @Test
    void bothFollowLateDocumentsASplitAndANewIndex() {
        log("logs-1", 1500);
        rollup(ROLLUP, EACH_SECOND, "logs-*", "daily");
        rest.put(TRANSFORM, """
            {"transform": {%s, "source_index": "logs-*", "target_index": "hosts", "page_size": 9,
              "groups": [{"terms": {"source_field": "host"}}, {"date_histogram": {"source_field": "at",
                "target_field": "day", "calendar_interval": "1d", "timezone": "Europe/Berlin"}}],
              "aggregations": {"key": {"sum": {"field": "ms"}}, "last": {"max": {"field": "seen"}},
                "p": {"percentiles": {"field": "ms"}}}}}""".formatted(EACH_SECOND));
        Runnable awaitBoth = () -> {
            awaitSame("daily", aggregations("logs-*"));
            List<String> expected = groups("logs-*", """
                {"date_histogram": {"field": "at", "calendar_interval": "1d", "time_zone": "Europe/Berlin"}}""", "ms");
            Poll.until("the transform has all documents", () -> {
                rest.post("/hosts/_refresh", "");
                assertThat(groups("hosts", "{\"terms\": {\"field\": \"day\"}}", "key"))
                        .isEqualTo(expected);
                return true;
            });
        };
        awaitBoth.run();

        log("logs-1", 200);
        rest.post("/logs-1/_split", "{\"settings\": {\"number_of_shards\": 4}}");
        log("logs-1", 30);
        log("logs-2", 100);
        awaitBoth.run();

        long before = metadata(ROLLUP).at("/stats/rollups_indexed").asLong();
        log("logs-1", 1);
        awaitBoth.run();
        assertThat(metadata(ROLLUP).at("/stats/rollups_indexed").asLong() - before)
                .isLessThan(150);

        List<JsonNode> all = aggregations("logs-*");
        rest.ok("DELETE", "/logs-1", "");
        rollup(ROLLUP + "2", ONCE, "logs-2", "daily");
        awaitStatus(ROLLUP + "2", "finished");
        rollup(ROLLUP + "3", ONCE, "daily", "tier-of-{{ctx.source_index}}");
        awaitSame("tier-of-daily", all);
        log("logs-3", 50);
        rest.post(ROLLUP + "2/_start", "");
        assertThat(aggregations("tier-of-daily,logs-3").toString()).isNotEqualTo(all.toString());
        awaitSame("daily", aggregations("tier-of-daily,logs-3"));
    }

    @Test
    void aRollupFillsARestoredTargetAndGoesOnBesideAMisfit() {
        rest.put("/_snapshot/backup", "{\"type\": \"fs\", \"settings\": {\"location\": \"rollups\"}}");
        log("logs-1", 100);
        rollup(ROLLUP, ONCE, "logs-*", "daily");
        await(ROLLUP, "/rollup/enabled", "false");
        rest.put("/_snapshot/backup/s?wait_for_completion", "{\"indices\": \"daily\"}");
        log("logs-1", 100);
        rest.post(ROLLUP + "/_start", "");
        awaitStatus(ROLLUP, "finished");

        rest.ok("DELETE", "/daily", "");
        rest.post("/_snapshot/backup/s/_restore?wait_for_completion", "");
        rest.put("/logs-0", "{\"mappings\": {\"properties\": {\"host\": {\"type\": \"long\"}}}}");
        rest.post("/logs-0/_doc?refresh", "{\"host\": 1}");
        rest.post(ROLLUP + "/_start", "");
        awaitStatus(ROLLUP, "failed");

        assertThat(metadata(ROLLUP).path("failure_reason").asString()).startsWith("[logs-0]");
        assertThat(aggregations("daily")).isEqualTo(aggregations("logs-1"));
    }

    @Test
    void aFieldOfAnUnfitTypeIsRefusedAtOnce() {
        rest.put("/logs-1", "");
        rest.put("/logs-2", """
            {"mappings": {"properties": {"line": {"type": "text"}, "tag": {"type": "keyword"}}}}""");
        String transform = """
            {"transform": {%s, "enabled": false, "source_index": "logs-*", "target_index": "hosts", "page_size": 9,
              "groups": [{"terms": {"source_field": "host"}}], "aggregations": {"n": {"sum": {"field": "ms"}},
                "mean": {"scripted_metric": {"init_script": "state.n = 0", "map_script": "state.n++",
                  "combine_script": "return 1 / state.n", "reduce_script": "return states[0]"}}}}}""".formatted(ONCE);

        assertBadRequest("PUT", TRANSFORM, transform.replace("\"ms\"", "\"tag\""), "[tag]");
        assertBadRequest("PUT", TRANSFORM, transform.replace("\"host\"", "\"line\""), "[line]");
        rest.post("/logs-1/_close", "");
        rest.put(TRANSFORM, transform);
    }

    @Test
    void aPolicyRollsAnIndexUpBeforeItDeletesIt() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
        rest.put("/logs-1", "{\"settings\": {\"refresh_interval\": -1}}");
        rest.put("/logs-empty", "");
        rest.post("/logs-1/_doc", "{\"at\": 0, \"host\": \"a\", \"ms\": 7}");
        rest.put("/_plugins/_ism/policies/p", """
            {"policy": {"default_state": "s", "states": [{"name": "s", "actions": [
              {"rollup": {"ism_rollup": {"target_index": "daily", %s}}},
              {"transform": {"ism_transform": {"target_index": "hosts", "page_size": 5,
                "groups": [{"terms": {"source_field": "host"}}]}}},
              {"delete": {}}]}]}}""".formatted(SUMMARIES));
        rest.post("/_plugins/_ism/add/logs-*", "{\"policy_id\": \"p\"}");
        Poll.until("the indices are gone", () -> rest.get("/logs-*").isEmpty());

        assertThat(aggregations("daily").getLast().at("/filter#x/avg#a/value").asInt())
                .isEqualTo(7);
        rest.post("/hosts/_refresh", "");
        assertThat(rest.search("hosts", "{}").findValuesAsString("host")).containsExactly("a");
        for (String unanswerable : List.of(
                "{\"query\": {\"term\": {\"user\": \"u\"}}}",
                "{\"aggs\": {\"a\": {\"terms\": {\"field\": \"user\"}}}}",
                "{\"aggs\": {\"a\": {\"sum\": {\"field\": \"size\"}}}}",
                "{\"aggs\": {\"a\": {\"avg\": {\"field\": \"ms\", \"missing\": 1}}}}",
                "{\"aggs\": {\"a\": {\"percentiles\": {\"field\": \"size\"}}}}")) {
            assertThat(rest.send("POST", "/daily/_search", unanswerable).status())
                    .as(unanswerable)
                    .isEqualTo(400);
        }
        assertThatThrownBy(() -> rollup(ROLLUP, ONCE, "logs-*", "hosts")).hasMessageContaining("is no rollup");
        assertThatThrownBy(() -> rollup(ROLLUP, ONCE, "logs-*", "logs-daily")).hasMessageContaining("includes");
    }

    @Test
    void aTransformSeesDocumentsEnterItsQueryAndOutlastsAFailure() {
        try (WebhookReceiver receiver = new WebhookReceiver()) {
            rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
            rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
            rest.post("/logs-1/_doc?refresh", "{\"host\": \"a\", \"at\": " + System.currentTimeMillis() + "}");
            rest.put(TRANSFORM, """
                {"transform": {%s, "source_index": "logs-1", "target_index": "hosts", "page_size": 9,
                  "data_selection_query": {"range": {"at": {"lt": "now-3s"}}},
                  "error_notification": {"channel": {"id": "ops"}, "message_template":
                    {"source": "{{ctx.failure_reason}}"}},
                  "groups": [{"terms": {"source_field": "host"}}]}}""".formatted(EACH_SECOND));
            await("/hosts/_count", "/count", "1");

            rest.ok("DELETE", "/logs-1,hosts", "");
            awaitStatus(TRANSFORM, "failed");
            rest.post("/logs-1/_doc?refresh", "{\"host\": \"b\", \"at\": 0}");
            await("/hosts/_search", "/hits/hits/0/_source/host", "b");

            Poll.until(
                    "the message has arrived", () -> !receiver.accepted("ops").isEmpty());
            assertThat(receiver.accepted("ops")).singleElement().asString().contains("logs-1");
            assertThat(rest.send("DELETE", TRANSFORM, "").status()).isEqualTo(409);
        }
    }
}
