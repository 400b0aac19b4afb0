package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A data node keeps its documents when its worker ends. */
@Tag("full")
class TextWorkerTest {
    private static final String NODE = "data-node-0";
    private static final String TEXT = "{\"properties\": {\"%s\": {\"type\": \"text\", \"analyzer\": \"%1$s\"}}}";

    private final LocalCluster cluster = LocalCluster.start(1, 1);
    private final RestClient rest = cluster.rest();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private List<ProcessHandle> workers() {
        return Stream.ofNullable(cluster.processes().get(NODE))
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .flatMap(ProcessHandle::children)
                .toList();
    }

    private Duration cpuOfWorker() {
        return workers().getFirst().info().totalCpuDuration().orElseThrow();
    }

    private int count(String query) {
        return rest.get("/books/_count?q=" + query).get("count").asInt();
    }

    @Test
    void aSearchStartsAgainWhenItsScriptsLoseTheirWorker() {
        rest.bulk("/books/_bulk?refresh=true", "{\"index\": {}}\n{\"n\": 1}\n".repeat(5000));
        String sum = """
    {"size": 0, "aggs": {"m": {"scripted_metric": {"init_script": "state.n = 0", "combine_script": "state.n",
     "map_script": "for (int i = 0; i < %d; i++) { state.n += doc.n.value }", "reduce_script": "states[0]"}}}}""";
        rest.search("books", sum.formatted(1));
        Duration before = cpuOfWorker();

        CompletableFuture<JsonNode> search =
                CompletableFuture.supplyAsync(() -> rest.search("books", sum.formatted(20_000)));
        Poll.until("the script runs", () -> cpuOfWorker().minus(before).toMillis() > 500);
        workers().forEach(ProcessHandle::destroyForcibly);

        assertThat(search.join().at("/aggregations/m/value").asLong()).isEqualTo(5000L * 20_000);
    }

    @Test
    void aReplayOutlastsTheRetriesOfItsShard() {
        rest.put("/usual/_doc/1?refresh=true", "{\"text\": \"Häuser\", \"day\": \"2020/01/02\"}");
        rest.get("/usual/_search?q=text:häuser");
        assertThat(workers()).isEmpty();
        rest.put(
                "/books",
                "{\"settings\": {\"allocation.max_retries\": 1}, \"mappings\": " + TEXT.formatted("german") + "}");
        rest.put("/books/_doc/1", "{\"german\": \"Häuser\"}");
        rest.post("/books/_update/1", "{\"script\": \"ctx._source.german += ' und Bäume'\"}");

        cluster.killNode(NODE);
        CompletableFuture<Void> started = CompletableFuture.runAsync(() -> cluster.startNodes(NODE));
        Poll.until("the shard has failed", () -> {
            workers().forEach(ProcessHandle::destroyForcibly);
            return rest.text("GET", "/_cluster/state/routing_table/books", "").contains("circuit_breaking_exception");
        });
        started.join();

        Poll.until("the document is found", () -> count("german:haus%20AND%20german:baum") == 1);
    }
}
