package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Document-level and field-level rules apply to vectors, and those of a semantic field to its embeddings. */
class VectorRulesTest extends SecureClusterTest {
    @BeforeAll
    static void createIndex() {
        ADMIN.ok(
                "PUT",
                "/notes",
                "{\"mappings\": {\"properties\": {\"text\": {\"type\": \"semantic\", \"chunking\": true}}}}");
        ADMIN.ok("PUT", "/notes/_doc/1", "{\"team\": \"a\", \"text\": \"a secret plan\"}");
        ADMIN.ok("PUT", "/notes/_doc/2?refresh=true", "{\"team\": \"b\", \"text\": \"the weather\"}");
    }

    private static Client reader(String name, String rule) {
        return user(
                name,
                "{\"index_permissions\": [{\"index_patterns\": [\"notes\"], \"allowed_actions\": [\"read\"], " + rule
                        + "}]}");
    }

    @Test
    void theNearestDocumentIsTheNearestVisibleOne() {
        Client reader = reader("b", "\"dls\": \"{\\\"term\\\": {\\\"team\\\": \\\"b\\\"}}\"");
        JsonNode hits = reader.ok(
                "POST",
                "/notes/_search",
                "{\"query\": {\"neural\": {\"text\": {\"query_text\": \"secret\", \"k\": 1}}}}");
        assertThat(hits.at("/hits/hits")
                        .valueStream()
                        .map(hit -> hit.path("_id").asString()))
                .containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"fls\": [\"~text\"]", "\"fls\": [\"team\"]", "\"masked_fields\": [\"text\"]"})
    void theEmbeddingsOfAHiddenTextAreHidden(String rule) {
        Client reader = reader("r" + Integer.toHexString(rule.hashCode()), rule);
        String source = reader.ok("GET", "/notes/_doc/1", "").toString();
        assertThat(source).contains("team").doesNotContain("secret").doesNotContainPattern("0\\.0\\d{4}");
        String found = reader.send("POST", "/notes/_search", """
            {"query": {"nested": {"path": "text_semantic_info.chunks",
             "query": {"neural": {"text_semantic_info.chunks.embedding": {"query_text": "plan"}}}}}}""").body();
        assertThat(found).doesNotContain("\"_id\"");
    }
}
