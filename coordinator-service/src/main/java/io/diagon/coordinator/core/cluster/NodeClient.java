package io.diagon.coordinator.core.cluster;

import com.google.common.collect.Comparators;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.Message;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.LargeMessages;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.changes.AwaitChangesRequest;
import io.diagon.protocol.changes.AwaitChangesResponse;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.NodeStatisticsRequest;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Calls data nodes. Each node has a circuit breaker and limits on concurrent calls, see {@link NodeGuard}. Thread-safe.
 */
public final class NodeClient {
    /**
     * Limits that keep one slow or failing data node from affecting requests to the others.
     *
     * @param callTimeout the searches on a node fail when it has answered neither calls nor pings for this long
     * @param unresponsiveAfter a node that responds to no call for this long counts as unresponsive, even if the
     *     searches have shorter timeouts
     * @param concurrentCalls searches in flight to one node; more are rejected
     * @param concurrentWrites writes in flight to one node; more are rejected
     * @param window number of last calls that the circuit breaker considers
     * @param minimumCalls number of calls before the circuit breaker can open
     * @param failureRate percentage of failed calls that opens the circuit breaker
     * @param openTime how long the circuit breaker stays open before it lets calls through again
     */
    public record CallLimits(
            @DefaultValue("10s") Duration callTimeout,
            @DefaultValue("1s") Duration unresponsiveAfter,
            @DefaultValue("512") int concurrentCalls,
            @DefaultValue("10000") int concurrentWrites,
            @DefaultValue("20") int window,
            @DefaultValue("5") int minimumCalls,
            @DefaultValue("50") float failureRate,
            @DefaultValue("2s") Duration openTime) {
        /** A live node answers a ping before it counts as unresponsive. */
        Duration pingInterval() {
            return unresponsiveAfter.dividedBy(2);
        }
    }

    private static final MethodDescriptor<NodeQueryRequest, NodeResponse> QUERY =
            LargeMessages.inResponsesOf(ShardSearchServiceGrpc.getQueryMethod());
    private static final MethodDescriptor<NodeFetchRequest, NodeResponse> FETCH =
            LargeMessages.inResponsesOf(ShardSearchServiceGrpc.getFetchMethod());
    private static final MethodDescriptor<NodeGetRequest, NodeResponse> GET =
            LargeMessages.inResponsesOf(ShardWriteServiceGrpc.getGetMethod());

    private static final int MAX_LATE_CALLS = 4;

    /** By user and node. */
    private final Multiset<List<String>> lateCalls = ConcurrentHashMultiset.create();

    private final NodeConnections connections;
    private volatile CallLimits limits;
    private volatile int featureLevel;
    private final NodeLoad load;
    private final NodeCallMetrics metrics;
    private final Map<String, Guarded> guards = new ConcurrentHashMap<>();

    public NodeClient(NodeConnections connections, CallLimits limits, NodeLoad load, NodeCallMetrics metrics) {
        this.connections = connections;
        this.limits = limits;
        this.load = load;
        this.metrics = metrics;
    }

    /** The guard of one node process, and the limits that it was created with. */
    private record Guarded(String process, CallLimits limits, NodeGuard guard) {
        boolean isCurrent(Node node, CallLimits now) {
            return process.equals(node.getEphemeralId()) && limits.equals(now);
        }
    }

    /** Applies to later calls. Changed limits give every node a new circuit breaker. */
    public void setLimits(CallLimits next) {
        limits = next;
    }

    /** The current limit of the searches in flight to one node. */
    public int concurrentCalls() {
        return limits.concurrentCalls();
    }

    /** The level that each request is checked against. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Whether this coordinator has no search or get in flight to the node. */
    public boolean isIdle(Node node) {
        Guarded guarded = guards.get(node.getId());
        return guarded == null || guarded.guard().isIdle();
    }

    /**
     * Starts the query phase on shards of the node. The response also updates the node's load estimate. Like the
     * other calls of a search, it lasts as long as the node is alive, see {@link LivenessCheck}.
     *
     * @param hasOtherCopies whether other nodes can answer for all of these shards
     */
    public NodeCall<NodeResponse> query(Node node, NodeQueryRequest request, boolean hasOtherCopies) {
        return search(node, QUERY, request, hasOtherCopies, NodeClient::loadReport);
    }

    /** Starts the fetch phase on shards of the node. */
    public NodeCall<NodeResponse> fetch(Node node, NodeFetchRequest request, boolean hasOtherCopies) {
        return search(node, FETCH, request, hasOtherCopies, _ -> null);
    }

    /** Sends a fetch without documents, and ignores its outcome. */
    public void renewReaders(Node node, NodeFetchRequest request) {
        var _ = start(node, FETCH, request, limits.callTimeout());
    }

    /** @param limit timeout of the call */
    public NodeCall<NodeResponse> get(Node node, NodeGetRequest request, Duration limit) {
        return watched(node, GET, request, limit, false, _ -> null);
    }

    /** Starts a call that collects term statistics for {@code dfs_query_then_fetch}. */
    public NodeCall<NodeResponse> statistics(Node node, NodeStatisticsRequest request, boolean hasOtherCopies) {
        return search(node, ShardSearchServiceGrpc.getCollectStatisticsMethod(), request, hasOtherCopies, _ -> null);
    }

    /** Starts a call that opens the readers of a scroll or a point in time. */
    public NodeCall<NodeResponse> openReaders(Node node, OpenReadersRequest request, boolean hasOtherCopies) {
        return search(node, ShardSearchServiceGrpc.getOpenReadersMethod(), request, hasOtherCopies, _ -> null);
    }

    /**
     * Returns when a node answers that it has changes, when a call fails, or when all calls have ended. No circuit
     * breaker counts these calls, because their time tells nothing about the node.
     */
    public boolean awaitChanges(Map<Node, AwaitChangesRequest> requests, Duration limit) {
        CompletableFuture<Boolean> changed = new CompletableFuture<>();
        List<NodeCall<AwaitChangesResponse>> calls = requests.entrySet().stream()
                .map(each ->
                        start(each.getKey(), ShardWriteServiceGrpc.getAwaitChangesMethod(), each.getValue(), limit))
                .toList();
        var _ = CompletableFuture.allOf(calls.stream()
                        .map(call -> call.response()
                                .handle((response, failure) ->
                                        (failure != null || response.getHasChanges()) && changed.complete(true)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> changed.complete(false));
        try {
            return changed.join();
        } finally {
            calls.forEach(NodeCall::cancel);
        }
    }

    /** The response to a call, or its failure. */
    public sealed interface Outcome<R> {
        /** Returns the response, or throws the failure. */
        default R orThrow() {
            return switch (this) {
                case Answered<R> answered -> answered.response();
                case Failed<R> failed -> throw failed.failure();
            };
        }
    }

    public record Answered<R>(R response) implements Outcome<R> {}

    public record Failed<R>(SearchException failure) implements Outcome<R> {}

    /**
     * Sends one write or maintenance request to each node and waits for all of them. The outcomes are in the order of
     * the requests. The calls go on after a short wait, so a user's timeout opens no circuit breaker of a healthy node.
     */
    public <Q, R> Map<Node, Outcome<R>> callAll(Map<Node, Q> requests, MethodDescriptor<Q, R> method, Duration wait) {
        Duration limit = Comparators.max(wait, limits.callTimeout());
        return startAll(requests, (node, request) -> {
                    Supplier<NodeCall<R>> call =
                            () -> guard(node, request).write(() -> start(node, method, request, limit));
                    return wait.equals(limit) ? call.get() : awaitShortly(node, call, wait);
                })
                .finish();
    }

    /** No request pays for a call after its wait. So a user with several such calls starts no further one. */
    private <R> NodeCall<R> awaitShortly(Node node, Supplier<NodeCall<R>> start, Duration wait) {
        SearchException timeout = new SearchException(
                ErrorCode.RECEIVE_TIMEOUT, "node has not answered in time [" + node.getName() + "]");
        List<String> key = List.of(CurrentUser.name(), node.getId());
        if (lateCalls.count(key) >= MAX_LATE_CALLS) {
            return NodeCall.failed(timeout);
        }
        NodeCall<R> call = start.get();
        CompletableFuture<R> awaited = call.response().copy();
        ifLate(call, wait, () -> {
            lateCalls.add(key);
            var _ = call.response().whenComplete((_, _) -> lateCalls.remove(key));
            awaited.completeExceptionally(timeout);
        });
        return new NodeCall<>(awaited, call.cancellation());
    }

    /**
     * Sends bulks. A node that has not answered after the timeout of its request also gets an empty bulk. A busy node
     * answers that at once, and may then take the write timeout. If the empty bulk times out, the call fails too.
     *
     * @param answerTime for a response, in addition to the time that the node may wait
     */
    public PendingResult<Map<Node, Outcome<NodeBulkResponse>>> bulk(
            Map<Node, NodeBulkRequest> requests, Duration answerTime) {
        RequestScope.current().beforeWrite();
        var method = ShardWriteServiceGrpc.getBulkMethod();
        return startAll(
                requests,
                (node, request) -> guard(node, request).write(() -> {
                    NodeCall<NodeBulkResponse> call =
                            start(node, method, request, answerTime.plusMillis(request.getWriteTimeoutMillis()));
                    if (request.getTimeoutMillis() < request.getWriteTimeoutMillis() / 2) {
                        ifLate(call, Duration.ofMillis(request.getTimeoutMillis()), () -> {
                            var _ = start(node, method, NodeBulkRequest.getDefaultInstance(), answerTime)
                                    .response()
                                    .whenComplete((_, failure) -> {
                                        if (failure != null
                                                && Status.fromThrowable(failure).getCode()
                                                        == Status.Code.DEADLINE_EXCEEDED) {
                                            call.fail(failure);
                                        }
                                    });
                        });
                    }
                    return call;
                }));
    }

    private static void ifLate(NodeCall<?> call, Duration time, Runnable action) {
        var _ = call.response()
                .handle((_, _) -> false)
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(isLate -> {
                    if (isLate) {
                        Thread.startVirtualThread(action);
                    }
                });
    }

    private static <Q, R> PendingResult<Map<Node, Outcome<R>>> startAll(
            Map<Node, Q> requests, BiFunction<Node, Q, NodeCall<R>> start) {
        Map<Node, NodeCall<R>> calls = new LinkedHashMap<>();
        requests.forEach((node, request) -> calls.put(node, start.apply(node, request)));
        return PendingResult.afterAll(calls.values(), () -> {
            Map<Node, Outcome<R>> outcomes = new LinkedHashMap<>();
            calls.forEach((node, call) -> outcomes.put(node, outcome(call)));
            return outcomes;
        });
    }

    /** Like {@link #callAll}, but leaves out the nodes whose call has failed. */
    public <Q, R> Map<Node, R> collectResponses(Map<Node, Q> requests, MethodDescriptor<Q, R> method, Duration limit) {
        Map<Node, R> responses = new LinkedHashMap<>();
        callAll(requests, method, limit).forEach((node, outcome) -> {
            if (outcome instanceof Answered<R> answered) {
                responses.put(node, answered.response());
            }
        });
        return responses;
    }

    /** Sends one write or maintenance request to one node. Fails if the call fails. */
    public <Q, R> R call(Node node, MethodDescriptor<Q, R> method, Q request, Duration limit) {
        return send(node, method, request, limit).finish();
    }

    /** Like {@link #call}, but returns without waiting. */
    public <Q, R> PendingResult<R> send(Node node, MethodDescriptor<Q, R> method, Q request, Duration limit) {
        NodeCall<R> call = guard(node, request).write(() -> start(node, method, request, limit));
        return PendingResult.afterAll(List.of(call), () -> outcome(call).orThrow());
    }

    private static <R> Outcome<R> outcome(NodeCall<R> call) {
        try {
            R response = call.response().get();
            RequestScope scope = RequestScope.current();
            if (scope.isInFront()) {
                scope.spend((long) RequestScope.RESPONSE_FACTOR * ((Message) response).getSerializedSize());
            }
            return new Answered<>(response);
        } catch (ExecutionException failed) {
            return new Failed<>(NodeCall.failure(failed));
        } catch (InterruptedException interrupted) {
            call.cancel();
            Thread.currentThread().interrupt();
            return new Failed<>(new SearchException(ErrorCode.TASK_CANCELLED, "call was interrupted", interrupted));
        }
    }

    /** Forgets nodes that have left the cluster, and takes its feature level. */
    public void retain(ClusterState state) {
        featureLevel = state.featureLevel();
        guards.keySet().removeIf(id -> state.node(id) == null);
        metrics.retain(state.nodes().values().stream().map(Node::getName).toList());
        load.retain(state.nodes().keySet());
        load.setCoordinators(state.nodesWith(NodeRole.COORDINATOR).size());
    }

    private <Q, R> NodeCall<R> search(
            Node node,
            MethodDescriptor<Q, R> method,
            Q request,
            boolean hasOtherCopies,
            Function<R, NodeLoad.@Nullable Report> report) {
        return watched(node, method, request, null, hasOtherCopies, report);
    }

    private <Q, R> NodeCall<R> watched(
            Node node,
            MethodDescriptor<Q, R> method,
            Q request,
            @Nullable Duration limit,
            boolean hasOtherCopies,
            Function<R, NodeLoad.@Nullable Report> report) {
        NodeGuard guard = guard(node, request);
        return guard.search(
                () -> {
                    NodeChannel channel = connections.channel(node);
                    NodeCall<R> call = channel.call(method, request, limit);
                    guard.watch(call, channel, hasOtherCopies);
                    return call;
                },
                report);
    }

    private <Q> NodeGuard guard(Node node, Q request) {
        FeatureGate.PROTOCOL.check((Message) request, featureLevel);
        CallLimits now = limits;
        Guarded guarded = guards.get(node.getId());
        if (guarded == null || !guarded.isCurrent(node, now)) {
            guarded = guards.compute(
                    node.getId(),
                    (id, known) -> known != null && known.isCurrent(node, now)
                            ? known
                            : new Guarded(
                                    node.getEphemeralId(),
                                    now,
                                    new NodeGuard(node, now, System::nanoTime, load, metrics)));
        }
        return guarded.guard();
    }

    private <Q, R> NodeCall<R> start(Node node, MethodDescriptor<Q, R> method, Q request, Duration limit) {
        return connections.channel(node).call(method, request, limit);
    }

    /** Null if no shard was searched: a node that rejects quickly is not a fast node. */
    private static NodeLoad.@Nullable Report loadReport(NodeResponse response) {
        long nanos = 0;
        int searched = 0;
        boolean hasResult = false;
        for (ShardResult result : response.getResultsList()) {
            hasResult |= result.hasResponse();
            if (result.getTookNanos() > 0) {
                nanos += result.getTookNanos();
                searched++;
            }
        }
        return hasResult ? new NodeLoad.Report(searched == 0 ? 0 : nanos / searched, response.getQueueSize()) : null;
    }
}
