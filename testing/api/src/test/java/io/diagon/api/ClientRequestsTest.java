package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests that widespread clients send, such as Zipkin, Spring Data and elasticdump. */
class ClientRequestsTest extends SharedClusterTest {
    @Test
    void storesOnlyThePartOfTheSourceThatTheMappingKeeps() throws Exception {
        send("PUT", "/spans", """
                {"mappings": {"_source": {"excludes": ["_q", "o.x"]}}}""");
        send("PUT", "/spans/_doc/1?refresh", """
                {"_q": ["a", "b"], "n": 1, "o": {"x": 1, "y\\"": [{"x": "\\u00e9\\n"}]}}""");

        assertThat(send("GET", "/spans/_source/1", "")).isEqualTo("{\"n\":1,\"o\":{\"y\\\"\":[{\"x\":\"é\\n\"}]}}");
        assertThat(send("GET", "/spans/_count?q=_q:a", "")).startsWith("{\"count\":1,");
    }

    @Test
    void documentsOfADisabledMappingAreStoredOnly() throws Exception {
        send("PUT", "/sets", "{\"mappings\": {\"enabled\": false}}");
        send("PUT", "/sets/_doc/1?refresh", "{\"a\": {\"b\": 1}, \"a.b\": {\"c\": 2}}");

        assertThat(send("GET", "/sets/_mapping", "")).isEqualTo("{\"sets\":{\"mappings\":{\"enabled\":false}}}");
        assertThat(send("GET", "/sets/_source/1", "")).isEqualTo("{\"a\": {\"b\": 1}, \"a.b\": {\"c\": 2}}");
    }

    @Test
    void capturesGroupsOfPatterns() throws Exception {
        String tokens = send("GET", "/_analyze?filter_path=tokens.token,tokens.position", """
                {"tokenizer": "keyword", "text": "ab-cdef",
                 "filter": [{"type": "pattern_capture", "patterns": ["(.{4})$", "([a-z]+)"]}]}""");

        assertThat(tokens).isEqualTo("""
                {"tokens":[{"token":"ab-cdef","position":0},{"token":"ab","position":0},\
                {"token":"cdef","position":0},{"token":"cdef","position":0}]}""");
    }

    @Test
    void wrapperQueryIsDecoded() throws Exception {
        send("PUT", "/books/_doc/1?refresh&version=-3", "{\"title\": \"sea\"}");
        String query = Base64.getEncoder().encodeToString("{\"match\": {\"title\": \"sea\"}}".getBytes());

        assertThat(send("POST", "/books/_count", "{\"query\": {\"wrapper\": {\"query\": \"" + query + "\"}}}"))
                .startsWith("{\"count\":1,");
    }

    @Test
    void boundsOfFloatsAreRoundedAsTheValues() throws Exception {
        send("POST", "/ratios/_bulk?refresh", "{\"index\": {}}\n{\"r\": [1.1, 2.1]}\n{\"index\": {}}\n{\"r\": 3.4}\n");

        assertThat(send("GET", "/ratios/_count?q=r:[2.1 TO 3.4]".replace(" ", "%20"), ""))
                .startsWith("{\"count\":2,");
        assertThat(send("POST", "/ratios/_count", "{\"query\": {\"range\": {\"r\": {\"gt\": 2.1, \"lt\": 3.4}}}}"))
                .startsWith("{\"count\":0,");
        assertThat(send("POST", "/ratios/_search?filter_path=hits.hits.sort", """
                        {"sort": [{"r": "desc"}], "search_after": [3.4]}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"sort\":[2.1]}]}}");
    }

    @Test
    void datesMayHaveTheNameOfTheirZone() throws Exception {
        send("PUT", "/zones", """
                {"mappings": {"properties": {"at":
                  {"type": "date", "format": "uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSSZZZZZ'['VV']'"}}}}""");
        send("PUT", "/zones/_doc/1?refresh", "{\"at\": \"2020-01-01T01:01:01.000000000+01:00[Europe/Paris]\"}");

        assertThat(send("GET", "/zones/_search?filter_path=hits.hits.sort", "{\"sort\": \"at\"}"))
                .contains("[1577836861000]");
    }

    @Test
    void slicesOfAScrollAreDisjointAndComplete() throws Exception {
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < 100; id++) {
            bulk.append("{\"index\": {\"_id\": ").append(id).append("}}\n{\"n\": 1}\n");
        }
        send("POST", "/sliced/_bulk?refresh", bulk.toString());

        int found = 0;
        for (int slice = 0; slice < 3; slice++) {
            String total = send(
                    "POST",
                    "/sliced/_search?scroll=1m&filter_path=hits.total.value",
                    "{\"slice\": {\"id\": " + slice + ", \"max\": 3}}");
            found += Integer.parseInt(total.replaceAll("\\D", ""));
        }
        assertThat(found).isEqualTo(100);
        assertThat(send("POST", "/_reindex?slices=3", """
                {"source": {"index": "sliced"}, "dest": {"index": \
                "copy"}}""")).contains("\"total\":100,", "\"created\":100,");
    }

    @Test
    void aScrollWhoseFirstPageFailsKeepsNoReader() throws Exception {
        index("failing", List.of("{\"n\": 0}", "{\"n\": 1000000}"));

        assertThatThrownBy(() -> send("POST", "/failing/_search?scroll=10m", """
                {"aggs": {"h": {"histogram": {"field": "n", "interval": 1}}}}"""))
                .hasMessageContaining("too_many_buckets_exception");

        await("/failing/_stats/search", "/_all/total/search/open_contexts", "0");
    }

    @Test
    void closedIndexTakesNewFields() throws Exception {
        send("PUT", "/dump", "");
        send("POST", "/dump/_close", "");
        send("PUT", "/dump/_mapping", "{\"properties\": {\"a\": {\"type\": \"keyword\"}}}");

        assertThat(send("GET", "/dump/_mapping", "")).contains("\"a\":{\"type\":\"keyword\"}");
    }

    /** Zipkin finds the last traces of a service, then reads their spans. */
    @Test
    void tracesAreFound() throws Exception {
        send("PUT", "/zipkin-span-2026-12-01", """
            {"mappings": {"properties": {"traceId": {"type": "keyword", "norms": false}, \
            "timestamp_millis": {"type": "date", "format": "epoch_millis"},
              "localEndpoint": {"type": "object", "dynamic": false, \
            "properties": {"serviceName": {"type": "keyword"}}}}}}""");
        index(
                "zipkin-span-2026-12-01",
                List.of(
                        "{\"traceId\": \"a\", \"timestamp_millis\": 1000, "
                                + "\"localEndpoint\": {\"serviceName\": \"shop\"}}",
                        "{\"traceId\": \"a\", \"timestamp_millis\": 1200, "
                                + "\"localEndpoint\": {\"serviceName\": \"bank\"}}",
                        "{\"traceId\": \"b\", \"timestamp_millis\": 1500, "
                                + "\"localEndpoint\": {\"serviceName\": \"shop\"}}",
                        "{\"traceId\": \"c\", \"timestamp_millis\": 9000, "
                                + "\"localEndpoint\": {\"serviceName\": \"shop\"}}"));
        String path = "/zipkin-span-2026-12-01,zipkin-span-2026-12-02/_search?allow_no_indices=true&"
                + "expand_wildcards=open&ignore_unavailable=true";

        assertThat(send("POST", path + "&filter_path=aggregations", """
                        {"size": 0, "query": {"bool": {"filter": [
                          {"range": {"timestamp_millis": {"from": 0, "to": 2000, "include_lower": true, \
                        "include_upper": true}}},
                          {"bool": {"should": [{"term": {"localEndpoint.serviceName": "shop"}}]}}]}},
                         "aggs": {"traceId": {"terms": {"field": "traceId", "size": 10, \
                        "order": {"timestamp_millis": "desc"}},
                          "aggs": {"timestamp_millis": {"min": {"field": "timestamp_millis"}}}}}}"""))
                .contains("{\"key\":\"b\",\"doc_count\":1,", "{\"key\":\"a\",\"doc_count\":1,")
                .doesNotContain("\"key\":\"c\"");
        assertThat(send("POST", path + "&filter_path=hits.hits._id", """
                        {"size": 10000, "query": {"terms": {"traceId": ["a", "b"]}}}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"0\"},{\"_id\":\"1\"},{\"_id\":\"2\"}]}}");
    }

    /** Hibernate Search joins its own type to the query, and reads ids from doc values. */
    @Test
    void entitiesAreFound() throws Exception {
        send("PUT", "/book-000001", """
            {"aliases": {"book-read": {}, "book-write": {"is_write_index": true}}, \
            "mappings": {"dynamic": "strict", "properties": {
              "_entity_type": {"type": "keyword", "index": false}, "title": {"type": "text"}, \
            "title_sort": {"type": "keyword", "norms": false},
              "genre": {"type": "keyword"}, "authors": {"type": "nested", "dynamic": "strict", \
            "properties": {"name": {"type": "keyword"}}}}}}""");
        for (String title : List.of("I, Robot", "The Robots of Dawn")) {
            send("PUT", "/book-write/_doc/" + title.length() + "?refresh=true", """
                {"_entity_type": "Book", "title": "%s", "title_sort": "%s", "genre": "sf", \
                "authors": [{"name": "Asimov"}]}""".formatted(title, title));
        }

        assertThat(send(
                        "POST",
                        "/book-read/_search?from=0&size=20&track_total_hits=true&filter_path=hits.hits."
                                + "fields,aggregations.g.buckets",
                        """
                        {"query": {"bool": {"must": {"match": {"title": {"query": "robot robots", \
                        "fuzziness": "AUTO"}}},
                          "filter": [{"nested": {"path": "authors", \
                        "query": {"term": {"authors.name": {"value": "Asimov"}}}, "ignore_unmapped": true}}],
                          "minimum_should_match": "0"}},
                         "sort": [{"title_sort": {"order": "desc", "missing": "_last"}}, "_score"], \
                        "_source": false, "docvalue_fields": ["_entity_type"],
                         "aggregations": {"g": {"terms": {"field": "genre", "size": 100, "min_doc_count": 1, \
                        "order": [{"_count": "desc"}, {"_key": "asc"}]}}}}"""))
                .isEqualTo("""
                        {"hits":{"hits":[{"fields":{"_entity_type":["Book"]}},{"fields":{"_entity_type":["Book"]}}]},\
                        "aggregations":{"g":{"buckets":[{"key":"sf","doc_count":2}]}}}""");
    }
}
