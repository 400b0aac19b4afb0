package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs stored queries on documents. The expected answers are those of OpenSearch 3.8.0. */
class PercolatorTest extends SharedClusterTest {
    private static final String MAPPING = """
            {"properties": {
              "query": {"type": "percolator"}, "o": {"properties": {"q": {"type": "percolator"}}},
              "title": {"type": "text"}, "tag": {"type": "keyword"}, "price": {"type": "integer"}, \
            "date": {"type": "date"},
              "n": {"type": "nested", "properties": {"a": {"type": "keyword"}, "b": {"type": "integer"}}}}}""";

    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/p", "{\"settings\": {\"number_of_shards\": 2}, \"mappings\": " + MAPPING + "}");
        send("POST", "/p/_bulk", """
                {"index": {"_id": "1"}}
                {"query": {"match": {"title": "quick brown fox"}}, "tag": "x"}
                {"index": {"_id": "2"}}
                {"query": {"term": {"tag": "a"}}}
                {"index": {"_id": "3"}}
                {"query": {"range": {"price": {"gte": 10, "lt": 20}}}}
                {"index": {"_id": "4"}}
                {"query": {"bool": {"must": [{"match": {"title": "dog"}}], "filter": [{"term": {"tag": "a"}}]}}, \
                "o": {"q": {"match_all": {}}}}
                {"index": {"_id": "5"}}
                {"query": {"match_all": {}}}
                {"index": {"_id": "6"}}
                {"query": {"nested": {"path": "n", "query": {"bool": {"filter": [{"term": {"n.a": "k"}}, \
                {"term": {"n.b": 1}}]}}}}}
                {"index": {"_id": "7"}}
                {"title": "quick dog", "tag": "a", "price": 15}
                {"index": {"_id": "8"}}
                {"query": {"bool": {"must_not": [{"term": {"tag": "a"}}]}}}
                {"index": {"_id": "9"}}
                {"query": {"range": {"date": {"gte": "now-1d"}}}}
                """);
        send("POST", "/p/_refresh", "");
    }

    @Test
    void aPercolatedDocumentHasANegativeSequenceNumber() throws Exception {
        send("PUT", "/numbers", "{\"mappings\": " + MAPPING + "}");
        send("PUT", "/numbers/_doc/below", "{\"query\": {\"range\": {\"_seq_no\": {\"lt\": 0}}}}");
        send("PUT", "/numbers/_doc/above?refresh=true", "{\"query\": {\"range\": {\"_seq_no\": {\"gte\": 0}}}}");
        String search = "{\"query\": {\"percolate\": {\"field\": \"query\", \"document\": {}}}}";
        assertThat(send("POST", "/numbers/_search", search)).contains("below").doesNotContain("above");
    }

    @Test
    void manyQueriesDoNotRepeatALongNameWithoutALimit() throws Exception {
        String name = "n".repeat(40_000);
        send("PUT", "/long-name", """
                {"mappings": {"properties": {
                  "%s": {"type": "nested", "properties": {"q": {"type": "percolator"}}}}}}""".formatted(name));
        String queries = String.join(",", Collections.nCopies(100, "{\"q\": {\"match_all\": {}}}"));

        assertBadRequest("PUT", "/long-name/_doc/1", "{\"" + name + "\": [" + queries + "]}", "characters together");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "document": {"title": "the quick dog", "tag": "a", "price": 12}   | 1 2 3 4 5
                    "document": {"title": "dog", "price": 20}                         | 5 8
                    "document": {}                                                    | 5 8
                    "document": {"n": [{"a": "k", "b": 2}, {"a": "j", "b": 1}]}       | 5 8
                    "document": {"n": [{"a": "k", "b": 2}, {"a": "k", "b": 1}]}       | 5 6 8
                    "document": {"date": "2020-01-01"}                                | 5 8
                    "document": {"date": "2520-01-01"}                                | 5 8 9
                    "documents": [{"tag": "a"}, {"price": 10}]                        | 2 3 5 8
                    "index": "p", "id": "7"                                           | 1 2 3 4 5
                    """)
    void matchesStoredQueries(String documents, String ids) throws Exception {
        String query = "{\"percolate\": {\"field\": \"query\", " + documents + "}}";
        assertThat(ids(query)).isEqualTo(ids);
        assertThat(ids("{\"constant_score\": {\"filter\": " + query + "}}")).isEqualTo(ids);
        assertThat(send("GET", "/p/_count", "{\"query\": " + query + "}"))
                .startsWith("{\"count\":" + ids.split(" ").length);
    }

    @Test
    void theMemoryOfStoredQueriesDoesNotAddUp() throws Exception {
        send("PUT", "/sums", "{\"mappings\": " + MAPPING + "}");
        String sum = "{\"field\": \"price\"}";
        for (int i = 0; i < 6; i++) {
            sum = "{\"op\": \"+\", \"left\": %1$s, \"right\": %1$s}".formatted(sum);
        }
        StringBuilder queries = new StringBuilder();
        for (int i = 0; i < 1000; i++) {
            queries.append("""
                    {"index": {}}
                    {"query": {"expr": {"op": ">", "left": %s, "right": {"const": %d}}}}
                    """.formatted(sum, i));
        }
        send("POST", "/sums/_bulk?refresh", queries.toString());
        assertThat(send("GET", "/sums/_count", """
                {"query": {"percolate": {"field": "query", \
                "document": {"price": 2}}}}""")).startsWith("{\"count\":128,");
    }

    private static String ids(String query) throws Exception {
        String answer =
                send("GET", "/p/_search?filter_path=hits.hits._id", "{\"sort\": \"_id\", \"query\": " + query + "}");
        return Pattern.compile("\"_id\":\"(\\w+)\"")
                .matcher(answer)
                .results()
                .map(id -> id.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void hitsHaveTheScoreTheSlotsAndTheHighlightsOfTheDocuments() throws Exception {
        String answer =
                send("GET", "/p/_search?filter_path=hits.hits._score,hits.hits.fields,hits.hits.highlight", """
                {"query": {"bool": {"filter": {"term": {"tag": "x"}}, \
                "must": {"percolate": {"field": "query", "boost": 2,
                   "documents": [{"title": "the quick dog"}, {"title": "brown fox"}]}}}},
                 "highlight": {"fields": {"title": {}}}}""");
        assertThat(answer)
                .isEqualTo(
                        "{\"hits\":{\"hits\":[{\"_score\":0.6862843,\"fields\":{\"_percolator_document_slot\":[0,1]},"
                                + "\"highlight\":{\"0_title\":[\"the <em>quick</em> dog\"],"
                                + "\"1_title\":[\"<em>brown</em> <em>fox</em>\"]}}]}}");
    }

    @Test
    void severalPercolateQueriesNameTheirSlots() throws Exception {
        String answer = send("GET", "/p/_search?filter_path=hits.hits.fields,hits.hits.matched_queries", """
                {"query": {"bool": {"filter": {"ids": {"values": ["1", "2"]}}, "must": [{"bool": {"should": [
                   {"percolate": {"field": "query", "name": "first", "_name": "N1", "document": {"title": "quick"}}},
                   {"percolate": {"field": "query", "_name": "N2", "document": {"tag": "a"}}}]}}]}}, "sort": "tag"}""");
        assertThat(answer)
                .isEqualTo("{\"hits\":{\"hits\":["
                        + "{\"fields\":{\"_percolator_document_slot_first\":[0]},\"matched_queries\":[\"N1\"]},"
                        + "{\"fields\":{\"_percolator_document_slot_query\":[0]},\"matched_queries\":[\"N2\"]}]}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"term": {"nope": "a"}}                        \
                    | No field mapping can be found for the field with name [nope]
                    {"bogus": {"tag": "a"}}                        | unknown query [bogus]
                    {"term": {"tag": "a"}, "match_all": {}}        \
                    | malformed query, expected [END_OBJECT] but found [FIELD_NAME]
                    {"term": {"price": "abc"}}                     | For input string
                    {}                                             | query malformed, empty clause found at
                    null                                           | query malformed, must start with start_object
                    "text"                                         | query malformed, must start with start_object
                    [{"match_all": {}}, {"match_all": {}}]         | a document can only contain one percolator query
                    {"percolate": {"field": "query", "document": {}}} \
                    | the [percolate] query is unsupported inside a percolator query
                    """)
    void invalidQueryIsRejected(String query, String reason) {
        assertThatThrownBy(() -> send("PUT", "/p/_doc/10", "{\"query\":" + query + "}"))
                .hasMessageContaining("400")
                .hasMessageContaining("\"type\":\"mapper_parsing_exception\",\"reason\":\"failed to parse\"")
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"percolate": {"field": "nope", "document": {}}}           | 400 | field [nope] does not exist
                    {"percolate": {"field": "tag", "document": {}}}            | 400 \
                    | to be of type [percolator], but is of type [keyword]
                    {"percolate": {"field": "query"}}                          | 400 \
                    | Required one of fields [document, documents, id]
                    {"percolate": {"field": "query", "document": {"price": "abc"}}} | 400 \
                    | in document with id '_temp_id'
                    {"percolate": {"field": "query", "index": "p", "id": "0"}} | 404 \
                    | indexed document [p/0] couldn't be found
                    {"percolate": {"field": "query", "index": "p", "id": "7", "version": 5}} | 409 \
                    | current version [1] is different
                    {"term": {"query": "a"}}                                   | 400 \
                    | Percolator fields are not searchable directly
                    {"range": {"query": {"gt": "a"}}}                          | 400 \
                    | of type [percolator] does not support range queries
                    """)
    void invalidSearchIsRejected(String query, String status, String reason) {
        assertThatThrownBy(() -> send("GET", "/p/_search", "{\"query\": " + query + "}"))
                .hasMessageContaining(status)
                .hasMessageContaining(reason);
    }

    @Test
    void updateMergesTheQuery() throws Exception {
        String search = "{\"percolate\": {\"field\": \"query\", \"document\": {\"tag\": \"new\"}}}";
        send("PUT", "/p/_doc/u", "{\"query\": {\"term\": {\"tag\": \"old\"}}}");
        send("POST", "/p/_bulk?refresh=true", """
                {"update": {"_id": "u"}}
                {"doc": {"query": {"term": {"tag": "new"}}}}
                {"update": {"_id": "u"}}
                {"doc": {"price": 3}}
                {"update": {"_id": "u2"}}
                {"doc": {"query": {"term": {"tag": "new"}}}, "doc_as_upsert": true}
                """);
        assertThat(ids(search)).isEqualTo("5 8 u u2");
        assertThatThrownBy(() -> send("POST", "/p/_update/u", "{\"doc\": {\"query\": {\"match_all\": {}}}}"))
                .hasMessageContaining("[term] malformed query, expected [END_OBJECT] but found [FIELD_NAME]");
        assertThat(send("POST", "/p/_update/u", "{\"doc\": {\"price\": 3}}")).contains("\"result\":\"noop\"");
        send("POST", "/p/_bulk?refresh=true", "{\"delete\": {\"_id\": \"u\"}}\n{\"delete\": {\"_id\": \"u2\"}}\n");
        assertThat(ids(search)).isEqualTo("5 8");
    }

    @Test
    void queriesSurviveReindexSortAndMerge() throws Exception {
        send(
                "PUT",
                "/q",
                "{\"settings\": {\"index.sort.field\": \"price\", \"refresh_interval\": -1}, \"mappings\": " + MAPPING
                        + "}");
        send("POST", "/_reindex?refresh=true", "{\"source\": {\"index\": \"p\"}, \"dest\": {\"index\": \"q\"}}");
        send("PUT", "/q/_doc/10?refresh=true", "{\"query\": {\"term\": {\"tag\": \"a\"}}, \"price\": 1}");
        send("POST", "/q/_forcemerge?max_num_segments=1", "");
        assertThat(send("GET", "/q/_search?filter_path=hits.hits._id", """
                {"sort": "_id", "query": {"percolate": {"field": "query", "document": {"tag": "a", "price": 5}}}}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"10\"},{\"_id\":\"2\"},{\"_id\":\"5\"}]}}");
    }

    @Test
    void unmappedFieldsCanBeText() throws Exception {
        send("PUT", "/t", """
                {"settings": {"index.percolator.map_unmapped_fields_as_text": true},
                 "mappings": {"properties": {"query": {"type": "percolator"}}}}""");
        send("PUT", "/t/_doc/1?refresh=true", "{\"query\": {\"match\": {\"body\": \"fox\"}}}");
        String search = "{\"query\": {\"percolate\": {\"field\": \"query\", \"document\": {\"body\": \"%s\"}}}}";
        assertThat(send("GET", "/t/_search", search.formatted("A FOX"))).contains("\"value\":1");
        assertThat(send("GET", "/t/_search", search.formatted("a dog"))).contains("\"value\":0");
        assertThat(send("GET", "/t/_mapping", "")).doesNotContain("body");
    }

    @Test
    void mappingHasNoParameters() throws Exception {
        assertThat(send("GET", "/p/_mapping", "")).contains("\"query\":{\"type\":\"percolator\"}");
        assertThat(send("GET", "/p/_field_caps?fields=query", ""))
                .contains("\"percolator\":{\"type\":\"percolator\",\"searchable\":false,\"aggregatable\":false}");
        assertThatThrownBy(() -> send("PUT", "/r", """
                        {"mappings": {"properties": {"a": {"type": "percolator", "index": false}}}}"""))
                .hasMessageContaining("Mapping definition for [a] has unsupported parameters:  [index : false]");
    }

    @Test
    void theFirstQueriesOfADynamicTemplateAreStored() throws Exception {
        send("PUT", "/dynamic", """
                {"mappings": {"dynamic_templates": [{"q": {"match": "q", "mapping": {"type": "percolator"}}}]}}""");
        send("POST", "/dynamic/_bulk?refresh", """
                {"index": {"_id": "deleted"}}
                {"q": {"match_all": {}}}
                {"index": {"_id": "kept"}}
                {"q": {"match_all": {}}}
                {"update": {"_id": "upserted"}}
                {"doc": {"q": {"match_all": {}}}, "doc_as_upsert": true}
                {"delete": {"_id": "deleted"}}
                """);

        assertThat(json("POST", "/dynamic/_search", """
                {"query": {"percolate": {"field": "q", "document": {}}}}""").findValuesAsString("_id"))
                .containsExactlyInAnyOrder("kept", "upserted");
    }
}
