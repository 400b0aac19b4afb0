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

/**
 * Document-level security, field-level security and field masking. Everything that the user may not see contains the
 * word "secret". The comparison of random roles and searches is {@code RandomRolesTest}.
 */
class DocumentAndFieldRulesTest extends SecureClusterTest {
    private static Client reader;

    @BeforeAll
    static void createIndex() {
        ADMIN.ok("PUT", "/staff", """
            {"mappings": {"derived": {"bonus": {"type": "keyword", "script": "emit('secretbonus')"}},
             "properties": {"team": {"type": "keyword"}, "name": {"type": "text", "fielddata": true, "store": true},
              "salary": {"type": "keyword", "store": true, "copy_to": "all", "fields": {"text": {"type": "text"}}}, \
            "pay": {"type": "alias", "path": "salary"},
              "all": {"type": "text", "store": true}, "contact": {"type": "text", "store": true},
              "mail": {"type": "keyword", "copy_to": "contact"}, "hint": {"type": "completion"}, \
            "tag": {"type": "keyword"}, "rank": {"type": "long"},
              "extra": {"type": "flat_object"}, "child": {"type": "nested", \
            "properties": {"name": {"type": "keyword"}, "note": {"type": "keyword"}}}}}}""");
        ADMIN.ok("POST", "/staff/_bulk?refresh=true", """
            {"index": {"_id": "1"}}
            {"team": "reader", "name": "ann", "salary": "secretsalary", "mail": "secretmail", "hint": "search", \
            "tag": "open", "rank": 1, \
            "extra": {"pin": "secretpin"}, "child": [{"note": "secretnote"}, {"name": "tim", "note": "secretnote"}]}
            {"index": {"_id": "2"}}
            {"team": "other", "name": "secretname", "hint": "secrethint", "tag": "secrettag", "rank": -777, \
            "child": {"name": "secretchild"}}
            """);
        reader = user("reader", """
            {"cluster_permissions": ["cluster_composite_ops"],
             "index_permissions": [{"index_patterns": ["staff"], "allowed_actions": ["indices_all"], \
            "dls": "{\\"term\\": {\\"team\\": \\"${user.name}\\"}}",
                                    "fls": ["~salary", "~bonus", "~extra.pin", "~child.note"], \
            "masked_fields": ["mail"]},
                                   {"index_patterns": ["copy"], "allowed_actions": ["indices_all"]}]}""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        /staff/_search        | {}
        /staff/_search        | {"fields": ["*"], "_source": false}
        /staff/_search        | {"stored_fields": ["*"]}
        /staff/_search        | {"docvalue_fields": ["pay", "mail", "tag"], "_source": false}
        /staff/_search        | {"sort": ["mail", {"pay": {"unmapped_type": "keyword"}}], "_source": false}
        /staff/_search        | {"query": {"query_string": {"query": "s*"}}, "highlight": {"fields": {"*": {}}}, \
        "_source": false}
        /staff/_search        | {"query": {"match": {"all": {"query": "secritsalary", "fuzziness": 1}}}, \
        "explain": true}
        /staff/_search        | {"query": {"nested": {"path": "child", "query": {"match_all": {}}, "inner_hits": {}}}, \
        "_source": false}
        /staff/_search        | {"script_fields": {"a": {"script": "params._source"}}}
        /staff/_search        | {"script_fields": {"a": {"script": "params._fields.salary.values"}}}
        /staff/_search        | {"script_fields": {"a": {"script": "params._fields.pay.values"}}}
        /staff/_search        | {"script_fields": {"a": {"script": "doc['pay']"}}}
        /staff/_search        | {"query": {"script": {"script": "throw new Exception(doc['mail'].value)"}}}
        /staff/_search        | {"query": {"script": {"script": "if (doc['rank'].value < 0) throw new \
        Exception(doc['tag'].value); true"}}}
        /staff/_search?size=0 | {"aggs": {"a": {"filter": {"script": {"script": "if (doc['rank'].value < 0) throw new \
        Exception(doc['tag'].value); true"}}}}}
        /staff/_search?size=0 | {"query": {"match_none": {}}, \
        "aggs": {"a": {"terms": {"field": "tag", "min_doc_count": 0}}}}
        /staff/_search?size=0 | {"query": {"match_none": {}}, \
        "aggs": {"a": {"terms": {"field": "name", "min_doc_count": 0}}}}
        /staff/_search?size=0 | {"aggs": {"a": {"nested": {"path": "child"}, \
        "aggs": {"b": {"terms": {"field": "child.name", "min_doc_count": 0}}}}}}
        /staff/_search?size=0 | {"aggs": {"a": {"global": {}, "aggs": {"b": {"top_hits": {}}}}}}
        /staff/_search?size=0 | {"aggs": {"a": {"composite": {"sources": [{"b": {"terms": {"field": "mail"}}}]}}}}
        /staff/_search?size=0 | {"aggs": {"a": {"rare_terms": {"field": "tag"}}}}
        /staff/_search?size=0 | {"suggest": {"a": {"prefix": "se", "completion": {"field": "hint"}}}}
        /staff/_search?size=0 | {"suggest": {"a": {"text": "secritname", "term": {"field": "name"}}}}
        /staff/_search?size=0 | {"suggest": {"a": {"text": "secritname", "phrase": {"field": "name"}}}}
        /staff/_doc/1         |
        /staff/_doc/2         |
        /staff/_doc/1?stored_fields=salary |
        /staff/_doc/1?stored_fields=all,contact |
        /staff/_termvectors/1?fields=all,contact |
        /staff/_search        | {"stored_fields": ["all", "contact"]}
        /staff/_search        | {"highlight": {"no_match_size": 99, "fields": {"all": {}}}, "_source": false}
        /staff/_source/1      |
        /staff/_mget          | {"ids": ["1", "2"]}
        /staff/_termvectors/1?fields=* |
        /staff/_termvectors/2?fields=* |
        /staff/_explain/2?_source=true | {"query": {"match_all": {}}}
        """)
    void aResponseHasNothingHidden(String path, String body) {
        String request = body == null ? "" : body;
        assertThat(ADMIN.send("GET", path, request).body()).contains("secret");
        HttpResponse<String> response = reader.send("GET", path, request);
        assertThat(response.statusCode()).isLessThan(500);
        assertThat(response.body()).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"term": {"salary": "secretsalary"}}
        {"term": {"pay": "secretsalary"}}
        {"match": {"salary.text": "secretsalary"}}
        {"match": {"all": "secretsalary"}}
        {"exists": {"field": "salary"}}
        {"term": {"mail": "secretmail"}}
        {"prefix": {"mail": "secret"}}
        {"range": {"mail": {"gte": "secret", "lt": "t"}}}
        {"term": {"extra": "secretpin"}}
        {"term": {"extra.pin": "secretpin"}}
        {"query_string": {"query": "secret*"}}
        {"ids": {"values": ["2"]}}
        {"nested": {"path": "child", "query": {"term": {"child.note": "secretnote"}}}}
        {"terms": {"tag": {"index": "staff", "id": "2", "path": "tag"}}}
        """)
    void aQueryFindsNothingHidden(String query) {
        String body = "{\"query\": " + query + "}";
        assertThat(ADMIN.ok("POST", "/staff/_count", body).get("count").asInt()).isPositive();
        assertThat(reader.ok("POST", "/staff/_count", body).get("count").asInt())
                .isZero();
    }

    @Test
    void theScriptOfAnIntervalSeesNoHiddenDocument() {
        ADMIN.ok("POST", "/notes/_bulk?refresh=true", """
            {"index": {"routing": "a"}}
            {"level": 1, "text": "plan"}
            {"index": {"routing": "a"}}
            {"level": 2, "text": "the secret plan"}
            """);
        Client clerk = user("clerk", """
            {"index_permissions": [{"index_patterns": ["notes"], "allowed_actions": ["read"],
              "dls": "{\\"term\\": {\\"level\\": 1}}"}]}""");
        String search = """
            {"query": {"intervals": {"text": {"match": {"query": "plan",
              "filter": {"script": {"source": "if (interval.start > 0) throw new Exception('later'); true"}}}}}}}""";

        assertThat(ADMIN.send("POST", "/notes/_search", search).body()).contains("later");
        assertThat(clerk.ok("POST", "/notes/_search", search).at("/hits/hits")).hasSize(1);
    }

    /** The query fails unless its segment is skipped. */
    @Test
    void aSortSkipsNothingByHiddenValues() {
        ADMIN.ok("PUT", "/wages", "{\"mappings\": {\"properties\": {\"team\": {\"type\": \"keyword\"}}}}");
        ADMIN.ok("POST", "/wages/_bulk?refresh=true", """
            {"index": {"routing": "a"}}
            {"level": 1, "wage": 5, "team": "a"}
            {"index": {"routing": "a"}}
            {"level": 2, "wage": 70, "team": "a"}
            """);
        Client sorter = user("sorter", """
            {"index_permissions": [{"index_patterns": ["wages"], "allowed_actions": ["read"],
              "dls": "{\\"term\\": {\\"level\\": 1}}"}]}""");
        String search = """
            {"query": {"span_term": {"team": "a"}}, "sort": ["wage"], "search_after": [%d],
             "track_total_hits": false}""";
        String path = "/wages/_search?routing=a";

        assertThat(sorter.status("POST", path, search.formatted(60)))
                .isEqualTo(sorter.status("POST", path, search.formatted(80)));
    }

    @Test
    void aMaskedFieldHasTheSameHashEverywhere() {
        JsonNode response = reader.ok("POST", "/staff/_search", """
            {"docvalue_fields": ["mail"], "aggs": {"mail": {"terms": {"field": "mail"}}}}""");
        String hash = response.at("/hits/hits/0/_source/mail").asString();
        assertThat(hash).matches("[0-9a-f]{64}");
        assertThat(response.at("/hits/hits/0/fields/mail/0").asString()).isEqualTo(hash);
        assertThat(response.at("/aggregations/mail/buckets/0/key").asString()).isEqualTo(hash);
        assertThat(reader.ok("GET", "/staff/_source/1", "").get("mail").asString())
                .isEqualTo(hash);
    }

    @Test
    void aCompletionShowsNoCopyOfAHiddenFieldAsItsContext() {
        ADMIN.ok("PUT", "/patients", """
            {"mappings": {"properties": {"illness": {"type": "keyword", "copy_to": "tags"}, "tags": {"type": "keyword"},
              "name": {"type": "completion", "contexts": [{"name": "c", "type": "category", "path": "tags"}]}}}}""");
        ADMIN.ok("PUT", "/patients/_doc/1?refresh=true", "{\"illness\": \"secretflu\", \"name\": \"ann\"}");
        Client porter = user("porter", """
            {"index_permissions": [{"index_patterns": ["patients"], "allowed_actions": ["read"],
              "fls": ["~illness"]}]}""");
        String search = """
            {"_source": false, "suggest": {"a": {"prefix": "a",
              "completion": {"field": "name", "contexts": {"c": [{"context": "s", "prefix": true}]}}}}}""";

        assertThat(ADMIN.send("POST", "/patients/_search", search).body()).contains("secret");
        assertThat(porter.send("POST", "/patients/_search", search).body()).doesNotContain("secret");
    }

    @Test
    void hiddenFieldsAreNotInTheMapping() {
        for (String path : List.of("/staff/_mapping", "/staff/_field_caps?fields=*", "/staff/_mapping/field/*")) {
            assertThat(reader.ok("GET", path, "").toString())
                    .contains("team")
                    .doesNotContain("salary", "pay", "note", "bonus");
        }
    }

    @Test
    void aCopyHasOnlyWhatTheUserSees() {
        reader.ok(
                "POST",
                "/_reindex?refresh=true",
                "{\"source\": {\"index\": \"staff\"}, \"dest\": {\"index\": \"copy\"}}");
        assertThat(reader.ok("GET", "/copy/_search", "").toString())
                .contains("ann")
                .doesNotContain("secret");
    }

    @Test
    void aGetWithARefreshFindsANewDocument() {
        ADMIN.ok("PUT", "/staff/_settings", "{\"refresh_interval\": -1}");
        reader.ok("PUT", "/staff/_doc/3", "{\"team\": \"reader\"}");
        assertThat(reader.status("GET", "/staff/_doc/3?refresh=true", "")).isEqualTo(200);
        reader.ok("DELETE", "/staff/_doc/3?refresh=true", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        POST | /staff/_update/2?_source=true | {"doc": {}}
        POST | /staff/_update_by_query       | {}
        PUT  | /staff/_mapping               | {"properties": {"wage": {"type": "alias", "path": "salary"}}}
        PUT  | /staff/_settings              | {"default_pipeline": "leak"}
        PUT  | /staff/_alias/copy            | {}
        POST | /staff/_search                | {"profile": true}
        """)
    void actionsThatCouldRevealHiddenDataAreRefused(String method, String path, String body) {
        assertThat(reader.status(method, path, body)).isEqualTo(403);
    }

    /** The second clause fails if it gets a scorer, which depends on the matches of the first. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'term': {'amount': %d}}",
                "{'terms': {'amount': [1, %d]}}",
                "{'range': {'amount': {'gte': %d}}}",
                "{'prefix': {'code': '%d'}}",
                "{'match': {'code': '%d'}}"
            })
    void noErrorShowsTheValueOfAHiddenDocument(String guess) {
        ADMIN.send("PUT", "/amounts", """
            {"mappings": {"properties": {"code": {"type": "keyword", "index": false},
              "team": {"type": "keyword"}}}}""");
        ADMIN.ok("POST", "/amounts/_bulk?refresh=true", """
            {"index": {"_id": "1", "routing": "a"}}
            {"level": 1, "amount": 5, "code": "5", "team": "a"}
            {"index": {"_id": "2", "routing": "a"}}
            {"level": 2, "amount": 7, "code": "7", "team": "a"}
            """);
        Client bisector = user("bisector", """
            {"index_permissions": [{"index_patterns": ["amounts"], "allowed_actions": ["read"],
              "dls": "{\\"term\\": {\\"level\\": 1}}"}]}""");
        String search =
                ("{'query': {'bool': {'filter': [" + guess + ", {'span_term': {'team': 'a'}}]}}}").replace('\'', '"');
        String path = "/amounts/_search?routing=a";

        assertThat(bisector.status("POST", path, search.formatted(5))).isEqualTo(400);
        assertThat(bisector.status("POST", path, search.formatted(7))).isEqualTo(200);
        assertThat(bisector.status("POST", path, search.formatted(8))).isEqualTo(200);
    }

    /** The second clause fails if it gets a scorer. */
    @ParameterizedTest
    @ValueSource(
            strings = {"{'range': {'code': {'gte': '%s0', 'lt': '%<sz'}}}", "{'match_phrase': {'text': '%s %<s'}}"})
    void noErrorShowsTheTermsOfHiddenDocuments(String guess) {
        ADMIN.send("PUT", "/words", """
            {"mappings": {"properties": {"code": {"type": "keyword"}, "team": {"type": "keyword"}}}}""");
        StringBuilder documents = new StringBuilder("""
            {"index": {"_id": "0", "routing": "a"}}
            {"level": 1, "code": "v1", "text": "h v v", "team": "a"}
            """);
        for (int id = 1; id < 30; id++) {
            documents.append("""
                {"index": {"_id": "%d", "routing": "a"}}
                {"level": 2, "code": "h%<d", "text": "h h", "team": "a"}
                """.formatted(id));
        }
        ADMIN.ok("POST", "/words/_bulk?refresh=true", documents.toString());
        Client speller = user("speller", """
            {"index_permissions": [{"index_patterns": ["words"], "allowed_actions": ["read"],
              "dls": "{\\"term\\": {\\"level\\": 1}}"}]}""");
        String search =
                ("{'query': {'bool': {'must': [" + guess + ", {'span_term': {'team': 'a'}}]}}}").replace('\'', '"');
        String path = "/words/_search?routing=a";

        assertThat(speller.status("POST", path, search.formatted("v"))).isEqualTo(400);
        assertThat(speller.status("POST", path, search.formatted("h"))).isEqualTo(200);
    }

    @Test
    void aRegularExpressionSeesNoHiddenValueOfAFieldWithoutTerms() {
        ADMIN.ok("PUT", "/codes", """
            {"mappings": {"properties": {"code": {"type": "keyword", "index": false}}}}""");
        ADMIN.ok("POST", "/codes/_bulk?refresh=true", """
            {"index": {"routing": "a"}}
            {"level": 1, "code": "open"}
            {"index": {"routing": "a"}}
            {"level": 2, "code": "secret-which-needs-many-states"}
            """);
        Client guesser = user("guesser", """
            {"index_permissions": [{"index_patterns": ["codes"], "allowed_actions": ["read"],
              "dls": "{\\"term\\": {\\"level\\": 1}}"}]}""");
        String search = """
            {"query": {"regexp": {"code": {"value": "%s.{0,60}", "max_determinized_states": 8}}}}""";

        assertThat(ADMIN.send("POST", "/codes/_search", search.formatted("s")).body())
                .contains("effort");
        JsonNode hidden = guesser.ok("POST", "/codes/_search", search.formatted("s"));
        assertThat(hidden.at("/_shards/failed").asInt()).isZero();
        assertThat(hidden.at("/hits/hits")).isEmpty();
        JsonNode visible = guesser.ok("POST", "/codes/_search", search.formatted("o"));
        assertThat(visible.at("/hits/hits")).hasSize(1);
    }

    @Test
    void anAttributeOfAUserCannotChangeTheQuery() {
        ADMIN.ok("PUT", API + "roles/by-attribute", """
            {"index_permissions": [{"index_patterns": ["staff"], "allowed_actions": ["read"],
              "dls": "{\\"terms\\": {\\"team\\": [\\"${attr.internal.team}\\"]}}"}]}""");
        ADMIN.ok("PUT", API + "internalusers/sly", """
            {"password": "%s", "opendistro_security_roles": ["by-attribute"], \
            "attributes": {"team": "x\\", \\"other"}}""".formatted(PASSWORD));
        Client sly = Client.basic("sly", PASSWORD);
        assertThat(sly.ok("GET", "/staff/_count", "").get("count").asInt()).isZero();
        ADMIN.ok("PATCH", API + "internalusers/sly", "[{\"op\": \"remove\", \"path\": \"/attributes/team\"}]");
        assertThat(sly.ok("GET", "/staff/_count", "").get("count").asInt()).isZero();
        ADMIN.ok(
                "PATCH",
                API + "internalusers/sly",
                "[{\"op\": \"add\", \"path\": \"/attributes/team\", \"value\": \"other\"}]");
        assertThat(sly.ok("GET", "/staff/_count", "").get("count").asInt()).isOne();
    }

    @Test
    void aRuleWithAnEscapedComparisonKnowsTheTime() {
        ADMIN.ok("PUT", "/dated/_doc/1?refresh", "{\"day\": \"2001-01-01\"}");
        Client recent = user("recent", """
            {"index_permissions": [{"index_patterns": ["dated"], "allowed_actions": ["read"],
              "dls": "{\\"query_string\\": {\\"query\\": \\"day:\\\\u003enow-7d\\"}}"}]}""");

        assertThat(recent.ok("GET", "/dated/_search", "").at("/hits/hits")).isEmpty();
    }

    @Test
    void aRuleOnAMemberHidesEachFormOfTheValue() {
        ADMIN.ok("PUT", "/parts", """
            {"mappings": {"properties": {"at": {"type": "geo_point"},
              "hint": {"type": "completion", "contexts": [{"name": "x", "type": "category"}]}}}}""");
        ADMIN.ok("PUT", "/parts/_doc/1?refresh", """
            {"at": "52.5,13.4", "hint": {"input": "a", "contexts": {"x": "secret"}}}""");
        Client partial = user("partial", """
            {"index_permissions": [{"index_patterns": ["parts"], "allowed_actions": ["read", "*/mappings/get"],
              "fls": ["~at.*", "~hint.contexts.x"]}]}""");

        assertThat(partial.ok("GET", "/parts/_source/1", "")).isEmpty();
        assertThat(partial.ok("GET", "/parts/_mapping", "").toString()).doesNotContain("hint");
    }

    @Test
    void theSlowLogHasNoRestriction() {
        ADMIN.ok("PUT", "/staff/_settings", "{\"search.slowlog.threshold.query.warn\": \"0ms\"}");
        reader.ok("GET", "/staff/_search", "");
        ADMIN.ok("PUT", "/staff/_settings", "{\"search.slowlog.threshold.query.warn\": null}");

        assertThat(ADMIN.ok("GET", "/_console/slow_log", "").toString())
                .contains("fetch {")
                .doesNotContain("restriction");
    }

    @Test
    void aStoredQueryLooksUpNothing() {
        ADMIN.ok("PUT", "/queries", """
            {"mappings": {"properties": {"query": {"type": "percolator"}, "tag": {"type": "keyword"}}}}""");

        assertThat(ADMIN.send("PUT", "/queries/_doc/1", """
            {"query": {"terms": {"tag": {"index": "staff", "id": "2", "path": "tag"}}}}""").body())
                .contains("a stored query can not look up documents");
    }

    @Test
    void aUserWithRulesDefinesNoIndex() {
        Client creator = user("creator", """
            {"index_permissions": [{"index_patterns": ["day-*"], "allowed_actions": ["indices_all"],
              "dls": "{\\"term\\": {\\"team\\": \\"sales\\"}}"}]}""");

        assertThat(creator.status("PUT", "/day-2", """
            {"mappings": {"properties": {"team": {"type": "keyword", "null_value": "sales"}}}}""")).isEqualTo(403);
        creator.ok("PUT", "/day-2", "");
    }

    @Test
    void aRuleRunsNoDerivedField() {
        Client user = user("derived", """
            {"index_permissions": [{"index_patterns": ["staff"], "allowed_actions": ["read"],
              "dls": "{\\"match\\": {\\"bonus\\": {\\"query\\": \\"x\\", \\"lenient\\": true}}}"}]}""");

        assertThat(user.send("GET", "/staff/_search", "").body()).contains("can not use a derived field");
    }
}
