package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A request through an alias neither shows nor deletes the documents outside its filter. */
class AliasFilterTest extends SharedClusterTest {
    @BeforeAll
    static void createShared() throws Exception {
        create("shared", "of");
    }

    private static void create(String index, String prefix) throws Exception {
        rest.put("/" + index, """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                   "tenant": {"type": "keyword"}, "group": {"type": "keyword"}, "hint": {"type": "completion"},
                   "vector": {"type": "knn_vector", "dimension": 1},
                   "items": {"type": "nested", "properties": {"name": {"type": "keyword"}}}}},
                 "aliases": {"%s-north": {"filter": {"term": {"tenant": "north"}}},
                             "%1$s-south": {"filter": {"term": {"tenant": "south"}}}}}""".formatted(prefix));
        index(index, Stream.of("south", "north").map("""
                {"tenant": "%s", "group": "g", "hint": "to %1$s", "text": "far%1$s", "vector": [1],
                 "items": [{"name": "%1$s"}, {"name": "%1$s"}]}"""::formatted).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "aggs": {"a": {"global": {}, "aggs": {"b": {"top_hits": {}}}}}
            "aggs": {"a": {"global": {}, "aggs": {"b": {"terms": {"field": "tenant"}}}}}, "profile": true
            "aggs": {"a": {"global": {}, "aggs": {"b": {"terms": {"field": "tenant", "min_doc_count": 0}}}}}
            "aggs": {"a": {"terms": {"field": "tenant", "min_doc_count": 0}}}, "query": {"match_none": {}}
            "aggs": {"a": {"terms": {"script": "doc.tenant.value", "min_doc_count": 0}}}
            "aggs": {"a": {"significant_terms": {"field": "tenant", "min_doc_count": 0, "percentage": {}}}}
            "aggs": {"a": {"multi_terms": {"terms": [{"field": "tenant"}, {"field": "group"}], "min_doc_count": 0}}}
            "aggs": {"a": {"nested": {"path": "items"}, \
                     "aggs": {"b": {"terms": {"field": "items.name", "min_doc_count": 0}}}}}
            "suggest": {"s": {"prefix": "to", "completion": {"field": "hint"}}}
            "suggest": {"s": {"text": "farsorth", "term": {"field": "text"}}}
            "suggest": {"s": {"text": "farsorth", "phrase": {"field": "text", "confidence": 0}}}
            "collapse": {"field": "group", "inner_hits": {"name": "all"}}
            "query": {"knn": {"vector": {"vector": [1], "k": 2}}}
            "query": {"hybrid": {"queries": [{"match_all": {}}, {"term": {"group": "g"}}]}}
            "derived": {"tenant": {"type": "keyword", "script": "emit('north')"}}
            """)
    void noPartOfASearchShowsAnotherTenant(String part) {
        String pit = rest.post("/of-north/_search/point_in_time?keep_alive=1m", "")
                .path("pit_id")
                .asString();

        assertThat(rest.search("shared", "{" + part + "}").toString()).contains("south");
        assertThat(rest.search("of-north", "{" + part + "}").toString())
                .contains("north")
                .doesNotContain("south");
        assertThat(rest.text("POST", "/_search", "{\"pit\": {\"id\": \"" + pit + "\"}, " + part + "}"))
                .contains("north")
                .doesNotContain("south");
    }

    @Test
    void collateFindsNoOtherTenant() {
        String search = """
                {"suggest": {"s": {"text": "farsorth", "phrase": {"field": "text", "confidence": 0,
                  "collate": {"prune": true, "query": {"source": {"term": {"tenant": "south"}}}}}}}}""";

        assertThat(rest.search("of-north", search).at("/suggest/s/0/options/0/collate_match"))
                .hasToString("false");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            of-*                     | 2
            of-*,-of-south           | 1
            of-*,-of-south,of-south  | 2
            of-s*,-of-south          | 0
            of-north,none*,-shared   | 0
            """)
    void anExclusionTakesBackItsName(String expression, int documents) {
        JsonNode found = rest.search(expression, "{\"aggs\": {\"all\": {\"global\": {}}}}");

        assertThat(found.at("/hits/hits")).hasSize(documents);
        assertThat(found.at("/aggregations/all/doc_count").asInt(0)).isEqualTo(documents);
    }

    @Test
    void deleteByQueryLeavesAnExcludedAlias() throws Exception {
        create("emptied", "in");
        String all = "{\"query\": {\"match_all\": {}}}";

        assertThat(rest.send("POST", "/in-*,-in-suoth/_delete_by_query", all).status())
                .isEqualTo(404);
        rest.post("/in-*,-in-south/_delete_by_query?refresh=true", all);

        assertThat(rest.search("emptied", all).findValuesAsString("tenant")).containsExactly("south");
    }
}
