package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Templates, aliases, field capabilities and operations by query, as clients use them. The file has over 400 lines
 * because each test is a whole session of requests.
 */
class IndexApisTest extends SharedClusterTest {
    private static String get(String path) throws Exception {
        return send("GET", path, "");
    }

    private static void addDocuments(String index, int count) throws Exception {
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < count; i++) {
            bulk.append("{\"index\":{\"_id\":\"%d\"}}\n{\"n\":%d,\"even\":%b}\n".formatted(i, i, i % 2 == 0));
        }
        assertThat(send("POST", "/" + index + "/_bulk?refresh=true", bulk.toString()))
                .contains("\"errors\":false");
    }

    @Test
    void aWriteCreatesItsIndexFromTemplates() throws Exception {
        send("PUT", "/_component_template/codes", """
                {"template": {"mappings": {"properties": {"code": {"type": "keyword"}}}}}""");
        send("PUT", "/_index_template/orders", """
                {"index_patterns": ["orders-*"], "composed_of": ["codes"], "priority": 7,
                 "template": {"settings": {"number_of_replicas": 0}, "aliases": {"orders": {}}}}""");
        assertThatThrownBy(() -> send("DELETE", "/_component_template/codes", ""))
                .hasMessageContaining("still in use");

        send("POST", "/orders-1/_doc?refresh=true", "{\"code\": \"A B\"}");

        assertThat(get("/orders/_search?q=code:%22A%20B%22")).contains("\"value\":1");
        assertThat(get("/orders-1/_settings")).contains("\"number_of_replicas\":\"0\"");
        assertThat(get("/_cat/templates/orders"))
                .startsWith("orders [orders-*] 7")
                .contains("[codes]");
    }

    @Test
    void aClosedIndexAcceptsAnalyzers() throws Exception {
        String analyzer = "{\"analysis\": {\"analyzer\": {\"codes\": {\"tokenizer\": \"keyword\", "
                + "\"filter\": [\"uppercase\"]}}}}";
        send("PUT", "/parts/_doc/1?refresh=true", "{\"code\": \"a b\"}");
        assertThatThrownBy(() -> send("PUT", "/parts/_settings", analyzer))
                .hasMessageContaining("non dynamic settings [[index.analysis]] for open indices");

        send("POST", "/parts/_close", "");
        send("PUT", "/parts/_settings", analyzer);
        assertThatThrownBy(() -> send("PUT", "/parts/_settings", analyzer.replace("uppercase", "missing")))
                .hasMessageContaining("missing");
        send("POST", "/parts/_open", "");
        send("PUT", "/parts/_mapping", "{\"properties\": {\"part\": {\"type\": \"text\", \"analyzer\": \"codes\"}}}");
        send("PUT", "/parts/_doc/2?refresh=true", "{\"part\": \"x y\"}");

        assertThat(get("/parts/_settings")).contains("\"codes\":{");
        assertThat(count("/parts", "{\"term\": {\"part\": \"X Y\"}}")).isEqualTo(1);
        assertThat(count("/parts", "{\"match\": {\"code\": \"b\"}}")).isEqualTo(1);
    }

    @Test
    void copiesInTheBackground() throws Exception {
        addDocuments("source", 1500);
        String body = "{\"source\": {\"index\": \"source\"}, \"dest\": {\"index\": \"copy\"}}";

        String task = startTask("/_reindex?wait_for_completion=false&refresh=true", body);

        assertThat(get("/_tasks/" + task + "?wait_for_completion=true"))
                .contains("\"completed\":true", "\"action\":\"indices:data/write/reindex\"", "\"created\":1500");
        assertThat(get("/copy/_count")).contains("\"count\":1500");
        assertThatThrownBy(() -> get("/_tasks/foo:1")).hasMessageContaining("isn't part of the cluster");
    }

    @Test
    void rangesOfDatesAndAddressesAreSearchable() throws Exception {
        send("PUT", "/bookings", """
                {"mappings": {"properties": {"stay": {"type": "date_range", "format": "yyyy-MM-dd"}, \
                "net": {"type": "ip_range"}}}}""");
        send(
                "PUT",
                "/bookings/_doc/1",
                "{\"stay\": {\"gte\": \"2026-12-01\", \"lt\": \"2026-12-05\"}, \"net\": \"10.0.0.0/8\"}");
        send(
                "PUT",
                "/bookings/_doc/2?refresh=true",
                "{\"stay\": {\"gte\": \"2026-12-05\"}, \"net\": {\"gte\": \"::1\"}}");

        assertThat(count("/bookings", "{\"term\": {\"stay\": \"2026-12-04\"}}")).isEqualTo(1);
        assertThat(count("/bookings", "{\"range\": {\"stay\": {\"gte\": \"2026-12-04\", \"lte\": \"2026-12-05\"}}}"))
                .isEqualTo(2);
        assertThat(count("/bookings", """
                        {"range": {"stay": {"gte": "2026-11-01", "lte": "2026-12-31", \
                        "relation": "within"}}}""")).isEqualTo(1);
        assertThat(count("/bookings", "{\"term\": {\"net\": \"10.1.2.3\"}}")).isEqualTo(2);
        assertThat(count("/bookings", "{\"term\": {\"net\": \"::2\"}}")).isEqualTo(1);
        assertThatThrownBy(() ->
                        send("POST", "/bookings/_doc", "{\"stay\": {\"gt\": \"2026-12-05\", \"lt\": \"2026-12-05\"}}"))
                .hasMessageContaining("mapper_parsing_exception");
    }

    @Test
    void datesKeepTheirNanoseconds() throws Exception {
        send("PUT", "/spans", "{\"mappings\": {\"properties\": {\"at\": {\"type\": \"date_nanos\"}}}}");
        send("PUT", "/spans/_doc/1", "{\"at\": \"2018-10-29T12:12:12.123456789Z\"}");
        send("PUT", "/spans/_doc/2?refresh=true", "{\"at\": \"2018-10-29T12:12:12.987654321Z\"}");

        assertThat(send("GET", "/spans/_search", """
                        {"sort": {"at": "desc"}, "query": {"range": {"at": {"lt": "2018-10-29T12:12:12.987654321Z"}}},
                         "docvalue_fields": [{"field": "at", "format": "strict_date_optional_time_nanos"}, \
                        {"field": "at", "format": "epoch_millis"}],
                         "aggs": {"days": {"date_histogram": {"field": "at", "calendar_interval": "1d"}}}}"""))
                .contains(
                        "\"sort\":[1540815132123456789]",
                        "[\"2018-10-29T12:12:12.123456789Z\",\"1540815132123.456789\"]",
                        "{\"key_as_string\":\"2018-10-29T00:00:00.000Z\",\"key\":1540771200000,\"doc_count\":1}");
        assertThat(send("GET", "/spans/_search", """
                        {"sort": {"at": "desc"}, "search_after": \
                        ["2018-10-29T12:12:12.987654321Z"]}""")).contains("\"sort\":[1540815132123456789]");
        assertThat(count("/spans", "{\"term\": {\"at\": \"2018-10-29T12:12:12.987654321Z\"}}"))
                .isEqualTo(1);
        assertThat(count("/spans", "{\"range\": {\"at\": {\"gte\": \"2018-10-29||/d\", \"lt\": \"now\"}}}"))
                .isEqualTo(2);
        assertThatThrownBy(() -> send("POST", "/spans/_doc", "{\"at\": \"1969-10-28T12:12:12Z\"}"))
                .hasMessageContaining("is before the epoch in 1970");
    }

    @Test
    void updatesAndGetsReturnTheRequestedFields() throws Exception {
        send("PUT", "/parts/_doc/1", "{\"a\": {\"b\": {\"c\": 1}}, \"d\": 2, \"e\": 3}");

        assertThat(get("/parts/_doc/1?_source_includes=a*c,d"))
                .contains("\"_source\":{\"a\":{\"b\":{\"c\":1}},\"d\":2}");
        assertThat(send("POST", "/parts/_update/1?_source_excludes=a", "{\"doc\": {\"d\": 4}}"))
                .contains("\"_source\":{\"d\":4,\"e\":3}");
        assertThat(send("POST", "/parts/_update/1", "{\"_source\": [\"d\"], \"doc\": {\"d\": 5}}"))
                .contains("\"_source\":{\"d\":5}");
        assertThat(send("POST", "/parts/_update/1", "{\"doc\": {\"d\": 6}}")).doesNotContain("_source");
        assertThat(send("POST", "/parts/_bulk?_source_includes=e", """
                        {"update": {"_id": "1", "_source": {"includes": "d"}}}
                        {"doc": {"d": 7}}
                        {"update": {"_id": "1", "_source": null}}
                        {"doc": {"d": 8}}
                        """))
                .contains("\"_source\":{\"d\":7}", "\"_source\":{\"e\":3}");
    }

    private static int count(String index, String query) throws Exception {
        String response = send("GET", index + "/_count", "{\"query\": " + query + "}");
        return Integer.parseInt(response.replaceAll(".*\"count\":(\\d+).*", "$1"));
    }

    @Test
    void cancelsATask() throws Exception {
        addDocuments("throttled", 1500);
        String task = startTask(
                "/throttled/_update_by_query?wait_for_completion=false&requests_per_second=1&scroll_size=10", "");

        assertThat(get("/_tasks?detailed=true&actions=*byquery")).contains(task, "byquery from [throttled]");
        assertThat(get("/_tasks?nodes=_local&group_by=none")).contains("update/byquery");
        assertThat(get("/_tasks?nodes=other&group_by=none")).isEqualTo("{\"tasks\":[]}");
        assertThat(get("/_tasks?parent_task_id=" + task + "&group_by=none")).isEqualTo("{\"tasks\":[]}");
        assertThat(send("POST", "/_tasks/" + task + "/_cancel", "")).contains("\"cancelled\":true");

        assertThat(get("/_tasks/" + task + "?wait_for_completion=true"))
                .contains("\"completed\":true", "\"canceled\":\"by user request\"");
    }

    private static String startTask(String path, String body) throws Exception {
        String started = send("POST", path, body);
        assertThat(started).startsWith("{\"task\":\"");
        return started.split("\"", -1)[3];
    }

    @Test
    void analyzersOfATemplateAreChecked() {
        assertThatThrownBy(() -> send("PUT", "/_template/wrong", """
                        {"index_patterns": "w*", "mappings": {"properties": {"t": {"type": "text", \
                        "analyzer": "none"}}}}""")).hasMessageContaining("\"status\":400");
    }

    @Test
    void deletesUpdatesAndCopiesByQuery() throws Exception {
        addDocuments("numbers", 2500);

        assertThat(send("POST", "/_reindex?refresh=true", """
                        {"source": {"index": "numbers", "query": {"term": {"even": true}}}, \
                        "dest": {"index": "even"}}"""))
                .contains("\"total\":1250", "\"created\":1250", "\"batches\":2", "\"failures\":[]");
        assertThat(get("/even/_count")).contains("\"count\":1250");
        assertThat(send(
                        "POST",
                        "/numbers/_delete_by_query?refresh=true",
                        "{\"query\": {\"range\": {\"n\": {\"lt\": 100}}}}"))
                .contains("\"deleted\":100");
        assertThat(get("/numbers/_count")).contains("\"count\":2400");
        assertThat(send("POST", "/numbers/_update_by_query?max_docs=7", "")).contains("\"updated\":7");
    }

    @Test
    void aChangedDocumentIsAConflict() throws Exception {
        // A refresh would show the change to the query.
        send("PUT", "/changing", "{\"settings\": {\"refresh_interval\": -1}}");
        addDocuments("changing", 3);
        send("POST", "/changing/_doc/1", "{\"n\": 100}");

        assertThat(send("POST", "/changing/_delete_by_query?conflicts=proceed", "{\"query\": {\"match_all\": {}}}"))
                .contains("\"deleted\":2", "\"version_conflicts\":1");
    }

    @Test
    void fieldCapabilitiesNameIndicesWithOtherTypes() throws Exception {
        send("PUT", "/one", "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"long\"}}}}");
        send(
                "PUT",
                "/two",
                "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"keyword\", \"doc_values\": false}}}}");

        assertThat(get("/one,two/_field_caps?fields=a"))
                .contains(
                        "\"long\":{\"type\":\"long\",\"searchable\":true,\"aggregatable\":true,\"indices\":[\"one\"]}")
                .contains("\"aggregatable\":false,\"indices\":[\"two\"]");
    }

    @Test
    void anAliasTakesTheNameOfARemovedIndex() throws Exception {
        send("PUT", "/before", "");
        send("PUT", "/after", "");

        send("POST", "/_aliases", """
                {"actions": [{"add": {"index": "after", "alias": "before"}}, \
                {"remove_index": {"index": "before"}}]}""");

        assertThat(get("/before")).startsWith("{\"after\"");
    }

    @Test
    void findsDocumentsByTheirIdAsANumber() throws Exception {
        addDocuments("ids", 3);

        assertThat(send("POST", "/ids/_search", "{\"query\": {\"term\": {\"_id\": 2}}}"))
                .contains("\"value\":1");
        assertThat(send("POST", "/ids/_search", "{\"query\": {\"terms\": {\"_id\": [0, 1]}}}"))
                .contains("\"value\":2");
    }

    @Test
    void anIndexWithoutSourceReturnsNone() throws Exception {
        send("PUT", "/small", "{\"mappings\": {\"_source\": {\"enabled\": false}}}");
        send("PUT", "/small/_doc/1", "{\"n\": 1}");

        assertThatThrownBy(() -> get("/small/_source/1")).hasMessageContaining("Source not found");
        assertThatThrownBy(() -> send("POST", "/small/_update/1", "{\"doc\": {\"n\": 2}}"))
                .hasMessageContaining("document_source_missing_exception");
        send("POST", "/small/_refresh", "");
        assertThat(get("/small/_search?q=n:1")).contains("\"value\":1").doesNotContain("_source");
    }

    @Test
    void aDryRunOfRerouteAnswersAtOnce() throws Exception {
        assertThat(send("POST", "/_cluster/reroute?dry_run=true&master_timeout=1s", "{\"commands\": []}"))
                .contains("\"acknowledged\":true");
    }

    @Test
    void filterAndMissingHaveOneBucket() throws Exception {
        addDocuments("buckets", 10);
        send("POST", "/buckets/_doc?refresh=true", "{\"other\": 1}");

        assertThat(send("POST", "/buckets/_search?size=0&typed_keys=true", """
                        {"aggs": {"even": {"filter": {"term": {"even": true}}, \
                        "aggs": {"sum": {"sum": {"field": "n"}}}},
                                  "without": {"missing": {"field": "n"}}}}"""))
                .contains("\"filter#even\":{\"doc_count\":5,\"sum#sum\":{\"value\":20.0}}")
                .contains("\"missing#without\":{\"doc_count\":1}");
    }

    @Test
    void typesWithoutStatisticsScoreOneForEachTerm() throws Exception {
        send("PUT", "/logs", """
                {"mappings": {"properties": {"message": {"type": "match_only_text"}, "path": {"type": "wildcard"},
                  "raw": {"type": "binary"}}}}""");
        send("POST", "/logs/_doc?refresh=true", """
                {"message": "disk full, disk slow", "path": "/var/log/syslog", "raw": "AAEC"}""");

        assertThat(send("POST", "/logs/_search", "{\"query\": {\"match\": {\"message\": \"disk slow\"}}}"))
                .contains("\"_score\":2.0");
        assertThat(send("POST", "/logs/_search", "{\"query\": {\"match_phrase\": {\"message\": \"disk slow\"}}}"))
                .contains("\"_score\":1.0");
        assertThat(send("POST", "/logs/_search", "{\"query\": {\"wildcard\": {\"path\": \"*log/sys*\"}}}"))
                .contains("\"value\":1");
        assertThat(get("/logs/_mapping")).contains("\"raw\":{\"type\":\"binary\"}");
        assertThatThrownBy(() -> send("POST", "/logs/_search", "{\"query\": {\"term\": {\"raw\": \"AAEC\"}}}"))
                .hasMessageContaining("Binary fields do not support searching");
    }

    @Test
    void malformedValuesAreRefused() throws Exception {
        send("PUT", "/addresses", "{\"mappings\": {\"properties\": {\"ip\": {\"type\": \"ip\"}}}}");
        send("PUT", "/addresses/_doc/1?refresh", "{\"ip\": \"1.2.3.4\"}");

        assertBadRequest(
                "POST", "/addresses/_search", "{\"query\": {\"term\": {\"ip\": \"1.2.3.4/-5\"}}}", "1.2.3.4/-5");
        assertBadRequest(
                "PUT",
                "/addresses/_mapping",
                "{\"dynamic_templates\": [{\"t\": {\"mapping\": \"foo\"}}]}",
                "must be an object");
        assertBadRequest(
                "POST", "/addresses/_update/1?retry_on_conflict=4294967297", "{\"doc\": {}}", "retry_on_conflict");
        assertBadRequest(
                "POST",
                "/addresses/_bulk",
                "{\"update\": {\"_id\": \"1\", \"retry_on_conflict\": 4294967297}}\n{\"doc\": {}}\n",
                "retry_on_conflict");
        assertBadRequest("GET", "/_cluster/health?wait_for_nodes=99999999999", "", "malformed number of nodes");
        assertThat(rest.send("HEAD", "/_alias/any?expand_wildcards=some", "").status())
                .isEqualTo(400);
    }

    @Test
    void newFieldsCanBeLimitedToTemplates() throws Exception {
        send("PUT", "/limited", """
                {"mappings": {"dynamic": "strict_allow_templates", "dynamic_templates": [
                  {"names": {"match": "name*", "mapping": {"type": "keyword"}}},
                  {"objects": {"match": "object*", "match_mapping_type": "object",
                    "mapping": {"type": "object", "properties": {"inner": {"type": "long"}}}}}]}}""");

        send("POST", "/limited/_doc", "{\"name1\": \"a\", \"object1\": {\"inner\": 5}}");

        assertThat(get("/limited/_mapping"))
                .contains("\"inner\":{\"type\":\"long\"}", "\"name1\":{\"type\":\"keyword\"}");
        assertThatThrownBy(() -> send("POST", "/limited/_doc", "{\"other\": 1}"))
                .hasMessageContaining("mapping set to strict_allow_templates, dynamic introduction of [other]");
    }

    @Test
    void getsStoredFields() throws Exception {
        send("PUT", "/stored", "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"keyword\", \"store\": true}}}}");
        send("PUT", "/stored/_doc/1", "{\"a\": \"x\", \"b\": 2}");

        assertThat(get("/stored/_doc/1?stored_fields=a,b")).endsWith("\"found\":true,\"fields\":{\"a\":[\"x\"]}}");
    }

    @Test
    void resolvesNamesOfIndicesAndAliases() throws Exception {
        send("PUT", "/named-1", "{\"aliases\": {\"named\": {}}}");

        assertThat(get("/_resolve/index/named*"))
                .isEqualTo("{\"indices\":[{\"name\":\"named-1\",\"aliases\":[\"named\"],\"attributes\":[\"open\"]}],"
                        + "\"aliases\":[{\"name\":\"named\",\"indices\":[\"named-1\"]}],\"data_streams\":[]}");
        assertThat(get("/named/_search_shards")).contains("\"index\":\"named-1\"", "\"state\":\"STARTED\"");
    }

    @Test
    void aQueryIsValidIfTheShardsAcceptIt() throws Exception {
        addDocuments("checked", 1);

        assertThat(get("/checked/_validate/query?q=n:1")).contains("\"valid\":true");
        assertThat(send("POST", "/checked/_validate/query?explain=true", "{\"query\": {\"term\": {\"n\": \"one\"}}}"))
                .contains("\"valid\":false", "\"error\"");
    }

    @Test
    void statisticsHaveMetricsGroupsSegmentsAndCopies() throws Exception {
        addDocuments("measured", 10);
        send("POST", "/measured/_search", "{\"stats\": [\"shop\", \"blog\"]}");
        send("POST", "/measured/_flush", "");

        assertThat(get("/measured/_stats/search?groups=s*"))
                .contains("\"groups\":{\"shop\":{\"query_total\":")
                .doesNotContain("blog", "\"docs\"");
        assertThat(get("/measured/_stats?level=shards"))
                .contains("\"shards\":{\"0\":[{\"routing\":{\"state\":\"STARTED\",\"primary\":true")
                .contains("\"warmer\"", "\"recovery\"", "\"num_docs\":10");
        assertThat(get("/measured/_segments"))
                .contains("\"_0\":{\"generation\":0,\"num_docs\":10", "\"committed\":true");
        assertThat(get("/_cat/segments/measured?h=index,segment,docs.count")).isEqualTo("measured _0 10\n");
        assertThatThrownBy(() -> get("/measured/_stats/serch")).hasMessageContaining("did you mean [search]?");
    }

    @Test
    void nodesShowTheSelectedStatistics() throws Exception {
        addDocuments("counted", 1);
        assertThat(get("/_nodes/stats/indices/docs?level=indices"))
                .contains("\"counted\":{\"docs\":{\"count\":1")
                .doesNotContain("\"store\"", "\"jvm\"");
        assertThat(get("/_nodes/stats/http")).containsPattern("\"total_opened\":\\d");
        assertThat(get("/_nodes/stats/jvm")).contains("\"buffer_pools\"").doesNotContain("\"docs\"");
        assertThat(get("/_cat/thread_pool/search?h=name,type")).isEqualTo("search fixed\n");
        assertThat(get("/_cat/nodes?h=load_15m,diskUsedPercent,http&v")).startsWith("load_15m diskUsedPercent http");
        assertThat(get("/_cat/health?ts=false")).doesNotContain(":");
    }

    /**
     * Shards send documents with the hits that are probably on the page. With routing most pages are not as expected.
     */
    @Test
    void pagesOfSeveralShardsHaveAllDocuments() throws Exception {
        for (String routing : List.of("", ",\"routing\":\"one\"")) {
            String index = routing.isEmpty() ? "spread" : "routed";
            send("PUT", "/" + index, "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 0}}");
            StringBuilder bulk = new StringBuilder();
            for (int i = 0; i < 300; i++) {
                bulk.append("{\"index\":{\"_id\":\"%d\"%s}}\n{\"n\":%d}\n".formatted(i, routing, i));
            }
            send("POST", "/" + index + "/_bulk?refresh=true", bulk.toString());
            for (int from = 0; from < 300; from += 7) {
                String page = send(
                        "POST", "/" + index + "/_search?filter_path=hits.hits._id,hits.hits._source", """
                        {"sort": ["n"], "from": %d, "size": 5}""".formatted(
                                        from));
                String expected = IntStream.range(from, Math.min(from + 5, 300))
                        .mapToObj(n -> "{\"_id\":\"%d\",\"_source\":{\"n\":%d}}".formatted(n, n))
                        .collect(Collectors.joining(",", "{\"hits\":{\"hits\":[", "]}}"));
                assertThat(page).isEqualTo(expected);
            }
        }
    }

    @Test
    void aDeletionTakesAQueryThatIsTooLargeForAScrollId() throws Exception {
        send("PUT", "/spared/_doc/1?refresh=true", "{\"tag\": \"a\"}");
        StringBuilder query = new StringBuilder("{\"query\": {\"terms\": {\"tag.keyword\": [\"a\"");
        for (int i = 0; i < 20_000; i++) {
            query.append(",\"%0200d\"".formatted(i));
        }
        assertThat(send("POST", "/spared/_delete_by_query", query + "]}}}")).contains("\"deleted\":1,");
    }
}
