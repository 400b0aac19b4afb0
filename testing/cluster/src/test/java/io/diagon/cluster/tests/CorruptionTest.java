package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages files on the disk of a data node while it is down. */
@UsesCluster(dataNodes = 3)
class CorruptionTest {
    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    @Tag("full")
    void corruptedCopiesAreReplacedAndNoAcknowledgedWriteIsLost() throws Exception {
        long seed = Suite.seed();
        Random random = new Random(seed);
        rest.put("/copies", """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 1, "refresh_interval": "-1", \
                "max_result_window": 200000,
                  "unassigned.node_left.delayed_timeout": "2m"}}""");
        green("copies");
        for (boolean primaries : List.of(false, true)) {
            String victim = nodeWith(primaries ? "p" : "r");
            AcknowledgedWrites writes = new AcknowledgedWrites(rest, "copies", primaries + "w", random.nextLong());
            try (writes) {
                writes.awaitMore(300);
                rest.post("/copies/_flush", "");
                writes.awaitMore(300);
                cluster.killNode(victim);
                List<String> damaged = damage(victim, random);
                writes.awaitMore(100);
                cluster.startNodes(victim);
                cluster.awaitNodes(3);
                writes.awaitMore(100);
                green("copies");
                System.out.println(victim + " had damaged " + damaged);
                assertThat(cluster.log(victim)).contains("copy is marked as corrupted", "DAMAGED");
                assertThat(leftOf(victim)).isEmpty();
            }
            writes.verify();
            ReplicaComparison.expect(rest, "copies");
        }
    }

    @Test
    void theLastCopyIsKeptAndItsCorruptionReported() throws Exception {
        rest.put("/single", """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 0, "routing.rebalance.enable": "none"}}""");
        green("single");
        rest.put("/single/_doc/1?refresh=true", "{\"a\": 1}");
        rest.post("/single/_flush", "");
        String node = cluster.nodeOfPrimary("single");
        cluster.stopNode(node);
        Path segment = files(node, ".seg").stream()
                .filter(file -> file.toString().contains(uuid("single")))
                .findFirst()
                .orElseThrow();
        byte[] good = Files.readAllBytes(segment);
        flip(segment, good.length / 2);
        cluster.startNodes(node);
        cluster.awaitNodes(3);

        Poll.until("the reason is reported", () -> {
            String explained = rest.send(
                            "POST",
                            "/_cluster/allocation/explain",
                            "{\"index\": \"single\", \"shard\": 0, \"primary\": true}")
                    .text();
            String listed = rest.get(
                            "/_cat/shards/single?format=json&h=index,state,unassigned.reason,unassigned.details")
                    .toString();
            return explained.contains("corrupt_index_exception") && listed.contains("corrupt_index_exception");
        });
        assertThat(rest.send("GET", "/single/_doc/1", "").status()).isEqualTo(503);
        assertThat(rest.get("/_nodes/stats").toString()).contains("checksum does not match");

        Files.write(segment, good);
        Files.delete(files(node, "corrupted").getFirst());
        rest.post("/_cluster/reroute?retry_failed=true", "");
        green("single");
        assertThat(rest.get("/single/_doc/1").at("/_source/a").asInt()).isEqualTo(1);
    }

    private static void green(String index) {
        rest.get(
                "/_cluster/health/" + index + "?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=120s");
    }

    private static String nodeWith(String kind) {
        for (var shard : rest.get("/_cat/shards/copies?format=json")) {
            if (shard.get("prirep").asString().equals(kind)) {
                return shard.get("node").asString();
            }
        }
        throw new AssertionError("no copy is a " + kind);
    }

    private static String uuid(String index) {
        return rest.get("/" + index + "/_settings")
                .at("/" + index + "/settings/index/uuid")
                .asString();
    }

    /**
     * Flips a byte in one file of every shard copy on the node, alternately in a segment and in the translog. Returns
     * the files.
     */
    private static List<String> damage(String node, Random random) throws IOException {
        List<String> damaged = new ArrayList<>();
        Set<Path> copies = new TreeSet<>();
        for (Path record : files(node, "/shard")) {
            if (record.toString().contains(uuid("copies"))) {
                copies.add(record.getParent());
            }
        }
        for (Path copy : copies) {
            String kind = damaged.size() % 2 == 0 ? ".seg" : ".tlog";
            Path file = files(copy, kind).getFirst();
            flip(file, random.nextInt((int) Files.size(file)));
            damaged.add(copy.getFileName() + "/" + file.getFileName());
        }
        assertThat(damaged).isNotEmpty();
        return damaged;
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 0x40;
        Files.write(file, bytes);
    }

    /** The remaining files of damaged copies. */
    private static List<Path> leftOf(String node) throws IOException {
        List<Path> left = new ArrayList<>(files(node, "/corrupted"));
        left.addAll(files(node, "/damaged"));
        return left;
    }

    private static List<Path> files(String node, String ending) throws IOException {
        return files(cluster.data(node), ending);
    }

    private static List<Path> files(Path directory, String ending) {
        return Directories.files(directory).stream()
                .filter(file -> file.toString().endsWith(ending))
                .toList();
    }
}
