package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.WebhookReceiver;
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
