package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Documents that stand for several in aggregations. The expected answers are those of OpenSearch 3.8.0. */
class DocCountTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/d", """
                {"mappings": {"properties": {"tag": {"type": "keyword"}, "number": {"type": "integer"}, \
                "tags": {"type": "keyword"},
                  "part": {"type": "nested", "properties": {"name": {"type": "keyword"}}}}}}""");
        send("PUT", "/d/_doc/1", """
                {"_doc_count": 5, "tag": "a", "number": 1, "tags": ["x", "y"], "part": [{"name": "p"}, \
                {"name": "q"}]}""");
        send("PUT", "/d/_doc/2", "{\"tag\": \"a\", \"number\": 2}");
        send("PUT", "/d/_doc/3?refresh=true", "{\"_doc_count\": 3.0, \"tag\": \"b\", \"number\": 7}");
    }

    private static String aggregate(String aggregation) throws Exception {
        return send("GET", "/d/_search?size=0&filter_path=aggregations", "{\"aggs\": {\"a\": " + aggregation + "}}");
    }

    @Test
    void bucketsCountIt() throws Exception {
        assertThat(aggregate(
                        "{\"terms\": {\"field\": \"tag\"}, \"aggs\": {\"sum\": {\"sum\": {\"field\": \"number\"}}}}"))
                .contains("{\"key\":\"a\",\"doc_count\":6,\"sum\":{\"value\":3.0}}")
                .contains("{\"key\":\"b\",\"doc_count\":3,\"sum\":{\"value\":7.0}}");
        assertThat(aggregate("{\"terms\": {\"field\": \"tag\", \"min_doc_count\": 4}}"))
                .contains("\"buckets\":[{\"key\":\"a\",\"doc_count\":6}]");
        assertThat(aggregate("{\"terms\": {\"field\": \"tag\", \"size\": 1}}")).contains("\"sum_other_doc_count\":3");
        assertThat(aggregate("{\"terms\": {\"field\": \"tags\"}}"))
                .contains("[{\"key\":\"x\",\"doc_count\":5},{\"key\":\"y\",\"doc_count\":5}]");
        assertThat(aggregate("{\"histogram\": {\"field\": \"number\", \"interval\": 5}}"))
                .contains("[{\"key\":0.0,\"doc_count\":6},{\"key\":5.0,\"doc_count\":3}]");
        assertThat(aggregate("{\"range\": {\"field\": \"number\", \"ranges\": [{\"to\": 5}]}}"))
                .contains("\"doc_count\":6");
        assertThat(aggregate("{\"filter\": {\"match_all\": {}}}")).contains("\"doc_count\":9");
        assertThat(aggregate("{\"value_count\": {\"field\": \"tag\"}}")).contains("\"value\":3");
    }

    @Test
    void nestedDocumentsDoNotHaveIt() throws Exception {
        assertThat(aggregate("{\"nested\": {\"path\": \"part\"}, \"aggs\": {\"back\": {\"reverse_nested\": {}}}}"))
                .isEqualTo("{\"aggregations\":{\"a\":{\"doc_count\":2,\"back\":{\"doc_count\":5}}}}");
    }

    @Test
    void invalidCountsAreRejected() {
        for (String count : new String[] {"0", "-1", "\"3\"", "2.5", "null", "true", "{}"}) {
            assertThatThrownBy(() -> send("PUT", "/d/_doc/4", "{\"_doc_count\": " + count + "}"))
                    .hasMessageContaining("failed to parse field [_doc_count] of type [_doc_count]");
        }
    }
}
