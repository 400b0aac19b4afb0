package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Fields with rank features, and the query that scores by them. The expected answers are those of OpenSearch 3.8.0. */
class RankFeatureTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/r", """
                {"mappings": {"properties": {"rank": {"type": "rank_feature"}, "topics": {"type": "rank_features"},
                  "length": {"type": "rank_feature", "positive_score_impact": false}, "text": {"type": "text"}}}}""");
        send("PUT", "/r/_doc/1", "{\"rank\": 1, \"length\": 5, \"topics\": {\"a\": 1, \"b\": \"2\", \"c\": null}}");
        send("PUT", "/r/_doc/2", "{\"rank\": \"3.5\", \"topics\": [{\"a\": 4}, {\"d\": 2}]}");
        send("PUT", "/r/_doc/3?refresh=true", "{\"text\": \"no feature\"}");
    }

    private static String scores(String query) throws Exception {
        return send(
                "GET",
                "/r/_search?filter_path=hits.hits._id,hits.hits._score",
                "{\"query\": {\"rank_feature\": " + query + "}}");
    }

    private static void assertRejected(String method, String path, String body, String reason) {
        assertThatThrownBy(() -> send(method, path, body)).hasMessageContaining(reason);
    }

    private static void assertInvalid(String document, String reason) {
        assertRejected("PUT", "/r/_doc/4", document, reason);
    }

    private static void assertInvalidQuery(String query, String reason) {
        assertRejected("GET", "/r/_search", "{\"query\": {\"rank_feature\": " + query + "}}", reason);
    }

    @Test
    void functionsScoreDocuments() throws Exception {
        String hits = "{\"hits\":{\"hits\":[{\"_id\":\"2\",\"_score\":%s},{\"_id\":\"1\",\"_score\":%s}]}}";
        assertThat(scores("{\"field\": \"rank\", \"saturation\": {\"pivot\": 2}, \"boost\": 3}"))
                .isEqualTo(hits.formatted("1.9090909", "0.99999994"));
        assertThat(scores("{\"field\": \"rank\", \"log\": {\"scaling_factor\": 2}}"))
                .isEqualTo(hits.formatted("1.704748", "1.0986123"));
        assertThat(scores("{\"field\": \"rank\", \"sigmoid\": {\"pivot\": 2, \"exponent\": 0.6}}"))
                .isEqualTo(hits.formatted("0.5831625", "0.39750105"));
        assertThat(scores("{\"field\": \"rank\", \"linear\": {}}")).isEqualTo(hits.formatted("3.5", "1.0"));
        assertThat(scores("{\"field\": \"topics.a\"}")).isEqualTo(hits.formatted("0.6666666", "0.3333333"));
        assertThat(scores("{\"field\": \"length\", \"linear\": {}}"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_id\":\"1\",\"_score\":0.19970703}]}}");
        assertThat(scores("{\"field\": \"topics.none\"}")).isEqualTo("{}");
    }

    @Test
    void mappingIsReturnedAndProtected() throws Exception {
        assertThat(send("GET", "/r/_mapping", ""))
                .contains("\"length\":{\"type\":\"rank_feature\",\"positive_score_impact\":false}")
                .contains("\"rank\":{\"type\":\"rank_feature\"}");
        assertThat(send("GET", "/r/_field_caps?fields=topics,rank", ""))
                .contains("{\"type\":\"rank_feature\",\"searchable\":true,\"aggregatable\":false}")
                .contains("{\"type\":\"rank_features\",\"searchable\":false,\"aggregatable\":false}");
        assertRejected(
                "PUT",
                "/r/_mapping",
                "{\"properties\": {\"rank\": {\"type\": \"rank_feature\", \"positive_score_impact\": false}}}",
                "Cannot update parameter [positive_score_impact] from [true] to [false]");
    }

    @Test
    void invalidDocumentsAreRejected() {
        assertInvalid(
                "{\"rank\": -1}",
                "featureValue must be a positive normal float, "
                        + "got: -1.0 for feature rank on field _feature which is less"
                        + " than the minimum positive normal float: 1.1754944E-38");
        assertInvalid("{\"length\": 0}", "featureValue must be finite, got: Infinity for feature length");
        assertInvalid("{\"rank\": [1, 2]}", "[rank_feature] fields do not support indexing multiple values");
        assertInvalid("{\"topics\": 1}", "expected a START_OBJECT but got: VALUE_NUMBER");
        assertInvalid("{\"topics\": {\"a\": [1]}}", "but got unexpected token START_ARRAY");
        assertInvalid("{\"topics\": [{\"a\": 1}, {\"a\": 2}]}", "multiple values for the same rank feature [topics.a]");
    }

    @Test
    void invalidQueriesAreRejected() {
        assertInvalidQuery("{\"field\": \"text\"}", "only works on [rank_feature] fields and features");
        assertInvalidQuery(
                "{\"field\": \"length\", \"log\": {\"scaling_factor\": 2}}", "Cannot use the [log] function");
        assertInvalidQuery("{\"field\": \"rank\", \"log\": {\"scaling_factor\": 0.5}}", "must be >= 1, got: 0.5");
        assertInvalidQuery("{\"field\": \"rank\", \"saturation\": {\"pivot\": 0}}", "pivot must be > 0, got: 0.0");
        assertInvalidQuery("{\"field\": \"rank\", \"sigmoid\": {\"pivot\": 1}}", "Required [exponent]");
        assertInvalidQuery("{\"field\": \"rank\", \"linear\": {}, \"saturation\": {}}", "Can only specify one of");
        assertRejected(
                "GET",
                "/r/_search",
                "{\"query\": {\"term\": {\"rank\": 1}}}",
                "Queries on [rank_feature] fields are not supported");
        assertRejected(
                "GET",
                "/r/_search",
                "{\"sort\": \"rank\"}",
                "[rank_feature] fields do not support sorting, scripting or aggregating");
    }
}
