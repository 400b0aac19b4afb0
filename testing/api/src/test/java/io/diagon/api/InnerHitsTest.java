package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Hits within hits and buckets, collapsed hits, and sorts by nested documents. The expected answers are those of
 * OpenSearch 3.8.0.
 */
class InnerHitsTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/h", """
                {"settings": {"number_of_shards": 1}, "mappings": {"properties": {
                  "k": {"type": "keyword"}, "n": {"type": "long"}, "t": {"type": "text"}, \
                "j": {"type": "join", "relations": {"question": "answer"}},
                  "c": {"type": "nested", "properties": {
                    "a": {"type": "keyword"}, "s": {"type": "long"}, "t": {"type": "text"},
                    "r": {"type": "nested", "properties": {"w": {"type": "keyword"}}}}}}}}""");
        put("1", """
                {"k": "x", "n": 1, "t": "red fox", "j": "question",
                 "c": [{"a": "p", "s": 1, "t": "red fox", "r": [{"w": "u"}, {"w": "v"}]}, \
                {"a": "q", "s": 3, "t": "fox fox"}]}""");
        put("2", "{\"k\": \"y\", \"n\": 2, \"t\": \"blue\", \"c\": {\"a\": \"q\", \"s\": 5, \"t\": \"blue\"}}");
        put("3", "{\"k\": \"x\", \"n\": 3, \"t\": \"fox\", \"j\": {\"name\": \"answer\", \"parent\": \"1\"}}");
        put("4", "{\"n\": 4, \"t\": \"cat\", \"j\": {\"name\": \"answer\", \"parent\": \"1\"}}");
    }

    private static void put(String id, String source) throws Exception {
        send("PUT", "/h/_doc/" + id + "?routing=r&refresh=true", source);
    }

    private static String search(String filterPath, String body) throws Exception {
        return send("GET", "/h/_search?filter_path=" + filterPath, body);
    }

    private static String innerHits(String query) throws Exception {
        return search("hits.hits.inner_hits", "{\"query\": " + query + "}");
    }

    private static void assertRejected(String body, String reason) {
        assertThatThrownBy(() -> send("GET", "/h/_search", body))
                .hasMessageContaining("\"status\":400")
                .hasMessageContaining(reason);
    }

    @Test
    void nestedQueryReturnsTheDocumentsThatMatched() throws Exception {
        assertThat(innerHits("""
                {"nested": {"path": "c", "query": {"match": {"c.t": "fox"}}, "inner_hits": {
                  "_source": ["c.s"], "highlight": {"fields": {"c.t": {}}}, "docvalue_fields": ["c.a"], \
                "version": true}}}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"inner_hits\":{\"c\":{\"hits\":{\"total\":{\"value\":2,"
                        + "\"relation\":\"eq\"},\"max_score\":0.27810866,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":1},"
                        + "\"_version\":1,\"_score\":0.27810866,\"_source\":{\"s\":3},"
                        + "\"fields\":{\"c.a\":[\"q\"]},\"highlight\":{\"c.t\":[\"<em>fox</em> "
                        + "<em>fox</em>\"]}},"
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":0},"
                        + "\"_version\":1,\"_score\":0.1974805,\"_source\":{\"s\":1},"
                        + "\"fields\":{\"c.a\":[\"p\"]},\"highlight\":{\"c.t\":[\"red "
                        + "<em>fox</em>\"]}}]}}}}]}}");
    }

    @Test
    void innerHitsHaveInnerHits() throws Exception {
        assertThat(innerHits("""
                {"nested": {"path": "c", "inner_hits": {"_source": false, "size": 1}, "query": {
                  "nested": {"path": "c.r", "query": {"term": {"c.r.w": "v"}}, "inner_hits": {"name": "deep"}}}}}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"inner_hits\":{\"c\":{\"hits\":{\"total\":{\"value\":1,"
                        + "\"relation\":\"eq\"},\"max_score\":1.0,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":0},"
                        + "\"_score\":1.0,"
                        + "\"inner_hits\":{\"deep\":{\"hits\":{\"total\":{\"value\":1,\"relation\":\"eq\"},"
                        + "\"max_score\":1.0,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":0,"
                        + "\"_nested\":{\"field\":\"r\",\"offset\":1}},\"_score\":1.0,"
                        + "\"_source\":{\"w\":\"v\"}}]}}}}]}}}}]}}");
    }

    @Test
    void sortedInnerHitsHaveNoScores() throws Exception {
        assertThat(innerHits("""
                {"nested": {"path": "c", "query": {"match_all": {}}, "inner_hits": {
                  "sort": [{"c.s": "desc"}], "from": 1, "size": 1, "track_scores": true, "_source": false}}}"""))
                .isEqualTo("{\"hits\":{\"hits\":[{\"inner_hits\":{\"c\":{\"hits\":{\"total\":{\"value\":2,"
                        + "\"relation\":\"eq\"},\"max_score\":1.0,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":0},"
                        + "\"_score\":null,\"sort\":[1]}]}}}},"
                        + "{\"inner_hits\":{\"c\":{\"hits\":{\"total\":{\"value\":1,\"relation\":\"eq\"},"
                        + "\"max_score\":1.0,\"hits\":[]}}}}]}}");
    }

    @Test
    void joinQueriesReturnChildrenAndParents() throws Exception {
        assertThat(innerHits("{\"has_child\": {\"type\": \"answer\", "
                        + "\"query\": {\"match\": {\"t\": \"fox\"}}, "
                        + "\"inner_hits\": {\"_source\": [\"n\"]}}}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"inner_hits\":{\"answer\":{\"hits\":{\"total\":{\"value\""
                        + ":1,\"relation\":\"eq\"},\"max_score\":0.34314215,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"3\",\"_score\":0.34314215,\"_routing\":\"r\","
                        + "\"_source\":{\"n\":3}}]}}}}]}}");
        assertThat(innerHits("""
                {"has_parent": {"parent_type": "question", "query": {"term": {"k": "x"}}, \
                "inner_hits": {"_source": false, "name": "p"}}}"""))
                .contains("{\"p\":{\"hits\":{\"total\":{\"value\":1,")
                .contains("\"_id\":\"1\"");
    }

    @Test
    void topHitsAreThoseOfEachBucket() throws Exception {
        assertThat(search("aggregations.**.h", """
                {"size": 0, "query": {"match": {"t": "fox"}}, "aggs": {"k": {"terms": {"field": "k"}, \
                "aggs": {"h": {"top_hits": {"size": 1, "_source": "n"}}}}}}"""))
                .isEqualTo("{\"aggregations\":{\"k\":{\"buckets\":[{\"h\":{\"hits\":{\"total\":{\"value\":2,"
                        + "\"relation\":\"eq\"},\"max_score\":0.34314215,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"3\",\"_score\":0.34314215,\"_routing\":\"r\","
                        + "\"_source\":{\"n\":3}}]}}}]}}}");
        assertThat(search("aggregations", """
                {"size": 0, "aggs": {"c": {"nested": {"path": "c"}, "aggs": {
                  "h": {"top_hits": {"size": 1, "from": 1, "sort": [{"c.s": "desc"}], "_source": "c.a"}}}}}}"""))
                .isEqualTo("{\"aggregations\":{\"c\":{\"doc_count\":3,"
                        + "\"h\":{\"hits\":{\"total\":{\"value\":3,\"relation\":\"eq\"},\"max_score\":null,"
                        + "\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"1\",\"_nested\":{\"field\":\"c\",\"offset\":1},"
                        + "\"_score\":null,\"_source\":{\"a\":\"q\"},\"sort\":[3]}]}}}}}");
    }

    /** A page of one hit searches its group alone. The groups of {@code few} are too large for one search. */
    @Test
    void groupsHaveTheSameInnerHitsAloneAndTogether() throws Exception {
        send("PUT", "/groups", "{\"settings\": {\"number_of_shards\": 2}}");
        index(
                "groups",
                IntStream.range(0, 240)
                        .mapToObj(i -> "{\"k\": \"g%d\", \"many\": %d, \"few\": %d, \"n\": %d, \"t\": \"%s\"}"
                                .formatted(i % 31, i % 47, i % 3, i % 5, "a ".repeat(i % 7)))
                        .toList());
        String body = """
                {"query": {"match": {"t": "a"}}, "from": %d, "size": %d, "collapse": {"field": "%s", "inner_hits": [
                  {"name": "a"}, {"name": "b", "sort": ["n"], "from": 1, "_source": "n"}, {"name": "c", "size": 0},
                  {"name": "d", "sort": ["_score", "n"]}, {"name": "e", "sort": ["n"], "track_scores": true}]}}""";
        for (String field : List.of("k.keyword", "many", "few")) {
            JsonNode together =
                    json("GET", "/groups/_search", body.formatted(0, 3, field)).at("/hits/hits/2");
            assertThat(together.path("inner_hits").size()).isEqualTo(5);
            assertThat(together)
                    .isEqualTo(json("GET", "/groups/_search", body.formatted(2, 1, field))
                            .at("/hits/hits/0"));
        }
    }

    /** A hit with a version is decoded as a whole. */
    @Test
    void copiedHitsEqualDecodedHitsAndThoseOfScrolls() throws Exception {
        List<String> ids = List.of("a", "b", "%22", "c", "%C3%A9", "d".repeat(200), "e", "f", "g");
        for (int i = 0; i < ids.size(); i++) {
            send(
                    "PUT",
                    "/plain/_doc/" + ids.get(i),
                    "{\"n\": %d, \"t\": \"a\"%s}".formatted(i - 3, " ".repeat(1 << 2 * i)));
        }
        send("POST", "/plain/_refresh", "");
        for (String options : List.of("q=t:a", "sort=n:desc,_doc", "sort=n,_id", "_source=n", "_source=false")) {
            String decoded =
                    send("GET", "/plain/_search?version=true&" + options, "{}").replace("\"_version\":1,", "");
            assertThat(send("GET", "/plain/_search?" + options, "{}"))
                    .endsWith(decoded.substring(decoded.indexOf("\"hits\"")));
        }
        for (String order : List.of("q=t:a", "sort=n", "sort=_doc")) { // the only shard continues these scrolls
            String id = json("GET", "/plain/_search?scroll=1m&size=1&" + order, "{}")
                    .path("_scroll_id")
                    .asString();
            var all = json("GET", "/plain/_search?" + order, "{}").at("/hits/hits");
            for (int i = 1; i <= ids.size(); i++) {
                assertThat(json("GET", "/_search/scroll/" + id, "{}")
                                .at("/hits/hits/0")
                                .toString())
                        .isEqualTo(all.path(i).toString());
            }
            send("DELETE", "/_search/scroll/" + id, "");
        }
    }

    @Test
    void aFilteredSourceHasTheNumbersOfOpenSearch() throws Exception {
        send("PUT", "/numbers/_doc/1?refresh=true", "{\"n\": [1.10, 1e3, 12345678.5], \"m\": -0}");
        assertThat(send("GET", "/numbers/_search?_source=n,m", "{}"))
                .contains("{\"n\":[1.1,1000.0,1.23456785E7],\"m\":0}");
    }

    @Test
    void laterPagesOfAScrollHaveTheTotalAndTheSortOfTheFirst() throws Exception {
        String id = json("GET", "/h/_search?scroll=1m&size=3&sort=n&_source=n", "{}")
                .path("_scroll_id")
                .asString();
        assertThat(send("GET", "/_search/scroll?filter_path=hits.total,**.sort,**._source&scroll_id=" + id, "{}"))
                .isEqualTo("{\"hits\":{\"total\":{\"value\":4,\"relation\":\"eq\"},"
                        + "\"hits\":[{\"_source\":{\"n\":4},\"sort\":[4]}]}}");
        send("DELETE", "/_search/scroll", "{\"scroll_id\": \"" + id + "\"}");
    }

    @Test
    void collapsedHitsAreTheBestOfTheirGroups() throws Exception {
        String group = "\"inner_hits\":{\"i\":{\"hits\":{\"total\":{\"value\":%s,\"relation\":\"eq\"},"
                + "\"max_score\":null,\"hits\":["
                + "{\"_index\":\"h\",\"_id\":\"%s\",\"_score\":null,\"_routing\":\"r\",\"sort\":[%s]}]}}}}";
        assertThat(search("hits", """
                {"collapse": {"field": "k", "inner_hits": {"name": "i", "size": 1, "sort": [{"n": "asc"}], \
                "_source": false}},
                 "sort": [{"n": "desc"}], "_source": false}"""))
                .isEqualTo("{\"hits\":{\"total\":{\"value\":4,\"relation\":\"eq\"},\"max_score\":null,\"hits\":["
                        + "{\"_index\":\"h\",\"_id\":\"4\",\"_score\":null,\"_routing\":\"r\",\"sort\":[4],"
                        + group.formatted(1, 4, 4)
                        + ",{\"_index\":\"h\",\"_id\":\"3\",\"_score\":null,\"_routing\":\"r\","
                        + "\"fields\":{\"k\":[\"x\"]},\"sort\":[3],"
                        + group.formatted(2, 1, 1)
                        + ",{\"_index\":\"h\",\"_id\":\"2\",\"_score\":null,\"_routing\":\"r\","
                        + "\"fields\":{\"k\":[\"y\"]},\"sort\":[2],"
                        + group.formatted(1, 2, 2) + "]}}");
        assertThat(search(
                        "hits.hits._id",
                        "{\"collapse\": {\"field\": \"k\"}, \"from\": 1, \"sort\": [{\"n\": \"desc\"}]}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"3\"},{\"_id\":\"2\"}]}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"c.s": {"order": "desc", "mode": "sum", "nested": {"path": "c", \
                    "filter": {"term": {"c.a": "q"}}}}} | 2:5 1:3 3:-9223372036854775808 4:-9223372036854775808
                    {"c.s": {"nested": {"path": "c", \
                    "max_children": 1}}}                                                \
                    | 1:1 2:5 3:9223372036854775807 4:9223372036854775807
                    {"c.r.w": {"nested": {"path": "c", \
                    "nested": {"path": "c.r"}}}}                                      | 1:"u" 2:null 3:null 4:null
                    """)
    void nestedDocumentsSortTheirDocuments(String sort, String hits) throws Exception {
        assertThat(search("hits.hits._id,hits.hits.sort", "{\"sort\": [" + sort + "]}")
                        .replaceAll("\\{\"hits\":\\{\"hits\":\\[|\\{\"_id\":\"|]}?]?}?}?", "")
                        .replaceAll("\",\"sort\":\\[", ":")
                        .replace(',', ' '))
                .isEqualTo(hits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"query": {"nested": {"path": "c", "query": {"match_all": {}}, \
                    "inner_hits": {"size": 101}}}}                       | Inner result window is too large
                    {"query": {"nested": {"path": "c", "query": {"match_all": {}}, \
                    "inner_hits": {"other": 1}}}}                        | [inner_hits] unknown field [other]
                    {"query": {"dis_max": {"queries": [{"nested": {"path": "c", "query": {"match_all": {}}, \
                    "inner_hits": {}}}, {"nested": {"path": "c", "query": {"match_all": {}}, "inner_hits": {}}}]}}} \
                    | [inner_hits] already contains an entry for key [c]
                    {"aggs": {"h": {"top_hits": {"size": 101}}}}                                                       \
                                     | Top hits result window is too large
                    {"aggs": {"h": {"top_hits": {"collapse": {}}}}}                                                    \
                                     | Unknown key for a START_OBJECT in [collapse].
                    {"collapse": {"field": "t"}}                                                                       \
                                     | unknown type for collapse field `t`, only keywords and numbers are accepted
                    {"collapse": {"field": "u"}}                                                                       \
                                     | no mapping found for `u` in order to collapse on
                    {"collapse": {"field": "k"}, "sort": ["n"], \
                    "search_after": [1]}                                                    \
                    | cannot use `collapse` in conjunction with `search_after`
                    {"sort": [{"c.s": {"nested": {"path": "d"}}}]}                                                     \
                                     | [nested] failed to find nested object under path [d]
                    """)
    void invalidRequestsAreRejected(String body, String reason) {
        assertRejected(body, reason);
    }
}
