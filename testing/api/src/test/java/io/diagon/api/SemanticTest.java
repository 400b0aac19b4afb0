package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * {@code semantic} fields, {@code neural} queries and the {@code text_embedding} processor, with the built-in model.
 */
class SemanticTest extends SharedClusterTest {
    private static final String SHARK = "A huge shark attacks swimmers at a beach resort.";
    private static final String SPACE = "Astronauts are stranded in orbit after their shuttle is destroyed.";
    private static final String COOK = "A rat becomes the best chef of Paris.";

    private static void create(String index, String properties, String... documents) throws Exception {
        send("PUT", "/" + index, "{\"mappings\": {\"properties\": " + properties + "}}");
        index(index, List.of(documents));
    }

    private static String plot(String text) {
        return "{\"plot\": \"" + text + "\", \"price\": 1.10}";
    }

    private static String best(String index, String field, String text) throws Exception {
        return json(
                        "POST",
                        "/" + index + "/_search",
                        "{\"query\": {\"neural\": {\"" + field + "\": {\"query_text\": \"" + text + "\"}}}}")
                .at("/hits/hits/0/_id")
                .asString("none");
    }

    private static long statistic(String name) throws Exception {
        return json("GET", "/_plugins/_ml/stats", "")
                .path("nodes")
                .iterator()
                .next()
                .path(name)
                .asLong();
    }

    @Test
    void aSentenceFindsATextWithoutACommonWord() throws Exception {
        create("films", "{\"plot\": {\"type\": \"semantic\"}}", plot(SHARK), plot(SPACE), plot(COOK), plot(" "), "{}");
        assertThat(best("films", "plot", "dangerous fish")).isEqualTo("0");
        assertThat(best("films", "plot", "cooking rodent")).isEqualTo("2");
        long cached = statistic("cached_queries");
        assertThat(best("films", "plot", "cooking rodent")).isEqualTo("2");
        assertThat(statistic("cached_queries")).isEqualTo(cached + 1);
        assertThat(scoredHits("/films/_search?q=plot:orbit", "")).startsWith("1=");
        assertThat(send("GET", "/films/_source/0", "")).contains("\"price\":1.10");

        send("PUT", "/copy", json("GET", "/films/_mapping", "").path("films").toString());
        long chunks = statistic("embedded_chunks");
        send("POST", "/_reindex?refresh=true", "{\"source\": {\"index\": \"films\"}, \"dest\": {\"index\": \"copy\"}}");
        assertThat(best("copy", "plot", "dangerous fish")).isEqualTo("0");
        assertThat(statistic("embedded_chunks")).isEqualTo(chunks);
    }

    @Test
    void aNeuralQueryHasMoreHitsInAHybridQuery() throws Exception {
        create(
                "many",
                "{\"plot\": {\"type\": \"semantic\"}}",
                Collections.nCopies(12, plot(COOK)).toArray(String[]::new));
        String neural = "{\"neural\": {\"plot\": {\"query_text\": \"food\"}}}";
        assertThat(send("POST", "/many/_count", "{\"query\": " + neural + "}")).contains("\"count\":10");
        assertThat(send("POST", "/many/_count", "{\"query\": {\"hybrid\": {\"queries\": [" + neural + "]}}}"))
                .contains("\"count\":12");
    }

    @Test
    void updatesEmbedOnlyChangedTexts() throws Exception {
        create("updated", "{\"plot\": {\"type\": \"semantic\"}}", plot(SHARK), plot(SPACE));
        long chunks = statistic("embedded_chunks");
        send("POST", "/updated/_update/0", "{\"doc\": {\"price\": 2}}");
        assertThat(statistic("embedded_chunks")).isEqualTo(chunks);
        send("POST", "/updated/_update/1?refresh=true", "{\"script\": \"ctx._source.plot = '" + COOK + "'\"}");
        assertThat(best("updated", "plot", "cooking rodent")).isEqualTo("1");
        send("POST", "/updated/_update_by_query?refresh=true", "{\"script\": \"ctx._source.remove('plot')\"}");
        assertThat(best("updated", "plot", "cooking rodent")).isEqualTo("none");
    }

    @Test
    void aRebuildEmbedsATextFieldOnce() throws Exception {
        create("rebuilt", "{\"plot\": {\"type\": \"text\"}}", plot(SHARK), plot(COOK));
        send("POST", "/rebuilt/_rebuild", "{\"mappings\": {\"properties\": {\"plot\": {\"type\": \"semantic\"}}}}");
        long chunks = statistic("embedded_chunks");
        send("POST", "/rebuilt/_rebuild", "{\"settings\": {\"number_of_shards\": 2}}");
        assertThat(statistic("embedded_chunks")).isEqualTo(chunks);
        assertThat(best("rebuilt", "plot", "cooking rodent")).isEqualTo("1");
    }

    @Test
    void anUpsertThatCreatesItsIndexIsEmbedded() throws Exception {
        send("PUT", "/_index_template/new", """
            {"index_patterns": ["new"], "template": {"mappings": {"properties": {"plot": {"type": "semantic"}}}}}""");
        send("POST", "/new/_update/1?refresh=true", "{\"doc_as_upsert\": true, \"doc\": " + plot(SHARK) + "}");
        assertThat(best("new", "plot", "dangerous fish")).isEqualTo("1");
    }

    @Test
    void theEndOfALongTextIsFoundByItsChunk() throws Exception {
        String longText = (SPACE + " ").repeat(45) + COOK;
        create(
                "chunks",
                "{\"film\": {\"properties\": {\"plot\": {\"type\": \"semantic\", \"chunking\": true}}}}",
                "{\"film\": " + plot("Two friends open a bar.") + "}",
                "{\"film.plot\": \"" + longText + "\"}");
        assertThat(best("chunks", "film.plot", "cooking rodent")).isEqualTo("1");
        assertThat(json("GET", "/chunks/_source/1", "").at("/film.plot_semantic_info/chunks"))
                .hasSize(4);
    }

    @Test
    void theProcessorFillsAVectorField() throws Exception {
        send("PUT", "/_ingest/pipeline/embed", """
            {"processors": [{"text_embedding": {"model_id": "all-minilm-l6-v2", "field_map": {"plot": "vector", \
            "more": {"tags": "vectors"}}}},
                {"script": {"source": "ctx.dimension = ctx.vector?.size()"}}]}""");
        send("PUT", "/piped", """
            {"settings": {"default_pipeline": "embed"}, \
            "mappings": {"properties": {"vector": {"type": "knn_vector", "dimension": 384}}}}""");
        index("piped", List.of(plot(SPACE), plot(SHARK), "{\"more\": {\"tags\": [\"a\", \"b\"]}}"));
        assertThat(best("piped", "vector", "dangerous fish")).isEqualTo("1");
        assertThat(json("GET", "/piped/_source/2", "").at("/more/vectors/1/knn"))
                .hasSize(384);
        assertBadRequest("POST", "/piped/_doc", "{\"plot\": 1}", "not a string");
    }

    @Test
    void aDocumentThatCanNotBeEmbeddedFailsAlone() throws Exception {
        create(
                "failing",
                "{\"plot\": {\"type\": \"semantic\"}, \"other\": {\"type\": \"semantic\", "
                        + "\"model_id\": \"x\", \"dimension\": 3}}");
        JsonNode items = json(
                        "POST",
                        "/failing/_bulk",
                        Stream.of("{\"other\": \"a\"}", plot(SHARK), "{\"plot\": }")
                                .map(document -> "{\"index\": {}}\n" + document + "\n")
                                .collect(Collectors.joining()))
                .path("items");
        assertThat(items.valueStream().map(item -> item.at("/index/status").asInt()))
                .containsExactly(400, 201, 400);
        assertThat(items.at("/0/index/error/reason").asString()).contains("no such model");
        assertThat(statistic("pending_chunks")).isZero();
        assertBadRequest(
                "PUT",
                "/failing/_mapping",
                "{\"properties\": {\"a\": {\"type\": \"text\", \"copy_to\": \"plot\"}}}",
                "Cannot copy to the semantic");
    }
}
