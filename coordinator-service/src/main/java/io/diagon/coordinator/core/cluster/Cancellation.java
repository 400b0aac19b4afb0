package io.diagon.coordinator.core.cluster;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends a request early, with its calls to other nodes. Counts what these have cost so far. Thread-safe.
 */
public final class Cancellation {
    private final Set<Runnable> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<Cancellation> parts = ConcurrentHashMap.newKeySet();
    private final RequestCost cost = new RequestCost();
    private volatile boolean cancelled;

    /** Adds a call of the request. It is cancelled at once if the request was cancelled before. */
    public <R> NodeCall<R> add(NodeCall<R> call) {
        Runnable cancel = call.cancellation();
        inFlight.add(cancel);
        var _ = call.response().whenComplete((response, error) -> inFlight.remove(cancel));
        if (cancelled) {
            call.cancel();
        }
        return call;
    }

    /** Adds a part of the request that can also be cancelled by itself. */
    public void add(Cancellation part) {
        parts.add(part);
        if (cancelled) {
            part.cancel();
        }
    }

    /** Forgets a part that has ended. */
    public void remove(Cancellation part) {
        parts.remove(part);
    }

    /** The live counters, which grow while the request runs. */
    public RequestCost cost() {
        return cost;
    }

    /** Marks the request, and cancels its running calls on the calling thread. */
    public void cancel() {
        cancelled = true;
        inFlight.forEach(Runnable::run);
        parts.forEach(Cancellation::cancel);
    }

    /** Stays true after {@link #cancel}, also while nodes still work on the request. */
    public boolean isCancelled() {
        return cancelled;
    }
}
