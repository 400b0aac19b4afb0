package io.diagon.coordinator.core.search.phase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeCallMetrics;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.ReplicaSelector;
import io.diagon.coordinator.core.cluster.RequestFingerprint;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.FanOutOptions;
import io.diagon.coordinator.core.search.fanout.Hedging;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.coordinator.core.search.fanout.SearchMetrics;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.phase.FakeSearchNode.Behaviour;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.testing.Poll;
import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** This is one file, because all tests share the fake data nodes. */
class QueryPhaseTest {
    private static final IndexMetadata INDEX = IndexMetadata.newBuilder()
            .setName("books")
            .setUuid("uuid")
            .setNumberOfShards(2)
            .build();
    /** Long enough for a loaded machine. */
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Map<String, FakeSearchNode> nodes = new TreeMap<>();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final SearchMetrics metrics = new SearchMetrics(meters);
    private final CrashingRequests crashes = new CrashingRequests();
    private final NodeLoad load = new NodeLoad();
    private final NodeConnections connections =
            new NodeConnections(node -> node(node.getId()).channel());
    private Duration unresponsiveAfter = LONG;
    private ClusterState current = ClusterState.UNKNOWN;
    private ClusterState refreshed = ClusterState.UNKNOWN;
    private Supplier<ClusterState> refresh = () -> refreshed;
    private final SearchPlanner planner = new SearchPlanner(
            new ReplicaSelector(load, node -> false), () -> refresh.get(), () -> refresh.get(), () -> 1000);

    private FakeSearchNode node(String id) {
        return nodes.computeIfAbsent(id, FakeSearchNode::new);
    }

    /** Both shards have a copy on each node. The primaries are on the first node. */
    private ClusterState state(String... ids) {
        ClusterStateMessage.Builder message =
                ClusterStateMessage.newBuilder().setVersion(1).addIndices(INDEX);
        IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid("uuid");
        for (String id : ids) {
            message.addNodes(node(id).node);
            for (int shard = 0; shard < 2; shard++) {
                routing.addShards(ShardRouting.newBuilder()
                        .setShard(shard)
                        .setPrimary(id.equals(ids[0]))
                        .setNodeId(id)
                        .setState(ShardRouting.State.STARTED));
            }
        }
        return ClusterState.of(message.addRouting(routing).build());
    }

    private static SearchRequest request(String preference) {
        return request(new SearchOptions(
                IndexOptions.SEARCH,
                Set.of(),
                preference,
                false,
                null,
                null,
                FanOutOptions.DEFAULT,
                PipelineChoice.DEFAULT,
                null));
    }

    private static SearchRequest request(SearchOptions options) {
        return new SearchRequest(
                Caller.of(Access.UNRESTRICTED, new RequestBreaker(() -> Long.MAX_VALUE).open(), ByteString.EMPTY),
                List.of(new SearchRequest.Target(INDEX, List.of(), Set.of())),
                SearchBody.newBuilder()
                        .setShard(ShardSearchRequest.newBuilder().setSize(10))
                        .build(),
                options);
    }

    private NodeClient client() {
        CallLimits limits = new CallLimits(LONG, unresponsiveAfter, 100, 100, 100, 100, 100, Duration.ofSeconds(1));
        return new NodeClient(connections, limits, load, new NodeCallMetrics(meters));
    }

    private QueryPhase.Results search(String preference, double hedgedShare, Duration limit) {
        QueryPhase phase = new QueryPhase(client(), planner, new Hedging(load, metrics, hedgedShare));
        SearchPlan plan = planner.plan(request(preference), current);
        return phase.start(plan, Deadline.of(System.nanoTime(), 0, limit), tracked())
                .finish();
    }

    private QueryPhase.Results search(String preference, Supplier<ClusterState> newer) {
        refresh = newer;
        return search(preference, 0, LONG);
    }

    private TrackedRequest tracked() {
        return new TrackedRequest(
                crashes, () -> RequestFingerprint.of("books", ShardSearchRequest.getDefaultInstance()));
    }

    /** Sends enough requests to learn when one is late. One of them was late and did not crash its node. */
    private void measureLatency(double hedgedShare) {
        for (int i = 0; i < 20; i++) {
            search("_primary", hedgedShare, LONG);
        }
        TrackedRequest late = tracked();
        late.isHarmless();
        late.onAnswered();
    }

    private double count(String counter) {
        return meters.counter(counter).count();
    }

    @BeforeEach
    void twoNodes() {
        current = state("a", "b");
        refreshed = current;
    }

    @AfterEach
    void close() {
        connections.close();
        nodes.values().forEach(FakeSearchNode::close);
    }

    @Test
    void smallResultsAndFailuresArePaidOnArrival() {
        String text = "x".repeat(20_000);
        ShardSearchResponse.Builder hits = ShardSearchResponse.newBuilder();
        hits.getTopHitsBuilder().addSortKeysBuilder().addValuesBuilder().setStringValue(ByteString.copyFromUtf8(text));
        for (ShardResult.Builder answer : List.of(
                ShardResult.newBuilder().setResponse(hits.build().toByteString()),
                ShardResult.newBuilder()
                        .setFailure(SearchException.invalid(text).toFailure()))) {
            node("a").answer = answer.build();
            SearchPlan plan = planner.plan(request(""), state("a"));
            new QueryPhase(client(), planner, new Hedging(load, metrics, 0))
                    .start(plan, Deadline.of(System.nanoTime(), 0, LONG), tracked())
                    .finish();
            assertThat(plan.request().memory().bytes()).isGreaterThan(2L * text.length());
        }
    }

    @Test
    void retriesFailedShardOnItsOtherCopy() {
        for (Behaviour behaviour : List.of(Behaviour.BREAK, Behaviour.REJECT, Behaviour.LEAVE_OUT)) {
            node("a").behaviour = behaviour;
            QueryPhase.Results results = search("_primary_first", 0, LONG);
            assertThat(results.failures()).as("%s", behaviour).isEmpty();
            assertThat(results.shardResults())
                    .hasSize(2)
                    .allMatch(result -> result.node().getId().equals("b"));
        }
    }

    @Test
    void reportsOneFailureForEachShard() {
        node("a").behaviour = Behaviour.REJECT;
        node("b").behaviour = Behaviour.REJECT;
        QueryPhase.Results results = search("", 0, LONG);
        assertThat(results.shardResults()).isEmpty();
        assertThat(results.failures()).hasSize(2).allMatch(failure -> failure.code() == ErrorCode.REJECTED_EXECUTION);
    }

    @Test
    void findsRelocatedShardInANewerState() {
        refreshed = state("c");
        node("a").behaviour = Behaviour.NOT_HERE;
        QueryPhase.Results results = search("_primary", 0, LONG);
        assertThat(results.failures()).isEmpty();
        assertThat(results.shardResults())
                .hasSize(2)
                .allMatch(result -> result.node().getId().equals("c"));
    }

    @Test
    void retriesWhileAShardRelocates() {
        node("a").behaviour = Behaviour.NOT_HERE;
        AtomicInteger looks = new AtomicInteger();
        QueryPhase.Results results = search("_primary", () -> looks.incrementAndGet() > 6 ? state("c") : state("a"));
        assertThat(results.failures()).isEmpty();
        assertThat(results.shardResults())
                .allMatch(result -> result.node().getId().equals("c"));
    }

    @Test
    void failsShardThatNoNodeHas() {
        node("a").behaviour = Behaviour.NOT_HERE;
        AtomicInteger looks = new AtomicInteger();
        QueryPhase.Results results = search("_primary", () -> {
            looks.incrementAndGet();
            return current;
        });
        assertThat(results.failures()).hasSize(2).allMatch(failure -> failure.code() == ErrorCode.SHARD_NOT_FOUND);
        assertThat(results.timedOut()).isFalse();
        assertThat(looks).as("both shards").hasValue(12);
    }

    @Test
    void refreshesTheStateWhenTheOnlyCopyIsUnreachable() {
        refreshed = state("c");
        node("a").behaviour = Behaviour.BREAK;
        QueryPhase.Results results = search("_primary", 0, LONG);
        assertThat(results.failures()).isEmpty();
    }

    @Test
    void hedgesLateRequestAndCancelsIt() throws InterruptedException {
        measureLatency(1);
        node("a").behaviour = Behaviour.HANG;
        QueryPhase.Results results = search("_primary_first", 1, LONG);
        assertThat(results.failures()).isEmpty();
        assertThat(results.timedOut()).isFalse();
        assertThat(results.shardResults())
                .hasSize(2)
                .allMatch(result -> result.node().getId().equals("b"));
        assertThat(count("diagon.search.hedges.sent")).isEqualTo(1);
        assertThat(count("diagon.search.hedges.won")).isEqualTo(1);
        assertThat(node("a").cancelled.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aCombinedResponseReplacesTheResultOfAHedge() throws Exception {
        measureLatency(1);
        nodes.values().forEach(node -> node.behaviour = Behaviour.HANG);
        var search = CompletableFuture.supplyAsync(() -> search("_primary_first", 1, LONG));
        answer("b", NodeResponse.newBuilder().addResults(counted(1, 5)));
        Poll.until("the hedge has won", () -> count("diagon.search.hedges.won") == 1);
        answer(
                "a",
                NodeResponse.newBuilder()
                        .setIsCombined(true)
                        .addResults(counted(0, 12))
                        .addResults(ShardResult.newBuilder().setOrdinal(1).setResponse(ByteString.EMPTY)));

        assertThat(search.get().failures()).isEmpty();
        assertThat(search.get().shardResults())
                .map(result -> result.node().getId())
                .containsExactly("a", "a");
        assertThat(search.get().aggregations().finish().partials())
                .map(partials -> PartialAggregation.parseFrom(partials.getFirst())
                        .getStats()
                        .getCount())
                .containsExactly(12L);
    }

    @Test
    void onlyTheFirstCallOfAShardMayBeCombined() {
        SearchPlan plan = planner.plan(request(""), current);
        BatchedReduce reduce = new BatchedReduce(plan, null);
        assertThat(reduce.onCall(new NodeGroup(node("a").node, 0, plan.shards())))
                .isTrue();
        assertThat(reduce.onCall(new NodeGroup(node("b").node, 0, plan.shards())))
                .isFalse();
    }

    private void answer(String id, NodeResponse.Builder response) throws InterruptedException {
        var call = node(id).hanging.take();
        call.onNext(response.build());
        call.onCompleted();
    }

    private static ShardResult.Builder counted(int ordinal, long count) {
        ShardSearchResponse.Builder response = ShardSearchResponse.newBuilder();
        response.addAggregationsBuilder().getStatsBuilder().setCount(count);
        return ShardResult.newBuilder()
                .setOrdinal(ordinal)
                .setResponse(response.build().toByteString());
    }

    @Test
    void cancellationEndsTheCallsInFlight() throws InterruptedException {
        node("a").behaviour = Behaviour.HANG;
        SearchRequest request = request("_primary");
        PendingResult<QueryPhase.Results> pending = new QueryPhase(client(), planner, new Hedging(load, metrics, 0))
                .start(planner.plan(request, current), Deadline.of(System.nanoTime(), 0, LONG), tracked());
        request.cancellation().cancel();
        QueryPhase.Results results = pending.finish();
        assertThat(results.failures()).hasSize(2).allMatch(failure -> failure.code() == ErrorCode.TASK_CANCELLED);
        assertThat(results.timedOut()).isFalse();
    }

    private static SearchRequest onPrimaries(int shardsPerNode, @Nullable Duration cancelAfter) {
        FanOutOptions fanOut = new FanOutOptions(128, 512, shardsPerNode);
        return request(new SearchOptions(
                IndexOptions.SEARCH,
                Set.of(),
                "_primary",
                false,
                true,
                null,
                fanOut,
                PipelineChoice.NONE,
                cancelAfter));
    }

    @Test
    void aNodeGetsItsNextShardOnlyWhenItHasAnswered() {
        node("a").behaviour = Behaviour.HANG;
        SearchRequest hanging = onPrimaries(1, null);
        var _ = start(service(() -> current), hanging);
        assertThat(node("a").queries).map(query -> query.getTargetsCount()).containsExactly(1);
        hanging.cancellation().cancel();

        node("a").behaviour = Behaviour.ANSWER;
        node("a").queries.clear();
        SearchResponse response =
                start(service(() -> current), onPrimaries(1, null)).finish();

        assertThat(node("a").queries).map(query -> query.getTargetsCount()).containsExactly(1, 1);
        assertThat(response.hits().hits()).hasSize(2);
    }

    @Test
    void aSearchIsCancelledAfterItsTimeInterval() {
        Duration limit = SearchOptions.DEFAULT
                .withDefaults(Map.of("search.cancel_after_time_interval", "1ms"))
                .cancelAfter();
        node("a").behaviour = Behaviour.HANG;
        try (SearchTasks tasks = new SearchTasks(new TaskRegistry("own", 0, new Ledger()), () -> 1)) {
            Searches searches = new Searches(
                    () -> current, null, null, null, service(() -> current), null, null, tasks, (_, _) -> {});

            assertThatExceptionOfType(SearchPhaseException.class)
                    .isThrownBy(() -> searches.start(onPrimaries(2, limit)).finish())
                    .matches(failed -> failed.failures().getFirst().code() == ErrorCode.TASK_CANCELLED);
        }
    }

    @Test
    void failedHedgeDoesNotFailTheShard() {
        measureLatency(1);
        node("a").behaviour = Behaviour.HANG;
        node("b").behaviour = Behaviour.REJECT;
        QueryPhase.Results results = search("_primary_first", 1, Duration.ofMillis(300));
        assertThat(results.timedOut()).isTrue();
        assertThat(node("b").queries).hasSize(1);
        assertThat(results.failures()).hasSize(2).allMatch(failure -> failure.code() == ErrorCode.RECEIVE_TIMEOUT);
    }

    @Test
    void doesNotHedgeARequestThatMayBeCrashingItsNode() {
        measureLatency(1);
        crashes.onFailure(
                () -> RequestFingerprint.of("books", ShardSearchRequest.getDefaultInstance()),
                node("a").node,
                Status.UNAVAILABLE
                        .withDescription("Network closed for unknown reason")
                        .asRuntimeException(),
                false);
        node("a").behaviour = Behaviour.HANG;
        QueryPhase.Results results = search("_primary_first", 1, Duration.ofMillis(300));
        assertThat(results.timedOut()).isTrue();
        assertThat(node("b").queries).isEmpty();
    }

    @Test
    void doesNotHedgeBeyondTheBudget() {
        measureLatency(0.001);
        node("a").behaviour = Behaviour.HANG;
        QueryPhase.Results results = search("_primary_first", 0.001, Duration.ofMillis(300));
        assertThat(results.timedOut()).isTrue();
        assertThat(node("b").queries).isEmpty();
        assertThat(count("diagon.search.hedges.rejected"))
                .as("asked for again and again")
                .isPositive();
    }

    @Test
    void doesNotHedgeWithACustomPreference() {
        for (int i = 0; i < 40; i++) {
            search("", 1, LONG);
        }
        nodes.values().forEach(node -> node.behaviour = Behaviour.HANG);
        nodes.values().forEach(node -> node.queries.clear());
        search("session", 1, Duration.ofMillis(300));
        assertThat(node("a").queries.size() + node("b").queries.size()).isLessThanOrEqualTo(2);
        assertThat(count("diagon.search.hedges.sent")).isZero();
    }

    @Test
    void repeatsSearchWhenANodeIsLostBeforeTheFetch() {
        SearchPhases service = service(() -> {
            ClusterState now = current;
            current = state("b");
            return now;
        });
        node("a").losesFetches = true;
        SearchResponse response = start(service, request("_primary")).finish();
        assertThat(response.failures()).isEmpty();
        assertThat(response.hits().hits())
                .hasSize(2)
                .allMatch(hit -> hit.document().getId().equals("b0"));
    }

    @Test
    void blocksSearchAfterItHasCrashedTwoNodes() {
        current = state("a", "b", "c");
        nodes.values().forEach(node -> node.behaviour = Behaviour.CRASH);
        SearchPhases service = service(() -> current);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatExceptionOfType(SearchException.class)
                    .isThrownBy(() -> start(service, request("_primary_first")).finish())
                    .withMessageContaining("crashed while they processed this request")
                    .matches(refusal -> refusal.code() == ErrorCode.REQUEST_BLOCKED);
        }
        assertThat(nodes.values().stream().mapToInt(node -> node.queries.size()).sum())
                .as("calls")
                .isEqualTo(2);
    }

    @Test
    void retriesSearchAfterANodeCrashWithoutBlockingIt() {
        SearchPhases service = service(() -> current);
        for (String victim : List.of("a", "b", "a", "b")) {
            current = state("a", "b");
            nodes.values().forEach(node -> node.behaviour = Behaviour.ANSWER);
            node(victim).behaviour = Behaviour.CRASH;
            assertThat(start(service, request("")).finish().failures()).isEmpty();
        }
    }

    @Test
    void aNodeThatAnswersNoPingsLosesTheSearchToItsReplica() {
        unresponsiveAfter = Duration.ofMillis(2);
        node("a").behaviour = Behaviour.HANG;
        node("a").losesFetches = true;
        assertThat(search("_primary_first", 0, LONG).shardResults())
                .map(result -> result.node().getId())
                .containsExactly("b", "b");
    }

    @Test
    void theReadersOfASearchAreRenewedUntilItEnds() {
        SearchPhases service = service(() -> current);
        PendingResult<SearchResponse> search = start(service, request("_primary"));
        service.renewal().renew(current);
        assertThat(node("a").fetches.getFirst().getShardsList())
                .hasSize(2)
                .allMatch(shard -> shard.getDocsCount() == 0 && shard.getReaderGeneration() == 7);

        search.finish();
        node("a").fetches.clear();
        service.renewal().renew(current);
        assertThat(node("a").fetches).isEmpty();
    }

    @Test
    void theDefaultTimeoutDoesNotCapThatOfARequest() {
        SearchRequest search = request("_primary");
        start(
                        service(() -> current),
                        search.part(search.body().toBuilder()
                                .setTimeoutMillis(Long.MAX_VALUE)
                                .build()))
                .finish();
        assertThat(node("a").queries.getFirst().getTimeoutMillis()).isGreaterThan(LONG.toMillis());
    }

    @Test
    void appliesChangedDefaultTimeout() {
        SearchPhases service = service(() -> current);
        nodes.values().forEach(node -> node.behaviour = Behaviour.HANG);
        service.setDefaultTimeout(Duration.ofMillis(200));
        assertThat(start(service, request("")).finish().timedOut()).isTrue();
    }

    @Test
    void aShortSearchHasNoStepThatBlocks() throws InterruptedException {
        PendingResult<SearchResponse> search = start(service(() -> current), request("_primary"));
        while (!search.isDone()) {
            CountDownLatch responded = new CountDownLatch(1);
            search.responses().whenReady(responded::countDown);
            responded.await();
            assertThat(search.isReady()).isTrue();
            search = search.advance();
        }
        assertThat(search.finish().hits().hits()).isNotEmpty();
    }

    private static PendingResult<SearchResponse> start(SearchPhases phases, SearchRequest search) {
        return phases.start(search, phases::plan);
    }

    private SearchPhases service(Supplier<ClusterState> state) {
        return new SearchPhases(
                state,
                planner,
                client(),
                new Hedging(load, metrics, 0),
                metrics,
                crashes,
                new ScriptThreads("script", 1, LONG, new Scripts(_ -> state.get())),
                LONG);
    }
}
