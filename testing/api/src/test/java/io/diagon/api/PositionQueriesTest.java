package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The {@code intervals} query and span queries. The expected answers are those of OpenSearch 3.8.0. */
class PositionQueriesTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/texts", """
                {"settings": {"number_of_replicas": 0, "analysis": {"analyzer": {"stopped": {"tokenizer": "standard",
                    "filter": ["lowercase", "stop"]}}}},
                  "mappings": {"properties": {"t": {"type": "text"}, "u": {"type": "text", "analyzer": "stopped"},
                    "k": {"type": "keyword"}, "n": {"type": "integer"}, "q": {"type": "percolator"}}}}""");
        send("PUT", "/texts/_doc/0", """
                {"t": "a b c d a b", "u": "the quick brown fox", "k": "a", "n": 1}""");
        send("PUT", "/texts/_doc/1", """
                {"t": "b a c", "u": "quick the fox", "k": "b c"}""");
        send("PUT", "/texts/_doc/2?refresh=true", """
                {"t": "Ab abc abd", "u": "fox"}""");
    }

    private static String search(String query) throws Exception {
        return send("GET", "/texts/_search", "{\"query\": " + query + "}");
    }

    /** The ids of the hits with their scores, the best first. */
    private static String hits(String query) throws Exception {
        return Pattern.compile("\"_id\":\"(\\w+)\",\"_score\":([\\d.]+)")
                .matcher(search(query))
                .results()
                .map(hit -> hit.group(1) + "=" + hit.group(2))
                .toList()
                .toString();
    }

    private static String intervals(String rule) throws Exception {
        return hits("{\"intervals\": {\"t\": " + rule + "}}");
    }

    @Test
    void intervalsMatchTermsInOrderAndWithinADistance() throws Exception {
        assertThat(intervals("{\"match\": {\"query\": \"a b\"}}")).isEqualTo("[0=0.70000005, 1=0.5]");
        assertThat(intervals("{\"match\": {\"query\": \"a b\", \"ordered\": true, \"mode\": \"xx\"}}"))
                .isEqualTo("[0=0.6666666]");
        assertThat(intervals("{\"match\": {\"query\": \"a b\", \"max_gaps\": 1}}"))
                .isEqualTo("[0=0.6666666, 1=0.5]");
        assertThat(intervals("{\"match\": {\"query\": \"a b\", \"mode\": \"unordered_no_overlap\"}, \"boost\": 2}"))
                .isEqualTo("[0=1.4000001, 1=1.0]");
        assertThat(intervals("{\"match\": {\"query\": \"quick\", \"use_field\": \"u\"}}"))
                .isEqualTo("[0=0.5, 1=0.5]");
        assertThat(hits("""
                {"intervals": {"u": {"match": {"query": "quick the fox", "max_gaps": 0, \
                "ordered": true}}}}""")).isEqualTo("[0=0.5, 1=0.5]");
    }

    @Test
    void intervalsMatchPatterns() throws Exception {
        assertThat(intervals("{\"prefix\": {\"prefix\": \"A\"}}")).isEqualTo("[2=0.75, 0=0.6666666, 1=0.5]");
        assertThat(intervals("{\"wildcard\": {\"pattern\": \"?b\"}}")).isEqualTo("[2=0.5]");
        assertThat(intervals("{\"regexp\": {\"pattern\": \"A.*\"}}")).isEqualTo("[]");
        assertThat(intervals("{\"fuzzy\": {\"term\": \"Abe\"}}")).isEqualTo("[2=0.75]");
        assertThatThrownBy(() -> intervals("{\"wildcard\": {\"pattern\": \"a*\", \"max_expansions\": 1}}"))
                .hasMessageContaining("Automaton [a*] expanded to too many terms (limit 1)");
    }

    @Test
    void filtersCompareIntervals() throws Exception {
        Map<String, String> expected = Map.of(
                "before", "[0=0.6666666]",
                "after", "[0=0.5, 1=0.5]",
                "not_contained_by", "[0=0.6666666, 1=0.5]",
                "contained_by", "[]");
        for (Map.Entry<String, String> filter : expected.entrySet()) {
            assertThat(intervals("{\"match\": {\"query\": \"a\", \"filter\": {\"" + filter.getKey()
                            + "\": {\"match\": {\"query\": \"b\"}}}}}"))
                    .as(filter.getKey())
                    .isEqualTo(filter.getValue());
        }
    }

    private static String term(String value) {
        return "{\"span_term\": {\"t\": \"" + value + "\"}}";
    }

    private static String near(String more) {
        return "{\"span_near\": {\"clauses\": [" + term("a") + "," + more + "}}";
    }

    @Test
    void spansAreScoredLikePhrases() throws Exception {
        assertThat(hits(term("a"))).isEqualTo("[0=0.25753623, 1=0.23797652]");
        assertThat(hits(near(term("c") + "], \"slop\": 1"))).isEqualTo("[1=0.47595304, 0=0.2186063]");
        assertThat(hits(near("{\"span_gap\": {\"t\": 1}}," + term("c") + "]"))).isEqualTo("[0=0.3547197]");
        assertThat(hits("{\"span_first\": {\"match\": " + term("a") + ", \"end\": 1}}"))
                .isEqualTo("[0=0.17735985]");
        assertThat(hits("{\"span_or\": {\"clauses\": [" + term("a") + "," + term("c") + "]}}"))
                .isEqualTo("[1=0.6319376, 0=0.6064563]");
        assertThat(hits("{\"span_not\": {\"include\": " + term("a") + ", \"exclude\": " + term("b") + ", \"pre\": 1}}"))
                .isEqualTo("[0=0.25753623]");
        String big = near(term("c") + "], \"slop\": 5");
        assertThat(hits("{\"span_containing\": {\"big\": " + big + ", \"little\": " + term("b") + "}}"))
                .isEqualTo("[0=0.32790947]");
        assertThat(hits("{\"span_within\": {\"big\": " + big + ", \"little\": " + term("b") + "}}"))
                .isEqualTo("[0=0.5320795]");
        assertThat(hits("{\"span_multi\": {\"match\": {\"prefix\": {\"t\": \"a\"}}}}"))
                .isEqualTo("[2=2.5754652, 0=1.8698581, 1=1.7278436]");
        assertThat(hits(near("""
                {"field_masking_span": {"query": {"span_term": {"u": "quick"}}, "field": "t"}}], \
                "slop": 5"""))).isEqualTo("[0=0.3547197]");
    }

    @Test
    void aDocumentWithoutTheMaskingFieldScoresLikeOneWithOneWord() throws Exception {
        index("masked", List.of("{\"t\": \"a\"}", "{\"t\": \"a\", \"u\": \"x\"}"));
        String masked = "{\"field_masking_span\": {\"field\": \"u\", \"query\": {\"span_term\": {\"t\": \"a\"}}}}";
        assertThat(scoredHits("/masked/_search", "{\"query\": {\"span_or\": {\"clauses\": [" + masked + "]}}}"))
                .matches("0=(.*) 1=\\1");
    }

    @Test
    void termsAreHighlightedWhereTheyMatch() throws Exception {
        String highlight = "{\"highlight\": {\"number_of_fragments\": 0, \"fields\": {\"t\": {}}}, \"query\": ";
        assertThat(send("GET", "/texts/_search", highlight + near(term("b") + "]") + "}"))
                .contains("<em>a</em> <em>b</em> c d <em>a</em> <em>b</em>");
        assertThat(send("GET", "/texts/_search", highlight + near(term("c") + "], \"slop\": 1") + "}"))
                .contains("<em>a</em> b <em>c</em> d a b");
        assertThat(send("GET", "/texts/_search", highlight + """
                {"intervals": {"t": {"any_of": {"intervals": [{"match": {"query": "c d"}}, \
                {"prefix": {"prefix": "abc"}}]}}}}}"""))
                .contains("a b <em>c</em> <em>d</em> a b", "Ab <em>abc</em> abd");
    }

    @Test
    void percolatorFieldsAndNamesWork() throws Exception {
        send("PUT", "/texts/_doc/stored?refresh=true", """
                {"q": {"bool": {"must": [{"intervals": {"t": {"match": {"query": "x y", "max_gaps": 0}}}}],
                  "must_not": [{"span_first": {"match": {"span_term": {"t": "x"}}, "end": 1}}]}}}""");
        assertThat(search("{\"percolate\": {\"field\": \"q\", \"document\": {\"t\": \"z x y\"}}}"))
                .contains("\"_id\":\"stored\"");
        assertThat(search("{\"percolate\": {\"field\": \"q\", \"document\": {\"t\": \"x y\"}}}"))
                .doesNotContain("\"_id\":\"stored\"");
        assertThat(search("""
                {"span_or": {"_name": "all", "clauses": [{"span_term": {"t": {"value": "c", \
                "_name": "part"}}}]}}""")).contains("\"matched_queries\":[\"all\",\"part\"]");
    }

    @Test
    void malformedQueriesAreRejected() {
        for (List<String> malformed : List.of(
                List.of(
                        "{\"intervals\": {\"k\": {\"match\": {\"query\": \"a\"}}}}",
                        "only use interval queries on text"),
                List.of("{\"intervals\": {\"t\": {\"foo\": {}}}}", "Unknown interval type [foo]"),
                List.of("{\"intervals\": {\"t\": {\"match\": {}}}}", "Required [query]"),
                List.of("{\"intervals\": {\"t\": {}}}", "Missing intervals from interval query definition"),
                List.of("{\"span_near\": {\"clauses\": []}}", "span_near must include [clauses]"),
                List.of("{\"span_near\": {\"clauses\": [{\"match_all\": {}}]}}", "must be of type span query"),
                List.of("{\"span_term\": {\"k\": \"a\"}}", "was indexed without position data"),
                List.of("{\"span_term\": {\"n\": 1}}", "Cannot extract a term from a query"),
                List.of(near("{\"span_term\": {\"u\": \"b\"}}]"), "to SpanNearQuery for field t"),
                List.of(near("{\"span_gap\": {\"t\": 1}}], \"in_order\": false"), "ordered near queries"),
                List.of(
                        "{\"span_multi\": {\"match\": {\"term\": {\"t\": \"a\"}}}}",
                        "must be of type multi term query"),
                List.of("{\"span_gap\": {\"t\": 1}}", "span query malformed"))) {
            assertThatThrownBy(() -> search(malformed.getFirst()))
                    .as(malformed.getFirst())
                    .hasMessageContaining("400")
                    .hasMessageContaining(malformed.getLast());
        }
    }
}
