package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Policies, rollovers and statistics give a user nothing that a direct request would refuse. */
class IndirectRightsTest extends SecureClusterTest {
    @Test
    void attachingAPolicyNeedsThePermissionsForItsActions() {
        String policy = """
            {"policy": {"default_state": "a", "states": [{"name": "a", \
            "actions": [{"alias": {"actions": [{"add": {"alias": "%s"}}]}}]}]}}""";
        ADMIN.ok("PUT", "/_plugins/_ism/policies/foreign", policy.formatted("public"));
        ADMIN.ok("PUT", "/_plugins/_ism/policies/own", policy.formatted("mine-alias"));
        Client owner = user("owner", """
            {"index_permissions": [{"index_patterns": ["mine*"], "allowed_actions": ["*"]}]}""");
        owner.ok("PUT", "/mine", "");

        assertThat(owner.status("POST", "/_plugins/_ism/add/mine", "{\"policy_id\": \"foreign\"}"))
                .isEqualTo(403);
        owner.ok("POST", "/_plugins/_ism/add/mine", "{\"policy_id\": \"own\"}");
        assertThat(owner.status("POST", "/_plugins/_ism/change_policy/mine", "{\"policy_id\": \"foreign\"}"))
                .isEqualTo(403);
    }

    @Test
    void aRolloverCreatesOnlyPermittedNames() {
        ADMIN.ok("PUT", "/logs-000001", "{\"aliases\": {\"logs\": {\"is_write_index\": true}}}");
        Client roller = user("roller", """
            {"index_permissions": [{"index_patterns": ["logs", "logs-000002"], "allowed_actions": ["*"]}]}""");

        roller.ok("POST", "/logs/_rollover", "");
        assertThat(roller.status("POST", "/logs/_rollover", "")).isEqualTo(403);
    }

    @Test
    void anAliasFilterAddsToTheRulesAndFindsNoHiddenField() {
        ADMIN.ok("PUT", "/ruled-secret", "");
        ADMIN.ok("PUT", "/ruled", """
                {"mappings": {"properties": {"hint": {"type": "completion"}, "n": {"type": "long"}}},
                 "aliases": {"high": {"filter": {"range": {"n": {"gte": 1}}}},
                             "probe": {"filter": {"exists": {"field": "hidden"}}}}}""");
        for (int n = 0; n < 3; n++) {
            ADMIN.ok("PUT", "/ruled/_doc/" + n + "?refresh", "{\"hint\": \"a\", \"hidden\": 1, \"n\": " + n + "}");
        }
        Client reader = user("reader", """
                {"index_permissions": [{"index_patterns": ["ruled"], "allowed_actions": ["*"], "fls": ["~hidden"],
                 "dls": "{\\"range\\": {\\"n\\": {\\"lte\\": 1}}}"}]}""");
        String search = """
                {"size": 0, "aggs": {"a": {"global": {}, "aggs": {"b": {"top_hits": {}}}}},
                 "suggest": {"s": {"prefix": "a", "completion": {"field": "hint"}}}}""";

        assertThat(reader.ok("POST", "/hig*,-ruled-secret/_search", search).findValuesAsString("_id"))
                .containsExactly("1", "1");
        assertThat(reader.ok("GET", "/_cat/count/high?format=json", "")
                        .at("/0/count")
                        .asInt())
                .isOne();
        assertThat(reader.ok("POST", "/probe/_search", search).findValuesAsString("_id"))
                .isEmpty();
    }

    @Test
    void statisticsNameNoHiddenField() {
        ADMIN.ok("PUT", "/hints", """
            {"mappings": {"properties": {"shown": {"type": "completion"}, "hidden": {"type": "completion"}}}}""");
        ADMIN.ok("PUT", "/hints/_doc/1?refresh", "{\"shown\": \"a\", \"hidden\": \"b\"}");
        Client watcher = user("watcher", """
            {"index_permissions": [{"index_patterns": ["hints"], "allowed_actions": ["*"], "fls": ["shown"]}]}""");

        assertThat(watcher.ok("GET", "/hints/_stats/completion?fields=*", "").toString())
                .contains("shown")
                .doesNotContain("hidden");
    }
}
