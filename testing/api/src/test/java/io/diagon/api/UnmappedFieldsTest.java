package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An unmapped field affects {@code minimum_should_match} and highlights. */
class UnmappedFieldsTest extends SharedClusterTest {
    @BeforeAll
    static void fill() throws Exception {
        index("words", List.of("{\"a\": \"red fox\", \"b\": \"owl\"}", "{\"a\": \"red\"}"));
    }

    @Test
    void theMinimumOfAQueryStringCountsWordsIfOneFieldIsMapped() {
        String search = """
            {"query": {"query_string": {"query": "red fox", "fields": ["a", "%s"], "minimum_should_match": 2}}}""";

        assertThat(rest.search("words", search.formatted("b")).at("/hits/hits")).hasSize(2);
        assertThat(rest.search("words", search.formatted("unmapped")).at("/hits/hits"))
                .hasSize(1);
    }

    @Test
    void aBoolQueryThatRequiresAnUnmappedFieldHasNoHighlights() {
        String search = """
            {"highlight": {"fields": {"a": {}}}, "query": {"bool": {"should": [
              {"term": {"a": "fox"}}, {"bool": {"must": {"term": {"a": "red"}}, \
            "filter": {"exists": {"field": "unmapped"}}}}]}}}""";

        assertThat(rest.search("words", search).at("/hits/hits/0/highlight/a/0").asString())
                .isEqualTo("red <em>fox</em>");
    }
}
