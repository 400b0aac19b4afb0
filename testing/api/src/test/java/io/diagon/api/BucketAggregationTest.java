package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Bucket aggregations whose keys are combinations or depend on the data. The expected answers are those of OpenSearch
 * 3.8.0.
 */
class BucketAggregationTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/b", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, "mappings": {"properties": {
                  "tag": {"type": "keyword"}, "n": {"type": "long"}, "price": {"type": "double"}, \
                "flag": {"type": "boolean"},
                  "at": {"type": "date"}, "ip": {"type": "ip"}, "place": {"type": "geo_point"}, \
                "text": {"type": "text"},
                  "item": {"type": "nested", "properties": {"size": {"type": "long"}}}}}}""");
        List<String> documents = List.of(
                "{\"tag\": [\"a\", \"b\"], \"n\": 1, \"price\": 1.5, \"flag\": true, "
                        + "\"at\": \"2024-01-31T23:30:00Z\", \"ip\": \"10.0.0.1\", \"place\": \"1,2\"}",
                "{\"tag\": \"b\", \"n\": 2, \"price\": 2.5, \"flag\": false, \"at\": \"2024-02-01\", "
                        + "\"ip\": \"::1\", \"place\": \"50,2\", \"item\": [{\"size\": 1}, {\"size\": 2}]}",
                "{\"tag\": \"c\", \"n\": 2, \"price\": 8, \"at\": \"2024-07-04\", \"text\": \"red fox\"}",
                "{\"tag\": \"b\", \"n\": 18, \"flag\": true, \"ip\": \"10.0.1.7\", \"item\": {\"size\": 2}}",
                "{\"price\": -4}");
        index("b", documents);
    }

    private static String search(String aggregation, String query) throws Exception {
        return send(
                "GET",
                "/b/_search?size=0&filter_path=aggregations,error",
                "{\"query\": " + query + ", \"aggs\": {\"x\": " + aggregation + "}}");
    }

    private static void assertAnswer(String aggregation, String expected) throws Exception {
        assertThat(search(aggregation, "{\"match_all\": {}}")).isEqualTo("{\"aggregations\":{\"x\":" + expected + "}}");
    }

    @Test
    void hardBoundsAreThoseOfTheKeys() throws Exception {
        send("PUT", "/bounded", """
                {"mappings": {"properties": {"n": {"type": "integer"}, "r": {"type": "integer_range"}}}}""");
        index(
                "bounded",
                List.of(
                        "{\"n\": 1, \"r\": {\"gte\": 25, \"lte\": 26}}",
                        "{\"n\": 29, \"r\": {\"gte\": 41, \"lte\": 42}}"));
        String search = """
                {"size": 0, "aggs": {"a": {"histogram": {"field": "%s", "interval": 10, "hard_bounds": {"min": 0, \
                "max": 20}}}}}""";
        assertThat(send("POST", "/bounded/_search", search.formatted("n")))
                .contains("{\"key\":0.0,\"doc_count\":1}", "{\"key\":20.0,\"doc_count\":1}");
        assertThat(send("POST", "/bounded/_search", search.formatted("r")))
                .contains("\"buckets\":[{\"key\":20.0,\"doc_count\":1}]");
    }

    @Test
    void compositePagesThroughTheCombinationsOfItsSources() throws Exception {
        assertAnswer("""
                {"composite": {"size": 3, "sources": [{"t": {"terms": {"field": "tag"}}}, \
                {"n": {"terms": {"field": "n", \
                "order": "desc"}}}]}}""", """
                {"after_key":{"t":"b","n":2},"buckets":[{"key":{"t":"a","n":1},"doc_count":1},{"key":{"t":"b","n":18},\
                "doc_count":1},{"key":{"t":"b","n":2},"doc_count":1}]}""");
        assertAnswer("""
                {"composite": {"size": 3, "after": {"t": "b", "n": 2}, "sources": [{"t": {"terms": {"field": "tag"}}}, \
                {"n": {"terms": {"field": "n", "order": "desc"}}}]}, "aggs": {"m": {"max": {"field": "price"}}}}""", """
                {"after_key":{"t":"c","n":2},"buckets":[{"key":{"t":"b","n":1},"doc_count":1,"m":{"value":1.5}},\
                {"key":{"t":"c",\
                "n":2},"doc_count":1,"m":{"value":8.0}}]}""");
        assertAnswer("""
                {"composite": {"after": {"t": "bb"}, "sources": [{"t": {"terms": {"field": "tag"}}}]}}""", """
                {"after_key":{"t":"c"},"buckets":[{"key":{"t":"c"},"doc_count":1}]}""");
    }

    /** A small page skips documents as soon as it has seen many keys. A page with room for all keys never does. */
    @Test
    void compositeSkipsNoDocumentOfItsPage() throws Exception {
        StringBuilder bulk = new StringBuilder();
        for (int id = 0; id < 5_000; id++) {
            String values = id % 997 == 0 ? "" : id * 37 % 1_500 + (id % 5 == 0 ? ", " + id % 1_499 : "");
            bulk.append("{\"index\": {}}\n{\"a\": [%s], \"b\": %d}\n".formatted(values, id % 7));
        }
        send("POST", "/keys/_bulk?refresh=true", bulk.toString());
        for (String options : List.of(
                "\"order\": \"asc\"",
                "\"order\": \"desc\"",
                "\"missing_bucket\": true",
                "\"missing_bucket\": true, \"missing_order\": \"last\"")) {
            String search = """
                {"aggs": {"c": {"composite": {"size": %d, "sources": [{"a": {"terms": {"field": "a", %s}}}, \
                {"b": {"terms": {"field": "b"}}}]}}}}""";
            String path = "/keys/_search?filter_path=aggregations.c.buckets";
            String page = send("POST", path, search.formatted(30, options));
            assertThat(send("POST", path, search.formatted(10_000, options)))
                    .startsWith(page.substring(0, page.lastIndexOf(']')));
        }
    }

    @Test
    void compositeRoundsNumbersDatesAndPoints() throws Exception {
        assertAnswer("""
                {"composite": {"sources": [{"p": {"histogram": {"field": "price", "interval": 5}}}, \
                {"f": {"terms": {"field": "flag", "missing_bucket": true, "missing_order": "last"}}}]}}""", """
                {"after_key":{"p":5.0,"f":null},"buckets":[{"key":{"p":-5.0,"f":null},"doc_count":1},{"key":{"p":0.0,\
                "f":false},\
                "doc_count":1},{"key":{"p":0.0,"f":true},"doc_count":1},{"key":{"p":5.0,"f":null},"doc_count":1}]}""");
        assertAnswer("""
                {"composite": {"sources": [{"d": {"date_histogram": {"field": "at", "calendar_interval": "month", \
                "time_zone": "Europe/Berlin", "format": "yyyy-MM-dd"}}}]}}""", """
                {"after_key":{"d":"2024-07-01"},"buckets":[{"key":{"d":"2024-02-01"},"doc_count":2},\
                {"key":{"d":"2024-07-01"},\
                "doc_count":1}]}""");
        assertAnswer("""
                {"composite": {"after": {"d": "2024-02-01"}, "sources": [{"d": {"date_histogram": {"field": "at", \
                "calendar_interval": "month", "time_zone": "Europe/Berlin", "format": "yyyy-MM-dd"}}}]}}""", """
                {"after_key":{"d":"2024-07-01"},"buckets":[{"key":{"d":"2024-07-01"},"doc_count":1}]}""");
        assertAnswer("""
                {"composite": {"sources": [{"d": {"date_histogram": {"field": "at", "fixed_interval": "10d", \
                "offset": "+6h", \
                "missing_bucket": true}}}]}}""", """
                {"after_key":{"d":1719381600000},"buckets":[{"key":{"d":null},"doc_count":2},\
                {"key":{"d":1706421600000},\
                "doc_count":2},{"key":{"d":1719381600000},"doc_count":1}]}""");
        assertAnswer("""
                {"composite": {"after": {"g": "3/4/2"}, "sources": [{"g": {"geotile_grid": {"field": "place", \
                "precision": 3}}}]}}""", """
                {"after_key":{"g":"3/4/3"},"buckets":[{"key":{"g":"3/4/3"},"doc_count":1}]}""");
    }

    @Test
    void multiTermsCountsCombinationsOfValues() throws Exception {
        assertAnswer("""
                {"multi_terms": {"terms": [{"field": "tag"}, {"field": "n"}], "size": 2}}""", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":3,"buckets":[{"key":["a",1],\
                "key_as_string":"a|1",\
                "doc_count":1},{"key":["b",1],"key_as_string":"b|1","doc_count":1}]}""");
        assertAnswer("""
                {"multi_terms": {"terms": [{"field": "flag"}, {"field": "at", "missing": "2020-01-01"}, \
                {"field": "ip"}], \
                "order": {"m": "desc"}}, "aggs": {"m": {"sum": {"field": "n"}}}}""", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":0,"buckets":[{"key":[true,\
                "2020-01-01T00:00:00.000Z",\
                "10.0.1.7"],"key_as_string":"true|2020-01-01T00:00:00.000Z|10.0.1.7","doc_count":1,"m":{"value":18.0}},\
                {"key":[false,"2024-02-01T00:00:00.000Z","::1"],"key_as_string":"false|2024-02-01T00:00:00.000Z|::1",\
                "doc_count":1,"m":{"value":2.0}},{"key":[true,"2024-01-31T23:30:00.000Z","10.0.0.1"],\
                "key_as_string":"true|2024-01-31T23:30:00.000Z|10.0.0.1","doc_count":1,"m":{"value":1.0}}]}""");
    }

    @Test
    void rareTermsAreRareOnAllShardsTogether() throws Exception {
        assertAnswer("""
                {"rare_terms": {"field": "tag"}}""", """
                {"buckets":[{"key":"a","doc_count":1},{"key":"c","doc_count":1}]}""");
        assertAnswer("""
                {"rare_terms": {"field": "n", "max_doc_count": 2}}""", """
                {"buckets":[{"key":1,"doc_count":1},{"key":18,"doc_count":1},{"key":2,"doc_count":2}]}""");
    }

    @Test
    void adjacencyMatrixCountsIntersections() throws Exception {
        assertAnswer("""
                {"adjacency_matrix": {"filters": {"b": {"term": {"tag": "b"}}, "a": {"term": {"tag": "a"}}, \
                "c": {"term": {"n": 2}}}}}""", """
                {"buckets":[{"key":"a","doc_count":1},{"key":"a&b","doc_count":1},{"key":"b","doc_count":3},\
                {"key":"b&c",\
                "doc_count":1},{"key":"c","doc_count":2}]}""");
    }

    @Test
    void ipRangesTakeAddressesAndNetworks() throws Exception {
        assertAnswer("""
                {"ip_range": {"field": "ip", "ranges": [{"mask": "10.0.0.0/24"}, {"to": "10.0.1.0"}, \
                {"from": "10.0.1.0", \
                "to": "10.0.2.0", "key": "x"}]}}""", """
                {"buckets":[{"key":"*-10.0.1.0","to":"10.0.1.0","doc_count":2},{"key":"10.0.0.0/24","from":"10.0.0.0",\
                "to":"10.0.1.0","doc_count":1},{"key":"x","from":"10.0.1.0","to":"10.0.2.0","doc_count":1}]}""");
    }

    @Test
    void automaticHistogramsChooseTheirIntervals() throws Exception {
        assertAnswer("""
                {"auto_date_histogram": {"field": "at", "buckets": 3}, "aggs": {"m": {"max": {"field": "n"}}}}""", """
                {"buckets":[{"key_as_string":"2024-01-01T00:00:00.000Z","key":1704067200000,"doc_count":2,\
                "m":{"value":2.0}},\
                {"key_as_string":"2024-04-01T00:00:00.000Z","key":1711929600000,"doc_count":0,"m":{"value":null}},\
                {"key_as_string":"2024-07-01T00:00:00.000Z","key":1719792000000,"doc_count":1,"m":{"value":2.0}}],\
                "interval":"3M"}""");
        assertAnswer("""
                {"variable_width_histogram": {"field": "price", "buckets": 2}}""", """
                {"buckets":[{"min":-4.0,"key":0.0,"max":2.5,"doc_count":3},{"min":8.0,"key":8.0,"max":8.0,\
                "doc_count":1}]}""");
    }

    @Test
    void termsSortByASingleBucketAndTakePartitions() throws Exception {
        assertAnswer("""
                {"terms": {"field": "tag", "order": {"f>m": "asc"}}, \
                "aggs": {"f": {"filter": {"term": {"flag": true}}, \
                "aggs": {"m": {"max": {"field": "n"}}}}}}""", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":0,"buckets":[{"key":"c","doc_count":1,\
                "f":{"doc_count":0,\
                "m":{"value":null}}},{"key":"a","doc_count":1,"f":{"doc_count":1,"m":{"value":1.0}}},{"key":"b",\
                "doc_count":3,\
                "f":{"doc_count":2,"m":{"value":18.0}}}]}""");
        assertAnswer("""
                {"terms": {"field": "n", "include": {"partition": 0, "num_partitions": 2}}}""", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":0,"buckets":[]}""");
        assertAnswer("""
                {"terms": {"field": "new", "value_type": "date", "missing": "2016-05-11"}}""", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":0,"buckets":[{"key":1462924800000,\
                "key_as_string":"2016-05-11T00:00:00.000Z","doc_count":5}]}""");
    }

    @Test
    void globalIgnoresTheQuery() throws Exception {
        assertThat(search("""
                {"global": {}, "aggs": {"m": {"avg": {"field": "n"}}}}""", "{\"term\": {\"n\": 1}}")).contains("""
                {"doc_count":5,"m":{"value":5.75}}""");
    }

    @Test
    void histogramsCountRangesInEveryBucketThatTheyTouch() throws Exception {
        send("PUT", "/ranges", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "number": {"type": "long_range"}, "time": {"type": "date_range", "format": "yyyy-MM-dd"}, \
                "n": {"type": "long"}}}}""");
        index(
                "ranges",
                List.of(
                        "{\"number\": {\"gte\": 1, \"lte\": 12}, "
                                + "\"time\": {\"gte\": \"2020-01-05\", \"lt\": \"2020-03-01\"}, \"n\": 1}",
                        "{\"number\": [{\"gte\": -7, \"lte\": 3}, {\"gte\": 2, \"lte\": 4}], "
                                + "\"time\": {\"gte\": \"2020-02-09\", \"lt\": \"2020-03-02\"}, \"n\": 3}",
                        "{\"n\": 4}"));
        assertRanges(
                "{\"histogram\": {\"field\": \"number\", \"interval\": 5}, "
                        + "\"aggs\": {\"s\": {\"sum\": {\"field\": \"n\"}}}}",
                """
                {"buckets":[{"key":-10.0,"doc_count":1,"s":{"value":3.0}},{"key":-5.0,"doc_count":1,"s":{"value":3.0}},\
                {"key":0.0,"doc_count":2,"s":{"value":4.0}},{"key":5.0,"doc_count":1,"s":{"value":1.0}},\
                {"key":10.0,"doc_count":1,"s":{"value":1.0}}]}""");
        assertRanges(
                "{\"histogram\": {\"field\": \"number\", \"interval\": 5, \"offset\": 2, "
                        + "\"hard_bounds\": {\"min\": 0, \"max\": 9}}}",
                "{\"buckets\":[{\"key\":-3.0,\"doc_count\":2},{\"key\":2.0,\"doc_count\":2},{\"key\":7.0,"
                        + "\"doc_count\":1}]}");
        assertRanges("{\"date_histogram\": {\"field\": \"time\", \"calendar_interval\": \"month\"}}", """
                {"buckets":[{"key_as_string":"2020-01-01","key":1577836800000,"doc_count":1},\
                {"key_as_string":"2020-02-01",\
                "key":1580515200000,"doc_count":2},{"key_as_string":"2020-03-01","key":1583020800000,\
                "doc_count":1}]}""");
        assertRanges("{\"value_count\": {\"field\": \"number\"}}", "{\"value\":2}");
        assertRanges("{\"terms\": {\"field\": \"_index\"}}", """
                {"doc_count_error_upper_bound":0,"sum_other_doc_count":0,"buckets":[{"key":"ranges",\
                "doc_count":3}]}""");
        assertThatThrownBy(() -> send("GET", "/ranges/_search", """
                        {"aggs": {"x": {"date_histogram": {"field": "number", "calendar_interval": "month"}}}}"""))
                .hasMessageContaining("Expected date range type but found range type [long_range]");
    }

    private static void assertRanges(String aggregation, String expected) throws Exception {
        assertThat(send(
                        "GET",
                        "/ranges/_search?size=0&filter_path=aggregations",
                        "{\"aggs\": {\"x\": " + aggregation + "}}"))
                .isEqualTo("{\"aggregations\":{\"x\":" + expected + "}}");
    }

    @Test
    void significantTextIgnoresRepeatedText() throws Exception {
        send("PUT", "/texts", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "text": {"type": "match_only_text"}, "class": {"type": "keyword"}}}}""");
        index(
                "texts",
                List.of(
                        "{\"text\": \"good n1 g1 g2 g3 g4 g5 g6\", \"class\": \"good\"}",
                        "{\"text\": \"good n2 g1 g2 g3 g4 g5 g6\", \"class\": \"good\"}",
                        "{\"text\": \"good n3 g1 g2 g3 g4 g5 g6\", \"class\": \"good\"}",
                        "{\"text\": \"bad n4 b1 b2 b3 b4 b5 b6\", \"class\": \"bad\"}"));
        String request = """
                {"query": {"term": {"class": "good"}}, \
                "aggs": {"x": {"significant_text": {"field": "text", "filter_duplicate_text": %s}}}}""";
        String path = "/texts/_search?size=0&filter_path=aggregations.x.buckets.key";
        assertThat(send("GET", path, request.formatted(true)))
                .isEqualTo("{\"aggregations\":{\"x\":{\"buckets\":[{\"key\":\"good\"}]}}}");
        assertThat(send("GET", path, request.formatted(false))).contains("\"g3\"");
    }

    @Test
    void malformedAggregationsAreRejected() {
        assertRejected("{'composite': {'size': 1}}", "Required [sources]");
        assertRejected(
                "{'composite': {'sources': [{'s': {'terms': {'field': 'tag'}}}], 'after': {'s': 1}}}",
                "expected string, got Integer");
        assertRejected(
                "{'terms': {'field': 'n'}, 'aggs': {'c': {'composite': {'sources': [{'s': {'terms': "
                        + "{'field': 'n'}}}]}}}}",
                "cannot be used with a parent aggregation of type: [TermsAggregatorFactory]");
        assertRejected("{'multi_terms': {'terms': [{'field': 'n'}]}}", "must has at least 2 terms");
        assertRejected("{'rare_terms': {'field': 'price'}}", "does not support floating point fields");
        assertRejected(
                "{'ip_range': {'field': 'n', 'ranges': [{'from': '::1'}]}}",
                "is not supported for aggregation [ip_range]");
        assertRejected(
                "{'filter': {'match_all': {}}, 'aggs': {'g': {'global': {}}}}", "cannot have a global sub-aggregation");
    }

    private static void assertRejected(String aggregation, String reason) {
        assertThatThrownBy(() -> search(aggregation.replace('\'', '"'), "{\"match_all\": {}}"))
                .hasMessageContaining(reason);
    }
}
