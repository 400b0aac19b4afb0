package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.promises.IndexState;
import io.diagon.testing.promises.Promise;
import io.diagon.testing.promises.PromiseTable;
import io.diagon.testing.promises.TableCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The table of promises by states, on nodes that share no analyzers and stop by SIGTERM. All indices upload. */
@Tag("full")
class PromisesOfProcessesTest {
    private static final LocalCluster CLUSTER = LocalCluster.start(
            List.of("--secure", "--bucket", "--search-nodes", "1"), LocalCluster.SHUTDOWN_OF_THE_CHART);
    private static final PromiseTable TABLE = new PromiseTable(TableCluster.of(CLUSTER, "remote-store"));

    @AfterAll
    static void stopCluster() {
        CLUSTER.close();
    }

    @ParameterizedTest
    @EnumSource
    void allPromisesHold(IndexState state) {
        assertThat(TABLE.check(state, EnumSet.allOf(Promise.class))).isEmpty();
    }

    @Test
    void readsOfAnIdleShardOutlastTheCrashOfItsNode() {
        RestClient rest = CLUSTER.rest();
        rest.put("/quiet/_doc/1", "{}");
        rest.put("/quiet/_settings", "{\"remote_store.idle_after\": \"1ms\"}");
        Poll.until(
                "the shard is idle",
                () -> rest.get("/_cluster/state/routing_table/quiet").findValue("idle") != null);
        String node = nodesOf("quiet");

        CLUSTER.killNode(node);
        try {
            assertThat(rest.get("/quiet/_count").get("count").asInt()).isOne();
        } finally {
            CLUSTER.startNodes(node);
        }
    }

    @Test
    void aReloadReachesARecoveringCopy() throws IOException {
        RestClient rest = CLUSTER.rest();
        Path synonyms = Files.writeString(
                Files.createDirectories(CLUSTER.dictionaries()).resolve("moving"), "a => b");
        rest.put("/moving", """
            {"settings": {"number_of_replicas": 0, "routing.allocation.require._name": "data-node-0", "analysis": {
               "filter": {"file": {"type": "synonym", "synonyms_path": "moving", "updateable": true}},
               "analyzer": {"synonyms": {"tokenizer": "standard", "filter": ["file"]}}}}}""");
        for (int segment = 0; segment < 5; segment++) {
            rest.bulk("/moving/_bulk?refresh=true", new Corpus(1).bulk(100 * segment, 100));
        }
        String rate = "{\"transient\": {\"indices.recovery.max_bytes_per_sec\": %s}}";
        rest.put("/_cluster/settings", rate.formatted("\"10kb\""));
        rest.put("/moving/_settings", "{\"routing.allocation.require._name\": \"data-node-1\"}");
        Poll.until(
                "the target gets files",
                () -> rest.get("/moving/_recovery?active_only=true")
                                .at("/moving/shards/0/index/size/total_in_bytes")
                                .asLong(0)
                        > 0);

        Files.writeString(synonyms, "a => c");
        rest.post("/_plugins/_refresh_search_analyzers/moving", "");
        rest.put("/_cluster/settings", rate.formatted("null"));
        Poll.until("the shard has moved", () -> nodesOf("moving").equals("data-node-1"));

        assertThat(rest.post("/moving/_analyze", "{\"analyzer\": \"synonyms\", \"text\": \"a\"}")
                        .findValuesAsString("token"))
                .containsExactly("c");
    }

    private static String nodesOf(String index) {
        return CLUSTER.rest()
                .text("GET", "/_cat/shards/" + index + "?h=node", "")
                .strip();
    }
}
