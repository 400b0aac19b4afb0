package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.WebhookReceiver;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Monitors make alerts and messages. Most tests run the periods by hand, so they wait for no clock. */
class MonitorsTest extends SharedClusterTest {
    private static final String MONITORS = "/_plugins/_alerting/monitors";
    private static final long MINUTE = 60_000;
    private static final long START = 1_700_000_040_000L;

    /** The slots are further members of the monitor, of its trigger, and of its action. */
    private static final String ERRORS = """
        {"name": "errors", %s "schedule": {"cron": {"expression": "* * * * *", "timezone": "UTC"}},
         "inputs": [{"search": {"indices": ["logs"], "query": {"size": 0, "query": {"range": {"at":
           {"gt": "{{period_end}}||-1m", "lte": "now", "format": "epoch_millis"}}}}}}],
         "triggers": [{"name": "many", "severity": "1", %s
           "condition": {"script": {"source": "ctx.results[0].hits.total.value > 0"}},
           "actions": [{"name": "page", "destination_id": "ops", %s
             "message_template": {"source":
               "{{ctx.alert.state}} {{ctx.results.0.hits.total.value}}{{ctx.error}}"}}]}]}""";

    private static final String BY_HAND = "\"enabled\": false,";
    private static final String RECOVERY = "\"notify_on\": [\"ACTIVE\", \"COMPLETED\"],";

    /** It always fires, and sends the end of each period to the channels. */
    private static final String TICKS = """
        {"name": "ticks", "schedule": {"period": {"interval": 1, "unit": "SECONDS"}},
         "inputs": [{"search": {"indices": ["logs"], "query": {"size": 0}}}],
         "triggers": [{"query_level_trigger": {"name": "t", "severity": "1", "condition": {"script": {"source":
           "true"}},
           "actions": [{"name": "a", "destination_id": "ops", "message_template": {"source": "{{ctx.periodEnd}}"}},
             {"name": "b", "destination_id": "other", "message_template": {"source": "{{ctx.periodEnd}}"}}]}}]}""";

    private final WebhookReceiver receiver = new WebhookReceiver();

    @BeforeEach
    void prepare() {
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
        rest.put("/logs", """
            {"mappings": {"properties": {"at": {"type": "date"}, "host": {"type": "keyword"}, "ms": {"type":
              "long"}}}}""");
        rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
        rest.post("/_plugins/_notifications/configs", receiver.channel("other", "webhook"));
    }

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
        receiver.close();
    }

    private static String create(String monitor) {
        return rest.post(MONITORS, monitor).path("_id").asString();
    }

    private static void log(int... minutes) {
        for (int minute : minutes) {
            rest.post("/logs/_doc?refresh", "{\"at\": " + (START + minute * MINUTE - 1) + "}");
        }
    }

    private static JsonNode run(String id, int minute) {
        return rest.post(MONITORS + "/" + id + "/_execute?period_end=" + (START + minute * MINUTE), "");
    }

    private static JsonNode alerts(String parameters) {
        return rest.get(MONITORS + "/alerts?sortString=start_time" + parameters).path("alerts");
    }

    private static List<String> states() {
        return alerts("").findValuesAsString("state");
    }

    @Test
    void anAlertWaitsThrottlesAndRecovers() {
        String throttle = "\"throttle_enabled\": true, \"throttle\": {\"value\": 2, \"unit\": \"MINUTES\"},";
        String id = create(ERRORS.formatted(BY_HAND, "\"for\": \"1m\",", RECOVERY + throttle));
        log(1, 3, 4, 4, 5, 6, 6, 6);

        JsonNode trial =
                rest.post(MONITORS + "/" + id + "/_execute?from=" + START + "&period_end=" + (START + 8 * MINUTE), "");
        assertThat(receiver.calls("ops")).isEmpty();
        assertThat(states()).isEmpty();
        IntStream.rangeClosed(1, 8).forEach(minute -> run(id, minute));

        assertThat(receiver.accepted("ops")).containsExactly("ACTIVE 2", "ACTIVE 3", "COMPLETED 0");
        assertThat(alerts("")).hasSize(1).isEqualTo(trial.path("alerts"));
        assertThat(alerts("").at("/0/start_time").asLong()).isEqualTo(START + 4 * MINUTE);
        assertThat(alerts("").at("/0/end_time").asLong()).isEqualTo(START + 7 * MINUTE);
    }

    @Test
    void aWorkflowCombinesItsDelegatesAndItsAlertTakesComments() {
        String errors = create(ERRORS.formatted(BY_HAND, "", ""));
        String hosts = create("""
            {"name": "hosts", "monitor_type": "doc_level_monitor", "enabled": false,
              "schedule": {"cron": {"expression": "0 0 1 1 *"}},
             "inputs": [{"doc_level_input": {"indices": ["logs"], "queries": [{"name": "db", "query": "host:db"}]}}],
             "triggers": [{"name": "t", "severity": "1", "condition": {"script": {"source": "query[name=db]"}}}]}""");
        String workflows = "/_plugins/_alerting/workflows/";
        String workflow = workflows
                + rest.post(workflows, """
                {"name": "both", "workflow_type": "composite", "schedule": {"cron": {"expression": "0 0 1 1 *"}},
                 "inputs": [{"composite_input": {"sequence": {"delegates": [{"order": 1, "monitor_id": "%s"},
                   {"order": 2, "monitor_id": "%s"}]}}}],
                 "triggers": [{"chained_alert_trigger": {"id": "t", "name": "t", "severity": "1",
                   "condition": {"script":
                   {"source": "monitor[id=%1$s] && monitor[id=%2$s]"}}},
                   "actions": [{"name": "a", "destination_id": "other", "message_template":
                     {"source": "both"}}]}]}""".formatted(errors, hosts)).path("_id").asString();
        IntPredicate triggers = minute -> rest.post(workflow + "/_execute?period_end=" + (START + minute * MINUTE), "")
                .at("/trigger_results/t/triggered")
                .asBoolean();
        log(1, 2, 3);
        assertThat(triggers.test(1)).isFalse();
        rest.post("/logs/_doc?refresh", "{\"host\": \"db\"}");
        assertThat(triggers.test(2)).isTrue();
        assertThat(triggers.test(3)).as("the document is not new any more").isFalse();

        assertThat(receiver.accepted("other")).containsExactly("both");
        assertThat(receiver.calls("ops")).isEmpty();
        assertThat(rest.get(workflows + "alerts").path("alerts"))
                .isEqualTo(alerts(""))
                .hasSize(1);
        String comments = "/_plugins/_alerting/comments/";
        String comment = comments
                + rest.post(comments + alerts("").at("/0/id").asString(), "{\"content\": \"the disk\"}")
                        .path("_id")
                        .asString();
        rest.put(comment, "{\"content\": \"the network\"}");
        assertThat(rest.post(comments + "_search", "{\"query\": {\"match\": {\"content\": \"network\"}}}")
                        .findValuesAsString("content"))
                .containsExactly("the network");
        assertThat(rest.send("DELETE", MONITORS + "/" + errors, "").status()).isEqualTo(400);
        rest.ok("DELETE", workflow + "?deleteDelegateMonitors=true", "");
        assertThat(rest.post(MONITORS + "/_search", "").at("/hits/hits")).isEmpty();
        ClusterContents.awaitEndOfJobs(rest);
    }

    @Test
    void aFailureNeverCompletesAnAlertAndAnAcknowledgementOutlastsIt() {
        String id = create(ERRORS.formatted(BY_HAND, "", RECOVERY));
        log(1, 2, 5);
        run(id, 1);
        String body = "{\"alerts\": [\"" + alerts("").at("/0/id").asString() + "\", \"unknown\"]}";
        JsonNode acknowledged = rest.post(MONITORS + "/" + id + "/_acknowledge/alerts", body);
        assertThat(acknowledged.path("success")).hasSize(1);
        assertThat(acknowledged.at("/failed/0/id").asString()).isEqualTo("unknown");
        run(id, 2);
        rest.post("/logs/_close", "");
        run(id, 3);
        run(id, 4);
        assertThat(states()).containsExactly("ERROR");
        rest.post("/logs/_open?wait_for_active_shards=1", "");
        run(id, 5);

        assertThat(states()).containsExactly("ACKNOWLEDGED");
        assertThat(receiver.accepted("ops"))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("ERROR")
                .contains("closed");
        rest.ok("DELETE", MONITORS + "/" + id, "");
        Poll.until("the alert has ended with its monitor", () -> states().equals(List.of("DELETED")));
    }

    @Test
    void eachBucketOfAllPagesIsAnAlert() {
        rest.bulk(
                "/logs/_bulk?refresh",
                IntStream.range(0, 1500)
                        .mapToObj(n ->
                                "{\"index\": {\"_id\": \"%d\"}}\n{\"host\": \"h%04d\", \"ms\": %1$d}\n".formatted(n, n))
                        .collect(Collectors.joining()));
        String id = create("""
            {"name": "slow", "monitor_type": "bucket_level_monitor", "enabled": false,
             "schedule": {"period": {"interval": 1, "unit": "MINUTES"}},
             "inputs": [{"search": {"indices": ["logs"], "query": {"size": 0, "aggregations": {"hosts": {
               "composite": {"sources": [{"host": {"terms": {"field": "host"}}}]}, "aggs": {"t": {"stats": {"field":
                 "ms"}}}}}}}}],
             "triggers": [{"bucket_level_trigger": {"name": "t", "severity": "2", "condition":
               {"parent_bucket_path": "hosts",
               "buckets_path": {"n": "_count", "ms": "t.max"}, "script": {"source":
                 "params.n > 0 && params.ms % 2 == 1"},
               "composite_agg_filter": {"host": {"exclude": ["h0003"]}}},
               "actions": [{"name": "a", "destination_id": "ops", "action_execution_policy":
                 {"action_execution_scope": {"per_execution": {}}},
                 "message_template": {"source":
                   "{{ctx.newAlerts.size}} {{ctx.dedupedAlerts.size}} \
            {{#ctx.completedAlerts}}{{bucket_keys}}{{/ctx.completedAlerts}}"}}]}}]}""");
        run(id, 1);
        rest.ok("DELETE", "/logs/_doc/1201?refresh", "");
        run(id, 2);

        assertThat(receiver.accepted("ops")).containsExactly("749 0 ", "0 748 h1201");
        assertThat(alerts("&size=1000&alertState=ACTIVE")).hasSize(748);
        assertThat(alerts("&alertState=COMPLETED")
                        .at("/0/agg_alert_content/bucket_keys/0")
                        .asString())
                .isEqualTo("h1201");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        ppl_monitor ; {"ppl_input": {"query": "source = logs | stats count() as n"}} ; \
          "type": "custom", "custom_condition": "where n > 1" ; ctx.ppl_query_results.0.n ; 2
        ppl_monitor ; {"ppl_input": {"query": "source = logs"}} ; \
          "type": "number_of_results", "num_results_condition": "!=", "num_results_value": 1 ; ctx.ppl_num_results ; 2
        cluster_metrics_monitor ; {"uri": {"path": "_cluster/health/", "path_params": "logs"}} ; \
          "condition": {"script": {"source": "ctx.results[0].status != 'red'"}} ; \
          ctx.results.0.active_primary_shards ; 1
        cluster_metrics_monitor ; {"uri": {"url": "http://localhost:9200/_cat/indices/logs"}} ; \
          "condition": {"script": {"source": "ctx.periodEnd.toEpochMilli() > 0"}} ; \
          ctx.results.0.indices.0.index ; logs
        cluster_metrics_monitor ; {"uri": {"path": "_cluster/stats"}} ; \
          "condition": {"script": {"source": "true"}} ; ctx.results.0.nodes.count.data ; 1
        cluster_metrics_monitor ; {"uri": {"path": "_nodes/stats"}} ; \
          "condition": {"script": {"source": "ctx.results[0].nodes.size() > 0"}} ; ctx.results.0._nodes.failed ; 0
        cluster_metrics_monitor ; {"uri": {"path": "_cat/tasks"}} ; \
          "condition": {"script": {"source": "ctx.results[0].tasks instanceof List"}} ; ctx.trigger.name ; t
        cluster_metrics_monitor ; {"uri": {"path": "_cat/shards", "path_params": "logs"}} ; \
          "condition": {"script": {"source": "ctx.results[0].shards[0].searchQueryTotal != null"}} ; \
          ctx.results.0.shards.0.primaryOrReplica ; p""")
    void otherInputsFire(String type, String input, String condition, String variable, String message) {
        log(1, 2);
        JsonNode response =
                rest.post(MONITORS + "/_execute?dryrun=true", """
            {"name": "m", "monitor_type": "%s", "schedule": {"period": {"interval": 1, "unit": "DAYS"}}, "inputs": [%s],
             "triggers": [{"id": "t", "name": "t", "severity": "1", %s, "actions": [
               {"id": "a", "name": "a", "destination_id": "ops", "message_template": {"source":
                 "{{%s}}"}}]}]}""".formatted(type, input, condition, variable));

        assertThat(response.at("/trigger_results/t/action_results/a/output/message")
                        .asString(""))
                .as("%s", response)
                .isEqualTo(message);
        assertThat(receiver.calls("ops")).isEmpty();
    }

    @Test
    void alertmanagerGetsTheBeginningAndTheEnd() {
        rest.post("/_plugins/_notifications/configs", receiver.channel("am", "alertmanager"));
        String id = create(ERRORS.formatted(BY_HAND, "", "").replace("ops", "am"));
        log(1, 2);
        IntStream.rangeClosed(1, 4).forEach(minute -> run(id, minute));

        List<JsonNode> sent = receiver.accepted("am").stream()
                .map(body -> JsonMapper.shared().readTree(body).get(0))
                .toList();
        assertThat(sent)
                .hasSize(3)
                .extracting(alert -> alert.path("labels"))
                .containsOnly(sent.getFirst().path("labels"));
        assertThat(Instant.parse(sent.get(1).path("endsAt").asString())).isAfter(Instant.now());
        assertThat(Instant.parse(sent.get(2).path("endsAt").asString()).toEpochMilli())
                .isEqualTo(START + 3 * MINUTE);
    }

    private void assertNoGap(String channel, int periods) {
        Poll.until("the messages have arrived", () -> receiver.accepted(channel).size() >= periods);
        List<Instant> ends =
                receiver.accepted(channel).stream().map(Instant::parse).toList();
        assertThat(ends)
                .isEqualTo(IntStream.range(0, ends.size())
                        .mapToObj(ends.getFirst()::plusSeconds)
                        .toList());
    }

    @Test
    void aReceiverThatHangsAndFailsGetsAllInOrderAndDelaysNoOther() {
        CompletableFuture<Integer> release = new CompletableFuture<>();
        receiver.answerWith(path -> path.equals("/ops") && !release.isDone() ? release.join() : 200);
        create(TICKS);
        assertNoGap("other", 3);
        assertThat(receiver.calls("ops")).isEmpty();
        release.complete(503);

        assertNoGap("ops", 4);
        assertThat(receiver.calls("ops").get(1).key())
                .isEqualTo(receiver.calls("ops").getFirst().key());
        assertThat(states()).containsExactly("ACTIVE");
    }

    @Test
    void aMalformedMessageDoesNotHoldBackTheNextAndTheHistoryNamesEachChannel() {
        receiver.answerWith(path -> path.equals("/ops")
                ? (receiver.calls("ops").size() < 5 ? 400 : 200)
                : (receiver.calls("other").size() < 4 ? 503 : 200));
        create(TICKS);
        assertNoGap("ops", 1);

        assertThat(receiver.accepted("ops"))
                .doesNotContain(receiver.calls("ops").getFirst().body());
        assertThat(alerts("").findValuesAsString("message"))
                .anySatisfy(message -> assertThat(message).containsSubsequence("[ops]", "400", "[other]", "503"));
        await(MONITORS + "/alerts", "/alerts/0/alert_history/0/message", "no message waits any more");
    }

    @Test
    void messagesArriveWhileTheStateCannotBeWritten() {
        create(TICKS);
        assertNoGap("ops", 1);
        rest.put("/.diagon-jobs/_settings", "{\"index.blocks.write\": true}");

        assertNoGap("ops", receiver.accepted("ops").size() + 3);
        rest.ok("DELETE", "/.diagon-jobs", "");
    }

    @Test
    void aDocumentDoesNotCreateASystemIndexWithoutItsMapping() {
        rest.ok("DELETE", "/.diagon-comments?ignore_unavailable", "");
        assertThat(rest.send("PUT", "/.diagon-comments/_doc/1", "{}").status()).isEqualTo(404);
    }

    @Test
    void monitorsAreSearchedAndChangedLikeDocuments() {
        String id = create(ERRORS.formatted(BY_HAND, "", ""));
        String other = create(
                ERRORS.formatted(BY_HAND + "\"owner\": {\"\": 1},", "", "").replace("errors", "warnings"));
        JsonNode shown = rest.get(MONITORS + "/" + id).path("monitor");
        assertThat(rest.post(MONITORS + "/_search", "").at("/hits/hits")).hasSize(2);
        String changed = shown.toString().replace("errors", "many errors");
        JsonNode updated = rest.put(MONITORS + "/" + id + "?if_seq_no=0&if_primary_term=1", changed);
        rest.ok("DELETE", MONITORS + "/" + other, "");

        assertThat(updated.at("/monitor/triggers")).isEqualTo(shown.path("triggers"));
        assertThat(rest.send("PUT", MONITORS + "/" + id + "?if_seq_no=0", changed)
                        .status())
                .isEqualTo(409);
        JsonNode hits = rest.post(
                        MONITORS + "/_search", "{\"query\": {\"match\": {\"monitor.name\": \"many warnings\"}}}")
                .at("/hits/hits");
        assertThat(hits).hasSize(1);
        assertThat(hits.at("/0/_source")).isEqualTo(updated.path("monitor"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        value > 0       | value >      | triggers[0]: condition.script:
        {{ctx.error}}   | {{#a}}       | triggers[0]: actions[0]: message_template:
        "range"         | "rnage"      | inputs[0]:
        * * * * *       | 61 * * * *   | schedule:
        "name": "page", | "nmae": "a", | triggers[0]: actions[0]: [action] unknown field [nmae]""")
    void aMistakeNamesItsPlace(String right, String wrong, String place) {
        assertBadRequest("POST", MONITORS, ERRORS.formatted("", "", "").replace(right, wrong), place);
    }
}
