package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A user with all permissions on some indices reaches no other index, by any part of a request. */
class IndexPermissionsTest extends SecureClusterTest {
    private static Client owner;

    @BeforeAll
    static void createIndices() {
        ADMIN.ok("PUT", "/vault", "{\"aliases\": {\"safe\": {}}}");
        ADMIN.ok("PUT", "/vault/_doc/1?refresh=true", "{\"word\": \"hidden\"}");
        owner = user("owner", """
            {"cluster_permissions": ["cluster_composite_ops", "cluster_monitor", \
            "cluster:admin/scripts/painless/execute"],
             "index_permissions": [{"index_patterns": ["${user.name}*"], "allowed_actions": ["indices_all"]}]}""");
        owner.ok("PUT", "/owner/_doc/1?refresh=true", "{\"word\": \"mine\"}");
        owner.ok("PUT", "/owner/_doc/2?refresh=true", "{\"word\": \"mine\"}");
        ADMIN.ok(
                "PUT",
                "/_ingest/pipeline/redirect",
                "{\"processors\": [{\"set\": {\"field\": \"_index\", \"value\": \"{{target}}\"}}]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/_search",
                "/*/_search?expand_wildcards=all",
                "/_all/_mapping",
                "/*",
                "/_alias",
                "/_settings",
                "/_stats?level=shards",
                "/_segments",
                "/_recovery",
                "/_field_caps?fields=*&include_unmapped=true",
                "/_resolve/index/*",
                "/_search_shards",
                "/_shard_stores?status=all",
                "/_cat/indices",
                "/_cat/shards",
                "/_cat/aliases",
                "/_cat/segments",
                "/_cat/recovery",
                "/_cluster/state",
                "/_cluster/health?level=shards",
                "/_nodes/stats?level=indices",
                "/_nodes/stats?level=shards",
                "/_validate/query?explain=true"
            })
    void patternsFindOnlyPermittedIndices(String path) {
        assertThat(ADMIN.send("GET", path, "").body()).contains("vault");
        HttpResponse<String> response = owner.send("GET", path, "");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).doesNotContain("vault", "hidden").doesNotContainPattern("\\bsafe");
    }

    /** The name is that of an index, of an alias, or of neither. The three responses are equal. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        GET    | /NAME/_search                      |
        GET    | /owner,NAME/_search?ignore_unavailable=true |
        GET    | /%3CNAME%3E/_search                |
        GET    | /_cluster/health/NAME              |
        GET    | /NAME/_doc/1                       |
        PUT    | /NAME/_doc/1                       | {}
        PUT    | /NAME                              |
        DELETE | /NAME                              |
        POST   | /owner/_search                     \
        | {"query": {"terms": {"word": {"index": "NAME", "id": "1", "path": "word"}}}}
        POST   | /owner/_search                     \
        | {"query": {"more_like_this": {"like": {"_index": "NAME", "_id": "1"}}}}
        POST   | /_reindex                          | {"source": {"index": "NAME"}, "dest": {"index": "owner-copy"}}
        POST   | /_aliases                          | {"actions": [{"add": {"index": "NAME", "alias": "owner-door"}}]}
        POST   | /_aliases                          | {"actions": [{"add": {"index": "owner", "alias": "NAME"}}]}
        POST   | /_aliases                          | {"actions": [{"remove_index": {"index": "NAME"}}]}
        PUT    | /owner-new                         | {"aliases": {"NAME": {}}}
        POST   | /_scripts/painless/_execute        \
        | {"script": {"source": "true"}, "context": "filter", "context_setup": {"index": "NAME", "document": {}}}
        """)
    void forbiddenNamesAreRefusedAlike(String method, String path, String body) {
        List<HttpResponse<String>> responses = List.of("vault", "safe", "absent").stream()
                .map(name ->
                        owner.send(method, path.replace("NAME", name), body == null ? "" : body.replace("NAME", name)))
                .toList();
        assertThat(responses).allSatisfy(response -> {
            assertThat(response.statusCode()).as(response.body()).isEqualTo(403);
            assertThat(response.body()).isEqualTo(responses.getFirst().body());
        });
    }

    @Test
    void eachItemIsAuthorized() {
        JsonNode bulk = owner.ok("POST", "/_bulk", """
            {"index": {"_index": "owner-items"}}
            {}
            {"index": {"_index": "vault"}}
            {}
            {"update": {"_index": "safe", "_id": "1"}}
            {"doc": {}, "_source": true}
            {"delete": {"_index": "vault", "_id": "1"}}
            {"index": {"_index": "absent"}}
            {}
            {"index": {"_index": "owner", "pipeline": "redirect"}}
            {"target": "vault"}
            """);
        assertThat(bulk.findValuesAsString("status")).containsExactly("201", "403", "403", "403", "403", "403");
        JsonNode searches = owner.ok("POST", "/_msearch", "{\"index\": \"owner\"}\n{}\n{\"index\": \"safe\"}\n{}\n");
        assertThat(searches.findValuesAsString("status")).containsExactly("200", "403");
        for (String path : List.of("/_mget", "/_mtermvectors")) {
            JsonNode documents = owner.ok("POST", path, """
                {"docs": [{"_index": "owner", "_id": "1"}, {"_index": "vault", "_id": "1"}]}""");
            assertThat(documents.at("/docs/0/found").asBoolean()).isTrue();
            assertThat(documents.at("/docs/1/error/type").asString()).isEqualTo("security_exception");
        }
        assertThat(owner.send("POST", "/_reindex", """
            {"source": {"index": "owner"}, "dest": {"index": "owner-copy"}, \
            "script": {"source": "ctx._index = 'vault'"}}""").body()).contains("security_exception");
        assertThat(ADMIN.ok("GET", "/vault/_doc/1", "").get("_version").asInt()).isOne();
    }

    @Test
    void anAliasGivesNoPermissionThatItsIndexLacks() {
        Client user = user("aliaser", """
            {"index_permissions": [{"index_patterns": ["vault"], "allowed_actions": ["manage_aliases"]},
                                   {"index_patterns": ["aliaser*"], "allowed_actions": ["indices_all"]}]}""");
        assertThat(user.status("PUT", "/vault/_alias/aliaser-door", "")).isEqualTo(403);
    }

    @Test
    void scrollsAndPointsInTimeBelongToTheirUser() {
        String role = """
            {"cluster_permissions": ["cluster_composite_ops_ro"], "index_permissions": [{"index_patterns": ["%s"], \
            "allowed_actions": ["read"]}]}""";
        Client first = user("first", role.formatted("owner"));
        Client second = user("second", role.formatted("owner"));
        String scroll = first.ok("GET", "/owner/_search?scroll=1m&size=1", "")
                .get("_scroll_id")
                .asString();
        String pit = first.ok("POST", "/owner/_search/point_in_time?keep_alive=1m", "")
                .get("pit_id")
                .asString();
        String nextPage = "{\"scroll\": \"1m\", \"scroll_id\": \"" + scroll + "\"}";
        String search = "{\"pit\": {\"id\": \"" + pit + "\"}}";
        assertThat(List.of(
                        second.status("POST", "/_search/scroll", nextPage),
                        second.status("POST", "/_search", search),
                        second.status("DELETE", "/_search/scroll", "{\"scroll_id\": \"" + scroll + "\"}"),
                        second.status("DELETE", "/_search/scroll/_all", ""),
                        second.status("DELETE", "/_search/point_in_time", "{\"pit_id\": [\"" + pit + "\"]}")))
                .containsOnly(403);
        assertThat(second.ok("GET", "/_search/point_in_time/_all", "").get("pits"))
                .isEmpty();
        second.send("DELETE", "/_search/point_in_time/_all", "");
        assertThat(first.ok("POST", "/_search/scroll", nextPage).at("/hits/hits"))
                .hasSize(1);
        assertThat(first.ok("POST", "/_search", search).at("/hits/hits")).hasSize(2);

        ADMIN.ok("PUT", API + "roles/first", role.formatted("other"));
        assertThat(first.status("POST", "/_search/scroll", nextPage)).isEqualTo(403);
        assertThat(first.status("POST", "/_search", search)).isEqualTo(403);
    }
}
