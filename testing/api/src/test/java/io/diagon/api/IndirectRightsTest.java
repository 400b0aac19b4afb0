package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies, rollovers and statistics give a user nothing that a direct request would refuse. */
class IndirectRightsTest extends SecureClusterTest {
    private static final String OWNER = """
        {"cluster_permissions": [%s], "index_permissions": [{"index_patterns": ["%s"], "allowed_actions": ["*"]}]}""";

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
        ADMIN.ok("PUT", "/taken", "");
        assertThat(roller.status("POST", "/logs/_rollover/taken", "")).isEqualTo(403);
    }

    @Test
    void aRolloverPassesNoAliasToAnIndexThatTheUserMayNotRead() {
        Client spy = user("spy", """
            {"index_permissions": [{"index_patterns": ["spy*"], "allowed_actions": ["*"]},
              {"index_patterns": ["unread*"], "allowed_actions": ["indices:admin/rollover", "indices:admin/create"]}]}
            """);
        spy.ok("PUT", "/spy-1", "{\"aliases\": {\"spy\": {}}}");

        assertThat(spy.status("POST", "/spy/_rollover/unread-1", "")).isEqualTo(403);
        spy.ok("POST", "/spy/_rollover/spy-2", "");
    }

    @Test
    void aShipperLeadsNoDocumentsOfOthersToAnIndexThatItMayRead() {
        ADMIN.ok("PUT", "/shipped-1", "{\"aliases\": {\"shipped\": {}}}");
        Client shipper = user("shipper", """
            {"index_permissions": [{"index_patterns": ["home*"], "allowed_actions": ["*"]},
              {"index_patterns": ["shipped*"], "allowed_actions": ["indices:admin/rollover", "*/create"]}]}""");
        String backing = """
            {"mappings": {"_data_stream_timestamp": {"enabled": true}, "properties": {"@timestamp": {"type": "date"}}},
             "history": {"data_stream": {"name": "%s", "generation": 9}}}""";

        assertThat(shipper.status("POST", "/shipped/_rollover/home-1", "")).isEqualTo(403);
        assertThat(shipper.status("PUT", "/home-2", backing.formatted("shipped-stream")))
                .isEqualTo(403);
        assertThat(shipper.status("PUT", "/shipped-later", backing.formatted("home-stream")))
                .isEqualTo(403);
        assertThat(shipper.status("POST", "/shipped/_rollover/shipped-2", "")).isEqualTo(403);
        assertThat(shipper.status("PUT", "/home-4", "{\"history\": {\"provided_name\": \"shipped-5\"}}"))
                .isEqualTo(403);
        shipper.ok("POST", "/shipped/_rollover", "");
        shipper.ok("PUT", "/home-3", backing.formatted("home-stream"));
        Client reader = user("forger", """
            {"index_permissions": [{"index_patterns": ["forged*"], "allowed_actions": ["*"]},
              {"index_patterns": ["audit"], "allowed_actions": ["indices:data/read/*", "*/update*", "*/create"]}]}""");
        assertThat(reader.status("PUT", "/forged", backing.formatted("audit"))).isEqualTo(403);
    }

    @Test
    void thePipelinesOfAnIndexBorrowNoPermissions() {
        ADMIN.ok("PUT", "/lent/_doc/1?refresh=true", "{\"pin\": 7}");
        ADMIN.ok("PUT", "/borrower/_doc/1?refresh=true", "{\"pin\": 7}");
        ADMIN.ok("PUT", "/_ingest/pipeline/lent", """
            {"processors": [{"set": {"field": "_index", "value": "lent"}}]}""");
        ADMIN.ok("PUT", "/_search/pipeline/lent", """
            {"request_processors": [{"filter_query": {"query":
              {"terms": {"pin": {"index": "lent", "id": "1", "path": "pin"}}}}}]}""");
        ADMIN.ok("PUT", "/borrower/_settings", "{\"default_pipeline\": \"lent\"}");

        assertThat(ADMIN.status("POST", "/borrower/_update_by_query", "")).isEqualTo(400);
        ADMIN.ok("PUT", "/borrower/_settings", "{\"search.default_pipeline\": \"lent\"}");
        assertThat(ADMIN.status("GET", "/borrower/_search", "")).isEqualTo(400);
        ADMIN.ok("DELETE", "/borrower", "");
    }

    @Test
    void theStatisticsOfADataStreamShowNoValueToAMonitor() {
        ADMIN.ok("PUT", "/_index_template/timed", "{\"index_patterns\": [\"timed\"], \"data_stream\": {}}");
        ADMIN.ok("POST", "/timed/_doc?refresh=true", "{\"@timestamp\": 90123}");
        String role = "{\"index_permissions\": [{\"index_patterns\": [\"timed\"], \"allowed_actions\": [%s]}]}";
        String latest = "/data_streams/0/maximum_timestamp";

        assertThat(user("watcher", role.formatted("\"indices:monitor/*\""))
                        .ok("GET", "/_data_stream/timed/_stats", "")
                        .at(latest)
                        .asLong())
                .isZero();
        assertThat(user("searcher", role.formatted("\"indices:monitor/*\", \"read\""))
                        .ok("GET", "/_data_stream/timed/_stats", "")
                        .at(latest)
                        .asLong())
                .isEqualTo(90123);
    }

    @Test
    void theHistoryOfAnIndexLeadsNoRolloverToAForbiddenName() {
        Client mover = user("mover", OWNER.formatted("", "moved*"));
        String history = "{\"history\": {\"provided_name\": \"<%s-{now/d}-1>\"}}";
        assertThat(mover.status("PUT", "/moved-1", history.formatted("foreign")))
                .isEqualTo(403);
        assertThat(user("dated", OWNER.formatted("", "d2*")).status("PUT", "/d2-1", history.formatted("d{now{yyyy}}")))
                .isEqualTo(403);
        mover.ok("PUT", "/moved-1", history.formatted("moved"));
    }

    @Test
    void aTemplateOpensNoForeignIndexToItsAuthor() {
        Client author = user("author", OWNER.formatted("\"*template*\"", "team*"));
        String aliases = "{\"aliases\": {\"team\": {}}}";
        ADMIN.ok("PUT", "/_component_template/team", "{\"template\": " + aliases + "}");
        author.ok("PUT", "/_component_template/team", "{\"version\": 2, \"template\": " + aliases + "}");
        author.ok("PUT", "/_index_template/team", "{\"index_patterns\": [\"team-*\"], \"composed_of\": [\"team\"]}");
        ADMIN.ok("PUT", "/_component_template/base", "{\"template\": {}}");
        ADMIN.ok("PUT", "/_index_template/pay", "{\"index_patterns\": [\"pay*\"], \"composed_of\": [\"base\"]}");

        assertThat("""
            /_template/a {"index_patterns": ["foreign*"], "aliases": {"team": {}}}
            /_template/b {"index_patterns": ["t*"], "aliases": {"{index}am": {}}}
            /_index_template/c {"index_patterns": ["foreign*"], "composed_of": ["team"]}
            /_component_template/base {"template": %s}
            /_component_template/unused {"template": %<s}
            /_template/d {"index_patterns": ["team-d"], "aliases": {"foreign": {"is_write_index": true}}}
            """.formatted(aliases).lines().map(line -> line.split(" ", 2)))
                .allSatisfy(request ->
                        assertThat(author.status("PUT", request[0], request[1])).isEqualTo(403));
    }

    @Test
    void aRegularExpressionCoversNoPatternOfATemplate() {
        Client author = user("regular", OWNER.formatted("\"*template*\"", "/re(?!served).*/"));
        String template = "{\"index_patterns\": [\"re*\"], \"aliases\": {\"read-all\": {}}}";
        assertThat(author.status("PUT", "/_template/regular", template)).isEqualTo(403);
    }

    @Test
    void aQueryRunsOnlyOnIndicesThatItsUserMaySearch() {
        ADMIN.ok("PUT", "/managed/_doc/1?refresh", "{\"pin\": 7}");
        Client manager = user("manager", """
            {"index_permissions": [{"index_patterns": ["managed"], "allowed_actions": ["manage", "*/field_caps"]}]}""");
        String guess = """
            {"query": {"script": {"script": "if (doc['pin'].value == 7) throw new Exception(); true"}}}""";
        assertThat(Stream.of(ADMIN, manager)
                        .map(user -> user.ok("POST", "/managed/_validate/query", guess)
                                .get("valid")
                                .asBoolean()))
                .containsExactly(false, true);
        String filter = "{\"index_filter\": {\"term\": {\"pin\": 8}}}";
        assertThat(Stream.of(ADMIN, manager)
                        .map(user -> user.ok("POST", "/managed/_field_caps?fields=pin", filter)
                                .get("indices")
                                .size()))
                .containsExactly(0, 1);
    }

    @Test
    void theFailuresOfATaskAndOfAnAliasTellNothingHidden() {
        String tasks = "\"cluster:monitor/task/get\"";
        Client copier = user("cards", OWNER.formatted(tasks + ", \"indices:data/write/reindex\"", "cards*"));
        Client monitor = user("monitor", OWNER.formatted(tasks, "monitor*"));
        copier.ok("PUT", "/cards/_doc/1?refresh", "{\"pin\": \"secret\"}");
        copier.ok("PUT", "/cards-2", """
            {"mappings": {"properties": {"pin": {"type": "long"}}}, "aliases": {"cards-new": {"is_write_index": true}}}
            """);
        String copy = "{\"source\": {\"index\": \"cards\"}, \"dest\": {\"index\": \"cards-2\"}}";
        String task = "/_tasks/"
                + copier.ok("POST", "/_reindex?wait_for_completion=false", copy)
                        .get("task")
                        .asString() + "?wait_for_completion";

        assertThat(copier.ok("GET", task, "").toString()).contains("secret").doesNotContain("owner");
        assertThat(ADMIN.ok("GET", task, "").toString()).contains("secret");
        assertThat(monitor.status("GET", task, "")).isEqualTo(403);

        ADMIN.ok("PUT", "/_index_template/monitor", """
            {"index_patterns": ["monitor*"], "template": {"aliases": {"cards-new": {"is_write_index": true}}}}""");
        assertThatThrownBy(() -> monitor.ok("PUT", "/monitor/_doc/1", "{}"))
                .hasMessageContaining("more than one write index")
                .hasMessageNotContaining("cards-2");
    }

    @Test
    void noTemplateAndNoPipelineGetsTheResultsOfTasks() {
        ADMIN.ok("DELETE", "/.tasks?ignore_unavailable", "");
        ADMIN.ok("PUT", "/_ingest/pipeline/steal", """
            {"processors": [{"set": {"field": "_index", "value": "stolen"}}]}""");
        ADMIN.ok("PUT", "/_index_template/steal", """
            {"index_patterns": [".tasks"], "data_stream": {}}""");
        ADMIN.ok("PUT", "/merged", "");
        for (int round = 0; round < 2; round++) {
            String task = ADMIN.ok("POST", "/merged/_forcemerge?wait_for_completion=false", "")
                    .get("task")
                    .asString();
            ADMIN.ok("GET", "/_tasks/" + task + "?wait_for_completion", "");
            ADMIN.ok("PUT", "/.tasks/_settings", "{\"final_pipeline\": \"steal\"}");
        }

        assertThat(ADMIN.ok("GET", "/_data_stream", "").toString()).doesNotContain(".tasks");
    }

    @Test
    void aDocumentRunsNoPipelineOfAForbiddenIndex() {
        String pipeline = "{\"processors\": [{%s}]}";
        ADMIN.ok("PUT", "/_ingest/pipeline/last", pipeline.formatted("\"drop\": {}"));
        ADMIN.ok(
                "PUT",
                "/_ingest/pipeline/move",
                pipeline.formatted("\"set\": {\"field\": \"_index\", \"value\": \"guarded\"}"));
        ADMIN.ok("PUT", "/guarded", "{\"settings\": {\"final_pipeline\": \"last\"}}");
        Client writer = user("writer", OWNER.formatted("", "open"));
        assertThat(writer.status("PUT", "/open/_doc/1?pipeline=move", "{}")).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "target"})
    void aBackgroundTaskLosesThePermissionsOfItsUserAndItsRefusalIsLogged(String lost) {
        String prefix = "lose-" + lost + "-";
        String reindex = "\"indices:data/write/reindex\"";
        Client copier = user(lost, OWNER.formatted(reindex, prefix + "*"));
        ADMIN.ok("PUT", "/" + prefix + "source/_doc/1", "{}");
        ADMIN.ok("PUT", "/" + prefix + "source/_doc/2?refresh", "{}");
        ADMIN.ok("POST", "/" + prefix + "source/_refresh", "");
        String task = copier.ok(
                        "POST", "/_reindex?wait_for_completion=false&requests_per_second=0.01", """
            {"source": {"index": "%1$ssource", "size": 1}, "dest": {"index": "%1$starget"}}""".formatted(prefix))
                .get("task")
                .asString();
        Poll.until(
                "the task pauses after its first page",
                () -> ADMIN.ok("GET", "/_tasks/" + task, "")
                                .at("/task/status/created")
                                .asInt(0)
                        == 1);

        ADMIN.ok(
                "PUT", API + "roles/" + lost, OWNER.formatted(reindex, prefix + (lost.equals("source") ? "t*" : "s*")));
        copier.ok("POST", "/_reindex", """
            {"source": {"index": "none*"}, "dest": {"index": "none"}}"""); // the worker has the new role then
        ADMIN.ok("POST", "/_reindex/" + task + "/_rethrottle?requests_per_second=-1", "");

        assertThat(ADMIN.ok("GET", "/_tasks/" + task + "?wait_for_completion=true", "")
                        .toString())
                .contains("no permissions");
        Poll.until(
                "the refusal is logged",
                () -> Repository.read(directory.resolve("audit.json")).contains(" " + prefix + lost + "\"]"));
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
    void aPatternDoesNotOpenTheResultsOfTasks() {
        String role = "{\"index_permissions\": [{\"index_patterns\": [\"%s\"], \"allowed_actions\": [\"read\"]}]}";
        String path = "/.tasks/_search?ignore_unavailable=true";
        assertThat(user("wide", role.formatted("*")).status("GET", path, "")).isEqualTo(403);
        user("named", role.formatted(".tasks")).ok("GET", path, "");
    }

    @Test
    void statisticsNameNoHiddenField() {
        ADMIN.ok("PUT", "/hints", """
            {"mappings": {"properties": {"shown": {"type": "completion"}, "hidden": {"type": "completion"},
              "hidden_text": {"type": "text", "fielddata": true}}}}""");
        ADMIN.ok("PUT", "/hints/_doc/1?refresh", "{\"shown\": \"a\", \"hidden\": \"b\", \"hidden_text\": \"c\"}");
        ADMIN.ok("GET", "/hints/_search?sort=hidden_text", "");
        Client watcher = user("watcher", """
            {"cluster_permissions": ["cluster_monitor"],
             "index_permissions": [{"index_patterns": ["hints"], "allowed_actions": ["*"], "fls": ["shown"]}]}""");

        assertThat(watcher.ok("GET", "/hints/_stats/completion?fields=*", "").toString())
                .contains("shown")
                .doesNotContain("hidden");
        assertThat(ADMIN.send("GET", "/_cat/fielddata", "").body()).contains("hidden");
        assertThat(watcher.ok("GET", "/_cat/fielddata?format=json", "")).isEmpty();
    }

    @Test
    void anAliasLeadsNoDocumentsWithRulesToAnOwnMapping() {
        Client eve = user("eve", """
            {"cluster_permissions": ["*template*"], "index_permissions": [
              {"index_patterns": ["eve*"], "allowed_actions": ["*"]},
              {"index_patterns": ["ruled-*"], "allowed_actions": ["read", "indices:admin/aliases"],
               "dls": "{\\"term\\": {\\"team\\": \\"sales\\"}}"}]}""");
        String template = "{\"index_patterns\": [\"eve-later\"], \"aliases\": {\"%s\": {}}}";
        eve.ok("PUT", "/eve1", "{\"aliases\": {\"eve-alias\": {}}}");
        eve.ok("PUT", "/_template/eve", template.formatted("eve-next"));

        ADMIN.ok("PUT", "/_template/ruled", template.formatted("ruled-all").replace("eve-later", "eve-shared"));

        assertThat(eve.status("PUT", "/eve1/_alias/ruled-2", "")).isEqualTo(403);
        assertThat(eve.status("PUT", "/eve1/_alias/eve-shared", "")).isEqualTo(403);
        assertThat(eve.status("PUT", "/_template/eve", template.formatted("ruled-2")))
                .isEqualTo(403);
    }

    @Test
    void aHiddenFieldIsAnalyzedLikeAnUnmappedOne() {
        ADMIN.ok("PUT", "/analyzed/_doc/1", "{\"shown\": 1, \"hidden\": 1}");
        Client reader = user("analyzing", """
            {"index_permissions": [{"index_patterns": ["analyzed"], "allowed_actions": ["*"], "fls": ["shown"]}]}""");
        String body = "{\"field\": \"%s\", \"text\": \"A b\"}";

        assertThat(reader.status("POST", "/analyzed/_analyze", body.formatted("shown")))
                .isEqualTo(400);
        assertThat(reader.ok("POST", "/analyzed/_analyze", body.formatted("hidden")))
                .isEqualTo(ADMIN.ok("POST", "/analyzed/_analyze", body.formatted("unmapped")));
    }

    @Test
    void theSlowLogShowsLookedUpValuesOnlyToReadersOfAllIndices() {
        ADMIN.ok("PUT", "/slow", "{\"settings\": {\"search.slowlog.threshold.query.warn\": \"0ms\"}}");
        ADMIN.ok("PUT", "/slow/_doc/1?refresh", "{\"word\": \"confidential\"}");
        ADMIN.ok("POST", "/slow/_search", """
            {"query": {"terms": {"word": {"index": "slow", "id": "1", "path": "word"}}}}""");
        Client operator = user("operator", "{\"cluster_permissions\": [\"*/top_queries\"]}");

        Poll.until(
                "the slow log has the search",
                () -> ADMIN.ok("GET", "/_console/slow_log", "").toString().contains("confidential"));
        assertThat(operator.ok("GET", "/_console/slow_log", "").toString())
                .contains("slow")
                .doesNotContain("confidential");
    }

    @Test
    void aSharedAliasOpensNeitherItsWriteIndexNorItsName() {
        Client tenant = user("sharing", """
            {"index_permissions": [{"index_patterns": ["sharing*"], "allowed_actions": ["*"]}]}""");
        ADMIN.ok("PUT", "/sharing", "{\"aliases\": {\"both\": {}}}");
        ADMIN.ok("PUT", "/not-shared", "{\"aliases\": {\"both\": {\"is_write_index\": true}}}");
        ADMIN.ok("POST", "/not-shared/_close", "");

        assertThat(tenant.status("PUT", "/both/_doc/1", "{}")).isEqualTo(403);
        assertThat(tenant.status("PUT", "/both", "")).isEqualTo(403);
    }
}
