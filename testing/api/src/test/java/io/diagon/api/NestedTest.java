package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Nested fields, queries and aggregations. The expected answers are those of OpenSearch 3.8.0. */
class NestedTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/n", """
                {"settings": {"index.mapping.nested_objects.limit": 3}, "mappings": {"properties": {
                  "k": {"type": "keyword"}, "o": {"properties": {"z": {"type": "keyword"}}},
                  "c": {"type": "nested", "properties": {
                    "a": {"type": "keyword"}, "s": {"type": "long"}, "t": {"type": "text"},
                    "r": {"type": "nested", "include_in_parent": true, \
                "properties": {"w": {"type": "keyword"}}}}}}}}""");
        send("PUT", "/n/_doc/1", """
                {"k": "x", "c": [{"a": "p", "s": 1, "t": "red fox", "r": {"w": "u"}}, \
                {"a": "q", "s": 3, "t": "fox fox"}]}""");
        send("PUT", "/n/_doc/2?refresh=true", """
                {"k": "y", "c": {"a": "q", "s": 5, "t": "blue", "new": "dynamic"}}""");
    }

    private static void assertRejected(String method, String path, String body, String reason) {
        assertThatThrownBy(() -> send(method, path, body)).hasMessageContaining(reason);
    }

    private static String find(String query) throws Exception {
        return send("GET", "/n/_search?filter_path=hits.hits._id,hits.hits._score", "{\"query\": " + query + "}");
    }

    private static String aggregate(String aggregations) throws Exception {
        return send(
                "GET",
                "/n/_search?size=0&filter_path=aggregations&typed_keys=true",
                "{\"aggs\": " + aggregations + "}");
    }

    @Test
    void statisticsCountTheNestedDocumentsOfLiveOnes() {
        rest.put("/counted", """
            {"settings": {"number_of_shards": 1}, "mappings": {"properties": {
              "a": {"type": "nested", "properties": {"b": {"type": "nested"}}}, "a-b": {"type": "nested"}}}}""");
        for (int id = 0; id < 20; id++) {
            rest.put("/counted/_doc/" + id, "{\"a\": [{\"b\": [{}, {}]}, {}], \"a-b\": {}}");
        }
        for (int deleted = 1; deleted <= 2; deleted++) {
            rest.ok("DELETE", "/counted/_doc/" + deleted + "?refresh", "");
            assertThat(rest.get("/counted/_stats/docs")
                            .at("/_all/primaries/docs/count")
                            .asInt())
                    .isEqualTo(6 * (20 - deleted));
        }
    }

    @Test
    void mappingIsReturnedAndProtected() throws Exception {
        assertThat(send("GET", "/n/_mapping", ""))
                .contains("\"r\":{\"type\":\"nested\",\"include_in_parent\":true,"
                        + "\"properties\":{\"w\":{\"type\":\"keyword\"}}}")
                .contains("\"new\":{\"type\":\"text\"");
        assertThat(send("GET", "/n/_field_caps?fields=c", ""))
                .contains("\"c\":{\"nested\":{\"type\":\"nested\",\"searchable\":false,\"aggregatable\":false}}");
        assertRejected(
                "PUT",
                "/n/_mapping",
                "{\"properties\": {\"c\": {\"properties\": {}}}}",
                "cannot change object mapping from nested to non-nested");
        assertRejected(
                "PUT",
                "/n/_mapping",
                "{\"properties\": {\"o\": {\"type\": \"nested\"}}}",
                "cannot change object mapping from non-nested to nested");
        assertRejected("PUT", "/few", """
                {"settings": {"index.mapping.nested_fields.limit": 0}, \
                "mappings": {"properties": {"c": {"type": \
                "nested"}}}}""", "Limit of nested fields [0] has been exceeded");
    }

    @Test
    void invalidDocumentsAreRejected() {
        assertRejected(
                "PUT",
                "/n/_doc/3",
                "{\"c\": [{}, {}, {}, {}]}",
                "The number of nested documents has exceeded the allowed limit of [3]");
        assertRejected(
                "PUT",
                "/n/_doc/3",
                "{\"c\": \"text\"}",
                "object mapping for [c] tried to parse field [c] as object, but found a concrete value");
    }

    @Test
    void queryMatchesOneNestedDocumentAsAWhole() throws Exception {
        assertThat(find("{\"nested\": {\"path\": \"c\", \"query\": {\"match\": {\"c.t\": \"fox\"}}}}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"1\",\"_score\":0.23779458}]}}");
        assertThat(find("""
                {"nested": {"path": "c", "query": {"bool": {"must": [{"term": {"c.a": "p"}}, \
                {"range": {"c.s": {"gt": 1}}}]}}}}""")).isEqualTo("{}");
        assertThat(find("{\"term\": {\"c.a\": \"p\"}}")).isEqualTo("{}");
        assertThat(find("{\"exists\": {\"field\": \"c\"}}")).isEqualTo("{}");
    }

    @Test
    void scoresOfNestedDocumentsAreCombined() throws Exception {
        assertThat(find("{\"nested\": {\"path\": \"c\", \"query\": {\"match_all\": {}}, "
                        + "\"score_mode\": \"sum\", \"boost\": 3}}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"1\",\"_score\":6.0},{\"_id\":\"2\",\"_score\":3.0}]}}");
        assertThat(find("{\"nested\": {\"path\": \"c\", \"query\": {\"term\": {\"c.a\": \"p\"}}, "
                        + "\"score_mode\": \"none\"}}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"1\",\"_score\":0.0}]}}");
    }

    @Test
    void levelsOfNestedDocumentsAreSearchedTogetherOrApart() throws Exception {
        String found = "{\"hits\":{\"hits\":[{\"_id\":\"1\",\"_score\":1.0}]}}";
        String term = "{\"terms\": {\"c.r.w\": [\"u\"]}}";
        assertThat(find("{\"nested\": {\"path\": \"c.r\", \"query\": " + term + "}}"))
                .isEqualTo(found);
        assertThat(find("{\"nested\": {\"path\": \"c\", \"query\": " + term + "}}"))
                .isEqualTo(found);
        assertThat(find("{\"nested\": {\"path\": \"c\", \"query\": {\"nested\": {\"path\": \"c\", \"query\": " + term
                        + "}}}}"))
                .isEqualTo(found);
        assertRejected(
                "GET",
                "/n/_search",
                "{\"query\": {\"nested\": {\"path\": \"k\", \"query\": " + term + "}}}",
                "[nested] failed to find nested object under path [k]");
    }

    @Test
    void aggregationsGoIntoNestedDocumentsAndBack() throws Exception {
        assertThat(aggregate("""
                {"n": {"nested": {"path": "c"}, "aggs": {
                  "s": {"sum": {"field": "c.s"}}, "x": {"reverse_nested": {}, \
                "aggs": {"k": {"terms": {"field": "k"}}}}}}}"""))
                .contains("\"nested#n\":{\"doc_count\":3,")
                .contains("\"sum#s\":{\"value\":9.0}")
                .contains("\"reverse_nested#x\":{\"doc_count\":2,")
                .contains("{\"key\":\"x\",\"doc_count\":1}");
        assertThat(aggregate("{\"n\": {\"nested\": {\"path\": \"none\"}}}"))
                .isEqualTo("{\"aggregations\":{\"nested#n\":{\"doc_count\":0}}}");
        assertRejected(
                "GET",
                "/n/_search",
                "{\"aggs\": {\"n\": {\"reverse_nested\": {}}}}",
                "Reverse nested aggregation [n] can only be used inside a [nested] aggregation");
    }

    @Test
    void aMissingPathIsAnErrorOfTheRequestAlsoInTheFetchPhase() throws Exception {
        index("flat", List.of("{\"text\": \"a\"}"));
        String query = "{\"nested\": {\"path\": \"absent\", \"query\": {\"match_all\": {}}}}";
        assertThatThrownBy(() -> send("POST", "/flat/_explain/0", "{\"query\": " + query + "}"))
                .hasMessageContaining("\"status\":400");
        assertThatThrownBy(() -> send(
                        "POST",
                        "/flat/_search",
                        "{\"highlight\": {\"fields\": {\"text\": {\"highlight_query\": " + query + "}}}}"))
                .hasMessageContaining("\"status\":400");
    }
}
