package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.WebhookReceiver;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A monitor reads with the permissions of its last editor, and nobody sees more through it. */
class MonitorSecurityTest extends SecureClusterTest {
    private static final String MONITORS = "/_plugins/_alerting/monitors";
    private static final String TEAMS = """
        {"name": "teams", "monitor_type": "bucket_level_monitor", "enabled": %s,
         "schedule": {"period": {"interval": 1, "unit": "SECONDS"}},
         "inputs": [{"search": {"indices": ["staff"], "query": {"aggs": {"teams": {"terms": {"field":
           "team.keyword"}}}}}}],
         "triggers": [{"bucket_level_trigger": {"id": "t", "name": "t", "severity": "1",
           "condition": {"parent_bucket_path": "teams", "buckets_path": {"n": "_count"}, "script": {"source": "true"}},
           "actions": [{"name": "a", "destination_id": "ops", "notify_on": ["ACTIVE", "COMPLETED"], "message_template":
             {"source": "{{#toJson}}ctx.alert{{/toJson}} {{#toJson}}ctx.results{{/toJson}} {{ctx.error}}"}}]}}]}""";

    private final WebhookReceiver receiver = new WebhookReceiver();
    private final Client limited = user("limited", """
        {"cluster_permissions": ["cluster:admin/opendistro/alerting/*"], "index_permissions": [
          {"index_patterns": ["staff"], "allowed_actions": ["read"], "fls": ["~pay"],
           "dls": "{\\"term\\": {\\"team\\": \\"sales\\"}}"},
          {"index_patterns": [".*"], "allowed_actions": ["*"]}]}""");

    @BeforeEach
    void prepare() {
        ADMIN.ok("PUT", "/_cluster/settings", WebhookReceiver.ALLOW);
        ADMIN.ok("PUT", "/staff/_doc/1", "{\"team\": \"sales\", \"pay\": \"hiddenpay\"}");
        ADMIN.ok("PUT", "/staff/_doc/2?refresh", "{\"team\": \"hiddenteam\"}");
        ADMIN.ok("POST", "/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
    }

    @AfterEach
    void clear() {
        ClusterContents.delete(new RestClient(URL, LOGIN));
        receiver.close();
    }

    @Test
    void transformsFindingsAndStoredSearchesShowNothingHidden() {
        Client analyst = user("analyst", """
            {"cluster_permissions": ["cluster:admin/opendistro/*", "cluster:admin/opensearch/alerting/*"],
             "index_permissions": [{"index_patterns": ["sums"], "allowed_actions": ["*"]},
              {"index_patterns": ["staff"], "allowed_actions": ["read"], "fls": ["~pay"],
               "dls": "{\\"term\\": {\\"team\\": \\"sales\\"}}"}]}""");
        String transform = """
            {"transform": {"schedule": {"interval": {"period": 1, "unit": "Seconds"}}, "continuous": true,
              "page_size": 9,
              "source_index": "staff", "target_index": "%s", "groups": [{"terms": {"source_field": "%s.keyword"}}]}}""";
        assertThat(analyst.status("PUT", "/_plugins/_transform/t", transform.formatted("other", "team")))
                .isEqualTo(403);
        assertThat(analyst.status("PUT", "/_plugins/_transform/t", transform.formatted("sums", "pay")))
                .isEqualTo(400);
        analyst.ok("PUT", "/_plugins/_transform/t", transform.formatted("sums", "team"));
        String monitor = """
            {"name": "m", "monitor_type": "doc_level_monitor", "schedule": {"period": {"interval": 1,
              "unit": "SECONDS"}},
             "inputs": [{"doc_level_input": {"indices": ["staff"], "queries": [{"name": "all", "query": "*"}]}}],
             "triggers": [{"name": "t", "severity": "1", "condition": {"script": {"source": "query[name=all]"}}}]}""";
        ADMIN.ok("POST", MONITORS, monitor);
        analyst.ok("POST", MONITORS, monitor);
        ADMIN.ok("PUT", "/staff/_doc/hiddenid", "{\"team\": \"hiddenteam\"}");
        ADMIN.ok("PUT", "/staff/_doc/3?refresh", "{\"team\": \"sales\", \"pay\": \"hiddenpay\"}");
        String findings = "/_plugins/_alerting/findings/_search";
        Poll.until(
                "both have found theirs",
                () -> ADMIN.ok("GET", findings, "").path("total_findings").asInt() == 3);
        Poll.until(
                "the transform has both",
                () -> analyst.ok("GET", "/sums/_search", "").toString().contains("_count\":2"));

        String search = "/_plugins/_asynchronous_search";
        String submit = search + "?index=staff&keep_on_completion&wait_for_completion_timeout=1m";
        String own = search + "/" + analyst.ok("POST", submit, "").path("id").asString();
        for (String path : List.of(findings, "/sums/_search", own)) {
            assertThat(analyst.ok("GET", path, "").toString()).contains("sales").doesNotContain("hidden");
        }
        assertThat(analyst.ok("GET", MONITORS + "/alerts", "").toString()).doesNotContain("hidden");
        String other = search + "/" + ADMIN.ok("POST", submit, "").path("id").asString();
        assertThat(List.of(analyst.status("GET", other, ""), analyst.status("DELETE", other, "")))
                .containsOnly(404);
        analyst.ok("DELETE", own, "");
        ADMIN.ok("DELETE", API + "internalusers/analyst", "");
        Poll.until(
                "the transform has stopped",
                () -> ADMIN.ok("GET", "/_plugins/_transform/t/_explain", "")
                        .toString()
                        .contains("is gone"));
    }

    @Test
    void theAlertsOfAnAdministratorShowANewEditorNothing() {
        String path = MONITORS + "/"
                + ADMIN.ok("POST", MONITORS, TEAMS.formatted(false)).path("_id").asString();
        ADMIN.ok("POST", path + "/_execute", "");
        assertThat(ADMIN.ok("GET", MONITORS + "/alerts", "").toString()).contains("hiddenteam");
        assertThat(limited.ok("GET", MONITORS + "/alerts", "").toString())
                .contains("ACTIVE")
                .doesNotContain("hidden");
        assertThat(limited.ok("POST", path + "/_execute?dryrun", "").toString())
                .contains("sales")
                .doesNotContain("hidden");
        assertThat(limited.send("POST", MONITORS + "?id=chosen", TEAMS.formatted(false))
                        .statusCode())
                .isEqualTo(403);
        int known = receiver.accepted("ops").size();

        limited.ok("PUT", path, TEAMS.formatted(true));
        Poll.until(
                "the hidden team has completed",
                () -> receiver.accepted("ops").toString().contains("COMPLETED"));
        ADMIN.ok("DELETE", API + "internalusers/limited", "");
        Poll.until(
                "the monitor has stopped",
                () -> receiver.accepted("ops").getLast().contains("is gone"));

        assertThat(receiver.accepted("ops").stream().skip(known)).noneMatch(body -> body.contains("hidden"));
        Poll.until(
                "it has an error",
                () -> ADMIN.ok("GET", MONITORS + "/alerts?alertState=ERROR", "")
                                .path("totalAlerts")
                                .asInt()
                        == 1);
    }

    @Test
    void aDelegateCannotBorrowThePermissionsOfItsWorkflow() {
        String id =
                limited.ok("POST", MONITORS, TEAMS.formatted(false)).path("_id").asString();
        String workflows = "/_plugins/_alerting/workflows/";
        String workflow = workflows
                + ADMIN.ok("POST", workflows, """
            {"name": "w", "enabled": false, "schedule": {"period": {"interval": 1, "unit": "DAYS"}},
             "inputs": [{"composite_input": {"sequence": {"delegates": [{"order": 1,
               "monitor_id": "%s"}]}}}]}""".formatted(id)).path("_id").asString();
        assertThat(ADMIN.send("POST", workflow + "/_execute", "").body()).doesNotContain("another user");
        limited.ok("PUT", MONITORS + "/" + id, TEAMS.formatted(false));
        assertThat(ADMIN.send("POST", workflow + "/_execute", "").body()).contains("another user");
        ADMIN.ok("DELETE", workflow, "");
    }

    @Test
    void noRoleReachesASystemIndexOrAnotherIndexThroughOne() {
        String path = MONITORS + "/"
                + ADMIN.ok("POST", MONITORS, TEAMS.formatted(false)).path("_id").asString();
        ADMIN.ok("POST", path + "/_execute", "");

        assertThat(limited.status("PUT", "/.diagon-monitors", "")).isEqualTo(403);
        assertThat(limited.status("PUT", "/.own", "{\"aliases\": {\".diagon-monitors\": {}}}"))
                .isEqualTo(403);
        assertThat(limited.status("GET", "/.diagon-alerts/_search", "")).isEqualTo(403);
        assertThat(limited.ok("GET", "/.d*/_count", "").path("count").asInt()).isZero();
        assertThat(limited.status("POST", MONITORS, TEAMS.formatted(true).replace("staff", ".diagon-jobs")))
                .isEqualTo(403);
        assertThat(limited.ok("POST", MONITORS + "/_search", "").at("/hits/hits"))
                .hasSize(1);
        assertThat(limited.status("POST", MONITORS + "/_search", """
            {"query": {"terms": {"monitor.name": {"index": "staff", "id": "1", "path": "pay"}}}}""")).isEqualTo(403);
    }

    @Test
    void backendRolesKeepTeamsApart() {
        String path = MONITORS + "/"
                + ADMIN.ok("POST", MONITORS, TEAMS.formatted(false)).path("_id").asString();
        ADMIN.ok("POST", path + "/_execute", "");
        ADMIN.ok("PUT", "/_cluster/settings", "{\"persistent\": {\"plugins.alerting.filter_by_backend_roles\": true}}");
        assertThat(limited.status("POST", MONITORS, TEAMS.formatted(false))).isEqualTo(403);
        ADMIN.ok("PATCH", API + "internalusers/limited", """
            [{"op": "add", "path": "/backend_roles", "value": ["sales"]}]""");
        String own =
                limited.ok("POST", MONITORS, TEAMS.formatted(false)).path("_id").asString();

        assertThat(limited.status("GET", path, "")).isEqualTo(404);
        assertThat(limited.ok("GET", MONITORS + "/alerts", "").path("alerts")).isEmpty();
        assertThat(limited.ok("POST", MONITORS + "/_search", "").findValuesAsString("_id"))
                .containsExactly(own);
    }
}
