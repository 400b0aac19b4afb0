package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import io.diagon.testing.WebhookReceiver;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A document monitor finds exactly what searches find, and each document once. */
class DocumentMonitorsTest extends SharedClusterTest {
    private static final String MONITORS = "/_plugins/_alerting/monitors";
    private static final String FINDINGS = "/_plugins/_alerting/findings/_search";

    private final Random random = new Random(Suite.seed());
    private final WebhookReceiver receiver = new WebhookReceiver();

    @AfterEach
    void clear() {
        ClusterContents.delete(rest);
        receiver.close();
    }

    private static String create(String indices, List<String> queries, String triggers) {
        return create(indices, queries, 0, queries.size(), triggers);
    }

    private static String create(String indices, List<String> queries, int from, int to, String triggers) {
        String all = IntStream.range(from, to)
                .mapToObj(n -> """
                    {"id": "q%d", "name": "name%1$d", "query": "%s", "tags":
                      ["tag%d"]}""".formatted(n, queries.get(n), n % 2))
                .collect(Collectors.joining(","));
        return MONITORS + "/"
                + rest.post(MONITORS, """
                {"name": "m", "monitor_type": "doc_level_monitor", "schedule": {"period": {"interval": 1,
                  "unit": "SECONDS"}},
                 "inputs": [{"doc_level_input": {"indices": ["%s"], "queries": [%s]}}],
                   "triggers": [%s]}""".formatted(indices, all, triggers))
                        .path("_id")
                        .asString();
    }

    private void log(int count) {
        rest.bulk(
                "/logs/_bulk?refresh",
                Stream.generate(() -> "{\"index\": {}}\n{\"n\": %d, \"text\": \"w%d w%d\"}\n"
                                .formatted(random.nextInt(1000), random.nextInt(300), random.nextInt(300)))
                        .limit(count)
                        .collect(Collectors.joining()));
    }

    @Test
    void manyQueriesFollowARolloverAndASplit() {
        rest.put(
                "/logs-1",
                "{\"settings\": {\"number_of_shards\": 2}, \"aliases\": {\"logs\": {\"is_write_index\": true}}}");
        rest.post("/logs/_doc?refresh", "{\"n\": 1, \"text\": \"old\"}");
        List<String> queries = new ArrayList<>(List.of("n:<700"));
        while (queries.size() < Suite.volume(230, 1000)) {
            int low = random.nextInt(1000);
            // A hundred of them have too many clauses for one search.
            queries.add("(n:[%d TO %d] AND text:(w%d* OR %s)) OR n:none"
                    .formatted(low, low + 30, random.nextInt(30), "a OR ".repeat(10) + "b"));
        }
        for (int from = 0; from < queries.size(); from += 250) {
            create("logs", queries, from, Math.min(from + 250, queries.size()), "");
        }
        log(2000);
        rest.post("/logs-1/_split", "{\"settings\": {\"number_of_shards\": 4}}");
        log(200);
        rest.post("/logs/_rollover", "");
        log(200);

        Set<String> expected = new HashSet<>();
        for (int n = 0; n < queries.size(); n++) {
            String body = """
                {"size": 10000, "_source": false, "query": {"query_string": {"query": "(%s) AND NOT text:old",
                  "lenient": true}}}""";
            for (String id : rest.search("logs", body.formatted(queries.get(n))).findValuesAsString("_id")) {
                expected.add("q" + n + " " + id);
            }
        }
        Poll.until("all findings are there", () -> {
            rest.post("/.diagon-findings/_refresh", "");
            List<String> found = rest.search(".diagon-findings", "{\"size\": 10000}").findValues("_source").stream()
                    .flatMap(finding -> finding.path("queries")
                            .valueStream()
                            .map(query -> query.path("id").asString() + " "
                                    + finding.at("/related_doc_ids/0").asString()))
                    .toList();
            return found.size() == expected.size() && expected.equals(Set.copyOf(found));
        });
    }

    @Test
    void eachDocumentThatMeetsTheConditionIsAnAlert() {
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
        rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
        rest.put("/logs/_doc/old?refresh", "{\"text\": \"red\"}");
        String trigger = """
            {"document_level_trigger": {"id": "t", "name": "t", "severity": "1",
              "condition": {"script": {"source": "%s"}},
              "actions": [{"name": "a", "destination_id": "ops", "message_template": {"source":
                "{{ctx.alerts.0.related_doc_ids.0}} {{ctx.alerts.0.sample_documents.0._source.text}}"},
                "action_execution_policy": {"action_execution_scope": {"per_alert": {"actionable_alerts": []}}}}]}}""";
        List<String> queries = List.of("text:red", "text:green");
        String monitor = create("logs", queries, trigger.formatted("query[tag=tag0] && !query[name=name1]"));
        rest.put("/logs/_doc/both", "{\"text\": \"red green\"}");
        rest.put("/logs/_doc/new?refresh", "{\"text\": \"dark red\"}");
        await(MONITORS + "/alerts", "/alerts/0/related_doc_ids/0", "new|logs");
        await(FINDINGS, "/total_findings", "2");
        Poll.until("the message has arrived", () -> !receiver.accepted("ops").isEmpty());

        JsonNode alert = rest.get(MONITORS + "/alerts").at("/alerts/0");
        assertThat(alert.toString()).doesNotContain("dark");
        assertThat(rest.get(FINDINGS + "?findingId="
                                + alert.at("/finding_ids/0").asString())
                        .findValuesAsString("document"))
                .singleElement()
                .asString()
                .contains("dark red");
        rest.post(monitor + "/_acknowledge/alerts", "{\"alerts\": [" + alert.path("id") + "]}");
        assertThat(rest.get(MONITORS + "/alerts").findValuesAsString("state")).containsExactly("ACKNOWLEDGED");
        assertThat(rest.post(monitor + "/_execute?dryrun", "").at("/trigger_results/t/triggeredDocs"))
                .hasToString("[\"old|logs\",\"new|logs\"]");

        rest.put("/_snapshot/backup", "{\"type\": \"fs\", \"settings\": {\"location\": \"findings\"}}");
        rest.put("/_snapshot/backup/s?wait_for_completion", "{\"indices\": \"logs\"}");
        rest.put(monitor, rest.get(monitor).path("monitor").toString().replace("\"logs\"", "\"logs*\""));
        rest.post("/logs/_close", "");
        rest.post("/_snapshot/backup/s/_restore?wait_for_completion", "");
        rest.put("/logs/_doc/later?refresh", "{\"text\": \"red\"}");
        Poll.until(
                "it has read the restored index", () -> receiver.accepted("ops").contains("later|logs red"));
        assertThat(receiver.accepted("ops"))
                .filteredOn(text -> text.contains("|"))
                .containsExactly("new|logs dark red", "later|logs red");
        rest.ok("DELETE", monitor, "");
        assertThat(rest.get(MONITORS + "/alerts").path("alerts")).isEmpty();

        assertThatThrownBy(() -> create("logs", queries, trigger.formatted("query[id=q2]")))
                .hasMessageContaining("triggers[0]: condition");
        assertThatThrownBy(() -> create("logs", List.of("a", "text:("), ""))
                .hasMessageContaining("inputs[0]: queries[1]");
    }
}
