package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
             "tenant_permissions": [{"tenant_patterns": ["%s"], \
            "allowed_actions": ["%s"]}]}""".formatted(tenant, action));
    }

    private static Client in(String tenant, Client client) {
        return client.with("securitytenant", tenant);
    }

    @Test
    void theUserOfTheChartMigratesAndPeopleVisit(@TempDir Path files) throws Exception {
        Files.copy(Repository.CHART.resolve("files/dashboards-user.sh"), files.resolve("user.sh"));
        Files.copy(directory.resolve("ca/ca.crt"), files.resolve("ca.crt"));
        Files.writeString(files.resolve("admin-password"), PASSWORD);
        Files.writeString(files.resolve("password"), "a \"quoted\\ one");
        ProcessBuilder script =
                new ProcessBuilder("bash", files.resolve("user.sh").toString()).redirectErrorStream(true);
        script.environment().putAll(Map.of("URL", URL, "HOST", "127.0.0.1"));
        assertThat(script.start().getInputStream()).asString(UTF_8).contains("CREATED");

        Client server = Client.basic("kibanaserver", "a \"quoted\\ one");
        server.ok("GET", "/_nodes?filter_path=nodes.*.version,nodes.*.http.publish_address,nodes.*.ip", "");
        server.ok("GET", ROOT + "tenantinfo", "");
        server.ok("PUT", "/.kibana_1", "{\"aliases\": {\".kibana\": {}}}");
        server.ok("PUT", "/.kibana_2", "");
        server.ok(
                "POST", "/_reindex", "{\"source\": {\"index\": \".kibana_1\"}, \"dest\": {\"index\": \".kibana_2\"}}");
        server.ok("POST", "/_aliases", """
            {"actions": [{"remove_index": {"index": ".kibana_1"}}, \
            {"add": {"index": ".kibana_2", "alias": ".kibana"}}]}""");
        ADMIN.ok("PUT", "/logs/_doc/1?refresh", "{\"at\": \"2026-01-01\"}");
        assertThat(server.status("GET", "/logs/_search", "")).isEqualTo(403);

        for (String action : List.of("kibana_all_write", "kibana_all_read")) {
            Client person = in("visited", member(action, "visited", action));
            person.ok("GET", ROOT + "dashboardsinfo", "");
            person.ok("GET", "/logs/_field_caps?fields=*", "");
            assertThat(person.status("PUT", "/.kibana/_doc/index-pattern:logs?refresh", "{}"))
                    .isEqualTo(action.endsWith("write") ? 201 : 403);
            person.ok("GET", "/.kibana/_doc/index-pattern:logs", "");
            person.ok("POST", "/logs/_search?ignore_throttled=true&preference=1", """
                {"stored_fields": ["*"], "docvalue_fields": ["at"], "highlight": {"fields": {"*": {}}},
                 "aggs": {"2": {"date_histogram": {"field": "at", "calendar_interval": "1d", \
                "time_zone": "Asia/Tokyo"}}}}""");
        }
        ADMIN.ok("DELETE", "/.kibana_2", "");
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
    void writesCreateOnlyOneIndexOfATenant() {
        Client reader = in("__user__", member("hoarder", "depot", "kibana_all_read"));
        String index = reader.ok("PUT", "/.kibana/_doc/a", "{}").path("_index").asString();

        assertThat(reader.status("PUT", "/" + index + "/_doc/b", "{}")).isEqualTo(201);
        assertThat(reader.status("PUT", "/" + index + "0/_doc/b", "{}")).isEqualTo(403);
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
        assertThat(Stream.of("{\"default_tenant\":\"absent\"}", "{\"sign_in_options\":[\"SAML\"]}"))
                .allMatch(change -> ADMIN.status("PUT", API + "tenancy/config", change) == 400);
        assertThat(ADMIN.ok("PUT", API + "tenancy/config", "{\"default_tenant\":\"lobby\"}")
                        .path("multitenancy_enabled")
                        .asBoolean())
                .isTrue();
        assertThat(user.ok("GET", ROOT + "dashboardsinfo", "")
                        .path("default_tenant")
                        .asString())
                .isEqualTo("lobby");
        ADMIN.ok("PUT", API + "tenancy/config", "{\"default_tenant\":\"\"}");
    }
}
