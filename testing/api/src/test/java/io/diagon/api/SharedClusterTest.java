package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Base of tests that use the {@link SharedCluster}. A class finds it empty, with one data node. */
public abstract class SharedClusterTest {
    protected static final RestClient rest = SharedCluster.REST;

    @BeforeAll
    static void borrowCluster() {
        SharedCluster.resize(1);
    }

    @AfterAll
    static void returnCluster() {
        ClusterContents.delete(rest);
    }

    /** Adds data nodes. A class calls it before it creates indices. */
    protected static void useDataNodes(int count) {
        SharedCluster.resize(count);
    }

    /** Sends a request and requires a success status. */
    static String send(String method, String path, String body) throws Exception {
        return rest.text(method, path, body);
    }

    static JsonNode json(String method, String path, String body) throws Exception {
        return JsonMapper.shared().readTree(send(method, path, body));
    }

    /** The id and the score of each hit, such as {@code 1=0.5}. Scores are rounded to five digits. */
    static String scoredHits(String path, String body) throws Exception {
        return json("POST", path, body)
                .at("/hits/hits")
                .valueStream()
                .map(hit -> hit.path("_id").asString() + "="
                        + Math.round(hit.path("_score").asDouble(-1) * 1e5) / 1e5)
                .collect(Collectors.joining(" "));
    }

    static void assertBadRequest(String method, String path, String body, String reason) {
        assertThatThrownBy(() -> send(method, path, body))
                .hasMessageContaining(reason)
                .hasMessageContaining("\"status\":400");
    }

    /** Polls until the response to a GET has the value at the JSON pointer. */
    static void await(String path, String pointer, String value) {
        Poll.until(path + " has " + value + " at " + pointer, () -> {
            try {
                return json("GET", path, "").at(pointer).asString("").equals(value);
            } catch (Exception | AssertionError notYet) {
                return false;
            }
        });
    }

    /**
     * Indexes documents with the ids {@code from} to {@code to - 1}, whose texts do not compress, and refreshes the
     * index.
     */
    static void fill(String index, int from, int to) throws Exception {
        StringBuilder bulk = new StringBuilder();
        for (int id = from; id < to; id++) {
            bulk.append("{\"index\": {\"_id\": \"%d\"}}\n{\"n\": %1$d, \"text\": \"w%d %s\"}\n"
                    .formatted(
                            id,
                            id % 10,
                            UUID.nameUUIDFromBytes(Integer.toString(id).getBytes(StandardCharsets.UTF_8))));
        }
        assertThat(send("POST", "/" + index + "/_bulk?refresh=true", bulk.toString()))
                .contains("\"errors\":false");
    }

    /**
     * Returns the count, the statistics and one page of the documents of {@link #fill}. Tests compare indices by it.
     */
    static String contents(String index) throws Exception {
        JsonNode response = json(
                "POST",
                "/" + index
                        + "/_search?allow_partial_search_results=false&filter_path=hits.total,hits.hits._source,"
                        + "aggregations",
                """
                {"track_total_hits": true, "size": 20, "sort": {"n": "desc"}, "post_filter": {"match": {"text": "w3"}},
                 "aggs": {"n": {"stats": {"field": "n"}}}}""");
        assertThat(response.at("/hits/hits")).isNotEmpty();
        return response.toString();
    }

    /** Indexes the documents with their positions in the list as ids, and refreshes the index. */
    static void index(String index, List<String> documents) throws Exception {
        for (int i = 0; i < documents.size(); i++) {
            send("PUT", "/" + index + "/_doc/" + i, documents.get(i));
        }
        send("POST", "/" + index + "/_refresh", "");
    }
}
