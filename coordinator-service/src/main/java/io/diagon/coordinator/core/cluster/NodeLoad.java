package io.diagon.coordinator.core.cluster;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Estimates the load of each data node for adaptive replica selection, after C3 (Suresh et al., NSDI 2015). The rank of
 * a node is {@code R - T + q³T}: R is its response time, T its service time and q the estimated number of searches in
 * its queue. The cube makes a short queue win over a fast node before that node is overloaded. Thread-safe.
 */
public final class NodeLoad {
    /** Smaller differences between service times are noise. Nodes without a measured service time get this one. */
    private static final double MIN_SERVICE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private final LongSupplier clock;
    private final Map<String, NodeEstimate> nodes = new ConcurrentHashMap<>();
    private volatile int coordinators = 1;

    public NodeLoad() {
        this(System::nanoTime);
    }

    /** @param clock nanoseconds from any origin */
    public NodeLoad(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * The load that a node reports with a search response.
     *
     * @param serviceNanos time that one shard took, without the time in the queue; 0: unknown
     * @param queueSize searches in the node's queue
     */
    public record Report(long serviceNanos, int queueSize) {}

    /**
     * Counts a call to the node as in flight, until {@link #recordResponse}, {@link #recordCompletion},
     * {@link #recordAbandoned} or {@link #recordFailure} is called.
     */
    public void recordSent(String nodeId) {
        nodes.computeIfAbsent(nodeId, id -> new NodeEstimate()).sent();
    }

    /** Ends a call in flight, and updates the moving averages. Ignores an unknown node. */
    public void recordResponse(String nodeId, long nanos, Report report) {
        NodeEstimate node = nodes.get(nodeId);
        if (node != null) {
            node.responded(nanos, report, clock.getAsLong());
        }
    }

    /** Ends a call that tells nothing about the speed of the node. */
    public void recordCompletion(String nodeId) {
        NodeEstimate node = nodes.get(nodeId);
        if (node != null) {
            node.completed();
        }
    }

    /** Ends a call that was cancelled before the node responded. */
    public void recordAbandoned(String nodeId, long nanos) {
        NodeEstimate node = nodes.get(nodeId);
        if (node != null) {
            node.abandoned(nanos, clock.getAsLong());
        }
    }

    /** Ends a call in flight, and counts a miss instead of a response time. Ignores an unknown node. */
    public void recordFailure(String nodeId) {
        NodeEstimate node = nodes.get(nodeId);
        if (node != null) {
            node.failed(clock.getAsLong());
        }
    }

    /** The 95th percentile of the node's recent response times; {@link Long#MAX_VALUE}: unknown. */
    public long p95Nanos(String nodeId) {
        NodeEstimate node = nodes.get(nodeId);
        return node == null ? Long.MAX_VALUE : node.p95Nanos();
    }

    /**
     * The rank of the node. A lower rank is better.
     *
     * @param additionalCalls calls that the current request is about to send to the node
     */
    double rank(String nodeId, int additionalCalls) {
        NodeEstimate node = nodes.get(nodeId);
        return node == null
                ? rank(0, 0, 1 + additionalCalls)
                : node.rank(additionalCalls, coordinators, clock.getAsLong());
    }

    /** The calls in flight to a node, its moving averages and its rank. */
    public record Averages(int inFlight, double queueSize, double serviceNanos, double responseNanos, double rank) {}

    /** The current values of each node that has got a call, by its id. */
    public Map<String, Averages> averages() {
        Map<String, Averages> all = new TreeMap<>();
        nodes.forEach((id, node) -> all.put(id, node.averages(rank(id, 0))));
        return all;
    }

    /** Forgets all other nodes. */
    public void retain(Set<String> nodeIds) {
        nodes.keySet().retainAll(nodeIds);
    }

    /** Each coordinator knows only its own calls in flight, so it multiplies them by the number of coordinators. */
    public void setCoordinators(int count) {
        coordinators = Math.max(1, count);
    }

    static double rank(double responseNanos, double serviceNanos, double queue) {
        double service = Math.max(MIN_SERVICE_NANOS, serviceNanos);
        return responseNanos - service + queue * queue * queue * service;
    }

    /**
     * Moving averages for one node. They decay while the node gets no requests, so that a slow node is tried again.
     * Calls without a response count as queued on the node until it responds, and decay faster.
     */
    private static final class NodeEstimate {
        private static final double ALPHA = 0.3;
        private static final double HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(5);
        private static final double MISS_HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(1);
        /** A call without a response counts as this many queued searches. */
        private static final double MISS_WEIGHT = 3;
        /** The limit makes a node be tried again about as soon after many misses as after a few. */
        private static final double MAX_MISSES = 8;

        private final ResponseTimes times = new ResponseTimes();
        private double responseNanos;
        private double serviceNanos;
        private double queueSize;
        private double misses;
        private long lastMiss;
        private long lastResponse;
        private boolean hasResponded;
        private int inFlight;

        synchronized void sent() {
            inFlight++;
        }

        synchronized void completed() {
            inFlight--;
        }

        synchronized void responded(long nanos, Report report, long now) {
            inFlight--;
            times.add(nanos);
            responseNanos = hasResponded ? average(responseNanos, (double) nanos) : nanos;
            if (report.serviceNanos() > 0) {
                serviceNanos = serviceNanos > 0
                        ? average(serviceNanos, (double) report.serviceNanos())
                        : report.serviceNanos();
            }
            queueSize = hasResponded ? average(queueSize, report.queueSize()) : report.queueSize();
            misses = 0;
            hasResponded = true;
            lastResponse = now;
        }

        /** A call that was cancelled before the node was late tells nothing about the node. */
        synchronized void abandoned(long nanos, long now) {
            inFlight--;
            if (times.isKnown() && nanos < times.p95Nanos) {
                return;
            }
            times.add(nanos);
            addMiss(now);
        }

        /** Does not record the response time: a node that fails fast is not a fast node. */
        synchronized void failed(long now) {
            inFlight--;
            addMiss(now);
        }

        private void addMiss(long now) {
            misses = Math.min(MAX_MISSES, misses(now) + 1);
            lastMiss = now;
        }

        synchronized Averages averages(double rank) {
            return new Averages(inFlight, queueSize, serviceNanos, responseNanos, rank);
        }

        synchronized long p95Nanos() {
            return times.isKnown() ? times.p95Nanos : Long.MAX_VALUE;
        }

        synchronized double rank(int additionalCalls, int coordinators, long now) {
            double decay = hasResponded ? Math.pow(0.5, (now - lastResponse) / HALF_LIFE_NANOS) : 0;
            double queue = 1
                    + (double) inFlight * coordinators
                    + additionalCalls
                    + queueSize * decay
                    + MISS_WEIGHT * misses(now);
            return NodeLoad.rank(responseNanos * decay, serviceNanos * decay, queue);
        }

        private double misses(long now) {
            return misses == 0 ? 0 : misses * Math.pow(0.5, (now - lastMiss) / MISS_HALF_LIFE_NANOS);
        }

        private static double average(double before, double next) {
            return ALPHA * next + (1 - ALPHA) * before;
        }
    }

    /** The last response times of a node. Their 95th percentile is computed again after every few responses. */
    private static final class ResponseTimes {
        private static final int WINDOW = 128;
        private static final int MIN_RESPONSES = 16;
        private static final int UPDATE_INTERVAL = 8;
        private static final double QUANTILE = 0.95;

        private final long[] nanos = new long[WINDOW];
        private long added;
        private long p95Nanos;

        void add(long time) {
            nanos[(int) (added++ % WINDOW)] = time;
            if (added >= MIN_RESPONSES && added % UPDATE_INTERVAL == 0) {
                long[] sorted = Arrays.copyOf(nanos, (int) Math.min(added, WINDOW));
                Arrays.sort(sorted);
                p95Nanos = sorted[(int) Math.ceil(QUANTILE * sorted.length) - 1];
            }
        }

        boolean isKnown() {
            return added >= MIN_RESPONSES;
        }
    }
}
