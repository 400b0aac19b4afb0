package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades to the version of {@code upgrade/next.patch}. It has new formats, and a new kind of Raft record that renames
 * the cluster.
 */
class RollingUpgradeTest {
    private static final String LEVEL = "/_cluster/feature_level";
    private static final String RENAME = "{\"transient\": {\"search.max_buckets\": 4242}}";
    private static final List<String> NODES =
            List.of("data-node-0", "master-0", "master-1", "data-node-1", "data-node-2", "master-2");

    private LocalCluster cluster;
    private RestClient rest;
    private int rounds;

    @Test
    void thePatchOfTheNextVersionStillApplies() {
        Tools.run(
                Map.of(),
                List.of(
                        "git",
                        "-C",
                        Repository.ROOT.toString(),
                        "apply",
                        "--check",
                        "testing/cluster/upgrade/next.patch"));
    }

    @Test
    @Tag("full")
    void aClusterUpgradesRollsBackUpgradesAndFinishesWithoutAFailedRequest() throws IOException {
        Path next = Path.of(Tools.run(Map.of(), List.of("upgrade/build-next")).strip());
        try (LocalCluster started = LocalCluster.start(3, 3)) {
            cluster = started;
            rest = cluster.rest();
            rest.put("/old/_doc/1", "{\"text\": \"from the old version\"}");
            rest.put("/_snapshot/kept", "{\"type\": \"fs\", \"settings\": {\"location\": \"kept\"}}");
            rest.put("/_snapshot/kept/old?wait_for_completion=true", "");
            rest.put("/_index_template/load", """
    {"index_patterns": ["load-*"], "template": {
     "settings": {"number_of_shards": 3, "refresh_interval": "500ms", "max_result_window": 200000, \
    "remote_store": {"repository": "kept", "upload_interval": "2s"}},
     "mappings": {"properties": {"value": {"type": "long"}, "text": {"type": "text"}, \
    "parity": {"type": "keyword"}}}}}""");

            roll(next);
            assertThat(rest.send("PUT", "/_cluster/settings", RENAME).text()).contains("finish the upgrade first");
            roll(Repository.ROOT);
            roll(next);
            assertThat(segmentFormats()).containsOnly(10);
            underLoad(load -> {
                rest.put(LEVEL, "{\"level\": 3}");
                load.awaitMore(200);
                rest.put("/_cluster/settings", RENAME);
            });
            assertThat(segmentFormats()).containsOnly(10, 11);
            underLoad(_ -> List.of("data-node-0", "master-0").forEach(node -> assertOldVersionIsRefused(node, next)));
            assertThat(rest.get("/").path("cluster_name").asString()).isEqualTo("renamed");

            rest.ok("DELETE", "/old", "");
            rest.post("/_snapshot/kept/old/_restore?wait_for_completion=true", "");
            assertThat(rest.get("/old/_count?q=version").path("count").asInt()).isOne();
            cluster.useCheckout(Repository.ROOT);
            for (String fresh : List.of("data-node-3", "coordinator-1", "master-3")) {
                assertRefused(fresh);
            }
        }
    }

    /**
     * The test has no load balancer, so its coordinator changes the version between two loads. It talks to nodes of
     * both versions in both directions.
     */
    private void roll(Path version) {
        cluster.useCheckout(version);
        underLoad(load -> NODES.forEach(node -> {
            cluster.stopNode(node);
            cluster.startNodes(node);
            green();
            load.awaitMore(50);
            assertThat(rest.send("PUT", LEVEL, "{\"level\": 3}").text()).contains("every node must run");
        }));
        cluster.stopNode("coordinator-0");
        cluster.startNodes("coordinator-0");
    }

    private void underLoad(Consumer<VerifiedLoad> work) {
        String index = "load-" + rounds;
        long before = count();
        rest.put("/" + index, "");
        green();
        VerifiedLoad load = new VerifiedLoad(rest, index, "", Suite.seed() + rounds++);
        try (load) {
            load.awaitMore(20);
            work.accept(load);
        }
        System.out.println(load.verify());
        ReplicaComparison.expect(rest, index);
        assertThat(count() - rest.get("/" + index + "/_count").path("count").asLong())
                .as("documents of earlier rounds")
                .isEqualTo(before);
    }

    private long count() {
        return rest.get("/load-*/_count").path("count").asLong();
    }

    private void assertOldVersionIsRefused(String node, Path next) {
        cluster.stopNode(node);
        cluster.useCheckout(Repository.ROOT);
        assertRefused(node);
        cluster.useCheckout(next);
        cluster.startNodes(node);
        green();
    }

    private void assertRefused(String node) {
        List<String> listing = List.of(
                "sh",
                "-c",
                "mkdir -p \"$0\" && find \"$0\" -printf '%p %s %C@\\n'",
                cluster.data(node).toString());
        String before = Tools.run(Map.of(), listing);
        assertThatThrownBy(() -> cluster.startNodes(node));
        assertThat(cluster.log(node)).contains("start this node with the newer version");
        assertThat(Tools.run(Map.of(), listing)).isEqualTo(before);
    }

    private Set<Integer> segmentFormats() throws IOException {
        rest.post("/_flush", "");
        Set<Integer> formats = new HashSet<>();
        try (Stream<Path> files = Files.walk(cluster.data("data-node-1"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".seg")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                formats.add((int) bytes[bytes.length - 8]);
            }
        }
        return formats;
    }

    private void green() {
        rest.get("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=120s");
    }
}
