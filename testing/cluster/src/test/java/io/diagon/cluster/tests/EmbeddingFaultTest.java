package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Kills a data node and then the coordinator while documents are embedded. */
@UsesCluster(dataNodes = 2)
@Tag("full")
class EmbeddingFaultTest {
    private static final int BULK = 40;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isDone = new AtomicBoolean();

    @Test
    void everyAcknowledgedDocumentHasItsEmbeddingOnEveryCopy(LocalCluster cluster) throws Exception {
        RestClient rest = cluster.rest();
        rest.put("/notes", """
            {"settings": {"number_of_shards": 2}, "mappings": {"properties": {"text": {"type": "semantic"}}}}""");
        rest.get("/_cluster/health/notes?wait_for_status=green&timeout=60s");
        Thread writer = Thread.ofVirtual().start(() -> write(rest));
        try {
            for (String node : List.of("data-node-0", "coordinator-0")) {
                awaitWrites(rest);
                cluster.killNode(node);
                cluster.startNodes(node);
            }
            awaitWrites(rest);
        } finally {
            isDone.set(true);
            writer.join();
        }
        rest.get("/_cluster/health/notes?wait_for_status=green&timeout=60s");
        rest.post("/notes/_refresh", "");
        List<Map<String, String>> copies = Stream.of("data-node-0", "data-node-1")
                .map(node -> scores(rest, node))
                .toList();
        assertThat(copies.getFirst().keySet()).containsAll(acknowledged);
        assertThat(copies.getLast()).isEqualTo(copies.getFirst());
    }

    /** Returns when more documents are acknowledged, and the next ones are being embedded. */
    private void awaitWrites(RestClient rest) {
        int before = acknowledged.size();
        Poll.until("documents are acknowledged", () -> acknowledged.size() >= before + 2 * BULK);
        Poll.until(
                "documents are pending",
                () -> rest.get("/_plugins/_ml/stats")
                                .findValue("pending_chunks")
                                .asInt()
                        > 0);
    }

    private void write(RestClient rest) {
        for (int first = 0; !isDone.get(); first += BULK) {
            String bulk = IntStream.range(first, first + BULK)
                    .mapToObj(id -> "{\"index\": {\"_id\": \"" + id + "\"}}\n{\"text\": \""
                            + ("Note " + id + " is about the weather. ").repeat(20) + "\"}\n")
                    .collect(Collectors.joining());
            Poll.until("the coordinator responds", () -> {
                JsonNode items = rest.send("POST", "/notes/_bulk", bulk).json().path("items");
                items.valueStream()
                        .filter(item -> item.at("/index/status").asInt() < 300)
                        .forEach(item -> acknowledged.add(item.at("/index/_id").asString()));
                return !items.isEmpty();
            });
        }
    }

    /** The score of each document, with all of its digits. */
    private static Map<String, String> scores(RestClient rest, String node) {
        return rest.post(
                        "/notes/_search?size=10000&_source=false&allow_partial_search_results=false&"
                                + "preference=_only_nodes:"
                                + node,
                        """
                {"query": {"neural": {"text": {"query_text": "rain", "k": 10000}}}}""")
                .at("/hits/hits")
                .valueStream()
                .collect(Collectors.toMap(
                        hit -> hit.path("_id").asString(),
                        hit -> hit.path("_score").toString()));
    }
}
