package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.json.stream.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import org.assertj.core.api.SoftAssertions;
import org.opensearch.client.json.JsonData;
import org.opensearch.client.json.JsonpDeserializer;
import org.opensearch.client.json.JsonpMapper;
import org.opensearch.client.opensearch.OpenSearchClient;
import org.opensearch.client.opensearch._types.Refresh;
import org.opensearch.client.opensearch._types.mapping.TypeMapping;
import org.opensearch.client.opensearch.core.SearchRequest;
import org.opensearch.client.opensearch.core.SearchResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a search of each kind of query and aggregation through the types of opensearch-java, which reject responses
 * without a member that they require. The totals in {@code searches.json} are those of OpenSearch. The client can not
 * read the searches marked as {@code untyped}, or their responses, whoever answers.
 */
final class TypedSearches {
    static final String FILE = "/io/diagon/api/client/searches.json";

    private static final String INDEX = "typed";

    private final OpenSearchClient client;
    private final JsonpMapper mapper;

    TypedSearches(OpenSearchClient client) {
        this.client = client;
        this.mapper = client._transport().jsonpMapper();
    }

    void run() throws IOException {
        JsonNode file;
        try (InputStream stream = TypedSearches.class.getResourceAsStream(FILE)) {
            file = JsonMapper.shared().readTree(stream);
        }
        TypeMapping mappings = typed(file.get("mappings"), TypeMapping._DESERIALIZER);
        client.indices()
                .create(c -> c.index(INDEX).settings(s -> s.numberOfShards(1)).mappings(mappings));
        for (JsonNode document : file.get("documents")) {
            client.index(i -> i.index(INDEX)
                    .id(document.get("id").asString())
                    .routing(document.get("routing").asString())
                    .refresh(Refresh.True)
                    .document(typed(document.get("source"), JsonData._DESERIALIZER)));
        }
        SoftAssertions softly = new SoftAssertions();
        for (JsonNode search : file.get("searches")) {
            if (search.has("untyped")) {
                continue;
            }
            softly.assertThatCode(() -> run(search))
                    .as(search.get("name").asString())
                    .doesNotThrowAnyException();
        }
        softly.assertAll();
        client.indices().delete(d -> d.index(INDEX));
    }

    private void run(JsonNode search) throws IOException {
        SearchRequest request = typed(search.get("body"), SearchRequest._DESERIALIZER);
        SearchResponse<JsonData> response =
                client.search(request.toBuilder().index(INDEX).build(), JsonData.class);
        assertThat(response.hits().total().value())
                .isEqualTo(search.get("total").asLong());
        assertThat(response.aggregations()).hasSameSizeAs(request.aggregations());
    }

    private <T> T typed(JsonNode json, JsonpDeserializer<T> deserializer) {
        try (JsonParser parser = mapper.jsonProvider().createParser(new StringReader(json.toString()))) {
            return deserializer.deserialize(parser, mapper);
        }
    }
}
