package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The API of workload groups, and their rules. */
class WorkloadGroupsTest extends SecureClusterTest {
    private static final String GROUPS = "/_wlm/workload_group";
    private static final String GROUP = """
    {"name": "%s", "resiliency_mode": "enforced", "resource_limits": {"cpu": %s}}""";
    private static final String HEADER = "workloadGroupId";
    private static final Client MEMBER = Client.basic("member", PASSWORD);

    @BeforeAll
    static void fillIndex() {
        ADMIN.ok("PUT", "/logs/_doc/1?refresh", "{\"n\": 1}");
        user("member", "{}");
    }

    @BeforeEach
    void createGroups() {
        ADMIN.ok("PUT", GROUPS, GROUP.formatted("team", 0.3));
        ADMIN.ok("PUT", GROUPS, GROUP.formatted("large", 0.6));
        ADMIN.ok("PUT", API + "roles/member", LedgerTest.ROLE.formatted("team"));
    }

    @AfterEach
    void deleteGroups() {
        ADMIN.ok("PUT", API + "roles/member", "{}");
        ADMIN.ok("DELETE", GROUPS + "/team", "");
        ADMIN.ok("DELETE", GROUPS + "/large", "");
    }

    private static long searches(String group) {
        return ADMIN.ok("GET", "/_wlm/stats/" + group, "").findValues("total_completions").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    @Test
    void invalidChangesAreRefused() {
        assertThat(List.of(
                        ADMIN.status("PUT", GROUPS, GROUP.formatted("team", 0.1)),
                        ADMIN.status("PUT", GROUPS, GROUP.formatted("third", 0.2)),
                        ADMIN.status("PUT", GROUPS, GROUP.formatted("third", 0)),
                        ADMIN.status("PUT", GROUPS, GROUP.formatted("a\\tb", 0.1)),
                        ADMIN.status("PUT", GROUPS, GROUP.formatted("third", 1).replace("{\"cpu\": 1}", "1")),
                        ADMIN.status("PUT", GROUPS + "/team", "{\"resiliency_mode\": \"hard\"}"),
                        ADMIN.status("PUT", API + "roles/member", LedgerTest.ROLE.formatted("misspelt")),
                        ADMIN.status("DELETE", GROUPS + "/team", "")))
                .containsOnly(400);
        assertThat(ADMIN.status("GET", GROUPS + "/third", "")).isEqualTo(404);
    }

    @Test
    void onlyAdministratorsOfGroupsLeaveTheirGroup() {
        long before = searches("team");
        MEMBER.with(HEADER, "team").ok("GET", "/logs/_search", "");
        MEMBER.with(HEADER, "DEFAULT_WORKLOAD_GROUP").ok("GET", "/logs/_search", "");
        ADMIN.with(HEADER, "team").ok("GET", "/logs/_search", "");

        Poll.until("both nodes have counted the searches", () -> searches("team") >= before + 6);
        assertThat(MEMBER.with(HEADER, "large").status("GET", "/logs/_search", ""))
                .isEqualTo(403);
        assertThat(ADMIN.with(HEADER, "none").status("GET", "/logs/_search", ""))
                .isEqualTo(400);
    }

    @Test
    void aGroupForbidsScriptsThatReadFields() {
        ADMIN.ok("PUT", GROUPS + "/team", "{\"allow_scripts\": false}");
        """
{"query": {"script": {"script": "doc['n'].value > 0"}}}
{"script_fields": {"a": {"script": "doc['n'].value"}}, "size": 1000}
{"aggs": {"a": {"sum": {"script": "doc['n'].value"}}}}
""".lines().forEach(search -> {
            assertThat(MEMBER.send("POST", "/logs/_search", search).body()).contains("forbids scripts");
            assertThat(MEMBER.send("POST", "/logs/_search?scroll=1m", search).body())
                    .contains("forbids scripts");
            assertThat(MEMBER.send("POST", "/logs/_msearch", "{}\n" + search + "\n")
                            .body())
                    .contains("forbids scripts");
            ADMIN.ok("POST", "/logs/_search", search);
        });
        MEMBER.ok("POST", "/logs/_update/1", "{\"script\": \"ctx._source.n++\"}");
    }

    @Test
    void theShareOfMemoryLimitsRequests() {
        String search = "{" + " ".repeat(50_000) + "}";
        JsonNode changed = ADMIN.ok("PUT", GROUPS + "/team", "{\"resource_limits\": {\"memory\": 0.000001}}");
        assertThat(changed.at("/resource_limits/cpu").asDouble()).isEqualTo(0.3);

        assertThat(MEMBER.status("POST", "/logs/_search", search)).isEqualTo(429);
        assertThat(ADMIN.ok("GET", "/_wlm/_local/stats/team", "")
                        .findValue("memory")
                        .path("rejections")
                        .asInt())
                .isPositive();
        ADMIN.ok("PUT", GROUPS + "/team", "{\"resiliency_mode\": \"soft\"}");
        MEMBER.ok("POST", "/logs/_search", search);
    }

    @Test
    void aSnapshotHasTheGroups() {
        JsonNode before = ADMIN.ok("GET", GROUPS, "");
        ADMIN.ok("PUT", "/_snapshot/r", "{\"type\": \"fs\", \"settings\": {\"location\": \"groups\"}}");
        ADMIN.ok("PUT", "/_snapshot/r/s?wait_for_completion=true", "");
        ADMIN.ok("DELETE", GROUPS + "/large", "");
        ADMIN.ok(
                "POST",
                "/_snapshot/r/s/_restore",
                "{\"indices\": \"-*\", \"resources\": {\"workload_groups\": [\"large\"]}}");

        assertThat(ADMIN.ok("GET", GROUPS, "")).isEqualTo(before);
    }

    @Test
    void metricsNameGroupsAndNoUsers() {
        MEMBER.ok("GET", "/logs/_search", "");
        MEMBER.ok("PUT", "/owned", "");

        assertThat(new RestClient("http://127.0.0.1:" + addresses.ports().get(6))
                        .send("GET", "/actuator/prometheus", "")
                        .text()
                        .lines()
                        .filter(line -> line.startsWith("diagon_workload")))
                .anyMatch(line -> line.contains("group=\"team\",item=\"shards\""))
                .noneMatch(line -> line.contains("member"));
    }
}
