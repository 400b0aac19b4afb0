package io.diagon.coordinator.core.search.fanout;

import io.diagon.memory.RequestScope;
import io.diagon.metrics.LatencyBuckets;
import io.diagon.text.LowerCase;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Metrics of searches, by phase. */
public final class SearchMetrics {
    public enum Phase {
        STATISTICS,
        QUERY,
        REDUCE,
        FETCH,
        TOTAL
    }

    private final MeterRegistry registry;
    private final Map<Phase, Timer> phases = new EnumMap<>(Phase.class);
    private final Map<String, Timer> merges = new ConcurrentHashMap<>();
    private final Counter timedOut;
    private final Counter partial;
    private final Counter failedShards;
    private final Counter hedgesSent;
    private final Counter hedgesWon;
    private final Counter hedgesRejected;

    public SearchMetrics(MeterRegistry registry) {
        this.registry = registry;
        for (Phase phase : Phase.values()) {
            phases.put(
                    phase,
                    Timer.builder("diagon.search.phase")
                            .description("duration of search phases")
                            .tag("phase", LowerCase.of(phase.name()))
                            .serviceLevelObjectives(LatencyBuckets.waited())
                            .register(registry));
        }
        timedOut = counter("diagon.search.timed.out", "searches that timed out");
        partial = counter("diagon.search.partial", "searches with partial results");
        failedShards = counter("diagon.search.failed.shards", "failed shards of searches");
        hedgesSent = counter(
                "diagon.search.hedges.sent", "hedged requests: sent to a second copy because the first was late");
        hedgesWon = counter("diagon.search.hedges.won", "hedged requests that responded first");
        hedgesRejected = counter(
                "diagon.search.hedges.rejected", "hedged requests that were not sent because the limit was reached");
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    /** Records a phase that ends now. Returns the current {@link System#nanoTime}. */
    public long phase(Phase phase, long startNanos) {
        long now = System.nanoTime();
        Timer timer = phases.get(phase);
        if (timer != null) {
            timer.record(now - startNanos, TimeUnit.NANOSECONDS);
        }
        return now;
    }

    /** Counts only timeouts and partial results; {@code failures} is the number of failed shards. */
    public void recordSearch(boolean hasTimedOut, int failures) {
        if (hasTimedOut) {
            timedOut.increment();
        }
        if (failures > 0 && !RequestScope.current().hasMoved()) {
            partial.increment();
            failedShards.increment(failures);
        }
    }

    /** Counts a request that goes to a second copy because the first is late. */
    public void recordHedge() {
        hedgesSent.increment();
    }

    /** Counts a hedged request that responded before the original one. */
    public void recordHedgeWin() {
        hedgesWon.increment();
    }

    /** Counts a hedged request that was not sent because the limit was reached. */
    public void recordHedgeRejection() {
        hedgesRejected.increment();
    }

    /** @param type the aggregation type as in the request */
    public void merged(String type, long nanos) {
        merges.computeIfAbsent(
                        type,
                        name -> Timer.builder("aggregation.merge.time")
                                .description("time to merge the partial results of an aggregation")
                                .tag("type", name)
                                .serviceLevelObjectives(LatencyBuckets.computed())
                                .register(registry))
                .record(nanos, TimeUnit.NANOSECONDS);
    }
}
