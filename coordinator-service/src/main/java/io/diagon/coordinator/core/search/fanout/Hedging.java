package io.diagon.coordinator.core.search.fanout;

import io.diagon.coordinator.core.cluster.NodeLoad;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a late request is hedged, that is, sent to a second copy (Dean and Barroso, The Tail at Scale, 2013).
 * The delay is the node's 95th percentile latency. Hedges are limited to a small share of all requests, so that slow
 * nodes do not double the load of the others.
 */
public final class Hedging {
    /** The delay of requests that are not hedged. */
    static final long NEVER = Long.MAX_VALUE;

    /** With a shorter delay the hedge would seldom win. */
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int MAX_TOKENS = 20;

    private final NodeLoad load;
    private final SearchMetrics metrics;
    private final Budget budget;

    /** @param share the maximum number of hedges for each request; 0 disables hedging */
    public Hedging(NodeLoad load, SearchMetrics metrics, double share) {
        this.load = load;
        this.metrics = metrics;
        this.budget = new Budget(share, MAX_TOKENS);
    }

    /** Sets the fraction of requests that may be hedged: 0.05 means 5%. */
    public void setShare(double next) {
        budget.setShare(next);
    }

    /** Counts a request to the node. Returns the nanoseconds after which it may be hedged, or {@link #NEVER}. */
    long onRequest(String nodeId) {
        if (!budget.isEnabled()) {
            return NEVER;
        }
        budget.deposit();
        long p95 = load.p95Nanos(nodeId);
        return p95 == Long.MAX_VALUE ? NEVER : Math.max(MIN_DELAY_NANOS, p95);
    }

    boolean tryAcquire() {
        boolean isPermitted = budget.tryWithdraw();
        if (isPermitted) {
            metrics.recordHedge();
        } else {
            metrics.recordHedgeRejection();
        }
        return isPermitted;
    }

    void onWin() {
        metrics.recordHedgeWin();
    }

    /** A token bucket. Each request deposits a share of a token, each hedge withdraws one token. */
    static final class Budget {
        /** Units of one token. They make shares whole numbers. */
        private static final long TOKEN = 1_000_000;

        private volatile long share;
        private final long capacity;
        private final AtomicLong level = new AtomicLong();

        /** @param capacity the maximum number of tokens */
        Budget(double share, int capacity) {
            setShare(share);
            this.capacity = capacity * TOKEN;
        }

        void setShare(double next) {
            share = Math.round(next * TOKEN);
        }

        boolean isEnabled() {
            return share > 0;
        }

        void deposit() {
            level.updateAndGet(now -> Math.min(capacity, now + share));
        }

        boolean tryWithdraw() {
            return level.getAndUpdate(now -> now >= TOKEN ? now - TOKEN : now) >= TOKEN;
        }
    }
}
