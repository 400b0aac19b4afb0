package io.diagon.coordinator.core.cluster;

import io.diagon.error.ErrorCode;
import io.diagon.metrics.LatencyBuckets;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of the search calls to each data node. The meters of a node that leaves the cluster are removed, because
 * clusters with changing node names would collect them for ever.
 */
public final class NodeCallMetrics {
    private final MeterRegistry registry;
    private final Map<String, NodeMeters> nodes = new ConcurrentHashMap<>();

    public NodeCallMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    private NodeMeters of(String node) {
        NodeMeters known = nodes.get(node);
        return known == null ? nodes.computeIfAbsent(node, name -> new NodeMeters(registry, name)) : known;
    }

    /** Adds the duration of a call to the timer of the node with this name. */
    public void recordResponse(String node, long nanos) {
        of(node).calls.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts a failed call by node name and error code. */
    public void recordFailure(String node, ErrorCode code) {
        of(node).recordFailure(code);
    }

    /** Counts a call that was not sent, because the node has too many concurrent calls. */
    public void recordBulkheadRejection(String node) {
        of(node).bulkheadRejections.increment();
    }

    /** Counts a call that was not sent, because the circuit breaker of the node rejected it. */
    public void recordBreakerRejection(String node) {
        of(node).breakerRejections.increment();
    }

    /** Reports the state of this breaker for its node. A node that restarts has a new one. */
    public void watch(CircuitBreaker breaker) {
        of(breaker.getName()).breaker = breaker;
    }

    /** Removes the meters of all other nodes. */
    public void retain(Collection<String> names) {
        Set<String> present = Set.copyOf(names);
        nodes.entrySet().removeIf(entry -> {
            boolean gone = !present.contains(entry.getKey());
            if (gone) {
                entry.getValue().remove();
            }
            return gone;
        });
    }

    /** The meters of one data node. */
    private static final class NodeMeters {
        private static final String LABEL = "data_node";

        private final Timer calls;
        private final Counter bulkheadRejections;
        private final Counter breakerRejections;
        private volatile @Nullable CircuitBreaker breaker;

        private final MeterRegistry registry;
        private final String node;
        private final Gauge state;
        private final Map<ErrorCode, Counter> failures = new ConcurrentHashMap<>();

        NodeMeters(MeterRegistry registry, String node) {
            this.registry = registry;
            this.node = node;
            this.calls = Timer.builder("diagon.call")
                    .description("search calls to data nodes that succeeded")
                    .tag(LABEL, node)
                    .serviceLevelObjectives(LatencyBuckets.waited())
                    .register(registry);
            this.bulkheadRejections = rejections("bulkhead");
            this.breakerRejections = rejections("breaker");
            this.state = Gauge.builder("diagon.breaker.state", this, NodeMeters::state)
                    .description("circuit breaker of a data node: 0 closed, 1 half open, 2 open")
                    .tag(LABEL, node)
                    .register(registry);
        }

        private Counter rejections(String reason) {
            return Counter.builder("diagon.call.rejected")
                    .description("search calls rejected before they were sent")
                    .tag(LABEL, node)
                    .tag("reason", reason)
                    .register(registry);
        }

        void recordFailure(ErrorCode code) {
            failures.computeIfAbsent(
                            code,
                            unseen -> Counter.builder("diagon.call.failures")
                                    .description("search calls that failed")
                                    .tag(LABEL, node)
                                    .tag("error", unseen.type())
                                    .register(registry))
                    .increment();
        }

        void remove() {
            List.of(calls, bulkheadRejections, breakerRejections, state).forEach(registry::remove);
            failures.values().forEach(registry::remove);
        }

        private double state() {
            CircuitBreaker known = breaker;
            if (known == null) {
                return 0;
            }
            return switch (known.getState()) {
                case CLOSED, DISABLED, METRICS_ONLY -> 0;
                case HALF_OPEN -> 1;
                case OPEN, FORCED_OPEN -> 2;
            };
        }
    }
}
