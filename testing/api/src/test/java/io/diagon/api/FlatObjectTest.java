package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches in a flat_object. The expected answers are those of OpenSearch 3.8.0. */
class FlatObjectTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/f", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0},
                 "mappings": {"properties": {"issue": {"properties": {"labels": {"type": "flat_object"}}}}}}""");
        send(
                "PUT",
                "/f/_doc/1",
                "{\"issue\": {\"labels\": {\"env\": \"test\", \"team\": {\"name\": \"core\", \"size\": 5}}}}");
        send("PUT", "/f/_doc/2", "{\"issue\": {\"labels\": {\"env\": [\"prod\", \"Test\"], \"other\": \"core\"}}}");
        send("PUT", "/f/_doc/3", "{\"issue\": {\"labels\": null}}");
        send("POST", "/f/_refresh", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"term": {"issue.labels.env": "test"}}                                            | 1
                    {"term": {"issue.labels.env": {"value": "TEST", "case_insensitive": true}}}       | 1 2
                    {"term": {"issue.labels": "core"}}                                                | 1 2
                    {"term": {"issue.labels.team.name": "core"}}                                      | 1
                    {"term": {"issue.labels.team.size": 5}}                                           | 1
                    {"terms": {"issue.labels.env": ["test", "prod"]}}                                 | 1 2
                    {"match": {"issue.labels.other": "core"}}                                         | 2
                    {"prefix": {"issue.labels.env": "pr"}}                                            | 2
                    {"prefix": {"issue.labels.env": ""}}                                              | 1 2
                    {"wildcard": {"issue.labels.env": "*s?"}}                                         | 1 2
                    {"regexp": {"issue.labels.env": "t.*"}}                                           | 1
                    {"fuzzy": {"issue.labels.env": "tast"}}                                           | 1
                    {"range": {"issue.labels.env": {"gte": "q"}}}                                     | 1
                    {"range": {"issue.labels.env": {"lt": "q"}}}                                      | 2
                    {"exists": {"field": "issue.labels"}}                                             | 1 2
                    {"exists": {"field": "issue.labels.team"}}                                        | ''
                    {"exists": {"field": "issue.labels.team.name"}}                                   | 1
                    {"query_string": {"query": "issue.labels.env:prod OR issue.labels.team.size:5"}}  | 1 2
                    """)
    void queryFinds(String query, String ids) throws Exception {
        String answer =
                send("GET", "/f/_search?filter_path=hits.hits._id", "{\"sort\": \"_id\", \"query\": " + query + "}");
        assertThat(answer.replaceAll("\\D+", " ").trim()).isEqualTo(ids);
    }

    @Test
    void mappingDoesNotGrowWithTheNames() throws Exception {
        assertThat(send("GET", "/f/_mapping", ""))
                .isEqualTo("{\"f\":{\"mappings\":{\"properties\":{\"issue\":{\"properties\":{\"labels\":{\""
                        + "type\":\"flat_object\"}}}}}}}");
    }

    @Test
    void aggregationAndValueThatIsNoObjectAreRejected() {
        assertThatThrownBy(() -> send(
                        "GET", "/f/_search", "{\"aggs\": {\"a\": {\"terms\": {\"field\": \"issue.labels.env\"}}}}"))
                .hasMessageContaining("400");
        assertThatThrownBy(() -> send("PUT", "/f/_doc/4", "{\"issue\": {\"labels\": \"text\"}}"))
                .hasMessageContaining("mapper_parsing_exception");
        assertThatThrownBy(() -> send("PUT", "/g", """
                        {"mappings": {"properties": {"a": {"type": "flat_object", "analyzer": "standard"}}}}"""))
                .hasMessageContaining("\"root_cause\":[{\"type\":\"mapper_parsing_exception\","
                        + "\"reason\":\"Mapping definition for [a] has unsupported parameters:  [analyzer "
                        + ": standard]\"}]");
    }
}
