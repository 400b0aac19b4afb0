package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ShardCopies;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.ExplainAllocationRequest;
import io.diagon.protocol.cluster.ExplainAllocationResponse;
import io.diagon.protocol.cluster.LocalShard;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.RerouteCommand.Step;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.ShardRouting.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RerouteTest {
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void start() {
        cluster.join("a", "b", "c");
        cluster.set("cluster.routing.rebalance.enable", "none");
        cluster.create("films", 1, 1);
        cluster.allocateAll();
    }

    @Test
    void movesACopyToAnAllowedNode() {
        String free = free();

        reroute(step(Step.Type.MOVE)
                .setFromNodeId(cluster.primary("films", 0).getNodeId())
                .setNodeId(free));
        assertThat(cluster.primary("films", 0).getState()).isEqualTo(State.RELOCATING);
        cluster.allocateAll();

        assertThat(cluster.primary("films", 0).getNodeId()).isEqualTo(free);
    }

    @Test
    void rejectsAMoveToANodeWithAnotherCopy() {
        String replica = replica().getNodeId();

        assertThatThrownBy(() -> reroute(step(Step.Type.MOVE)
                        .setFromNodeId(cluster.primary("films", 0).getNodeId())
                        .setNodeId(replica)))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("same_shard");
    }

    @Test
    void rejectsAMissingShard() {
        Step.Builder step = step(Step.Type.CANCEL).setNodeId(replica().getNodeId());
        step.getShardBuilder().setNumber(9);
        assertThatThrownBy(() -> reroute(step)).hasMessageContaining("[films][9]: no such shard");
    }

    @Test
    void explainsARejectedCommand() {
        Allocator.Rerouted answer = cluster.allocator.reroute(
                cluster.state,
                cluster.reports(),
                RerouteCommand.newBuilder()
                        .addSteps(step(Step.Type.MOVE)
                                .setFromNodeId(cluster.primary("films", 0).getNodeId())
                                .setNodeId(replica().getNodeId()))
                        .setExplain(true)
                        .build(),
                cluster.now);

        assertThat(answer.changes()).isEmpty();
        assertThat(answer.explanations().getFirst().getDecisionsList())
                .anyMatch(decision -> decision.getVerdict() == AllocationDecision.Verdict.NO);
    }

    @Test
    void boundsTheCommandsAndTheirExplanations() {
        Step rejected = step(Step.Type.MOVE).setNodeId("n".repeat(8000)).build();

        assertThatThrownBy(() -> explain(Collections.nCopies(2000, rejected))).hasMessageContaining("explanations");
        assertThatThrownBy(() -> explain(Collections.nCopies(100_000, rejected)))
                .hasMessageContaining("commands");
    }

    private void explain(List<Step> steps) {
        RerouteCommand command =
                RerouteCommand.newBuilder().addAllSteps(steps).setExplain(true).build();
        cluster.allocator.reroute(cluster.state, cluster.reports(), command, cluster.now);
    }

    @Test
    void cancelsARelocationAtItsSourceOrTarget() {
        for (boolean target : new boolean[] {true, false}) {
            String free = free();
            String from = replica().getNodeId();
            reroute(step(Step.Type.MOVE).setFromNodeId(from).setNodeId(free));

            reroute(step(Step.Type.CANCEL).setNodeId(target ? free : from));

            assertThat(cluster.copies("films")).hasSize(2);
            cluster.allocateAll();
            assertThat(cluster.copies("films")).allMatch(copy -> copy.getState() == State.STARTED);
        }
    }

    @Test
    void cancelsAPrimaryOnlyWithAllowPrimary() {
        String node = cluster.primary("films", 0).getNodeId();
        assertThatThrownBy(() -> reroute(step(Step.Type.CANCEL).setNodeId(node)))
                .hasMessageContaining("allow_primary");

        ShardRouting replica = replica();
        reroute(step(Step.Type.CANCEL).setNodeId(node).setAllowPrimary(true));

        assertThat(cluster.primary("films", 0).getAllocationId()).isEqualTo(replica.getAllocationId());
    }

    @Test
    void allocatesAReplicaToTheRequestedNode() {
        cluster.leave(replica().getNodeId());
        String free = free();

        reroute(step(Step.Type.ALLOCATE_REPLICA).setNodeId(free));

        assertThat(replica().getNodeId()).isEqualTo(free);
        assertThat(replica().getState()).isEqualTo(State.INITIALIZING);
    }

    @Test
    void allocatesAnEmptyPrimaryOnlyWithAcceptDataLoss() {
        String free = free();
        cluster.leave(replica().getNodeId());
        cluster.leave(cluster.primary("films", 0).getNodeId());
        cluster.allocateAll();
        assertThat(cluster.primary("films", 0).getState()).isEqualTo(State.UNASSIGNED);

        Step.Builder empty = step(Step.Type.ALLOCATE_EMPTY_PRIMARY).setNodeId(free);
        assertThatThrownBy(() -> reroute(empty)).hasMessageContaining("accept_data_loss");
        reroute(empty.setAcceptDataLoss(true));
        cluster.startAll();

        assertThat(cluster.primary("films", 0).getState()).isEqualTo(State.STARTED);
        assertThat(cluster.state.indexByUuid("films").orElseThrow().getInSync(0).getAllocationIdsList())
                .containsExactly(cluster.primary("films", 0).getAllocationId());
    }

    @Test
    void anEmptyPrimaryResetsItsSearchReplicas() {
        String free = free();
        cluster.leave(replica().getNodeId());
        cluster.leave(cluster.primary("films", 0).getNodeId());
        List<ShardRouting> copies = new ArrayList<>(cluster.state.shards("films"));
        copies.add(ShardRouting.newBuilder()
                .setSearchOnly(true)
                .setState(State.STARTED)
                .setNodeId("search")
                .setAllocationId("ahead")
                .build());
        cluster.join("search")
                .apply(Decision.of(Decision.put(RoutingChanges.routing(
                        cluster.state.indexByUuid("films").orElseThrow(), copies))));

        reroute(step(Step.Type.ALLOCATE_EMPTY_PRIMARY).setNodeId(free).setAcceptDataLoss(true));

        assertThat(cluster.state.shards("films"))
                .noneMatch(copy -> copy.getAllocationId().equals("ahead"));
    }

    @Test
    void aStaleCopyBecomesThePrimaryOnlyByAllocateStalePrimary() {
        ShardRouting stale = replica();
        fail(stale, 1);
        ClusterReports reports = reportsWith(stale);
        cluster.leave(cluster.primary("films", 0).getNodeId());
        cluster.set("cluster.routing.allocation.enable", "none");
        cluster.allocateAll();

        cluster.allocator
                .reroute(
                        cluster.state,
                        reports,
                        RerouteCommand.newBuilder()
                                .addSteps(step(Step.Type.ALLOCATE_STALE_PRIMARY)
                                        .setNodeId(stale.getNodeId())
                                        .setAcceptDataLoss(true))
                                .build(),
                        cluster.now)
                .changes()
                .forEach(change -> cluster.apply(new Decision(change.records())));

        assertThat(cluster.primary("films", 0).getAllocationId()).isEqualTo(stale.getAllocationId());
        assertThat(cluster.primary("films", 0).getCreateEmpty()).isFalse();
    }

    private void useUpTheRetriesOfTheReplica() {
        for (int failure = 0; failure < 5; failure++) {
            cluster.now += 60_000;
            cluster.allocate();
            fail(replica(), 0);
        }
        cluster.allocate();
        assertThat(replica().getState()).isEqualTo(State.UNASSIGNED);
        assertThat(explain(false).getCanAllocate()).isEqualTo("no");
    }

    @Test
    void retriesAReplicaByItselfAfterAWhile() {
        useUpTheRetriesOfTheReplica();

        cluster.now += 300_000;
        cluster.allocate();

        assertThat(replica().getState()).isEqualTo(State.INITIALIZING);
    }

    @Test
    void aNewPrimaryTriesAnotherNodeAndNeverGivesUp() {
        cluster.create("new", 1, 0);
        String failedOn = "";
        for (int failure = 0; failure < 8; failure++) {
            cluster.now += 300_000;
            cluster.allocate();
            ShardRouting primary = cluster.primary("new", 0);
            assertThat(primary.getNodeId()).isNotEmpty().isNotEqualTo(failedOn);
            failedOn = primary.getNodeId();
            fail("new", primary, 0);
        }
    }

    @Test
    void retriesFailedShardsOnRequest() {
        useUpTheRetriesOfTheReplica();

        cluster.allocator
                .reroute(
                        cluster.state,
                        cluster.reports(),
                        RerouteCommand.newBuilder().setRetryFailed(true).build(),
                        cluster.now)
                .changes()
                .forEach(change -> cluster.apply(new Decision(change.records())));
        cluster.allocateAll();

        assertThat(replica().getState()).isEqualTo(State.STARTED);
    }

    @Test
    void explainsACopyThatFailedToOpenAndIsRetried() {
        fail(replica(), 0);
        cluster.now += 60_000;
        cluster.allocate();
        assertThat(replica().getState()).isEqualTo(State.INITIALIZING);
        assertThat(explain(false).getExplanation())
                .startsWith("the shard has failed to open [1] times")
                .endsWith("[no such analyzer]");
    }

    @Test
    void explainsTheNextAllocationStep() {
        assertThat(explain(true).getCanRemain()).isEqualTo("yes");
        assertThat(explain(true).getRebalancingRefused()).isTrue();
        assertThat(explain(true).getNodesList()).hasSize(2);

        cluster.leave(replica().getNodeId());
        cluster.allocate();
        ExplainAllocationResponse delayed = explain(false);
        assertThat(delayed.getCanAllocate()).isEqualTo("allocation_delayed");
        assertThat(delayed.getRemainingDelayMillis()).isPositive();

        cluster.leave(cluster.primary("films", 0).getNodeId());
        cluster.allocate();
        assertThat(explain(true).getCanAllocate()).isEqualTo("no_valid_shard_copy");
    }

    private ExplainAllocationResponse explain(boolean primary) {
        return cluster.allocator.explain(
                cluster.state,
                cluster.reports(),
                ExplainAllocationRequest.newBuilder()
                        .setShard(TestCluster.id("films", 0))
                        .setPrimary(primary)
                        .build(),
                cluster.now);
    }

    private ClusterReports reportsWith(ShardRouting copy) {
        ClusterReports.Builder reports = new ClusterReports.Builder();
        reports.add(
                copy.getNodeId(),
                DiskUsage.UNKNOWN,
                List.of(LocalShard.newBuilder()
                        .setShard(TestCluster.id("films", 0))
                        .setAllocationId(copy.getAllocationId())
                        .build()));
        return reports.build(new WriteRates(), 0);
    }

    private void fail(ShardRouting copy, long term) {
        fail("films", copy, term);
    }

    private void fail(String index, ShardRouting copy, long term) {
        cluster.apply(ShardEvents.failed(
                cluster.state,
                ShardFailedCommand.newBuilder()
                        .setShard(TestCluster.id(index, 0))
                        .setAllocationId(copy.getAllocationId())
                        .setNodeId(copy.getNodeId())
                        .setPrimaryTerm(term)
                        .setReason("no such analyzer")
                        .build(),
                cluster.now));
    }

    private static Step.Builder step(Step.Type type) {
        return Step.newBuilder().setType(type).setShard(TestCluster.id("films", 0));
    }

    private void reroute(Step.Builder step) {
        cluster.allocator
                .reroute(
                        cluster.state,
                        cluster.reports(),
                        RerouteCommand.newBuilder().addSteps(step).build(),
                        cluster.now)
                .changes()
                .forEach(change -> cluster.apply(new Decision(change.records())));
    }

    private ShardRouting replica() {
        return cluster.copies("films", 0).stream()
                .filter(copy -> !copy.getPrimary() && !ShardCopies.isRelocationTarget(copy))
                .findFirst()
                .orElseThrow();
    }

    private String free() {
        return cluster.state.nodes().keySet().stream()
                .filter(node -> !cluster.byNode("films").containsKey(node))
                .findFirst()
                .orElseThrow();
    }
}
