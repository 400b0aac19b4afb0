package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Kills, restarts and adds data nodes. The indices have no replicas, so the shards of a dead node are missing. */
@UsesCluster(dataNodes = 4)
class DataNodeFaultTest {
    private static final int KILLS = Suite.volume(1, 10);

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    @Tag("full")
    void searchesReturnPartialResultsUntilAKilledNodeIsBack() {
        rest.put("/killed", """
                {"settings": {"number_of_shards": 8, "number_of_replicas": 0}}""");
        rest.bulk("/killed/_bulk?refresh=true", new Corpus(11).bulk(0, 4000));
        String search = """
                {"track_total_hits": true, "aggs": {"count": {"value_count": {"field": "serial"}}}}""";
        rest.search("killed", search);
        Map<String, Integer> documents = new HashMap<>();
        Set<Integer> lost = new HashSet<>();
        for (JsonNode shard : rest.get("/_cat/shards/killed?format=json&h=shard,node,docs")) {
            documents.merge(shard.get("node").asString(), shard.get("docs").asInt(), Integer::sum);
            if (shard.get("node").asString().equals("data-node-2")) {
                lost.add(shard.get("shard").asInt());
            }
        }
        assertThat(documents).hasSize(4);
        assertThat(lost).hasSize(2);

        cluster.killNode("data-node-2");
        long start = System.nanoTime();
        JsonNode first = rest.post("/killed/_search?timeout=2s", search);
        long milliseconds = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        System.out.println("first search after the kill: " + milliseconds + " ms, " + first.get("_shards"));

        expectWithout(first, lost, 4000 - documents.get("data-node-2"));
        if (Suite.isFull()) {
            assertThat(milliseconds).isLessThan(2_000 + 1_000);
        }
        // The response is the same after the master has removed the node.
        rest.get("/_cluster/health/killed?wait_for_status=red&timeout=30s");
        cluster.awaitNodes(3);
        expectWithout(rest.post("/killed/_search?timeout=2s", search), lost, 4000 - documents.get("data-node-2"));

        cluster.startNodes("data-node-2");
        rest.get("/_cluster/health/killed?wait_for_status=green&timeout=60s");
        JsonNode all = rest.search("killed", search);
        assertThat(all.at("/hits/total/value").asInt()).isEqualTo(4000);
        assertThat(all.at("/_shards/failed").asInt()).isZero();
    }

    @Test
    void aNodeWithoutCpuForSomeSecondsKeepsItsShards() {
        rest.put("/starved", """
                {"settings": {"number_of_shards": 8, "number_of_replicas": 0}}""");
        rest.bulk("/starved/_bulk?refresh=true", new Corpus(11).bulk(0, 400));
        RestClient master = cluster.http("master-0");
        int before = cluster.log("master-0").length();

        cluster.freezeNode("data-node-1");
        try {
            Poll.until("the node misses twice as many heartbeats as a dead node", () -> heartbeatAge(master) > 6);
        } finally {
            cluster.thawNode("data-node-1");
        }
        Poll.until("the node sends heartbeats again", () -> heartbeatAge(master) < 3);

        assertThat(rest.search("starved", "{}").at("/_shards/failed").asInt()).isZero();
        assertThat(cluster.log("master-0").substring(before)).doesNotContain("node left");
    }

    @Test
    @Tag("full")
    void changesOfAliasesAndSettingsWaitForALateNode() throws Exception {
        rest.put("/late", "{\"settings\": {\"number_of_shards\": 8, \"number_of_replicas\": 0}}");
        rest.put("/late/_alias/rolling", "");
        RestClient master = cluster.http("master-0");
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.freezeNode("data-node-1");
            List<Future<JsonNode>> changes = List.of(
                    threads.submit(() -> rest.put("/late/_alias/new", "")),
                    threads.submit(() -> rest.put("/late/_block/write", "")),
                    threads.submit(() -> rest.post("/rolling/_rollover/next?wait_for_active_shards=0", "")),
                    threads.submit(() -> rest.put("/late/_settings", "{\"query.default_field\": \"a\"}")));
            try {
                Poll.until("the node is late", () -> heartbeatAge(master) > 2);
                assertThat(changes).noneMatch(Future::isDone);
            } finally {
                cluster.thawNode("data-node-1");
            }
            for (Future<JsonNode> change : changes) {
                assertThat(change.get().path("acknowledged").asBoolean()).isTrue();
            }
        }
    }

    /** The longest time since the last heartbeat of a node, in seconds. */
    private static double heartbeatAge(RestClient master) {
        return master.send("GET", "/actuator/prometheus", "")
                .text()
                .lines()
                .filter(line -> line.startsWith("diagon_cluster_heartbeat_age_seconds"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }

    private static void expectWithout(JsonNode response, Set<Integer> lost, int documents) {
        assertThat(response.at("/_shards/total").asInt()).isEqualTo(8);
        assertThat(response.at("/_shards/successful").asInt()).isEqualTo(8 - lost.size());
        assertThat(response.at("/_shards/failed").asInt()).isEqualTo(lost.size());
        assertThat(response.at("/hits/total/value").asInt()).isEqualTo(documents);
        assertThat(response.at("/aggregations/count/value").asInt()).isEqualTo(documents);
        Set<Integer> named = new HashSet<>();
        for (JsonNode failure : response.at("/_shards/failures")) {
            assertThat(failure.get("index").asString()).isEqualTo("killed");
            assertThat(failure.at("/reason/type").asString()).isNotEmpty();
            named.add(failure.get("shard").asInt());
        }
        assertThat(lost).containsAll(named);
        assertThat(named).isNotEmpty();
    }

    @Test
    void killingNodesDuringBulkLosesNoAcknowledgedWrite() throws InterruptedException {
        long seed = Suite.seed();
        Random random = new Random(seed);
        rest.put("/writes", """
                {"settings": {"number_of_shards": 8, "number_of_replicas": 0}}""");
        long operations = 0;
        for (int round = 0; round < KILLS; round++) {
            String victim = "data-node-" + random.nextInt(4);
            AcknowledgedWrites one = new AcknowledgedWrites(rest, "writes", round + "a", random.nextLong());
            AcknowledgedWrites other = new AcknowledgedWrites(rest, "writes", round + "b", random.nextLong());
            try (one;
                    other) {
                one.awaitMore(200 + random.nextInt(400));
                cluster.killNode(victim);
                one.awaitMore(20);
                cluster.startNodes(victim);
                other.awaitMore(20);
            }
            rest.get("/_cluster/health/writes?wait_for_status=green&timeout=60s");
            one.verify();
            other.verify();
            operations += one.count() + other.count();
        }
        System.out.println(KILLS + " kills, " + operations + " operations acknowledged, none lost");
    }

    @Test
    @Tag("full")
    void aNewNodeGetsShardsOfTheNextIndex() {
        long coordinator = cluster.pid("coordinator-0");
        long master = cluster.pid("master-0");
        cluster.startNodes("data-node-4");
        cluster.awaitNodes(5);

        rest.put("/joined", """
                {"settings": {"number_of_shards": 10, "number_of_replicas": 0}}""");
        rest.get("/_cluster/health/joined?wait_for_status=green&timeout=60s");
        Map<String, Integer> shards = new HashMap<>();
        rest.get("/_cat/shards/joined?format=json")
                .forEach(shard -> shards.merge(shard.get("node").asString(), 1, Integer::sum));
        assertThat(shards).hasSize(5).containsEntry("data-node-4", 2);
        rest.bulk("/joined/_bulk?refresh=true", new Corpus(12).bulk(0, 1000));
        JsonNode found = rest.search("joined", "{\"track_total_hits\": true}");
        assertThat(found.at("/hits/total/value").asInt()).isEqualTo(1000);
        assertThat(found.at("/_shards/failed").asInt()).isZero();
        assertThat(cluster.log("coordinator-0")).contains("node found [data-node-4]");
        assertThat(cluster.pid("coordinator-0")).isEqualTo(coordinator);
        assertThat(cluster.pid("master-0")).isEqualTo(master);
        cluster.stopNode("data-node-4");
    }
}
