package io.diagon.coordinator.core.cluster;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.protocol.cluster.Node;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The circuit breaker and the bulkheads of one data node. Searches and writes have separate bulkheads, so that neither
 * can take all the capacity; they share the circuit breaker. Every call fails with a {@link SearchException}.
 * A user gets only a share of a bulkhead. Thread-safe.
 */
final class NodeGuard {
    private final Node node;
    private final CircuitBreaker breaker;
    private final FairShare searches;
    private final FairShare writes;
    private final UnresponsiveNodeDetector detector;
    private final CallLimits limits;
    private final Map<NodeChannel, LivenessCheck> liveness = new ConcurrentHashMap<>();
    private final NodeLoad load;
    private final NodeCallMetrics metrics;

    NodeGuard(Node node, CallLimits limits, LongSupplier nanoTime, NodeLoad load, NodeCallMetrics metrics) {
        this.node = node;
        this.breaker = CircuitBreaker.of(
                node.getName(),
                CircuitBreakerConfig.custom()
                        .slidingWindowSize(limits.window())
                        .minimumNumberOfCalls(limits.minimumCalls())
                        .failureRateThreshold(limits.failureRate())
                        .waitDurationInOpenState(limits.openTime())
                        // Writes only read the state, so it has to change without a search.
                        .automaticTransitionFromOpenToHalfOpenEnabled(true)
                        .permittedNumberOfCallsInHalfOpenState(2)
                        .build());
        this.searches = new FairShare(limits::concurrentCalls);
        this.writes = new FairShare(limits::concurrentWrites);
        this.detector = new UnresponsiveNodeDetector(limits.unresponsiveAfter().toNanos(), nanoTime);
        this.limits = limits;
        this.load = load;
        this.metrics = metrics;
        metrics.watch(breaker);
    }

    CircuitBreaker breaker() {
        return breaker;
    }

    /** @param report reads the node's load from a response; null: the response does not contain it */
    <R> NodeCall<R> search(Supplier<NodeCall<R>> call, Function<R, NodeLoad.@Nullable Report> report) {
        String user = CurrentUser.name();
        if (!searches.tryAcquire(user, 1)) {
            return rejectedByBulkhead();
        }
        if (!breaker.tryAcquirePermission()) {
            searches.release(user, 1);
            return rejectedByBreaker();
        }
        long start = System.nanoTime();
        long responses = detector.responses();
        detector.onRequest();
        load.recordSent(node.getId());
        NodeCall<R> started = start(call);
        AtomicBoolean cancelled = new AtomicBoolean();
        CompletableFuture<R> response = started.response().handle((value, error) -> {
            long nanos = System.nanoTime() - start;
            searches.release(user, 1);
            if (error == null) {
                onSuccess(nanos, report.apply(value));
                return value;
            }
            if (cancelled.get()) {
                throw onCancelled(nanos);
            }
            load.recordFailure(node.getId());
            throw onFailure(error, nanos, responses);
        });
        return new NodeCall<>(response, () -> {
            cancelled.set(true);
            started.cancel();
        });
    }

    /** Whether no search or get is in flight. */
    boolean isIdle() {
        return searches.used() == 0;
    }

    /** Fails the call if its connection stops answering. */
    void watch(NodeCall<?> call, NodeChannel channel, boolean hasOtherCopies) {
        liveness.computeIfAbsent(channel, this::livenessOf).watch(call, hasOtherCopies);
    }

    /** Answered pings also close a half-open circuit breaker whose test calls are long searches. */
    private LivenessCheck livenessOf(NodeChannel channel) {
        return new LivenessCheck(
                limits,
                channel::responses,
                () -> {
                    var _ = channel.ping(limits.callTimeout()).thenRun(() -> onResponse(0));
                },
                channel::markSilent,
                CompletableFuture.delayedExecutor(
                        limits.pingInterval().toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread));
    }

    /**
     * Runs a write or maintenance call. Such a call can take long on a healthy node, so its duration does not count as
     * the node's response time. It also does not use one of the few test calls of a half-open circuit breaker.
     */
    <R> NodeCall<R> write(Supplier<NodeCall<R>> call) {
        if (breaker.getState() == CircuitBreaker.State.OPEN) {
            return rejectedByBreaker();
        }
        String user = CurrentUser.name();
        if (!writes.tryAcquire(user, 1)) {
            return rejectedByBulkhead();
        }
        long start = System.nanoTime();
        long responses = detector.responses();
        NodeCall<R> started = start(call);
        CompletableFuture<R> response = started.response().handle((value, error) -> {
            long nanos = System.nanoTime() - start;
            writes.release(user, 1);
            if (error == null) {
                onResponse(nanos);
                return value;
            }
            throw onFailure(error, nanos, responses);
        });
        return new NodeCall<>(response, started.cancellation());
    }

    /** Turns an exception into a failed call, so that the caller releases its permissions. */
    private static <R> NodeCall<R> start(Supplier<NodeCall<R>> call) {
        try {
            return call.get();
        } catch (RuntimeException failure) {
            return NodeCall.failed(failure);
        }
    }

    private <R> NodeCall<R> rejectedByBulkhead() {
        metrics.recordBulkheadRejection(node.getName());
        return NodeCall.failed(new SearchException(
                ErrorCode.REJECTED_EXECUTION, "too many calls to the node are in flight [" + node.getName() + "]"));
    }

    private <R> NodeCall<R> rejectedByBreaker() {
        metrics.recordBreakerRejection(node.getName());
        return NodeCall.failed(new SearchException(
                ErrorCode.CIRCUIT_OPEN, "circuit breaker of the node is open [" + node.getName() + "]"));
    }

    private void onSuccess(long nanos, NodeLoad.@Nullable Report report) {
        onResponse(nanos);
        metrics.recordResponse(node.getName(), nanos);
        if (report == null) {
            load.recordCompletion(node.getId());
        } else {
            load.recordResponse(node.getId(), nanos, report);
        }
    }

    private void onResponse(long nanos) {
        detector.onResponse();
        breaker.onSuccess(nanos, TimeUnit.NANOSECONDS);
    }

    /** Ends a cancelled call. It counts as a failure only if the node is unresponsive. */
    private SearchException onCancelled(long nanos) {
        SearchException cancelled =
                new SearchException(ErrorCode.TASK_CANCELLED, "call was cancelled [" + node.getName() + "]");
        if (detector.isUnresponsive()) {
            metrics.recordFailure(node.getName(), ErrorCode.RECEIVE_TIMEOUT);
            breaker.onError(nanos, TimeUnit.NANOSECONDS, cancelled);
        } else {
            breaker.releasePermission();
        }
        load.recordAbandoned(node.getId(), nanos);
        return cancelled;
    }

    /**
     * A timeout does not count against a node that has answered other calls meanwhile. Otherwise the slow requests of
     * one user would shut out all.
     *
     * @param responses how many the node had sent before the call
     */
    private SearchException onFailure(Throwable error, long nanos, long responses) {
        SearchException failure = toSearchException(error);
        metrics.recordFailure(node.getName(), failure.code());
        if (failure.code() == ErrorCode.RECEIVE_TIMEOUT && detector.responses() != responses) {
            breaker.onSuccess(nanos, TimeUnit.NANOSECONDS);
        } else if (failure.code() == ErrorCode.NODE_NOT_CONNECTED || failure.code() == ErrorCode.RECEIVE_TIMEOUT) {
            breaker.onError(nanos, TimeUnit.NANOSECONDS, failure);
        } else {
            onResponse(nanos);
        }
        return failure;
    }

    private SearchException toSearchException(Throwable error) {
        if (!(error instanceof StatusRuntimeException status)) {
            return NodeCall.failure(error);
        }
        SearchException failure = GrpcFailures.fromStatus(status);
        return switch (failure.code()) {
            case NODE_NOT_CONNECTED, RECEIVE_TIMEOUT ->
                new SearchException(failure.code(), failure.getMessage() + " [" + node.getName() + "]", status);
            default -> failure;
        };
    }

    /**
     * Detects a node that responds to no call at all. A node that is merely slower than the timeout of some searches is
     * not unresponsive.
     */
    private static final class UnresponsiveNodeDetector {
        /** The node has responded since the last call was sent. */
        private static final long NONE = Long.MIN_VALUE;

        private final long limitNanos;
        private final LongSupplier nanoTime;
        /** When the first call after the node's last response was sent. */
        private final AtomicLong firstUnanswered = new AtomicLong(NONE);

        private final AtomicLong responses = new AtomicLong();

        UnresponsiveNodeDetector(long limitNanos, LongSupplier nanoTime) {
            this.limitNanos = limitNanos;
            this.nanoTime = nanoTime;
        }

        void onRequest() {
            firstUnanswered.compareAndSet(NONE, nanoTime.getAsLong());
        }

        void onResponse() {
            firstUnanswered.set(NONE);
            responses.incrementAndGet();
        }

        long responses() {
            return responses.get();
        }

        boolean isUnresponsive() {
            long first = firstUnanswered.get();
            return first != NONE && nanoTime.getAsLong() - first > limitNanos;
        }
    }
}
