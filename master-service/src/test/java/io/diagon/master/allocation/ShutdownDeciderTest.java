package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.discovery.Membership;
import io.diagon.master.discovery.ShutdownDecider;
import io.diagon.master.index.UploadChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.NodeShutdownCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.protocol.upload.ViewSummary;
import io.diagon.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShutdownDeciderTest {
    private final TestCluster cluster = new TestCluster();

    @Test
    void onlyOneOfTwoNodesWithTheSameShardMayShutDown() {
        cluster.join("a", "b");
        cluster.create("films", 1, 1);
        cluster.allocateAll();

        assertThat(leave("a")).isTrue();
        assertThatThrownBy(() -> decide(command("b")))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("[films][0]")
                .extracting(failure -> ((SearchException) failure).code())
                .isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        assertThat(leave("a")).as("a repeated request gets the same answer").isTrue();
        report(command("a").setGone(true));
        assertThat(leave("b")).as("the other node is down").isFalse();
        rejoin("a", "second");
        assertThat(leave("b")).as("the other node has no started copy yet").isFalse();
        cluster.allocate();
        assertThat(leave("b")).as("the other copy is recovering").isFalse();
        cluster.allocateAll();
        assertThat(leave("b")).isTrue();
    }

    @Test
    void anIdleShardKeepsOneNode() {
        String first = createIdleShard();
        String second = first.equals("a") ? "b" : "a";

        assertThat(leave(first)).isTrue();
        assertThat(leave(second)).as("the shard will need this node").isFalse();
        report(command(first).setGone(true));
        cluster.allocateAll();
        assertThat(leave(second)).as("the other node is down").isFalse();
        rejoin(first, "second");
        assertThat(leave(second)).isTrue();
    }

    @Test
    void anIdleShardWakesOnlyOnANodeThatStays() {
        String node = createIdleShard();

        assertThat(leave(node)).isTrue();
        assertThat(wake()).isFalse();
        report(command(node).setGone(true));
        cluster.allocateAll();
        assertThat(wake()).isTrue();
    }

    @Test
    void aShardBecomesIdleOnlyAfterTheStartOfItsPrimary() {
        createIdleShard();
        assertThat(wake()).isTrue();
        cluster.apply(Decision.of(Decision.put(RoutingChanges.routing(
                films(),
                List.of(cluster.primary("films", 0).toBuilder()
                        .setState(ShardRouting.State.INITIALIZING)
                        .build())))));
        assertThat(markIdle()).isFalse();
        cluster.startAll();
        assertThat(markIdle()).isTrue();
    }

    private boolean markIdle() {
        UploadReports.Builder reports = UploadReports.newBuilder();
        reports.addReportsBuilder()
                .setShard(ShardKey.id(films(), 0))
                .getMarkBuilder()
                .setPrimaryTerm(films().getPrimaryTerms(0))
                .setNumber(1)
                .setIdle(true);
        cluster.apply(UploadChanges.report(cluster.state, reports.build(), cluster.now));
        return Uploads.isIdle(films(), 0);
    }

    /** Returns its node. */
    private String createIdleShard() {
        cluster.join("a", "b");
        cluster.create("films", 1, 0);
        cluster.allocateAll();
        cluster.apply(new Decision(List.of(Decision.put(films().toBuilder()
                .setNumberOfReplicas(1)
                .putSettings("index.remote_store.repository", "bucket")
                .putUploads(0, Uploads.idle("manifest", ViewSummary.getDefaultInstance()))
                .build()))));
        return cluster.copies("films").getFirst().getNodeId();
    }

    private boolean wake() {
        UploadReports.Builder reports = UploadReports.newBuilder();
        reports.addReportsBuilder()
                .setShard(ShardKey.id(films(), 0))
                .getMarkBuilder()
                .setPrimaryTerm(films().getPrimaryTerms(0));
        cluster.apply(UploadChanges.report(cluster.state, reports.build(), cluster.now));
        return !Uploads.isIdle(films(), 0);
    }

    private IndexMetadata films() {
        return cluster.state.indices().get("films");
    }

    @Test
    void theNextNodeMustWaitUntilAllCopiesAreStartedAgain() {
        cluster.join("a", "b", "c");
        cluster.create("films", 1, 2);
        cluster.allocateAll();

        assertThat(leave("a")).isTrue();
        assertThat(leave("b")).as("another node is shutting down").isFalse();
        report(command("a").setGone(true));
        assertThat(leave("b")).as("a copy is unassigned").isFalse();
        rejoin("a", "second");
        cluster.allocate();
        assertThat(leave("b")).as("a copy is recovering").isFalse();
        cluster.allocateAll();
        assertThat(leave("b")).isTrue();
    }

    @Test
    void aReplicaThatWasNeverAssignedDoesNotBlockAShutdown() {
        cluster.join("a", "b");
        cluster.create("films", 1, 2);
        cluster.allocateAll();

        assertThat(leave("a")).isTrue();
    }

    @Test
    void aRestartClearsLeavingAndDraining() {
        cluster.join("a", "b");
        assertThat(leave("a")).isTrue();
        report(command("a").setDrain(true));
        cluster.join("a");
        assertThat(node("a").getLeaving() && node("a").getDraining())
                .as("the flag stays until the process restarts")
                .isTrue();

        rejoin("a", "second");

        assertThat(node("a").getLeaving() || node("a").getDraining()).isFalse();
    }

    @Test
    void indicesWithoutReplicasDoNotBlockAShutdown() {
        cluster.join("a", "b");
        cluster.create("films", 4, 0);
        cluster.allocateAll();

        assertThat(leave("a")).isTrue();
        assertThat(leave("b")).isTrue();
    }

    @Test
    void theOnlyDataNodeMayShutDownWithUnassignedReplicas() {
        cluster.join("a");
        cluster.create("films", 1, 1);
        cluster.allocateAll();
        assertThat(leave("a")).isTrue();
    }

    @Test
    void everyShardKeepsACopyOnANodeThatStays() {
        for (int round = 0; round < 200; round++) {
            long seed = Suite.seed() + round;
            Random random = new Random(seed);
            TestCluster zones = new TestCluster();
            List<String> nodes = new ArrayList<>();
            for (int number = 0; number < 6; number++) {
                zones.join("n" + number, Map.of("zone", number % 2 == 0 ? "west" : "east"));
                nodes.add("n" + number);
            }
            zones.set("cluster.routing.allocation.awareness.attributes", "zone");
            zones.create("films", 5, 1);
            zones.create("stars", 3, 2);
            zones.allocateAll();
            int left = 0;
            for (int asked = 0; asked < 20; asked++) {
                NodeShutdownCommand.Builder command = command(nodes.get(random.nextInt(nodes.size())));
                try {
                    zones.apply(ShutdownDecider.decide(zones.state, command.build(), 1));
                    left++;
                } catch (SearchException notNow) {
                    assertThat(notNow.code().retryable()).isTrue();
                }
                for (String index : List.of("films", "stars")) {
                    for (int shard = 0; shard < zones.copies(index).size(); shard++) {
                        List<ShardRouting> copies = zones.copies(index, shard);
                        assertThat(copies.isEmpty()
                                        || copies.stream()
                                                .anyMatch(copy -> !zones.state
                                                        .nodes()
                                                        .get(copy.getNodeId())
                                                        .getLeaving()))
                                .as("seed %d", seed)
                                .isTrue();
                    }
                }
            }
            assertThat(left).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void drainsANodeBeforeItShutsDownForGood() {
        cluster.join("a", "b", "c");
        cluster.create("films", 4, 1);
        cluster.create("single", 2, 0);
        cluster.allocateAll();
        assertThat(cluster.byNode("films")).containsKey("b");
        report(command("b").setDrain(true));
        assertThatThrownBy(() -> decide(command("b").setDrain(true).setGone(true)))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("still has a copy");

        cluster.allocateAll();

        assertThat(cluster.byNode("films")).containsOnlyKeys("a", "c");
        assertThat(cluster.byNode("single")).doesNotContainKey("b");
        report(command("b").setDrain(true).setGone(true));
        assertThat(cluster.state.nodes()).doesNotContainKey("b");
        assertThat(cluster.copies("films")).allMatch(copy -> copy.getState() == ShardRouting.State.STARTED);
    }

    @Test
    void drainsTheLastNodeOfAZoneToOtherZones() {
        cluster.set("cluster.routing.allocation.awareness.attributes", "zone");
        cluster.join("a", Map.of("zone", "west"))
                .join("b", Map.of("zone", "west"))
                .join("c", Map.of("zone", "east"));
        cluster.create("films", 2, 1);
        cluster.allocateAll();
        assertThat(cluster.byNode("films")).containsEntry("c", 2L);

        report(command("c").setDrain(true));
        cluster.allocateAll();

        assertThat(cluster.byNode("films")).isEqualTo(Map.of("a", 2L, "b", 2L));
    }

    @Test
    void drainingKeepsACopyThatNoOtherNodeCanTake() {
        cluster.join("a", "b");
        cluster.create("films", 1, 1);
        cluster.allocateAll();
        report(command("b").setDrain(true));
        cluster.allocateAll();

        assertThatThrownBy(() -> decide(command("b").setDrain(true).setGone(true)))
                .hasMessageContaining("[films][0]");
    }

    @Test
    void rejectsTheDrainOfAnUnknownNode() {
        cluster.join("a");
        NodeShutdownCommand.Builder former = command("a");
        rejoin("a", "second");
        assertThatThrownBy(() -> decide(former.setDrain(true))).hasMessageContaining("not known");
        assertThatThrownBy(() -> decide(former.setGone(true))).hasMessageContaining("not known");
    }

    private Node node(String name) {
        return cluster.state.nodes().get(name);
    }

    private static NodeShutdownCommand.Builder command(String node) {
        return NodeShutdownCommand.newBuilder().setNodeId(node).setEphemeralId("first");
    }

    private boolean leave(String node) {
        try {
            report(command(node));
            return true;
        } catch (SearchException notNow) {
            return false;
        }
    }

    private void report(NodeShutdownCommand.Builder command) {
        cluster.apply(decide(command));
    }

    private Decision decide(NodeShutdownCommand.Builder command) {
        return ShutdownDecider.decide(cluster.state, command.build(), cluster.now);
    }

    private void rejoin(String node, String ephemeralId) {
        cluster.apply(Membership.joined(
                cluster.state,
                Node.newBuilder()
                        .setId(node)
                        .setName(node)
                        .setEphemeralId(ephemeralId)
                        .addRoles(NodeRole.DATA)
                        .build(),
                cluster.now));
    }
}
