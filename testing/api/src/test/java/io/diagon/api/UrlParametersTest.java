package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Poll;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** URL parameters that change what a request does. */
class UrlParametersTest extends SharedClusterTest {
    private static final String FIELD = "{\"properties\": {\"added\": {\"type\": \"long\"}}}";

    @BeforeAll
    static void fillWords() {
        rest.put("/words", "{\"mappings\": {\"properties\": {\"n\": {\"type\": \"long\", \"store\": true}}}}");
        rest.put("/words/_doc/1", "{\"text\": \"hello\", \"n\": 7}");
        rest.put("/words/_doc/2?refresh", "{\"text\": \"hallo\", \"n\": 8}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _count?min_score=2                                       | /count                         | 0
            _count?terminate_after=1                                 | /terminated_early              | true
            _search?suggest_field=text&suggest_text=hellp            | /suggest/text/0/options/0/text | hello
            _search?suggest_field=text&q=hello&suggest_mode=always   | /suggest/text/0/options/0/text | hallo
            _search?suggest_field=text&q=hello                       | /hits/hits/0/_id               | 1
            _search?phase_took                                       | /phase_took/expand             | 0
            _explain/1?q=*&stored_fields=n                           | /get/fields/n/0                | 7
            _validate/query?explain&all_shards                       | /explanations/0/shard          | 0
            _count?source_content_type=application/yaml&source=query:%0A+term:%0A++n:+7 | /count | 1
            _termvectors/1?version=1                                 | /found                         | true
            _mtermvectors?ids=1&version=2 | /docs/0/error/type | version_conflict_engine_exception
            """)
    void aParameterChangesTheResponse(String request, String pointer, String value) {
        assertThat(rest.get("/words/" + request).at(pointer).asString("")).isEqualTo(value);
    }

    @Test
    void theUrlMayHaveTheRoutingOrAVariableOfThePath() {
        rest.put("/_template/children?template=children", "{\"mappings\": {\"_routing\": {\"required\": true}}}");
        rest.put("/children", "{\"settings\": {\"number_of_shards\": 2}}");
        rest.put("/children/_doc/1?routing=p&refresh", "{}");

        assertThat(rest.get("/_template?name=children")
                        .at("/children/index_patterns/0")
                        .asString())
                .isEqualTo("children");
        assertThat(rest.get("/children/_explain/1?q=*&parent=1&routing=p")
                        .get("matched")
                        .asBoolean())
                .isTrue();
        assertThat(rest.post("/children/_msearch?routing=p", "{}\n{}\n")
                        .at("/responses/0/_shards/total")
                        .asInt())
                .isOne();
        assertThat(rest.text("GET", "/_cat/count/words?q=n:7&h=count", "")).isEqualTo("1\n");
    }

    @Test
    void searchAfterFollowsTheSortOfTheUrl() {
        assertThat(rest.post("/words/_search?sort=n:desc", "{\"search_after\": [8]}")
                        .findValuesAsString("_id"))
                .containsExactly("1");
    }

    @Test
    void aSimulationWithCreateRefusesAKnownName() {
        String template = "{\"index_patterns\": \"known\"}";
        rest.put("/_index_template/known", template);
        assertBadRequest("POST", "/_index_template/_simulate/known?create", template, "already exists");
    }

    @Test
    void writeIndexOnlyChangesTheMappingOfOneIndex() throws Exception {
        send("PUT", "/rolled-1", "{\"aliases\": {\"rolled\": {}, \"read\": {}}}");
        send("PUT", "/rolled-2", "{\"aliases\": {\"rolled\": {\"is_write_index\": true}, \"read\": {}}}");

        send("PUT", "/rolled/_mapping?write_index_only=true", FIELD);

        assertThat(send("GET", "/rolled-1/_mapping", "")).doesNotContain("added");
        assertThat(send("GET", "/rolled-2/_mapping", "")).contains("added");
        assertBadRequest("PUT", "/read/_mapping?write_index_only", FIELD, "no write index is defined for alias [read]");
        assertBadRequest("PUT", "/rolled-*/_mapping?write_index_only", FIELD, "did not point to a single write-index");
    }

    @Test
    void analyzeWildcardSplitsAPrefixIntoWords() throws Exception {
        send("PUT", "/services/_doc/1?refresh", "{\"name\": \"payment-service\"}");
        String count = "/services/_count?default_operator=and&q=name:Payment-serv*";

        assertThat(json("GET", count, "").get("count").asInt()).isZero();
        assertThat(json("GET", count + "&analyze_wildcard=true", "")
                        .get("count")
                        .asInt())
                .isOne();
    }

    @Test
    void aGroupCountsSearchesFromTheCache() throws Exception {
        send("PUT", "/grouped/_doc/1?refresh", "{}");
        send("GET", "/grouped/_search?size=0&stats=g", "");
        send("GET", "/grouped/_search?size=0&stats=g", "");

        assertThat(json("GET", "/grouped/_stats/search?groups=g", "")
                        .at("/_all/total/search/groups/g/query_total")
                        .asInt())
                .isEqualTo(2);
        assertThat(json("GET", "/grouped/_validate/query?rewrite", "").has("explanations"))
                .isTrue();
        assertThat(send("GET", "/grouped/_settings?human", "")).contains("creation_date_string");
    }

    @Test
    void humanLeavesADocumentToFilterPath() throws Exception {
        send("PUT", "/sized/_doc/1", "{\"size_in_bytes\":2048,\"other\":1}");

        assertThat(send("GET", "/sized/_doc/1?human&filter_path=_source.size*", ""))
                .isEqualTo("{\"_source\":{\"size_in_bytes\":2048}}");
    }

    @Test
    void valuesOutsideOfTheirRangeAreRejected() {
        assertBadRequest("GET", "/_cluster/health?wait_for_events=soon", "", "unknown priority [soon]");
        assertBadRequest("POST", "/_msearch?max_concurrent_searches=0", "{}\n{}\n", "must be positive");
    }

    @Test
    void theClusterStateWaitsForAVersion() throws Exception {
        String path = "/_cluster/state/version?wait_for_metadata_version=";
        long next = json("GET", "/_cluster/state/version", "").path("version").asLong() + 1;
        JsonNode late = json("GET", path + Long.MAX_VALUE + "&wait_for_timeout=1ms", "");
        assertThat(late.propertyNames()).containsExactly("wait_for_timed_out", "cluster_name");
        assertThat(late.path("wait_for_timed_out").asBoolean()).isTrue();

        send("PUT", "/versioned", "");

        JsonNode reached = json("GET", path + next, "");
        assertThat(reached.path("wait_for_timed_out").asBoolean(true)).isFalse();
        assertThat(reached.path("version").asLong()).isGreaterThanOrEqualTo(next);
        assertBadRequest("GET", path + 0, "", "provided waitForMetadataVersion should be >= 1, but instead is [0]");
    }

    @Test
    void aPatternDeletesOnlyTheIndicesThatItExpandsTo() throws Exception {
        send("PUT", "/doomed-open", "");
        send("PUT", "/doomed-closed", "");
        send("PUT", "/doomed-hidden", "{\"settings\": {\"hidden\": true}}");
        send("POST", "/doomed-closed/_close", "");
        String left = "/_cat/indices/doomed-*?expand_wildcards=all&h=index&s=index";

        send("DELETE", "/doomed-*?expand_wildcards=open", "");
        assertThat(send("GET", left, "").lines()).containsExactly("doomed-closed", "doomed-hidden");
        send("DELETE", "/doomed-*", "");
        assertThat(send("GET", left, "").lines()).containsExactly("doomed-hidden");
        send("DELETE", "/doomed-*?expand_wildcards=all", "");
        assertThat(send("GET", left, "")).isEmpty();
    }

    @Test
    void closedIndicesHaveStatisticsAndOpenWithTheirCopies() throws Exception {
        send("PUT", "/reopened", "{\"settings\": {\"number_of_replicas\": 9}}");
        send("POST", "/reopened/_close", "");

        assertBadRequest("GET", "/reopened/_stats", "", "index_closed_exception");
        assertThat(send("GET", "/reopened/_stats?forbid_closed_indices=false", ""))
                .contains("reopened");
        assertThat(send("POST", "/reopened/_open?wait_for_active_shards=all&timeout=1ms", ""))
                .contains("\"shards_acknowledged\":false");
        assertThat(send("POST", "/reopened/_open?wait_for_active_shards=1", ""))
                .contains("\"shards_acknowledged\":true");
    }

    @Test
    void aForceMergeFlushesByDefault() throws Exception {
        fill("merged", 0, 3);
        String flushes = "/_all/primaries/flush/total";
        int before = json("GET", "/merged/_stats", "").at(flushes).asInt();

        send("POST", "/merged/_forcemerge", "");

        assertThat(json("GET", "/merged/_stats", "").at(flushes).asInt()).isGreaterThan(before);
    }

    @Test
    void searchesTakeTheirGroupsAndLimitsFromTheUrl() throws Exception {
        send("PUT", "/limited", "{\"settings\": {\"number_of_shards\": 3}}");
        fill("limited", 0, 9);

        assertThat(send(
                        "GET",
                        "/limited/_search?stats=a&max_concurrent_shard_requests=1&cancel_after_time_interval=1h",
                        ""))
                .contains("\"value\":9");
        assertThat(json("GET", "/limited/_stats?groups=a", "")
                        .at("/_all/total/search/groups/a/query_total")
                        .asInt())
                .isEqualTo(3);
        assertBadRequest(
                "GET",
                "/limited/_search?max_concurrent_shard_requests=0",
                "",
                "maxConcurrentShardRequests must be >= 1");
        assertBadRequest("GET", "/limited/_search?cancel_after_time_interval=5", "", "unit is missing");
    }

    @Test
    void tasksAreListedWhenTheyHaveEnded() throws Exception {
        fill("slow", 0, 2);
        String task = json(
                        "POST",
                        "/slow/_update_by_query?scroll_size=1&requests_per_second=0.001&wait_for_completion=false",
                        "")
                .path("task")
                .asString();

        assertThatThrownBy(() -> send("GET", "/_tasks?actions=*byquery&wait_for_completion&timeout=1ms", ""))
                .hasMessageContaining("Timed out waiting for completion of [" + task + "]");
        send("POST", "/_tasks/" + task + "/_cancel?wait_for_completion", "");

        assertThat(send("GET", "/_tasks/" + task, "")).contains("\"completed\":true");
    }

    @Test
    void responsesHaveTheRequestedParts() throws Exception {
        fill("shown", 0, 1);

        assertThat(json("GET", "/shown?include_defaults", "").at("/shown/defaults/index"))
                .isNotEmpty();
        assertThat(send("GET", "/_cat/indices/shown?h=ss&pri&v&bytes=pb", ""))
                .isEqualToIgnoringWhitespace("ss pri.ss 0 0");
        assertThat(send("GET", "/_cat/recovery/shown?h=time&time=d", "")).isEqualToIgnoringWhitespace("0");
        assertThat(json("GET", "/_cluster/health?wait_for_events=languid", "")
                        .path("number_of_pending_tasks")
                        .asInt())
                .isNotNegative();
    }

    @Test
    void contradictingAndRemovedParametersAreRejected() {
        assertBadRequest("PUT", "/rejected/_create/1?op_type=index", "{}", "opType must be 'create', found: [index]");
        assertBadRequest("GET", "/_cluster/health?wait_for_relocating_shards=0", "", "has been removed");
        assertBadRequest("GET", "/_mapping?write_index_only", "", "unrecognized parameter: [write_index_only]");
    }

    @Test
    void theUrlMayNameTheIndices() {
        assertThat(rest.get("/_cat/indices?index=words&format=json").findValuesAsString("index"))
                .containsExactly("words");
        assertThat(rest.send("POST", "/_cache/clear?index=absent", "").status()).isEqualTo(404);
        assertBadRequest("GET", "/_cat/nodes?index=words", "", "unrecognized parameter");
    }

    @Test
    void theUrlHasDefaultsForALegacyTemplate() {
        rest.put("/_template/by-url?index_patterns=a-*,b-*&order=1", "{\"order\": 2}");
        assertThat(rest.get("/_template/by-url").toString()).contains("\"order\":2", "[\"a-*\",\"b-*\"]");
    }

    @Test
    void onlyTheSelectedCachesAreCleared() throws Exception {
        rest.put("/cached", """
    {"settings": {"refresh_interval": -1},
     "mappings": {"properties": {"text": {"type": "text", "fielddata": true}}}}""");
        fill("cached", 0, 100);
        rest.ok("DELETE", "/cached/_doc/1?refresh", "");
        rest.post("/cached/_flush", "");
        String terms = "{\"size\": 0, \"aggs\": {\"words\": {\"terms\": {\"field\": \"text\"}}}}";
        JsonNode words = rest.search("cached", terms).get("aggregations");

        assertThat(cachesAfter("query")).containsExactly("fielddata", "request_cache");
        assertThat(cachesAfter("fielddata&fields=other")).containsExactly("fielddata", "request_cache");
        assertThat(cachesAfter("request")).containsExactly("fielddata");
        assertThat(cachesAfter("fields=text")).isEmpty();
        assertThat(rest.search("cached", terms).get("aggregations")).isEqualTo(words);
        assertThat(cachesAfter("")).isEmpty();
        List.of("_flush", "_close", "_open").forEach(step -> rest.post("/cached/" + step, ""));
        assertThat(rest.get("/cached/_count").get("count").asInt()).isEqualTo(99);
    }

    @Test
    void repeatedFiltersAreCachedUnlessTheIndexForbidsIt() throws Exception {
        rest.put("/filters-on", "{\"settings\": {\"number_of_replicas\": 0}}");
        rest.put("/filters-off", "{\"settings\": {\"queries.cache.enabled\": false}}");
        for (String index : List.of("filters-on", "filters-off")) {
            rest.put("/" + index + "/_doc/1?refresh", "{\"text\": \"fox\"}");
        }
        String search = "{\"query\": {\"bool\": {\"filter\": {\"prefix\": {\"text\": \"f\"}}}}}";
        Poll.until("the filter is cached", () -> {
            assertThat(rest.search("filters-*", search).at("/hits/hits")).hasSize(2);
            return queryCache("filters-on", "hit_count") > 0;
        });
        assertThat(queryCache("filters-off", "total_count")).isZero();

        rest.post("/filters-on/_cache/clear?request", "");
        assertThat(queryCache("filters-on", "cache_size")).isOne();
        rest.post("/filters-on/_cache/clear?query", "");
        assertThat(queryCache("filters-on", "memory_size_in_bytes")).isZero();
        assertThat(queryCache("filters-on", "evictions")).isOne();
    }

    private static long queryCache(String index, String statistic) {
        return rest.get("/" + index + "/_stats")
                .requiredAt("/_all/total/query_cache/" + statistic)
                .asLong();
    }

    private static Stream<String> cachesAfter(String selection) {
        rest.post("/cached/_cache/clear?" + selection, "");
        JsonNode stats = rest.get("/cached/_stats").at("/_all/total");
        return Stream.of("fielddata", "request_cache")
                .filter(cache -> stats.get(cache).get("memory_size_in_bytes").asLong() > 0);
    }
}
