package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.testing.RestClient;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The shared cluster is its own remote cluster {@code west}. {@code TwoClustersTest} has two real ones. */
class CrossClusterSearchTest extends SharedClusterTest {
    @BeforeAll
    static void connect() throws Exception {
        rest.put("/_cluster/settings", """
            {"persistent": {"cluster.remote": {"west": {"seeds": ["127.0.0.1:1", "%s"]},
              "down": {"mode": "proxy", "proxy_address": "127.0.0.1:1"},
              "spare": {"seeds": ["127.0.0.1:1"], "skip_unavailable": true}}}}
            """.formatted(URI.create(rest.base()).getAuthority()));
        for (String index : List.of("a", "b")) {
            rest.put("/" + index, """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0, "max_result_window": 20},
                 "mappings": {"properties": {"n": {"type": "long"}, "at": {"type": "date"},
                   "text": {"type": "text", "fields": {"start": {"type": "completion"}}}}}}""");
        }
        fill("a", 0, 30);
        fill("b", 20, 45);
    }

    private static String comparable(JsonNode response) {
        return response.toString().replaceAll("\"took\":\\d+|,\"_clusters\":\\{.*?}|west:", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        _search?from=3&size=12&_source=n;
        _search?q=text:w3&search_type=dfs_query_then_fetch&explain;
        _search; {"sort": {"n": "desc"}, "search_after": [33], "track_total_hits": 7}
        _search; {"query": {"terms": {"n": {"index": "a", "id": "25", "path": "n"}}}, "indices_boost": {"b": 2}}
        _search; {"aggs": {"h": {"histogram": {"field": "n", "interval": 9, "min_doc_count": 10}, \
            "aggs": {"c": {"cardinality": {"field": "n"}}}}, "m": {"max_bucket": {"buckets_path": "h>c"}}}}
        _search?size=0; {"aggs": {"equal": {"top_hits": {"size": 40, "_source": false}}}}
        _search?from=18&size=2&q=n:%3E9; {"sort": "n", "collapse": {"field": "n", "inner_hits": {"name": "all"}}}
        _search?size=1&q=text:w3; {"post_filter": {"term": {"n": 23}}, "collapse": {"field": "n", "inner_hits": { \
            "name": "all", "from": 0, "size": 2, "sort": "n", "fields": ["n"], "stored_fields": "at", "_source": "n", \
            "script_fields": {"s": {"script": "1"}}, "highlight": {"fields": {"text": {}}}, "explain": true, \
            "track_scores": true, "version": true, "seq_no_primary_term": true, "collapse": {"field": "n"}}}}
        _search; {"query": {"hybrid": {"queries": [{"match": {"text": "w3"}}, {"range": {"n": {"gt": 22}}}]}}}
        _search; {"suggest": {"text": "w3", "c": {"completion": {"field": "text.start"}}}}
        _search; {"size": 2, "search_pipeline": {"request_processors": [{"oversample": {"sample_factor": 3}}, \
            {"filter_query": {"query": {"match": {"text": "w4"}}}}], "response_processors": [{"truncate_hits": {}}]}}
        _search/template; {"source": {"query": {"match": {"text": "{{word}}"}}}, "params": {"word": "w1"}}
        _msearch; {}\\n{"size": 15}\\n
        _count?q=text:w2&min_score=0.1;
        _field_caps?fields=*; {"index_filter": {"term": {"n": 40}}}
        """)
    void theResponseIsThatOfOneCluster(String path, @Nullable String json) {
        String body = json == null ? "" : json.replace("\\n", "\n");
        assertThat(comparable(rest.post("/a,west:b/" + path, body)))
                .isEqualTo(comparable(rest.post("/a,b/" + path, body)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"where match(text, 'w3') | stats count(), dc(n)", "fields _id, text | sort _id"})
    void theRowsOfPplAreThoseOfOneCluster(String commands) {
        String query = "{\"query\": \"source=%s | " + commands + "\"}";
        assertThat(rest.post("/_plugins/_ppl", query.formatted("a,west:b")))
                .isEqualTo(rest.post("/_plugins/_ppl", query.formatted("a,b")));
        assertThat(rest.get("/a,b/_stats/search")
                        .at("/_all/total/search/open_contexts")
                        .asInt())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"west:my_index", "my_index,west:my_index"})
    void firstRowsComeFromTheirOwnClusterAndNeedNoPointInTime(String indices) throws Exception {
        fill("my_index", 0, 5);
        String limit = "{\"transient\": {\"search.max_open_pit_context\": %s}}";
        rest.put("/_cluster/settings", limit.formatted(0));
        String rows =
                send("POST", "/_plugins/_ppl", "{\"query\": \"source=" + indices + " | dedup n | stats count()\"}");
        rest.put("/_cluster/settings", limit.formatted("null"));

        assertThat(rows).contains("[[5]]");
    }

    @Test
    void onlyTheClustersWithIndicesParseTheBody() {
        String body = """
    {"aggs": {"r": {"range": {"field": "at", "ranges": [{"from": "2026-01-01"}]}}}}""";
        assertThat(comparable(rest.search("none*,west:b", body))).isEqualTo(comparable(rest.search("b", body)));
    }

    @ParameterizedTest
    @CsvSource({
        "shard { memory_limit_bytes: 1 }, memory_limit_bytes",
        "shard { size: 4000000000 }, size",
        "fetch { rules {} }, rules",
        "shard { query { function_score { boost_mode: 7 } } }, FunctionScore",
        "shard { aggregations { top_hits: \"\" } }, top_hits"
    })
    void aParsedBodyHasOnlyAllowedFields(String body, String field) throws Exception {
        RemoteRequest request = TextFormat.parse(
                "feature_level: 2 cluster: 'west' clusters: 1 indices: 'b' body { " + body + " }", RemoteRequest.class);
        URLConnection call =
                URI.create(rest.base() + "/_remote/_search").toURL().openConnection();
        call.setRequestProperty("Content-Type", "application/x-protobuf");
        call.setDoOutput(true);
        request.writeTo(call.getOutputStream());
        assertThat(RemoteResponse.parseFrom(call.getInputStream()).getFailure().getReason())
                .contains("forbidden value", field);
    }

    @Test
    void aRemoteIndexHasTheNameOfItsClusterEverywhere() {
        JsonNode response = rest.search("b,w*:b", """
            {"query": {"term": {"_index": "west:b"}},
             "aggs": {"i": {"terms": {"field": "_index"}}, "t": {"top_hits": {}}}}""");
        assertThat(response.findValuesAsString("_index")).hasSize(13).containsOnly("west:b");
        assertThat(response.findValuesAsString("key")).containsExactly("west:b");
        assertThat(rest.get("/_resolve/index/a,west:b*").findValuesAsString("name"))
                .containsExactly("a", "west:b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,west:b", "west:a,west:b"})
    void aScrollReturnsEachHitOnce(String indices) {
        JsonNode page = rest.get("/" + indices + "/_search?scroll=1m&size=16&sort=_doc");
        String id = "{\"scroll_id\": " + page.get("_scroll_id") + "}";
        List<String> hits = new ArrayList<>();
        while (addHits(page, hits)) {
            page = rest.post("/_search/scroll", id);
        }
        assertThat(hits).hasSize(55);
        assertThat(rest.ok("DELETE", "/_search/scroll", id).get("num_freed").asInt())
                .isEqualTo(4);
        assertThat(rest.send("POST", "/_search/scroll", id).status()).isEqualTo(404);
    }

    @Test
    void aPointInTimeHasNoTiesAndNoLaterWrites() {
        JsonNode id =
                rest.post("/a,west:b/_search/point_in_time?keep_alive=1m", "").get("pit_id");
        rest.put("/b/_doc/late?refresh", "{}");
        String search = "{\"pit\": {\"id\": " + id + "}, \"size\": 16, \"sort\": \"_shard_doc\", \"search_after\": %s}";
        JsonNode page = rest.post("/_search", search.formatted("null"));
        List<String> hits = new ArrayList<>();
        while (addHits(page, hits)) {
            page = rest.post(
                    "/_search", search.formatted(page.findValues("sort").getLast()));
        }
        rest.ok("DELETE", "/b/_doc/late?refresh", "");
        assertThat(hits).hasSize(55);
        rest.ok("DELETE", "/_search/point_in_time", "{\"pit_id\": " + id + "}");
        assertThat(rest.get("/_search/point_in_time/_all").get("pits")).isEmpty();
    }

    private static boolean addHits(JsonNode page, List<String> hits) {
        page.at("/hits/hits").forEach(hit -> hits.add(hit.get("_index") + "/" + hit.get("_id")));
        assertThat(hits).doesNotHaveDuplicates();
        assertThat(page.at("/hits/total/value").asInt()).isEqualTo(55);
        return !page.at("/hits/hits").isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        GET /a,spare:b/_count; 200; "_clusters":{"total":2,"successful":1,"skipped":1}
        GET /spare:b/_search?scroll=1m&sort=n; 200; "_clusters":{"total":1,"successful":0,"skipped":1}
        GET /a,down:b/_search; 500; connect_transport_exception
        GET /a,west:none/_search; 404; no such index [none]
        GET /west:b/_search?sort=none; 400; "index":"west:b"
        GET /west:b/_search?from=15; 400; Result window is too large
        POST /west:*/_delete_by_query?q=*; 400; does not support remote indices
        GET /_remote/info; 200; "down":{"connected":false
        GET /_remote/info; 200; "west":{"connected":true
        """)
    void aFailureIsReported(String request, int status, String text) {
        RestClient.Response response = rest.send(request.split(" ")[0], request.split(" ")[1], "");
        assertThat(response.text()).contains(text);
        assertThat(response.status()).isEqualTo(status);
    }
}
