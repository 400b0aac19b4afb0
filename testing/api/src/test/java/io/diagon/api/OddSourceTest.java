package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An odd document is refused, or comes back as it was written. It harms no other one. */
class OddSourceTest extends SharedClusterTest {
    @AfterEach
    void empty() {
        ClusterContents.delete(rest);
    }

    private static void create(String mapping) {
        rest.put("/odd", "{\"settings\": {\"number_of_shards\": 1, \"knn\": true}, \"mappings\": " + mapping + "}");
    }

    /** Only frequent shapes of sources take their values from columns. */
    private static void assertUnchanged(String pattern) {
        List<String> sources =
                IntStream.range(0, 50).mapToObj(pattern::formatted).toList();
        rest.bulk(
                "/odd/_bulk?refresh=true",
                sources.stream().map("{\"index\": {}}\n%s\n"::formatted).collect(Collectors.joining()));
        assertThat(rest.get("/odd/_search?size=50&sort=_seq_no").findValues("_source"))
                .map(Object::toString)
                .isEqualTo(sources);
    }

    @Test
    void aNestedVectorThatItsParentIncludes() {
        create("""
                {"properties": {"a": {"type": "nested", "properties": {"b": {"type": "nested",
                 "include_in_parent": true, "properties": {"v": {"type": "knn_vector", "dimension": 2}}}}}}}""");
        assertUnchanged("{\"a\":{\"b\":[{},{\"v\":[%d.5,2.5]}]}}");
    }

    @Test
    void anArrayWithTheNameAndTheFloatsOfAVector() {
        create("{\"dynamic\": false, \"properties\": {\"v\": {\"type\": \"knn_vector\", \"dimension\": 2}}}");
        assertUnchanged("{\"raw\":{\"v\":[%1$d.5,2.500000000001]},\"v\":[%1$d.5,2.5]}");
    }

    @Test
    void theNumbersThatAnUpdateLeavesAlone() {
        create("{\"dynamic\": false}");
        rest.put("/odd/_doc/1", "{\"a\":-0.0,\"b\":0.10000000000000000000010}");
        rest.post("/odd/_update/1", "{\"doc\": {\"c\": 1}}");
        assertThat(rest.text("GET", "/odd/_source/1", ""))
                .isEqualTo("{\"a\":-0.0,\"b\":0.10000000000000000000010,\"c\":1}");
    }

    @Test
    void aDocumentAsUpsertBesideAnUpsert() {
        rest.post("/odd/_update/1", "{\"doc\": {\"a\":1}, \"upsert\": {}, \"doc_as_upsert\": true}");
        assertThat(rest.text("GET", "/odd/_source/1", "")).isEqualTo("{\"a\":1}");
    }

    @Test
    void aZeroByteInAComment() {
        create("{}");
        assertBadRequest("PUT", "/odd/_doc/1", "{\"a\":1}//\0", "mapper_parsing_exception"); // it has no end
        rest.put("/odd/_doc/1?refresh=true", "{\"a\":1}//\0\n");
        assertThat(rest.text("GET", "/odd/_source/1", "")).startsWith("{\"a\":1}");
    }

    /** A client ends a comment at a carriage return, and would take the rest for members of the response. */
    @Test
    void aSourceThatAClientReadsDifferently() {
        create("{\"dynamic\": false}");
        for (String source : List.of("{//\r}},{\"_id\":\"forged\"\n}", "{\"a\": 01e999}", "{\"a\": -1.e999}")) {
            assertBadRequest("PUT", "/odd/_doc/1", source, "mapper_parsing_exception");
        }
        rest.put("/odd/_doc/1", "{// a\r\n\"a\": -0.1e999}");
    }

    @Test
    void aDottedNameThatSkipsANestedObject() {
        create("{\"properties\": {\"a\": {\"type\": \"nested\", \"properties\": {\"b\": {\"type\": \"nested\"}}}}}");
        for (String source : List.of("{\"a.b\": {\"x\": 1}}", "{\"a.x\": null}", "{\"a\": {\"b.x\": 1}}")) {
            assertBadRequest("POST", "/odd/_doc", source, "is mapped as a nested object");
        }
        assertUnchanged("{\"a\":{\"c.x\":%d}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.b.c           | "keyword", "fields": {"b": {"type": "keyword", "fields": {"c": {"type": "keyword"}}}}
            a._index_prefix | "search_as_you_type"
            a.b.j#p         | "keyword", "fields": {"b": {"type": "keyword", \
            "fields": {"j": {"type": "join", "relations": {"p": "c"}}}}}
            """)
    void aNewFieldThatTakesThePathOfAnother(String path, String type) {
        String mapping = "{\"disable_objects\": true, \"properties\": {\"%s\": {\"type\": %s}}}";
        create(mapping.formatted(path, "\"date_nanos\""));
        assertBadRequest("PUT", "/odd/_mapping", mapping.formatted("a", type), "more than once");
    }

    /** The second dynamic template replaces the first in every index, but the cluster state keeps both. */
    @Test
    void aTemplateHidesNoDeepMapping() {
        String deep =
                "{\"type\": \"keyword\", \"fields\": {\"a\": ".repeat(96) + "{\"type\": \"keyword\"}" + "}}".repeat(96);
        assertBadRequest("PUT", "/_index_template/deep", """
            {"index_patterns": ["deep"], "template": {"mappings": {"dynamic_templates": [
              {"t": {"mapping": %s}}, {"t": {"mapping": {"type": "keyword"}}}]}}}""".formatted(deep), "levels");
    }

    @Test
    void noFieldTakesTheNameOfAScriptsResults() {
        assertBadRequest("PUT", "/reserved", """
            {"mappings": {"disable_objects": true, "properties": {"..script0": {"type": "keyword"}}}}""", "Invalid");
    }

    @Test
    void noParentOfAJoinTakesTheNameOfFilteredFielddata() {
        assertBadRequest("PUT", "/colliding", """
            {"mappings": {"properties": {
              "j#a": {"type": "text", "fielddata": true, "fielddata_frequency_filter": {"min": 0, "max": 5}},
              "j": {"type": "join", "relations": {
                "a.{\\"min\\":0.0,\\"max\\":5.0,\\"min_segment_size\\":0}.": "c"}}}}}""", "Invalid relation");
    }

    @Test
    void percolatedDocumentsGiveANameNoSecondType() {
        rest.put("/two-types", """
            {"mappings": {"disable_objects": true, "properties": {"q": {"type": "percolator"}},
              "dynamic_templates": [{"t": {"match": "z", "mapping": {"type": "keyword"}}}]}}""");

        assertBadRequest("POST", "/two-types/_search", """
            {"query": {"percolate": {"field": "q",
              "documents": [{"a.keyword": 1125899906842624}, {"a": "x"}]}}}""", "a.keyword");
    }

    @Test
    void aBucketOfVariableWidthHasEachHitOnce() {
        rest.put("/widths/_doc/1?refresh", "{\"n\": [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]}");

        assertThat(rest.search("widths", """
            {"rescore": {"query": {"rescore_query": {"range": {"n": {"gt": 3}}}}},
             "aggs": {"w": {"variable_width_histogram": {"field": "n", "buckets": 3, "shard_size": 4},
               "aggs": {"h": {"top_hits": {}}}}}}""").at("/aggregations/w/buckets"))
                .anySatisfy(bucket -> assertThat(bucket.at("/h/hits/hits")).hasSize(1));
    }

    /** The clock went back a minute after midnight. So the first and the last time share a day, and the second not. */
    @Test
    void aDocumentThatReturnsToABucketIsRescoredOnce() {
        create("{\"properties\": {\"d\": {\"type\": \"date\"}}}");
        rest.put("/odd/_doc/1?refresh", "{\"d\": [1162087200000, 1162089030000, 1162090800000], \"t\": \"quick fox\"}");

        assertThat(rest.search("odd", """
            {"rescore": {"query": {"rescore_query": {"match_phrase": {"t": "quick fox"}}}},
             "aggs": {"d": {
               "date_histogram": {"field": "d", "calendar_interval": "day", "time_zone": "America/St_Johns"},
               "aggs": {"h": {"top_hits": {}}}}}}""").at("/aggregations").findValues("_score"))
                .hasSize(2)
                .allMatch(score -> score.asDouble() > 1);
    }

    @Test
    void bucketsOfVariableWidthJoinOverAnInfiniteDistance() {
        rest.put("/far", """
            {"settings": {"number_of_shards": 1}, "mappings": {"properties": {"n": {"type": "double"}}}}""");
        rest.put("/far/_doc/1", "{\"n\": -1.7e308}");
        rest.put("/far/_doc/2?refresh", "{\"n\": 1.7e308}");

        String search = """
            {"aggs": {"w": {"variable_width_histogram": {"field": "n", "buckets": 1}}}}""";
        assertThat(rest.search("far", search).at("/aggregations/w/buckets")).hasSize(1);
    }

    @Test
    void aSortByAnUnmappedNameReadsNoColumnOfAnotherType() {
        rest.put("/counted/_doc/1?refresh", "{\"_doc_count\": 1000000}");

        assertThat(rest.search("counted", "{\"sort\": {\"_doc_count\": {\"unmapped_type\": \"keyword\"}}}")
                        .at("/hits/hits"))
                .hasSize(1);
    }

    @Test
    void aCopiedObjectIsNotCopiedAgain() {
        create("""
            {"disable_objects": true, "dynamic": false,
             "properties": {"t.x": {"type": "geo_point", "ignore_malformed": true, "copy_to": ["t", "t"]}}}""");

        rest.put("/odd/_doc/1", "{\"t.x\": " + "{\"x\": ".repeat(60) + "1" + "}".repeat(61));
    }

    @Test
    void aPercolatedObjectStaysInItsNestedParent() {
        create("""
            {"dynamic_templates": [{"x": {"path_match": "o",
               "mapping": {"type": "nested", "disable_objects": true, "properties": {"t.n": {"type": "nested"}}}}}],
             "properties": {"q": {"type": "percolator"},
               "g": {"type": "geo_point", "ignore_malformed": true, "copy_to": "o.t"}}}""");

        assertBadRequest("POST", "/odd/_search", """
            {"query": {"percolate": {"field": "q", "documents": [{"o": {}}, {"g": {"n": {}}}]}}}""", "t.n");
    }

    @Test
    void yamlMayHaveAnEmojiAtTheEndOfABuffer() {
        String text = "x😀".repeat(5000);
        rest.send("PUT", "/emoji/_doc/1", "a: " + text, "Content-Type", "application/yaml");

        assertThat(rest.get("/emoji/_source/1").get("a").asString()).isEqualTo(text);
    }

    @Test
    void aDocumentWithTwoCountsHasTheLowerOne() {
        rest.bulk(
                "/twice/_bulk?refresh=true",
                "{\"index\": {}}\n{}\n".repeat(2000)
                        + "{\"index\": {}}\n{\"_doc_count\": 5, \"_doc_count.\": 1099511627776}\n");

        assertThat(rest.search("twice", "{\"aggs\": {\"g\": {\"global\": {}}}}")
                        .at("/aggregations/g/doc_count")
                        .asLong())
                .isEqualTo(2005);
    }

    @Test
    void noTextBecomesAStoredQuery() {
        create("""
            {"properties": {"q": {"type": "percolator"}, "k": {"type": "keyword", "copy_to": "q"}}}""");

        assertBadRequest("PUT", "/odd/_doc/1", "{\"k\": \"a\"}", "percolator");
    }
}
