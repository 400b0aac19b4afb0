package io.diagon.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.*;

class GeneratedClientTest {
    @Test
    void indexesAndSearches() throws ApiException {
        ApiClient client = new ApiClient();
        client.updateBaseUri(System.getProperty("diagon.url"));
        DefaultApi api = new DefaultApi(client);
        Mapping mapping =
                new Mapping().putPropertiesItem("tag", new FieldMapping().type(FieldMapping.TypeEnum.KEYWORD));
        api.putByIndex(DefaultApi.APIPutByIndexRequest.newBuilder()
                .index("books")
                .newIndex(new NewIndex().mappings(mapping))
                .build());
        for (String title : new String[] {"red fox", "blue whale"}) {
            api.postByIndexDoc(DefaultApi.APIPostByIndexDocRequest.newBuilder()
                    .index("books")
                    .refresh("true")
                    .body(Map.of("title", title, "tag", title))
                    .build());
        }

        Search search = new Search()
                .query(new Query().putMatchItem("title", new MatchQuery().query("fox")))
                .putAggsItem("tags", new Aggregation().terms(new TermsAggregation().field("tag")));
        JsonNode answer = client.getObjectMapper()
                .valueToTree(api.postByIndexSearch(DefaultApi.APIPostByIndexSearchRequest.newBuilder()
                        .index("books")
                        .search(search)
                        .build()));

        assertEquals(1, answer.at("/hits/total/value").asInt());
        assertEquals("red fox", answer.at("/aggregations/tags/buckets/0/key").asText());
    }
}
