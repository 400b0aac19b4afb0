package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Join fields, their queries and aggregations. The expected answers are those of OpenSearch 3.8.0. */
class JoinTest extends SharedClusterTest {
    private static final String RELATIONS = "{\"question\":[\"answer\",\"comment\"],\"answer\":\"vote\"}";

    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/j", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"text": {"type": "text"}, \
                "tag": {"type": "keyword"},
                  "j": {"type": "join", "relations": %s}}}}""".formatted(RELATIONS));
        put("1", "red fox", "x", "\"question\"");
        put("2", "blue fox fox", "y", "{\"name\": \"question\"}");
        put("3", "fox answer", "x", "{\"name\": \"answer\", \"parent\": \"1\"}");
        send("POST", "/j/_refresh", "");
        put("4", "fox fox", "y", "{\"name\": \"answer\", \"parent\": \"1\"}");
        put("5", "comment", "x", "{\"name\": \"comment\", \"parent\": 2}");
        put("6", "vote", "z", "{\"name\": \"vote\", \"parent\": \"3\"}");
        put("7", "answer to none fox", "z", "{\"name\": \"answer\", \"parent\": \"99\"}");
        send("POST", "/j/_refresh", "");
    }

    private static void put(String id, String text, String tag, String join) throws Exception {
        send("PUT", "/j/_doc/" + id + "?routing=r", """
                {"text": "%s", "tag": "%s", "j": %s}""".formatted(text, tag, join));
    }

    private static void assertRejected(String method, String path, String body, String reason) {
        assertThatThrownBy(() -> send(method, path, body))
                .hasMessageContaining("\"status\":400")
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"term": {"j": "answer"}}                                                                          \
                             | 3:0.37576297 4:0.37576297 7:0.37576297
                    {"term": {"j#question": "1"}}                                                                      \
                             | 1:0.31506687 3:0.31506687 4:0.31506687
                    {"exists": {"field": "j#answer"}}                                                                  \
                             | 3:1.0 4:1.0 6:1.0 7:1.0
                    {"has_child": {"type": "answer", "query": {"match": {"text": "fox"}}, \
                    "boost": 3}}                          | 1:3.0
                    {"has_child": {"type": "answer", "query": {"match": {"text": "fox"}}, \
                    "score_mode": "min", "boost": 3}}     | 1:0.5252712
                    {"has_child": {"type": "answer", "query": {"match": {"text": "fox"}}, \
                    "score_mode": "max"}}                 | 1:0.23865825
                    {"has_child": {"type": "answer", "query": {"match": {"text": "fox"}}, \
                    "score_mode": "sum"}}                 | 1:0.41374865
                    {"has_child": {"type": "answer", "query": {"match": {"text": "fox"}}, \
                    "score_mode": "avg"}}                 | 1:0.20687433
                    {"has_child": {"type": "answer", "query": {"match_all": {}}, \
                    "min_children": 2}}                            | 1:1.0
                    {"has_child": {"type": "answer", "query": {"match_all": {}}, \
                    "min_children": 3}}                            | ''
                    {"has_child": {"type": "answer", "query": {"match_all": {}}, \
                    "max_children": 1}}                            | ''
                    {"has_child": {"type": "answer", "query": {"has_child": {"type": "vote", \
                    "query": {"match_all": {}}}}}}     | 1:1.0
                    {"has_parent": {"parent_type": "question", \
                    "query": {"match": {"text": "fox"}}}}                            | 3:1.0 4:1.0 5:1.0
                    {"has_parent": {"parent_type": "question", "query": {"match": {"text": "fox"}}, \
                    "score": true, "boost": 2}} | 5:0.42100385 3:0.3501808 4:0.3501808
                    {"parent_id": {"type": "answer", \
                    "id": "1"}}                                                                \
                    | 3:0.31506687 4:0.31506687
                    {"parent_id": {"type": "vote", \
                    "id": "1"}}                                                                  | ''
                    """)
    void queryFindsWithScores(String query, String hits) throws Exception {
        String answer =
                send("GET", "/j/_search?filter_path=hits.hits._id,hits.hits._score", "{\"query\": " + query + "}");
        assertThat(answer.replaceAll("\\{\"hits\":\\{\"hits\":\\[|\\{\"_id\":|,\"_score\"|[\"{}\\]]", "")
                        .replace(',', ' '))
                .isEqualTo(hits);
    }

    @Test
    void aggregationsLeadToChildrenAndBack() throws Exception {
        assertThat(send("GET", "/j/_search?size=0&filter_path=aggregations&typed_keys=true", """
                {"aggs": {"t": {"terms": {"field": "tag", "include": ["x", "z"]}, "aggs": {
                  "c": {"children": {"type": "answer"}, "aggs": {"p": {"parent": {"type": "answer"}}, \
                "v": {"children": {"type": "vote"}}}}}}}}"""))
                .contains("\"key\":\"x\",\"doc_count\":3,\"children#c\":{\"doc_count\":2,"
                        + "\"parent#p\":{\"doc_count\":1},\"children#v\":{\"doc_count\":1}}")
                .contains("\"key\":\"z\",\"doc_count\":2,\"children#c\":{\"doc_count\":0,"
                        + "\"parent#p\":{\"doc_count\":0},\"children#v\":{\"doc_count\":0}}");
    }

    @Test
    void mappingIsReturnedAndProtected() throws Exception {
        assertThat(send("GET", "/j/_mapping", ""))
                .contains("\"j\":{\"type\":\"join\",\"eager_global_ordinals\":true,\"relations\":" + RELATIONS + "}");
        assertThat(send("GET", "/j/_field_caps?fields=j*", ""))
                .contains(
                        "\"j\":{\"join\":{\"type\":\"join\",\"searchable\":true,\"aggregatable\":true}}",
                        "\"j#answer\":{\"parent\":{\"type\":\"parent\",\"searchable\":true,\"aggregatable\":true}}");
        String update = "{\"properties\": {\"%s\": {\"type\": \"join\", \"relations\": %s}}}";
        assertRejected(
                "PUT",
                "/j/_mapping",
                update.formatted("j", "{\"question\": \"answer\"}"),
                "[cannot remove parent [answer] in join field [j], cannot remove child [comment] in join field [j]]");
        assertRejected(
                "PUT",
                "/j/_mapping",
                update.formatted("other", "{\"a\": \"b\"}"),
                "Field [_parent_join] is defined more than once");
        assertRejected(
                "PUT",
                "/k",
                "{\"mappings\": " + update.formatted("o.j", "{\"a\": \"b\"}") + "}",
                "join field [o.j] cannot be added inside an object or in a multi-field");
        assertRejected(
                "PUT",
                "/k",
                "{\"mappings\": " + update.formatted("j", "{\"a\": \"b\", \"c\": \"b\"}") + "}",
                "[b] cannot have multiple parents");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "unknown"                          | unknown join name [unknown] for field [j]
                    "answer"                           | [parent] is missing for join field [j]
                    {"name": "answer", "parent": "1"}  | [routing] is missing for join field [j]
                    {"name": "question", "other": "1"} | unknown field name [other] in join field [j]
                    5                                  | expected START_OBJECT or VALUE_STRING
                    ["question", "question"]           | appears more than once in this document
                    """)
    void invalidDocumentsAreRejected(String join, String reason) {
        assertRejected("PUT", "/j/_doc/9", "{\"j\": " + join + "}", reason);
    }

    @Test
    void unknownRelationsAreRejectedUnlessIgnored() throws Exception {
        String query = "{\"query\": {\"has_child\": {\"type\": \"question\", \"query\": {\"match_all\": {}}%s}}}";
        assertRejected(
                "GET",
                "/j/_search",
                query.formatted(""),
                "[has_child] join field [j] doesn't hold [question] as a child");
        assertThat(send("GET", "/j/_search", query.formatted(", \"ignore_unmapped\": true")))
                .contains("\"total\":{\"value\":0,");
    }
}
