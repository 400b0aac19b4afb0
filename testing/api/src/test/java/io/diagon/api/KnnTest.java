package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * {@code knn_vector} fields and their queries. The expected hits are those of OpenSearch 3.5.0 with its k-NN plugin.
 */
class KnnTest extends SharedClusterTest {
    private static void create(String index, String field, String... vectors) throws Exception {
        send(
                "PUT",
                "/" + index,
                "{\"settings\": {\"index.knn\": true}, \"mappings\": {\"properties\": {\"v\": {\"type\": "
                        + "\"knn_vector\", "
                        + field + "}}}}");
        index(
                index,
                IntStream.range(0, vectors.length)
                        .mapToObj(i -> "{\"n\": " + i + ", \"v\": " + vectors[i] + "}")
                        .toList());
    }

    @BeforeAll
    static void index() throws Exception {
        create(
                "cosine",
                "\"dimension\": 2, \"space_type\": \"cosinesimil\"",
                "[1, 0]",
                "[1, 1]",
                "[\"1\", 2]",
                "[1, 3]",
                "[1, 4]",
                "null");
        for (String engine : List.of("lucene", "faiss")) {
            create(
                    engine,
                    "\"dimension\": 2, \"method\": {\"name\": \"hnsw\", \"engine\": \"" + engine
                            + "\", \"space_type\": \"innerproduct\"}",
                    "[-2, 0]",
                    "[-2, 1]",
                    "[-2, 2]",
                    "[-2, 3]",
                    "[-2, 4]");
        }
        create("bytes", "\"dimension\": 2, \"data_type\": \"byte\"", "[3, 4]", "[-128, 127]");
        create("bits", "\"dimension\": 16, \"data_type\": \"binary\"", "[3, 4]", "[-1, 1]");
        send("PUT", "/nested", """
            {"mappings": {"properties": {"o": {"type": "nested", "properties": {"v": {"type": "knn_vector", \
            "dimension": 2}}}}}}""");
        index("nested", IntStream.range(0, 4).mapToObj("""
            {"n": %1$d, "o": [{"v": [%1$d, 0], "t": 0}, {"v": [%1$d, 1], "t": 1}, {"v": [%1$d, 2], \
            "t": 2}]}"""::formatted).toList());
    }

    private static String knn(String options) {
        return "{\"query\": {\"knn\": {\"v\": {\"vector\": [1, 1], " + options + "}}}}";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        cosine | "k": 2                                                    | 1=1.0 2=0.97434
        cosine | "k": 2, "boost": 2, "rescore": {"oversample_factor": 3}   | 1=2.0 2=1.94868
        cosine | "k": 2, "boost": 2, "rescore": true                       | 1=2.0 2=1.94868
        cosine | "k": 2, "filter": {"range": {"n": {"gt": 2}}}             | 3=0.94721 4=0.92875
        cosine | "min_score": 0.95, "method_parameters": {"ef_search": 1}  | 1=1.0 2=0.97434
        cosine | "max_distance": 0.11                                      | 1=1.0 2=0.97434 3=0.94721
        lucene | "k": 9                                                    | 4=3.0 3=2.0 2=1.0 1=0.5 0=0.33333
        lucene | "max_distance": 1                                         | 4=3.0 3=2.0
        faiss  | "max_distance": -1                                        | 4=3.0 3=2.0
        bytes  | "k": 1                                                    | 0=0.07143
        bits   | "k": 2                                                    | 0=0.25 1=0.125
        """)
    void queriesFindTheNearestVectors(String index, String options, String hits) throws Exception {
        assertThat(scoredHits("/" + index + "/_search", knn(options))).isEqualTo(hits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        l2           | 1=1.0 0=0.5 2=0.5 3=0.2 4=0.1 5=0.0
        l1           | 1=1.0 0=0.5 2=0.5 3=0.33333 4=0.25 5=0.0
        cosinesimil  | 1=1.0 2=0.97434 3=0.94721 4=0.92875 0=0.85355 5=0.0
        innerproduct | 4=6.0 3=5.0 2=4.0 1=3.0 0=2.0 5=0.0
        """)
    void theScriptScoresInAnySpace(String space, String hits) throws Exception {
        assertThat(scoredHits("/cosine/_search", """
            {"query": {"script_score": {"query": {"match_all": {}},
             "script": {"lang": "knn", "source": "knn_score", "params": {"field": "v", "query_value": [1, 1], \
            "space_type": "%s"}}}}}""".formatted(space))).isEqualTo(hits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "k": 2                                                                      | 1=0.9901 0=0.49751  | 1
        "k": 2, "expand_nested_docs": true                                          | 1=0.66502 0=0.3883  | 3
        "k": 2, "filter": {"range": {"n": {"gt": 1}}}                               | 2=0.49751 3=0.1996  | 1
        "k": 2, "filter": {"nested": {"path": "o", "query": {"term": {"o.t": 2}}}}  | 1=0.55249 0=0.35587 | 1
        """)
    void nestedVectorsGiveKDocuments(String options, String hits, int innerHits) throws Exception {
        String body = """
            {"query": {"nested": {"path": "o", "inner_hits": {}, "query": {"knn": {"o.v": {"vector": [1, 1.1], \
            %s}}}}}}""".formatted(options);
        assertThat(scoredHits("/nested/_search", body)).isEqualTo(hits);
        assertThat(json("POST", "/nested/_search", body).at("/hits/hits/0/inner_hits/o/hits/hits"))
                .hasSize(innerHits);
    }

    @Test
    void theMatchesAreThoseOfAnyOtherQuery() throws Exception {
        assertThat(send(
                        "POST",
                        "/cosine/_search?filter_path=hits.hits.fields,hits.hits.matched_queries,aggregations",
                        """
            {"query": {"bool": {"must": {"knn": {"v": {"vector": [1, 1], "k": 3, "_name": "near"}}}, \
            "must_not": {"term": {"n": 2}}}},
             "sort": {"n": "desc"}, "size": 1, "fields": ["v"], "aggs": {"n": {"sum": {"field": "n"}}}}"""))
                .isEqualTo("""
                {"hits":{"hits":[{"fields":{"v":[1.0,3.0]},"matched_queries":["near"]}]},\
                "aggregations":{"n":{"value":4.0}}}""");
        assertThat(send("POST", "/cosine/_count", "{\"query\": {\"exists\": {\"field\": \"v\"}}}"))
                .contains("\"count\":5");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        /cosine/_doc    | {"v": [1]}                                                  \
        | Vector dimension mismatch. Expected: 2, Given: 1
        /cosine/_doc    | {"v": [0, 0]}                                               | zero vector is not supported
        /cosine/_doc    | {"v": [1e39, 0]}                                            | cannot be infinity
        /cosine/_doc    | {"v": [[1, 2]]}                                             | not numeric
        /bytes/_doc     | {"v": [128, 0]}                                             | not within in the byte range
        /cosine/_search | {"query": {"knn": {"v": {"vector": [1], "k": 1}}}}          | invalid dimension: 1
        /cosine/_search | {"query": {"knn": {"v": {"vector": [1, 1]}}}}               \
        | exactly one of k, distance or score
        /cosine/_search | {"query": {"knn": {"v": {"vector": [1, 1], "k": 10001}}}}   | range (0, 10000]
        /cosine/_search | {"query": {"knn": {"v": {"vector": ["NaN", 1], "k": 1}}}}   | cannot be NaN
        /cosine/_search | {"query": {"knn": {"n": {"vector": [1, 1], "k": 1}}}}       | is not knn_vector type
        /cosine/_search | {"query": {"term": {"v": 1}}}                               | use KNN queries instead
        /cosine/_search | {"sort": "v"}                                               | do not support sorting
        /bits/_mapping  | {"properties": {"v": {"type": "knn_vector", "dimension": 3}}} \
        | Cannot update parameter [dimension] from [16] to [3]
        /bits/_mapping  | {"properties": {"w": {"type": "knn_vector"}}}               | Dimension value missing
        /bits/_mapping  | {"properties": {"w": {"type": "knn_vector", "dimension": 8, "space_type": "hamming"}}} \
        | not supported with [float]
        /bits/_mapping  | {"properties": {"w": {"type": "knn_vector", "dimension": 8, "method": {"name": "ivf"}}}} \
        | needs a trained index
        """)
    void invalidRequestsAreRejected(String path, String body, String reason) {
        assertBadRequest("POST", path, body, reason);
    }

    @Test
    void statisticsCountTheVectors() throws Exception {
        assertThat(json("GET", "/_plugins/_knn/warmup/bits", "")
                        .at("/_shards/successful")
                        .asInt())
                .isOne();
        assertThat(json("POST", "/_plugins/_knn/clear_cache/bits", "")
                        .at("/_shards/successful")
                        .asInt())
                .isOne();
        JsonNode node = json("GET", "/_plugins/_knn/stats/indices_in_cache", "")
                .path("nodes")
                .iterator()
                .next();
        assertThat(node.propertyNames()).containsExactly("indices_in_cache");
        assertThat(node.at("/indices_in_cache/nested/vector_count").asInt()).isEqualTo(12);
    }
}
