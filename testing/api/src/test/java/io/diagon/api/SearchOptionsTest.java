package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Options and limits of searches. The expected answers are those of OpenSearch 3.8.0. */
class SearchOptionsTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/open", "{\"settings\": {\"index.max_script_fields\": 1}}");
        index("open", List.of("{\"n\": 1, \"k\": \"a\"}"));
        send("PUT", "/opposite", "");
        send("POST", "/opposite/_close", "");
    }

    private static void assertRejected(String path, String body, String reason) {
        assertThatThrownBy(() -> send("POST", path, body)).hasMessageContaining(reason);
    }

    @Test
    void closedIndicesAreSkippedOnlyByPatternsForOpenOnes() throws Exception {
        assertThat(send("GET", "/op*/_search", "")).contains("\"total\":{\"value\":1");
        assertThat(send("GET", "/op*/_search?expand_wildcards=all&ignore_unavailable=true", ""))
                .contains("\"total\":{\"value\":1");
        assertRejected("/opposite/_search", "", "\"type\":\"index_closed_exception\",\"reason\":\"closed\"");
        assertRejected("/op*/_search?expand_wildcards=open,closed", "", "\"index\":\"opposite\"");
    }

    @Test
    void readsWaitForTheFirstStartOfAShard() throws Exception {
        for (int i = 0; i < 5; i++) {
            send("PUT", "/new-" + i + "?wait_for_active_shards=0", "{\"settings\": {\"number_of_shards\": 8}}");
            assertThat(send("GET", "/new-" + i + "/_search?allow_partial_search_results=false", ""))
                    .contains("\"successful\":8");
            send("DELETE", "/new-" + i, "");
            send("PUT", "/new-" + i + "?wait_for_active_shards=0", "{\"settings\": {\"number_of_shards\": 8}}");
            assertThat(send("GET", "/new-" + i + "/_mget", "{\"ids\": [1, 2, 3]}"))
                    .doesNotContain("error");
        }
    }

    @Test
    void anInvalidNameIsRejectedAlsoWithoutWildcards() {
        for (String path : List.of("/_a/_search", "/_a/_search_shards", "/_cluster/health/_a", "/_cat/indices/_a")) {
            assertThatThrownBy(() -> send("GET", path + "?expand_wildcards=none", ""))
                    .hasMessageContaining("invalid_index_name_exception");
        }
    }

    @Test
    void aScrollEndsWhenItsIndexOpensWithNewAnalyzers() throws Exception {
        send("PUT", "/analyzed", "{\"settings\": {\"analysis.analyzer.default.type\": \"simple\"}}");
        index("analyzed", List.of("{}", "{}"));
        String scroll = json("GET", "/analyzed/_search?scroll=10m&size=1", "")
                .get("_scroll_id")
                .asString();

        send("POST", "/analyzed/_close", "");
        send("PUT", "/analyzed/_settings", "{\"analysis.analyzer.default.type\": \"whitespace\"}");
        send("POST", "/analyzed/_open", "");

        assertRejected("/_search/scroll/" + scroll, "", "search_context_missing_exception");
    }

    @Test
    void totalAsIntegerRequiresAnExactTotal() throws Exception {
        String search = "/open/_search?rest_total_hits_as_int=true";
        assertThat(send("GET", search, "")).contains("\"total\":1,");
        assertRejected(search + "&track_total_hits=10000", "", "tracking of total hits is not accurate, got 10000");
        assertRejected(search, "{\"track_total_hits\": 10000}", "tracking of total hits is not accurate, got 10000");
        assertRejected(search + "&track_total_hits=-2", "", "must be positive or equals to -1, got -2");
        assertRejected("/open/_search?scroll=1m", "{\"track_total_hits\": 10000}", "disabling [track_total_hits]");
    }

    @Test
    void numbersAndSizesAreLimited() {
        assertRejected("/open/_search?scroll=1m&size=10001", "", "Batch size is too large");
        assertRejected("/open/_search", "{\"size\": 2147483648}", "input_coercion_exception");
        assertRejected(
                "/open/_search",
                "{\"script_fields\": {\"a\": {\"script\": \"1\"}, \"b\": {\"script\": \"2\"}}}",
                "equal to: [1] but was [2]");
    }

    @Test
    void errorsOfNestedObjectsNameTheObject() {
        assertRejected("/open/_search", """
                {"aggs": {"a": {"extended_stats": {"field": "n", \
                "sigma": -1}}}}""", "[extended_stats] failed to parse field [sigma]");
        assertRejected("/open/_search", """
                {"collapse": {"field": "n", "inner_hits": {"collapse": {"field": "n", \
                "inner_hits": {}}}}}""", "Invalid token in the inner collapse");
    }

    @Test
    void slicesDivideTheShardsFirst() throws Exception {
        send("PUT", "/sliced", "{\"settings\": {\"number_of_shards\": 5, \"number_of_replicas\": 0}}");
        index("sliced", List.of("{}", "{}", "{}", "{}", "{}", "{}", "{}", "{}", "{}", "{}", "{}", "{}"));
        int found = 0;
        for (int slice = 0; slice < 7; slice++) {
            String response = send(
                    "POST",
                    "/sliced/_search?scroll=1m&filter_path=_shards.total,hits.total.value",
                    "{\"slice\": {\"id\": " + slice + ", \"max\": 7}}");
            assertThat(response).contains("\"_shards\":{\"total\":1}");
            found += Integer.parseInt(response.replaceAll(".*value\":(\\d+).*", "$1"));
        }
        assertThat(found).isEqualTo(12);
        assertRejected(
                "/sliced/_search?scroll=1m", "{\"slice\": {\"id\": 1, \"max\": 1025}}", "The number of slices [1025]");

        assertThat(send("GET", "/sliced/_search_shards?filter_path=shards.shard", """
                {"slice": {"id": 1, "max": 2}}"""))
                .isEqualTo("{\"shards\":[[{\"shard\":1}],[{\"shard\":3}]]}");
        assertThat(send("GET", "/sliced/_search_shards?preference=_shards:1,3,4&filter_path=shards.shard", """
                {"slice": {"id": 1, "max": 2}}"""))
                .isEqualTo("{\"shards\":[[{\"shard\":3}]]}");
    }

    @Test
    void searchShardsReturnsTheFiltersOfAliases() throws Exception {
        send("PUT", "/aliased", """
                {"aliases": {"a": {}, "b": {"filter": {"term": {"f": "v"}}}, \
                "c": {"filter": {"bool": {"must": {"exists": {"field": "f"}}}}}}}""");
        assertThat(send("GET", "/a,b/_search_shards?filter_path=indices", ""))
                .isEqualTo("{\"indices\":{\"aliased\":{\"aliases\":[\"a\",\"b\"]}}}");
        assertThat(send("GET", "/b,c/_search_shards?filter_path=indices.*.filter", ""))
                .isEqualTo("{\"indices\":{\"aliased\":{\"filter\":{\"bool\":{\"should\":["
                        + "{\"term\":{\"f\":{\"value\":\"v\",\"boost\":1.0}}},"
                        + "{\"bool\":{\"must\":[{\"exists\":{\"field\":\"f\"}}],\"adjust_pure_negative\":true,"
                        + "\"boost\":1.0}}],"
                        + "\"adjust_pure_negative\":true,\"boost\":1.0}}}}}");
    }

    @Test
    void keepAliveIsLimitedByTheClusterSettings() throws Exception {
        assertThatThrownBy(() -> send("PUT", "/_cluster/settings", """
                {"transient": {"search.max_keep_alive": "1m"}}"""))
                .hasMessageContaining("should be smaller than max keep alive");
        send("PUT", "/_cluster/settings", """
                {"transient": {"search.max_keep_alive": "1m", "search.default_keep_alive": "1m"}}""");
        assertRejected(
                "/open/_search?scroll=2m", "", "Keep alive for request (2m) is too large. It must be less than (1m)");
        String id = send("POST", "/open/_search?scroll=1m", "").replaceAll(".*_scroll_id\":\"([^\"]+).*", "$1");
        assertRejected("/_search/scroll", "{\"scroll\": \"3m\", \"scroll_id\": \"" + id + "\"}", "(3m) is too large");
        assertThat(send("DELETE", "/_search/scroll/other", "{\"scroll_id\": \"" + id + "\"}"))
                .contains("\"num_freed\":1");
        send("PUT", "/_cluster/settings", """
                {"transient": {"search.max_keep_alive": null, "search.default_keep_alive": null}}""");
    }

    @Test
    void expensiveQueriesCanBeForbidden() throws Exception {
        send("PUT", "/strings", """
                {"mappings": {"properties": {"t": {"type": "text"}, "k": {"type": "keyword"}, "n": {"type": "long"},
                  "s": {"type": "search_as_you_type"}, "o": {"type": "nested"}}}}""");
        send("PUT", "/_cluster/settings", "{\"transient\": {\"search.allow_expensive_queries\": false}}");
        String forbidden = " cannot be executed when 'search.allow_expensive_queries' is set to false.";
        assertForbidden(
                "{\"prefix\": {\"t\": \"x\"}}", "[prefix] queries" + forbidden + " For optimised prefix queries");
        assertForbidden("{\"match_bool_prefix\": {\"t\": \"x\"}}", "[prefix] queries" + forbidden);
        assertForbidden("{\"match\": {\"t\": {\"query\": \"x\", \"fuzziness\": 1}}}", "[fuzzy] queries" + forbidden);
        assertForbidden("{\"query_string\": {\"query\": \"k:/a.c/\"}}", "[regexp] queries" + forbidden);
        assertForbidden(
                "{\"bool\": {\"must_not\": {\"wildcard\": {\"k\": \"x*\"}}}}", "[wildcard] queries" + forbidden);
        assertForbidden(
                "{\"range\": {\"k\": {\"gt\": 1}}}", "[range] queries on [text] or [keyword] fields" + forbidden);
        assertForbidden(
                "{\"nested\": {\"path\": \"o\", \"query\": {\"match_all\": {}}}}", "[joining] queries" + forbidden);
        send("PUT", "/strings/_doc/1?refresh=true", "{\"t\": \"noble prize\"}");
        assertRejected("/strings/_search", """
                {"suggest": {"s": {"text": "nobl prize", "phrase": {
                  "field": "t", "collate": {"query": "{\\"prefix\\": {\\"t\\": \
                \\"{{suggestion}}\\"}}"}}}}}""", "[prefix] queries" + forbidden);
        send("POST", "/strings/_search", """
                {"query": {"bool": {"should": [{"range": {"n": {"gt": 1}}}, {"match_bool_prefix": {"s": "x"}}]}}}""");
        send("PUT", "/_cluster/settings", "{\"transient\": {\"search.allow_expensive_queries\": null}}");
    }

    private static void assertForbidden(String query, String reason) {
        assertRejected("/strings/_search", "{\"query\": " + query + "}", reason);
    }

    @Test
    void shardsWithoutValuesInTheRangeAreSkipped() throws Exception {
        for (int year = 2016; year <= 2018; year++) {
            send("PUT", "/dated-" + year + "/_doc/1?refresh=true", "{\"at\": \"" + year + "-01-01\"}");
        }
        String search = "/dated-*/_search?pre_filter_shard_size=1&filter_path=_shards,hits.total.value";
        assertThat(send("POST", search, """
                {"query": {"bool": {"filter": {"range": {"at": {"gte": "2016-02-01", \
                "lt": "2018-02-01"}}}}}}""")).isEqualTo(shards(1, 2));
        assertThat(send("POST", search, "{\"query\": {\"range\": {\"at\": {\"gte\": \"2019-01-01\"}}}}"))
                .isEqualTo(shards(2, 0));
        assertThat(send("POST", search, """
                {"query": {"range": {"at": {"gte": "2019-01-01"}}}, \
                "aggs": {"g": {"global": {}}}}""")).isEqualTo(shards(0, 0));
        assertThat(send("POST", search, """
                {"query": {"range": {"at": {"gte": "2019-01-01"}}}, \
                "suggest": {"s": {"text": "x", "term": {"field": "at"}}}}""")).isEqualTo(shards(0, 0));
        assertThat(send(
                        "POST",
                        search,
                        "{\"query\": {\"bool\": {\"must_not\": {\"range\": {\"at\": {\"gte\": \"2017-01-01\"}}}}}}"))
                .isEqualTo(shards(0, 1));

        String queries = "/dated-2017/_stats/search?filter_path=_all.total.search.query_total";
        String before = send("GET", queries, "");
        String recent = "{\"query\": {\"range\": {\"at\": {\"gte\": \"2018-01-01\"}}}}";
        assertThat(send("POST", search, recent)).isEqualTo(shards(2, 1));
        String plain = search.replace("pre_filter_shard_size=1&", "");
        assertThat(send("POST", plain, recent)).isEqualTo(shards(0, 1));
        assertThat(send("POST", search, """
                {"query": {"function_score": {"query": {"bool": {"should": {"range": {"at": {"gte": "2018-01-01"}}}}}}}}
                """)).isEqualTo(shards(2, 1));
        String text = "{\"query\": {\"query_string\": {\"query\": \"at:* %s at:>=2018-01-01\"}}}";
        assertThat(send("POST", search, text.formatted("AND"))).isEqualTo(shards(2, 1));
        String either = """
                {"query": {"bool": {"should": [{"range": {"at": {"gte": "2018-01-01"}}}, %s]}}}""";
        String old = "{\"range\": {\"at\": {\"lt\": \"2017-01-01\"}}}";
        assertThat(send("POST", search, either.formatted(old))).isEqualTo(shards(1, 2));
        assertThat(send("POST", plain, either.formatted(old))).isEqualTo(shards(0, 2));
        assertThat(send("POST", plain + "&sort=at", recent)).isEqualTo(shards(2, 1));
        assertThat(send("POST", plain, """
                {"query": {"range": {"at": {"gte": "2018-01-01"}}}, "aggs": {"a": {"terms": {"field": "at"},
                  "aggs": {"b": {"bucket_script": {"buckets_path": "_count", "script": "1"}}}}}}
                """)).isEqualTo(shards(0, 1));
        assertThat(send("GET", queries, "")).as("a skipped shard runs no query").isEqualTo(before);
        assertThat(send("POST", search, either.formatted("{\"match_all\": {}}")))
                .isEqualTo(shards(0, 3));
        assertThat(send("POST", search, text.formatted("OR"))).isEqualTo(shards(0, 3));
        assertThat(send("POST", search, text.formatted("AND NOT"))).isEqualTo(shards(0, 2));
        send("PUT", "/dated-2017/_doc/late?refresh=true", "{\"at\": [\"2010-01-01\", \"2020-01-01\"]}");
        assertThat(send("POST", search, recent)).isEqualTo(shards(1, 2));
        assertThat(send("POST", plain, recent)).isEqualTo(shards(0, 2));
        assertThat(send("POST", search, """
                {"query": {"bool": {"filter": [{"range": {"at": {"gt": "2019-01-01"}}},
                  {"range": {"at": {"lt": "2011-01-01"}}}]}}}""")).isEqualTo(shards(2, 1));

        rest.put("/_cluster/settings", "{\"transient\": {\"search.max_buckets\": 0}}");
        String likeAProbe = send("POST", plain, """
                {"size": 0, "terminate_after": 1, "track_total_hits": 1, "query": {"bool": {"filter": [
                  {"range": {"at": {"gte": "2018-01-01"}}}, {"ids": {"values": ["none"]}}]}}}""");
        rest.put("/_cluster/settings", "{\"transient\": {\"search.max_buckets\": null}}");
        assertThat(likeAProbe).isEqualTo(shards(0, 0));

        rest.put("/dated-2016,dated-2018/_mapping", "{\"properties\": {\"n\": {\"type\": \"long\"}}}");
        assertThat(rest.post(plain, """
                {"query": {"range": {"at": {"gte": "2019-01-01"}}}, "post_filter": {"term": {"n": "x"}}}
                """).at("/_shards/failed").asInt())
                .as("shards that count as searched report their errors")
                .isEqualTo(2);
    }

    @Test
    void anUnassignedShardLeavesAPartialAnswerIfAllOthersAreSkipped() {
        String index = """
            {"mappings": {"properties": {"at": {"type": "date"}}}, "settings": {"routing.allocation.enable": "%s"}}""";
        rest.put("/day-1", index.formatted("all"));
        rest.put("/day-1/_doc/1?refresh=true", "{\"at\": \"2016-01-01\"}");
        rest.put("/day-2?wait_for_active_shards=0", index.formatted("none"));
        assertThat(rest.get("/day-*/_search?search_type=dfs_query_then_fetch&timeout=4s")
                        .at("/hits/hits"))
                .as("the wait for the new shard leaves the other one its time")
                .hasSize(1);
        String recent = "{\"query\": {\"range\": {\"at\": {\"gte\": \"2018-01-01\"}}}}";
        assertThat(rest.post("/day-*/_search", recent).at("/_shards/successful").asInt())
                .isOne();
        rest.ok("DELETE", "/day-*", "");
    }

    private static String shards(int skipped, int hits) {
        return "{\"_shards\":{\"total\":3,\"successful\":3,\"skipped\":" + skipped
                + ",\"failed\":0},\"hits\":{\"total\":{\"value\":" + hits + "}}}";
    }

    @Test
    void aggregationsAreReducedInBatches() throws Exception {
        send("PUT", "/batched", "{\"settings\": {\"number_of_shards\": 5, \"number_of_replicas\": 0}}");
        List<String> documents = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            documents.add("{\"k\": \"" + "abcdefgh".charAt(i * i % 8) + "\", \"n\": " + i % 50 + "}");
        }
        index("batched", documents);
        String aggregations = """
                {"size": 0, "aggs": {
                  "t": {"terms": {"field": "k.keyword", "size": 2, "show_term_doc_count_error": true},
                        "aggs": {"h": {"histogram": {"field": "n", "interval": 10}, \
                "aggs": {"a": {"avg": {"field": "n"}}}}}},
                  "r": {"range": {"field": "n", "ranges": [{"to": 20}, {"from": 20}]}, \
                "aggs": {"c": {"cardinality": {"field": "n"}}}},
                  "exact": {"terms": {"field": "n", "size": 3, "shard_size": 20}},
                  "cut": {"terms": {"field": "n", "size": 3, "shard_size": 3, "show_term_doc_count_error": true},
                          "aggs": {"t": {"terms": {"field": "k.keyword", "size": 1, "shard_size": 1}}}},
                  "unsorted": {"range": {"field": "n", "ranges": [{"from": 30}, {"to": 5}, {"from": 7}]}},
                  "largest": {"histogram": {"field": "n", "interval": 7, "order": {"_count": "asc"}}},
                  "rare": {"rare_terms": {"field": "n"}},
                  "pairs": {"multi_terms": {"terms": [{"field": "k.keyword"}, {"field": "n"}]}},
                  "page": {"composite": {"sources": [{"n": {"terms": {"field": "n"}}}]}},
                  "widths": {"variable_width_histogram": {"field": "n", "buckets": 3}},
                  "low": {"filter": {"term": {"k": "a"}}, "aggs": {
                    "s": {"significant_terms": {"field": "k.keyword"}},
                    "p": {"percentiles": {"field": "n"}}, "hdr": {"percentiles": {"field": "n", "hdr": {}}}}},
                  "m": {"terms": {"field": "n", "min_doc_count": 2, "order": {"_key": "desc"}}}}}""";
        String path = "/batched/_search?filter_path=num_reduce_phases,aggregations";
        String once = send("POST", path, aggregations);
        assertThat(once).startsWith("{\"aggregations\":");
        assertThat(send("POST", path + "&batched_reduce_size=2", aggregations))
                .isEqualTo("{\"num_reduce_phases\":4," + once.substring(1));
    }
}
