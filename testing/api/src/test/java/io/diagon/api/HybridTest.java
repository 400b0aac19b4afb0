package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * The {@code hybrid} query on three shards. Its first query scores the documents 0 to 3 with 4, 3, 2 and 1. Its second
 * one scores the documents 2 to 4 with 1, 0.5 and 0.2. The expected scores are computed by hand from the formulas of
 * OpenSearch.
 */
class HybridTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/h", """
            {"settings": {"number_of_shards": 3}, "aliases": {"even": {"filter": {"term": {"group": "even"}}}},
             "mappings": {"properties": {"v": {"type": "knn_vector", "dimension": 1}, \
            "group": {"type": "keyword"}}}}""");
        index(
                "h",
                List.of(
                        "{\"group\": \"even\", \"text\": \"red fox\", \"rank\": 4}",
                        "{\"group\": \"odd\", \"text\": \"fox\", \"rank\": 3}",
                        "{\"group\": \"even\", \"text\": \"fox\", \"rank\": 2, \"v\": [0]}",
                        "{\"group\": \"odd\", \"text\": \"fox\", \"rank\": 1, \"v\": [1]}",
                        "{\"group\": \"even\", \"text\": \"dog\", \"rank\": 0, \"v\": [2]}",
                        "{\"group\": \"none\", \"text\": \"cat\", \"rank\": 9}"));
    }

    /** Both arguments are members that end with a comma. */
    private static String body(String ofQuery, String ofSearch) {
        return """
            {%s "query": {"hybrid": {%s "queries": [
              {"function_score": {"query": {"match": {"text": "fox"}}, "field_value_factor": {"field": "rank"}, \
            "boost_mode": "replace"}},
              {"knn": {"v": {"vector": [0], "k": 3}}}]}}}""".formatted(ofSearch, ofQuery);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "normalization": {"technique": "min_max"}             | 2=0.66667 0=0.5 1=0.33333 3=0.188 4=5.0E-4
        "normalization": {"technique": "l2"}                  | 2=0.6228 0=0.36515 3=0.3114 1=0.27386 4=0.08805
        "normalization": {"technique": "z_score"}             | 0=0.58095 2=0.53661 1=0.19365 3=0.001 4=5.0E-4
        "combination": {"parameters": {"weights": [0.9, 0.1]}} | 0=0.9 1=0.6 2=0.4 3=0.0384 4=1.0E-4
        "combination": {"technique": "geometric_mean"}        | 0=1.0 1=0.66667 2=0.57735 3=0.01936 4=0.001
        "combination": {"technique": "harmonic_mean"}         | 0=1.0 1=0.66667 2=0.5 3=0.00199 4=0.001
        "combination": {"technique": "rrf", "rank_constant": 1} | 2=0.75 3=0.53333 0=0.5 1=0.33333 4=0.25
        """)
    void theQueryOrAPipelineSaysHowScoresAreCombined(String techniques, String hits) throws Exception {
        assertThat(scoredHits("/h/_search", body(techniques + ",", ""))).isEqualTo(hits);
        String processor = techniques.contains("rrf") ? "score-ranker-processor" : "normalization-processor";
        send(
                "PUT",
                "/_search/pipeline/p",
                "{\"phase_results_processors\": [{\"" + processor + "\": {" + techniques + "}}]}");
        assertThat(scoredHits("/h/_search?search_pipeline=p", body("", ""))).isEqualTo(hits);
        assertThat(scoredHits(
                        "/h/_search?search_pipeline=p&size=1",
                        body("\"pagination_depth\": 9, \"combination\": {},", "")))
                .isEqualTo("2=0.66667");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        h    | ``                                         | ``                                          \
        | 2=0.66667 0=0.5 1=0.33333 3=0.188 4=5.0E-4
        h    | ``                                         | "from": 1, "size": 2,                       \
        | 0=0.5 1=0.33333
        h    | ``                                         | "sort": "_score", "min_score": 0.4,         \
        | 2=0.66667 0=0.5
        h    | ``                                         | "collapse": {"field": "group"}, "size": 1,  | 2=0.66667
        h    | ``                                         | "sort": "rank", "search_after": [1], "size": 2, \
        | 2=-1.0 1=-1.0
        h    | "filter": {"term": {"group": "odd"}},      | ``                                          | 3=0.5005 1=0.5
        h    | ``                                         | "post_filter": {"term": {"group": "odd"}},  | 3=0.5005 1=0.5
        even | ``                                         | ``                                          \
        | 2=0.5005 0=0.5 4=5.0E-4
        """)
    void worksWithTheOtherPartsOfASearch(String index, String ofQuery, String ofSearch, String hits) throws Exception {
        assertThat(scoredHits("/" + index + "/_search", body(ofQuery, ofSearch)))
                .isEqualTo(hits);
    }

    @Test
    void totalsAggregationsAndHighlightsAreThoseOfAllMatches() throws Exception {
        JsonNode response = json("POST", "/h/_search", body("", """
            "collapse": {"field": "group"}, "highlight": {"fields": {"text": {}}}, \
            "aggs": {"rank": {"sum": {"field": "rank"}}},"""));
        assertThat(response.at("/hits/total/value").asInt()).isEqualTo(5);
        assertThat(response.at("/aggregations/rank/value").asInt()).isEqualTo(10);
        assertThat(response.at("/hits/hits")).hasSize(2);
        assertThat(response.at("/hits/hits/0/highlight/text/0").asString()).isEqualTo("<em>fox</em>");
    }

    @Test
    void nothingReturnsRawScoresInSilence() {
        assertBadRequest(
                "POST",
                "/h/_search",
                "{\"query\": {\"bool\": {\"must\": {\"hybrid\": {\"queries\": [{\"match_all\": {}}]}}}}}",
                "top level query");
        assertBadRequest(
                "POST", "/h/_search", body("", "\"sort\": [\"rank\", \"_score\"],"), "descending _score alone");
        assertBadRequest("POST", "/h/_search?scroll=1m", body("", ""), "Scroll operation is not supported");
        assertBadRequest(
                "POST",
                "/h/_search",
                body("\"combination\": {\"parameters\": {\"weights\": [1]}},", ""),
                "number of weights [1]");
        assertBadRequest("POST", "/h/_search", body("\"pagination_depth\": 10001,", ""), "index.max_result_window");
    }
}
