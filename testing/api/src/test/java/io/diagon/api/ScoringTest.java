package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Queries that take values from documents, the options of searches that change scores, and explanations. The expected
 * answers are those of OpenSearch 3.8.0.
 */
class ScoringTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/docs", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "t": {"type": "text"}, "k": {"type": "keyword"}, "n": {"type": "integer"}, "l": {"type": "long"},
                  "d": {"type": "date"}, "g": {"type": "geo_point"}, "bits": {"type": "binary", "store": true},
                  "same": {"type": "text", "similarity": "boolean"}}}}""");
        for (int i = 1; i <= 5; i++) {
            send("PUT", "/docs/_doc/" + i, """
                    {"t": "quick brown fox %1$d fox", "k": "a%1$d", "n": %1$d, "l": %1$d, "d": "2020-01-0%1$d", \
                    "g": [1, %1$d],
                     "bits": "OjAAAAEAAAAAAAIAEAAAAAEAAgADAA==", "o": [{"ids": ["a1", "a2"]}, {"ids": "a5"}], \
                    "same": "fox fox %1$d"}""".formatted(i));
        }
        send("POST", "/docs/_refresh", "");
        send("PUT", "/others", "{\"settings\": {\"number_of_replicas\": 0}}");
        send("PUT", "/others/_doc/1?refresh=true", "{\"k\": \"a1\"}");
        send(
                "POST",
                "/_aliases",
                "{\"actions\": [{\"add\": {\"index\": \"docs\", \"alias\": \"few\", "
                        + "\"filter\": {\"range\": {\"n\": {\"lte\": 2}}}}}]}");
    }

    private static String search(String body) throws Exception {
        return send("GET", "/docs/_search", body);
    }

    /** The ids and scores of the hits, such as {@code 1=0.5 2=0.25}. */
    private static String hits(String body) throws Exception {
        return hits("docs", body);
    }

    private static String hits(String index, String body) throws Exception {
        StringBuilder hits = new StringBuilder();
        Matcher hit = Pattern.compile("\"_id\":\"(\\w+)\",\"_score\":([\\d.E-]+)")
                .matcher(send("GET", "/" + index + "/_search", body));
        while (hit.find()) {
            hits.append(hits.isEmpty() ? "" : " ")
                    .append(hit.group(1))
                    .append('=')
                    .append(hit.group(2));
        }
        return hits.toString();
    }

    @Test
    void termsComeFromDocuments() throws Exception {
        assertThat(hits("{\"query\": {\"terms\": {\"k\": {\"index\": \"docs\", \"id\": \"3\", \"path\": \"o.ids\"}}}}"))
                .isEqualTo("1=1.0 2=1.0 5=1.0");
        assertThat(hits("{\"query\": {\"terms\": {\"k\": {\"index\": \"docs\", \"id\": \"9\", \"path\": \"o.ids\"}}}}"))
                .isEmpty();
        String bitmap = "\"OjAAAAEAAAAAAAIAEAAAAAEAAgADAA==\"";
        assertThat(hits("{\"query\": {\"terms\": {\"n\": [" + bitmap + "], \"value_type\": \"bitmap\"}}}"))
                .isEqualTo("1=1.0 2=1.0 3=1.0");
        assertThat(hits("""
                        {"query": {"terms": {"n": {"index": "docs", "id": "3", "path": "bits", "store": true}, \
                        "value_type": "bitmap"}}}""")).isEqualTo("1=1.0 2=1.0 3=1.0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'term': {'_index': 'docs'}}|5",
                "{'match': {'_index': 'd*s'}}|5",
                "{'terms': {'_index': ['others', 'x']}}|0",
                "{'prefix': {'_index': 'do'}}|5",
                "{'wildcard': {'_index': 'o*'}}|0",
                "{'range': {'_seq_no': {'gt': 0, 'lte': 3}}}|3",
                "{'term': {'_seq_no': 2}}|1",
                "{'terms': {'_seq_no': [0, 4, 9]}}|2",
                "{'bool': {'filter': [{'term': {'_index': 'docs'}}, {'range': {'_seq_no': {'gt': 0}}}]}}|4",
                "{'bool': {'must': {'terms': {'_id': ['1', '2', '9']}}}}|2",
            })
    void findsDocumentsByIndexAndSequenceNumber(String query, int count) throws Exception {
        assertThat(search("{\"size\": 0, \"query\": " + query.replace('\'', '"') + "}"))
                .contains("\"total\":{\"value\":" + count + ",");
    }

    @Test
    void aWordMatchesOnlyOnePositionOfASloppyPhrase() throws Exception {
        String query = "{\"query\": {\"match_phrase_prefix\": {\"t\": {\"query\": \"%s\", \"slop\": 1}}}}";
        assertThat(hits(query.formatted("quick qu"))).isEmpty();
        assertThat(hits(query.formatted("fox fo"))).isNotEmpty();
    }

    @Test
    void pointsDecayByTheirDistance() throws Exception {
        assertThat(hits("""
                        {"size": 2, "query": {"function_score": {"linear": {"g": {"origin": [1, 1], \
                        "scale": "222.39016km", "offset": "0m"}}}}}""")).matches("1=(1.0|0.99\\d+) 2=0.7[45]\\d*");
    }

    @Test
    void crossFieldsAreOneFieldIfTheQueryHasAnAnalyzer() throws Exception {
        String query = """
                {"query": {"multi_match": {"type": "cross_fields", "operator": "and", "query": "a1 quick", \
                "fields": ["t", "k"]%s}}}""";
        assertThat(hits(query.formatted(""))).isEmpty();
        assertThat(hits(query.formatted(", \"analyzer\": \"standard\""))).startsWith("1=");
    }

    @Test
    void findsMoreLikeTextsAndDocuments() throws Exception {
        assertThat(hits(moreLike("\"quick fox fox\""))).startsWith("1=0.09393273 2=0.09393273");
        assertThat(hits(moreLike("{\"_id\": \"1\"}"))).startsWith("2=0.13348335 3=0.13348335");
        assertThat(hits(moreLike("[\"quick fox\"], \"unlike\": \"fox\""))).startsWith("1=0.03955062");
        assertThat(hits(moreLike("{\"_id\": \"1\"}, \"include\": true, \"boost_terms\": 2")))
                .startsWith("1=3.0205438 2=0.37573093");
        assertThat(hits(moreLike("{\"_id\": \"77\"}"))).isEmpty();
        assertThat(hits(moreLike("[\"quick fox\"], \"unlike\": {\"_id\": \"1\"}")))
                .isEqualTo(hits(moreLike("\"quick fox\"")))
                .isNotEmpty();
        assertThat(hits(moreLike("{\"_id\": \"2\"}, \"unlike\": {\"_id\": \"1\"}")))
                .isEmpty();
    }

    @Test
    void theTermsOfLikedDocumentsDoNotCountForTheMinimumOfLikedTexts() throws Exception {
        assertThat(hits(moreLike("[{\"doc\": {\"t\": \"1\"}}, \"quick 2\"], \"minimum_should_match\": 2")))
                .startsWith("2=")
                .doesNotContain(" ");
    }

    @Test
    void rewriteDecidesHowTheTermsOfAQueryScore() throws Exception {
        assertThat(hits("{\"query\": {\"fuzzy\": {\"t\": {\"value\": \"3\", \"rewrite\": \"constant_score\"}}}}"))
                .isEqualTo("3=1.0");
        assertThat(hits("{\"query\": {\"prefix\": {\"k\": {\"value\": \"a\", \"rewrite\": \"top_terms_boost_2\"}}}}"))
                .isEqualTo("1=1.0 2=1.0");
    }

    @Test
    void frequentTermsOnlyScoreWithACutoffFrequency() throws Exception {
        String match = "{\"query\": {\"match\": {\"t\": {\"query\": \"quick 3\", \"cutoff_frequency\": %s}}}}";
        assertThat(hits(match.formatted(0.5))).startsWith("3=").doesNotContain(" ");
        assertThat(hits(match.formatted(5))).contains("1=", "3=");
    }

    @Test
    void crossFieldsNeedAFieldInWhichTheTermIsRare() throws Exception {
        send(
                "PUT",
                "/people",
                "{\"mappings\": {\"properties\": {\"first\": {\"type\": \"text\"}, \"last\": {\"type\": \"text\"}}}}");
        List<String> people = List.of("will smith", "will jones", "smith will", "will will", "anna smith");
        for (int i = 1; i <= people.size(); i++) {
            String[] names = people.get(i - 1).split(" ");
            send(
                    "PUT",
                    "/people/_doc/" + i + "?refresh=true",
                    "{\"first\": \"" + names[0] + "\", \"last\": \"" + names[1] + "\"}");
        }
        String search = """
                {"query": {"multi_match": {"query": "will smith", "fields": [%s], \
                "type": "cross_fields", "cutoff_frequency": %s}}}""";
        String both = "\"first\", \"last\"";
        assertThat(hits("people", search.formatted(both, 0.01))).isEqualTo("4=0.37576297 3=0.2449984");
        assertThat(hits("people", search.formatted(both, 2)))
                .isEqualTo("1=0.3979403 5=0.3979403 3=0.37576297 4=0.37576297");
        assertThat(hits("people", search.formatted(both, "2, \"operator\": \"and\"")))
                .isEqualTo("3=0.37576297");
        assertThat(hits("people", search.formatted("\"first\"", 1))).isEqualTo("3=0.63013375");
    }

    @Test
    void anAggregationWithScoresKeepsTheBoostForMinScore() throws Exception {
        index("boosted", List.of("{}"));
        String search = """
                {"sort": "_doc", "aggs": {"a": %s}, "query": {"script_score":
                  {"query": {"match_all": {}}, "script": {"source": "1"}, "boost": 3, "min_score": 2}}}""";
        for (String aggregation : List.of(
                "{\"top_hits\": {}}",
                "{\"sampler\": {}, \"aggs\": {\"b\": {\"filter\": {\"match_all\": {}}}}}",
                "{\"max\": {\"script\": \"_score\"}}")) {
            assertThat(send("POST", "/boosted/_search", search.formatted(aggregation)))
                    .doesNotContain("\"value\":0");
        }
        for (String aggregation : List.of("{\"top_hits\": {\"sort\": \"_doc\"}}", "{\"max\": {\"script\": \"1\"}}")) {
            assertThat(send("POST", "/boosted/_search", search.formatted(aggregation)))
                    .contains("\"value\":0");
        }
    }

    @Test
    void fvhTakesThePrefixOfAnotherFieldForTheTermsOfThatField() throws Exception {
        send("PUT", "/stemmed", """
                {"mappings": {"properties": {"t": {"type": "text", "fields": {
                  "stems": {"type": "text", "analyzer": "english", "term_vector": "with_positions_offsets"}}}}}}""");
        index("stemmed", List.of("{\"t\": \"quick quickly\"}"));
        String search = """
                {"query": {"prefix": {"t": "qui"}},
                 "highlight": {"type": "fvh", "require_field_match": false, "fields": {"t.stems": {}}}}""";
        assertThat(send("POST", "/stemmed/_search", search)).contains("<em>quick</em> quickly");
    }

    @Test
    void synonymsOfSeveralWordsMatchAsPhrases() throws Exception {
        send("PUT", "/synonyms", """
                {"settings": {"number_of_replicas": 0, "analysis": {
                  "filter": {"graph": {"type": "synonym_graph", "synonyms": ["wifi, wireless fidelity"]}},
                  "analyzer": {"graph": {"tokenizer": "standard", "filter": ["lowercase", "graph", "stop"]}}}},
                 "mappings": {"properties": {"t": {"type": "text", "analyzer": "standard", \
                "search_analyzer": "graph"}}}}""");
        index(
                "synonyms",
                List.of("wifi card", "wireless fidelity card", "fidelity wireless card", "wireless", "card").stream()
                        .map(text -> "{\"t\": \"" + text + "\"}")
                        .toList());
        assertThat(ids("{\"match\": {\"t\": \"wifi\"}}")).containsExactlyInAnyOrder("0", "1");
        assertThat(ids("{\"match\": {\"t\": \"wireless fidelity\"}}")).containsExactlyInAnyOrder("0", "1");
        assertThat(ids("{\"match\": {\"t\": {\"query\": \"wifi card\", \"operator\": \"and\"}}}"))
                .containsExactlyInAnyOrder("0", "1");
        assertThat(ids("{\"match\": {\"t\": {\"query\": \"wifi\", \"auto_generate_synonyms_phrase_query\": false}}}"))
                .containsExactlyInAnyOrder("0", "1", "2");
        assertThat(ids("{\"match_phrase\": {\"t\": \"wifi card\"}}")).containsExactlyInAnyOrder("0", "1");
        assertThat(ids("{\"match_phrase\": {\"t\": \"the wifi\"}}"))
                .as("the stop word needs a position before the synonym")
                .isEmpty();
    }

    private static List<String> ids(String query) throws Exception {
        return Pattern.compile("\"_id\":\"(\\w+)\"")
                .matcher(send("GET", "/synonyms/_search", "{\"query\": " + query + "}"))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String moreLike(String like) {
        return "{\"query\": {\"more_like_this\": {\"fields\": [\"t\"], "
                + "\"min_term_freq\": 1, \"min_doc_freq\": 1, \"like\": "
                + like + "}}}";
    }

    @Test
    void scoresByDistance() throws Exception {
        assertThat(hits("{\"query\": {\"distance_feature\": {\"field\": \"d\", "
                        + "\"origin\": \"2020-01-03\", \"pivot\": \"1d\"}}}"))
                .isEqualTo("4=1.0 3=0.5 5=0.5 2=0.33333334 1=0.25");
        assertThat(hits("{\"query\": {\"distance_feature\": {\"field\": \"g\", \"origin\": [1, "
                        + "3], \"pivot\": \"100km\"}}}"))
                .endsWith("2=0.47349587 1=0.31018317 5=0.31018317");
    }

    @Test
    void rescoresTheBestHits() throws Exception {
        String rescore = "{\"query\": {\"match\": {\"t\": \"fox\"}}, \"explain\": %s, \"rescore\": %s}";
        String five = "{\"window_size\": 5, \"query\": {\"rescore_query\": {\"term\": {\"n\": 5}}, "
                + "\"query_weight\": 0.5, \"rescore_query_weight\": 3}}";
        assertThat(hits(rescore.formatted(false, five))).startsWith("5=3.0271912 1=0.027191054 2=0.027191054");
        assertThat(hits(rescore.formatted(false, five.replace("\"window_size\": 5", "\"window_size\": 2"))))
                .startsWith("1=0.027191054 2=0.027191054");
        assertThat(hits(rescore.formatted(false, "[" + five + "," + five + "]")))
                .startsWith("5=4.5135956 ");
        assertThat(search(rescore.formatted(true, five)))
                .contains("\"_explanation\":{\"value\":3.0271912,\"description\":\"sum of:\"");
    }

    @Test
    void boostsIndices() throws Exception {
        String both = "{\"query\": {\"term\": {\"k\": \"a1\"}}, \"indices_boost\": %s}";
        String docs = send("GET", "/docs/_search", "{\"query\": {\"match_all\": {}}, \"indices_boost\": {\"do*\": 2}}");
        assertThat(docs).contains("\"max_score\":2.0");
        assertThat(send(
                        "GET",
                        "/docs,others/_search",
                        both.replace("term", "match").formatted("[{\"others\": 90}, {\"*\": 2}]")))
                .contains("\"hits\":[{\"_index\":\"others\"");
        assertThatThrownBy(() -> search(both.formatted("[{\"none\": 2}]")))
                .hasMessageContaining("no such index [none]");
        assertThat(send("GET", "/docs/_search?ignore_unavailable=true", both.formatted("[{\"none\": 2}]")))
                .contains("\"value\":1");
    }

    @Test
    void namedQueriesHaveScores() throws Exception {
        String named = """
                {"query": {"bool": {"must": {"match": {"t": {"query": "fox", "_name": "a"}}}, \
                "filter": {"term": {"n": {"value": 5, "_name": "p", "boost": 3}}}}}}""";
        assertThat(send("GET", "/docs/_search?include_named_queries_score=true", named))
                .contains("\"matched_queries\":{\"a\":0.05438211,\"p\":3.0}");
        assertThat(search(named)).contains("\"matched_queries\":[\"a\",\"p\"]");
    }

    @Test
    void queriesBesideARequiredOneThatMatchesNothingAreNotNamed() throws Exception {
        for (String nothing : List.of("{\"match_none\": {}}", "{\"term\": {\"_index\": \"others\"}}")) {
            assertThat(search("""
                    {"query": {"bool": {"must": {"match": {"t": {"query": "fox", "_name": "a"}}}, "should":
                      {"bool": {"must": {"match": {"t": {"query": "fox", "_name": "b"}}}, \
                    "filter": %s}}}}}""".formatted(nothing))).contains("\"matched_queries\":[\"a\"]");
        }
    }

    @Test
    void aBoolWhoseOnlyAlternativesMatchNothingIgnoresItsOtherClauses() throws Exception {
        String search = """
                {"query": {"bool": {"should": {"match_none": {}}, "must_not": {"regexp": {"t": "("}}}}}""";
        assertThat(search(search)).contains("\"hits\":[]");
    }

    @Test
    void explainsOneDocument() throws Exception {
        String fox = "{\"query\": {\"match\": {\"t\": \"fox\"}}}";
        assertThat(send("GET", "/docs/_explain/1", fox))
                .startsWith(
                        "{\"_index\":\"docs\",\"_id\":\"1\",\"matched\":true,\"explanation\":{\"value\":0.05438211,")
                .contains("\"value\":0.087011375,\"description\":\"idf,", "\"value\":0.625,\"description\":\"tf,")
                .doesNotContain("\"get\"");
        assertThat(send("GET", "/few/_explain/1?_source=k", fox)).contains("\"_source\":{\"k\":\"a1\"}");
        assertThat(send("GET", "/few/_explain/3", fox)).contains("\"matched\":false");
        assertThat(send("GET", "/docs/_explain/1?q=k:a2", "")).contains("\"matched\":false");
        assertThatThrownBy(() -> send("GET", "/docs/_explain/99", fox))
                .hasMessageContaining("{\"_index\":\"docs\",\"_id\":\"99\",\"matched\":false}");
    }

    @Test
    void booleanSimilarityScoresTheBoost() throws Exception {
        assertThat(hits("{\"size\": 1, \"query\": {\"match\": {\"same\": {\"query\": \"fox 1\", \"boost\": 3}}}}"))
                .isEqualTo("1=6.0");
        assertThat(send("GET", "/docs/_mapping", "")).contains("\"similarity\":\"boolean\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"query\": {\"terms\": {\"k\": {\"index\": \"docs\", \"id\": \"1\"}}}}|Required [path]",
                "{\"query\": {\"terms\": {\"k\": {\"index\": \"none\", \"id\": \"1\", "
                        + "\"path\": \"k\"}}}}|no such index [none]",
                "{\"query\": {\"terms\": {\"n\": [\"AAAA\"], "
                        + "\"value_type\": \"bitmap\"}}}|Failed to deserialize the bitmap",
                "{\"query\": {\"terms\": {\"n\": [1, 2], \"value_type\": \"bitmap\"}}}|Invalid value for bitmap type",
                "{\"query\": {\"more_like_this\": {\"fields\": [\"n\"], "
                        + "\"like\": \"x\"}}}|more_like_this only supports text/keyword fields: [n]",
                "{\"query\": {\"more_like_this\": {\"like\": \"x\"}}}|cannot infer the field",
                "{\"query\": {\"distance_feature\": {\"field\": \"n\", \"origin\": 1, "
                        + "\"pivot\": \"1d\"}}}|Illegal data type of [integer]",
                "{\"query\": {\"distance_feature\": {\"field\": \"d\", \"origin\": \"now\", "
                        + "\"pivot\": \"0d\"}}}|pivotDistance must be > 0, got 0",
                "{\"query\": {\"combined_fields\": {\"fields\": [\"t\", \"k\"], "
                        + "\"query\": \"x\"}}}|does not support [combined_fields] queries",
                "{\"sort\": \"n\", \"rescore\": {\"query\": {\"rescore_query\": {\"match_all\": "
                        + "{}}}}}|Cannot use [sort] option in conjunction with [rescore]",
                "{\"rescore\": {\"window_size\": 10001, \"query\": {\"rescore_query\": {\"match_all\": "
                        + "{}}}}}|Rescore window [10001] is too large",
                "{\"rescore\": {\"window_size\": 5}}|missing rescore type",
            })
    void invalidRequestsAreRejected(String body, String problem) {
        assertThatThrownBy(() -> search(body)).hasMessageContaining(problem);
    }

    @Test
    void aNamedQueryReachesItsMinimumByItsBoost() throws Exception {
        index("boosted", List.of("{}"));

        assertThat(send("POST", "/boosted/_search", """
            {"query": {"function_score": {"_name": "lifted", "boost": 2, "min_score": 1.5, \
            "weight": 1}}}""")).contains("\"matched_queries\":[\"lifted\"]");
    }
}
