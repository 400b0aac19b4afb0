package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Index definitions that no data node could open are rejected. Accepted ones open after a restart. */
@UsesCluster(dataNodes = 1)
class IndexDefinitionTest {
    private static final String NODE = "data-node-0";

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
        rest.put("/good", "{\"settings\": {\"number_of_replicas\": 0}}");
    }

    static Stream<Arguments> definitions() {
        return Stream.of(
                analysis("{'filter': {'y': {'type': 'x'}}}", "Unknown filter type [x] for [y]"),
                analysis("{'tokenizer': {'y': {'type': 'x'}}}", "Unknown tokenizer type [x] for [y]"),
                analysis("{'char_filter': {'y': {'type': 'x'}}}", "Unknown char_filter type [x] for [y]"),
                analysis("{'analyzer': {'y': {'type': 'x'}}}", "Unknown analyzer type [x] for [y]"),
                analysis("{'normalizer': {'y': {'type': 'x'}}}", "Unknown normalizer type [x] for [y]"),
                analysis("{'analyzer': {'y': {'tokenizer': 'x'}}}", "failed to find tokenizer under name [x]"),
                analysis("{'filter': {'y': {'type': 'stemmer', 'language': 'klingon'}}}", "Klingon"),
                analysis(
                        "{'filter': {'y': {'type': 'synonym', 'synonyms_path': 'x'}}, 'analyzer': {'z': {'tokenizer': "
                                + "'standard', 'filter': 'y'}}}",
                        "file not readable"),
                analysis(
                        "{'tokenizer': {'y': {'type': 'ngram', 'min_gram': 1, 'max_gram': 100000}}}",
                        "must be less than or equal to: [1] but was [99999]"),
                mapping("{'type': 'text', 'analyzer': 'x'}", "analyzer [x] has not been configured in mappings"),
                mapping(
                        "{'type': 'text', 'analyzer': 'standard', 'search_quote_analyzer': 'x'}",
                        "analyzer [x] has not been configured in mappings"),
                mapping("{'type': 'keyword', 'normalizer': 'x'}", "normalizer [x] not found"),
                mapping("{'type': 'date', 'format': 'jjj'}", "Invalid format: [jjj]"));
    }

    private static Arguments analysis(String analysis, String reason) {
        return Arguments.of("{'settings': {'analysis': " + analysis + "}}", reason);
    }

    private static Arguments mapping(String field, String reason) {
        return Arguments.of("{'mappings': {'properties': {'f': " + field + "}}}", reason);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("definitions")
    void rejectsAnIndexThatNoNodeCouldOpen(String body, String reason) {
        refused("PUT", "/bad", body, reason);
        assertThat(rest.send("HEAD", "/bad", "").status()).isEqualTo(404);
        if (body.startsWith("{'mappings': ")) {
            refused("PUT", "/good/_mapping", body.substring("{'mappings': ".length(), body.length() - 1), reason);
        }
    }

    private static void refused(String method, String path, String body, String reason) {
        RestClient.Response response = rest.send(method, path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.json().at("/error/reason").asString()).contains(reason);
    }

    @Test
    @Tag("full")
    void acceptedIndicesOpenAfterARestart() {
        rest.put("/own", """
                {"settings": {"number_of_replicas": 0, "max_ngram_diff": 3, "analysis": {
                  "tokenizer": {"grams": {"type": "ngram", "min_gram": 1, "max_gram": 4}},
                  "analyzer": {"mine": {"tokenizer": "grams", "filter": "lowercase, trim"}}}},
                 "mappings": {"properties": {"f": {"type": "text", "analyzer": "mine"}},
                  "dynamic_templates": [{"t": {"match": ["xyz", "simple"], \
                "mapping": {"type": "text", "analyzer": "{name}"}}}]}}""");
        refused(
                "PUT",
                "/own/_settings",
                "{'index.max_ngram_diff': 1}",
                "must be less than or equal to: [1] but was [3]");
        refused("PUT", "/own/_doc/1", "{'xyz': 'a template makes it a text with an analyzer that is none'}", "[xyz]");
        rest.put("/own/_doc/1", "{\"f\": \"Diagon\", \"simple\": \"a b\"}");
        cluster.stopNode(NODE);
        cluster.startNodes(NODE);
        rest.get("/_cluster/health?wait_for_status=green&timeout=60s");
        assertThat(rest.search("own", "{\"query\": {\"match\": {\"f\": \"agon\"}}}")
                        .at("/hits/total/value")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void longTextsDoNotCrashANode() {
        RestClient.Response response = rest.send(
                "POST", "/_analyze", "{\"tokenizer\": \"path_hierarchy\", \"text\": \"" + "/a".repeat(20_000) + "\"}");
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.text()).contains("bytes of tokens to show");
        rest.put("/grams", """
                {"settings": {"number_of_replicas": 0, "max_ngram_diff": 100000, "analysis": {
                  "tokenizer": {"grams": {"type": "ngram", "min_gram": 1, "max_gram": 100000}},
                  "analyzer": {"mine": {"tokenizer": "grams"}}}},
                 "mappings": {"properties": {"f": {"type": "text", "analyzer": "mine"}}}}""");
        response = rest.send("PUT", "/grams/_doc/1", "{\"f\": \"" + "x".repeat(20_000) + "\"}");
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.text()).contains("failed to analyze field [f]");
        rest.put("/grams/_doc/1", "{\"f\": \"short\"}");
    }
}
