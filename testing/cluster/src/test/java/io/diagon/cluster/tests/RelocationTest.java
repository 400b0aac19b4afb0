package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moves shards between nodes, by command and after a node has joined. No request fails, and no files are left behind.
 */
@UsesCluster(dataNodes = 3)
class RelocationTest {
    private static final int MOVES = Suite.volume(1, 30);

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    /** @param role {@code p} or {@code r} */
    private record Copy(int shard, String role, String node) {}

    @Test
    void noRequestFailsWhileTheOnlyCopiesMove() {
        move("alone", 0);
    }

    @Test
    void noRequestFailsWhilePrimariesAndReplicasMove() {
        move("pairs", 1);
    }

    @Test
    @Tag("full")
    void noRequestFailsWhileANodeJoinsAndGetsShards() {
        create("shared", 6, 1);
        VerifiedLoad load = new VerifiedLoad(rest, "shared", "", Suite.seed());
        try (load) {
            load.awaitMore(20);
            cluster.startNodes("data-node-3");
            cluster.awaitNodes(4);
            Poll.until(
                    "the new node's share",
                    () -> copies("shared").stream()
                                    .filter(copy -> copy.node().equals("data-node-3"))
                                    .count()
                            >= 3);
            settled("shared");
            load.awaitMore(20);
        }
        System.out.println(load.verify());
        ReplicaComparison.expect(rest, "shared");
        expectNoFilesElsewhere("shared");
        cluster.stopNode("data-node-3");
    }

    private static void create(String index, int shards, int replicas) {
        rest.put("/" + index, """
                {"settings": {"number_of_shards": %d, "number_of_replicas": %d, "refresh_interval": "500ms", \
                "max_result_window": 200000},
                 "mappings": {"properties": {"value": {"type": "long"}, "text": {"type": "text"}, \
                "parity": {"type": "keyword"}}}}""".formatted(shards, replicas));
        settled(index);
    }

    private static void settled(String index) {
        rest.get(
                "/_cluster/health/" + index + "?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=120s");
    }

    private static void move(String index, int replicas) {
        long seed = Suite.seed();
        Random random = new Random(seed);
        rest.put("/_cluster/settings", """
                {"transient": {"cluster.routing.rebalance.enable": "none"}}""");
        create(index, 2, replicas);
        VerifiedLoad load = new VerifiedLoad(rest, index, "", seed);
        try (load) {
            load.awaitMore(20);
            for (int i = 0; i < MOVES; i++) {
                List<Copy> copies = copies(index);
                Copy chosen = copies.get(random.nextInt(copies.size()));
                List<String> targets = new ArrayList<>(List.of("data-node-0", "data-node-1", "data-node-2"));
                copies.stream()
                        .filter(copy -> copy.shard() == chosen.shard())
                        .forEach(copy -> targets.remove(copy.node()));
                String target = targets.get(random.nextInt(targets.size()));
                long start = System.nanoTime();
                rest.post("/_cluster/reroute", """
                        {"commands": [{"move": {"index": "%s", "shard": %d, "from_node": "%s", \
                        "to_node": "%s"}}]}""".formatted(index, chosen.shard(), chosen.node(), target));
                settled(index);
                System.out.printf(
                        "%s moved to %s within %d ms%n",
                        chosen, target, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                assertThat(copies(index)).contains(new Copy(chosen.shard(), chosen.role(), target));
                load.awaitMore(10);
            }
        }
        System.out.println(load.verify());
        if (replicas > 0) {
            ReplicaComparison.expect(rest, index);
        }
        expectNoFilesElsewhere(index);
        rest.put("/_cluster/settings", """
                {"transient": {"cluster.routing.rebalance.enable": null}}""");
    }

    private static List<Copy> copies(String index) {
        List<Copy> copies = new ArrayList<>();
        rest.get("/_cat/shards/" + index + "?format=json")
                .forEach(copy -> copies.add(new Copy(
                        copy.get("shard").asInt(),
                        copy.get("prirep").asString(),
                        copy.path("node").asString(""))));
        return copies;
    }

    /** Waits until the files of moved copies are deleted. */
    private static void expectNoFilesElsewhere(String index) {
        String uuid = rest.get("/" + index + "/_settings")
                .at("/" + index + "/settings/index/uuid")
                .asString();
        List<Copy> copies = copies(index);
        for (String node : List.of("data-node-0", "data-node-1", "data-node-2", "data-node-3")) {
            for (int shard = 0; shard < 6; shard++) {
                int number = shard;
                boolean wanted = copies.stream()
                        .anyMatch(copy -> copy.shard() == number && copy.node().equals(node));
                Path files = cluster.data(node).resolve(Path.of("indices", uuid, Integer.toString(shard)));
                Poll.until("only files of wanted copies, without " + files, () -> wanted || !Files.exists(files));
            }
        }
    }
}
