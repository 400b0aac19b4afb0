package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The login of OpenSearch Dashboards, and the indices of its tenants. */
class TenantsTest extends SecureClusterTest {

    private static final String ROOT = "/_plugins/_security/";
    private static final String SALES = ".kibana_" + "sales".hashCode() + "_sales";

    /** The user may also read all indices, and do everything with those of Dashboards. */
    private static Client member(String name, String tenant, String action) {
        ADMIN.ok("PUT", API + "tenants/" + tenant, "{}");
        return user(name, """
            {"cluster_permissions": ["cluster_composite_ops"],
             "index_permissions": [{"index_patterns": ["*"], "allowed_actions": ["read"]},
                                   {"index_patterns": [".kibana*"], "allowed_actions": ["indices_all"]}],
             "tenant_permissions": [{"tenant_patterns": ["%s"], "allowed_actions": ["%s"]}]}""".formatted(tenant, action));
    }

    private static Client in(String tenant, Client client) {
        return client.with("securitytenant", tenant);
    }

    @Test
    void membersShareTheIndexOfTheirTenant() {
        Client writer = in("sales", member("writer", "sales", "kibana_all_write"));
        Client reader = in("sales", member("reader", "sales", "kibana_all_read"));
        assertThat(writer.ok("PUT", "/.kibana/_doc/a?refresh=wait_for", "{}")
                        .path("_index")
                        .asString())
                .isEqualTo(SALES + "_1");
        assertThat(writer.ok("POST", "/_bulk?refresh", "{\"create\":{\"_index\":\".kibana\",\"_id\":\"b\"}}\n{}\n")
                        .path("errors")
                        .asBoolean())
                .isFalse();

        assertThat(reader.ok("GET", "/.kibana/_count", "").path("count").asInt())
                .isEqualTo(2);
        assertThat(reader.ok("POST", "/_mget", "{\"docs\":[{\"_index\":\".kibana\",\"_id\":\"b\"}]}")
                        .at("/docs/0/found")
                        .asBoolean())
                .isTrue();
        assertThat(reader.ok("POST", "/_msearch", "{\"index\":\".kibana\"}\n{}\n")
                        .at("/responses/0/hits/total/value")
                        .asInt())
                .isEqualTo(2);
        assertThat(reader.status("PUT", "/.kibana/_doc/c", "{}")).isEqualTo(403);
        assertThat(reader.ok("GET", ROOT + "authinfo", "").path("tenants").toString())
                .isEqualTo("{\"reader\":true,\"sales\":false}");
        assertThat(ADMIN.ok("GET", ROOT + "tenantinfo", "").path(SALES).asString())
                .isEqualTo("sales");
        assertThat(reader.status("GET", ROOT + "tenantinfo", "")).isEqualTo(403);
    }

    @Test
    void noRequestShowsTheObjectsOfAnotherTenant() {
        Client ann = member("ann", "legal", "kibana_all_write");
        Client eve = member("eve", "other", "kibana_all_write");
        for (String tenant : List.of("legal", "__user__")) {
            String index = in(tenant, ann)
                    .ok("PUT", "/.kibana/_doc/a?refresh", "{\"title\":\"secret\"}")
                    .path("_index")
                    .asString();
            String alias = index.substring(0, index.length() - 2);
            for (Client attacker :
                    List.of(eve, in("legal", eve), in("ann", eve), in("__user__", eve), in("other", eve))) {
                for (String name : List.of(index, alias, ".kibana", ".kibana*", "*", "_all", ".kibana," + alias)) {
                    for (List<String> request : List.of(
                            List.of("GET", "/NAME/_search?expand_wildcards=all", ""),
                            List.of("GET", "/NAME/_doc/a", ""),
                            List.of("POST", "/_mget", "{\"docs\":[{\"_index\":\"NAME\",\"_id\":\"a\"}]}"),
                            List.of("POST", "/_msearch", "{\"index\":\"NAME\"}\n{}\n"),
                            List.of("POST", "/NAME/_update/a?_source=true", "{\"doc\":{}}"),
                            List.of(
                                    "POST",
                                    "/_aliases",
                                    "{\"actions\":[{\"add\":{\"index\":\"NAME\",\"alias\":\".kibana-loot\"}}]}"),
                            List.of(
                                    "POST",
                                    "/_reindex?refresh",
                                    "{\"source\":{\"index\":\"NAME\"},\"dest\":{\"index\":\".kibana-copy\"}}"))) {
                        String answer = attacker.send(
                                        request.get(0),
                                        request.get(1).replace("NAME", name),
                                        request.get(2).replace("NAME", name))
                                .body();
                        assertThat(answer).as("%s on %s", request, name).doesNotContain("secret");
                    }
                }
            }
            assertThat(eve.send("GET", "/*,.kibana*/_search", "").body()).doesNotContain("secret");
            assertThat(eve.status("DELETE", "/" + index, "")).isEqualTo(403);
        }
    }

    @Test
    void refusesTheSecondNameOfAnIndex() {
        assertThat("x-~".hashCode()).isEqualTo("x._".hashCode());
        Client first = in("__user__", member("x-~", "team", "kibana_all_read"));
        Client second = in("__user__", member("x._", "team", "kibana_all_read"));
        first.ok("PUT", "/.kibana/_doc/a", "{}");
        assertThat(second.status("GET", "/.kibana/_doc/a", "")).isEqualTo(403);
        assertThat(ADMIN.status("PUT", API + "tenants/x._", "{}")).isEqualTo(400);
        assertThat(in("__user__", member("team", "crew", "kibana_all_read")).status("PUT", "/.kibana/_doc/a", "{}"))
                .isEqualTo(403);
    }

    @Test
    void answersTheCallsOfALogin() {
        Client user = member("guest", "lobby", "kibana_all_read");
        JsonNode info = user.ok("GET", ROOT + "dashboardsinfo", "");
        assertThat(info.path("multitenancy_enabled").asBoolean()).isTrue();
        assertThat(info.path("opensearch_dashboards_index").asString()).isEqualTo(".kibana");
        assertThat(user.ok("GET", API + "permissionsinfo", "")
                        .path("has_api_access")
                        .asBoolean())
                .isFalse();
        assertThat(ADMIN.ok("GET", API + "permissionsinfo", "")
                        .path("has_api_access")
                        .asBoolean())
                .isTrue();
        assertThat(ADMIN.ok("PUT", API + "tenancy/config", "{\"default_tenant\":\"lobby\"}")
                        .path("multitenancy_enabled")
                        .asBoolean())
                .isTrue();
        assertThat(user.ok("GET", ROOT + "dashboardsinfo", "")
                        .path("default_tenant")
                        .asString())
                .isEqualTo("lobby");
    }
}
