package io.diagon.testing.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Observes and moves the copies of a {@link TableIndex}. */
record Shards(TableIndex index) {
    /** The entries of the routing table. */
    List<JsonNode> copies() {
        return index.send("GET", "/_cluster/state/routing_table/" + index.concreteName, "")
                .findParents("primary");
    }

    /** Of the first shard. */
    JsonNode copy(boolean primary) {
        return copies().stream()
                .filter(copy -> copy.path("primary").asBoolean() == primary)
                .findFirst()
                .orElseThrow();
    }

    /** The name of the node with the first primary. */
    String primaryNode() {
        return index.send("GET", "/_cluster/state/nodes", "")
                .at("/nodes/" + copy(true).path("node").asString() + "/name")
                .asString("");
    }

    long count() {
        return copies().stream()
                .filter(copy -> copy.path("primary").asBoolean())
                .count();
    }

    boolean areStarted() {
        return copies().stream().allMatch(copy -> copy.path("state").asString().equals("STARTED"));
    }

    void awaitStarted() {
        Poll.until("all copies of " + index.name + " are started", this::areStarted);
    }

    boolean areIdle() {
        return copies().stream().allMatch(copy -> copy.has("idle"));
    }

    boolean areAwake() {
        return copies().stream().noneMatch(copy -> copy.has("idle"));
    }

    String setting(String pointer) {
        return index.send("GET", "/" + index.concreteName + "/_settings", "")
                .at("/" + index.concreteName + "/settings/index/" + pointer)
                .asString("");
    }

    /** Whether a node has a segment file of the index in memory. Deleted files, which scrolls keep, do not count. */
    boolean haveMappedFiles() {
        String uuid = setting("uuid");
        return index.cluster.processes().get().stream()
                .flatMap(pid ->
                        Repository.read(Path.of("/proc/" + pid + "/maps")).lines())
                .anyMatch(line -> line.contains(uuid) && line.endsWith(".seg"));
    }

    /** Fails the first primary, and waits until its replica has its role. */
    void promoteReplica() {
        JsonNode replica = copy(false).path("allocation_id");
        index.send("POST", "/_cluster/reroute", """
            {"commands": [{"cancel": {"index": "%s", "shard": 0, "node": "%s", \
            "allow_primary": true}}]}""".formatted(index.name, primaryNode()));
        Poll.until(
                "the replica is the primary",
                () -> copy(true).path("allocation_id").equals(replica));
    }

    /** Moves all copies off the node of the first primary. */
    void move() {
        String node = primaryNode();
        index.set("routing.allocation.exclude._name", node);
        Poll.until("the primary has left " + node, () -> !primaryNode().equals(node) && areStarted());
    }

    /** Stops the node of the first primary. The result starts it again. */
    Runnable stopNode() {
        String node = primaryNode();
        index.cluster.stop().accept(node);
        return () -> index.cluster.start().accept(node);
    }

    /** @param endpoint {@code _shrink}, {@code _split} or {@code _clone} */
    void resize(String endpoint, int count) {
        String target = index.prefix + endpoint;
        index.set("blocks.write", true);
        index.post(endpoint + "/" + target, """
            {"settings": {"index.number_of_shards": %d, "index.blocks.write": false}}""".formatted(count));
        index.continueAs(target);
        assertThat(count()).isEqualTo(count);
    }
}
