package io.diagon.coordinator.core.cluster;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Tells a dead data node, or a dead connection to it, from a long search. While calls wait and their connection is
 * silent, it gets pings, which need no thread of a pool on the node. The calls fail only if these get no answer either.
 *
 * <p>One periodic check serves all calls of a connection, so a call needs no timer. It counts checks instead of reading
 * the clock, so a pause of the coordinator does not count against the node. Thread-safe.
 */
final class LivenessCheck {
    /** By default 3 s. A crashing node takes as long to close its connections, see {@link CrashingRequests}. */
    private static final int CHECKS_BEFORE_FAILOVER = 6;

    private record Waiting(NodeCall<?> call, boolean hasOtherCopies) {}

    private final CallLimits limits;
    private final LongSupplier responses;
    private final Runnable ping;
    private final Runnable onSilence;
    private final Executor later;
    private final Set<Waiting> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /**
     * @param responses counts all responses on the connection, also those to pings
     * @param onSilence runs when calls fail for lack of responses
     * @param later runs a task after {@link CallLimits#pingInterval}
     */
    LivenessCheck(CallLimits limits, LongSupplier responses, Runnable ping, Runnable onSilence, Executor later) {
        this.ping = ping;
        this.onSilence = onSilence;
        this.limits = limits;
        this.responses = responses;
        this.later = later;
    }

    /** @param hasOtherCopies whether another node can do the work of the call, so that it fails earlier */
    void watch(NodeCall<?> call, boolean hasOtherCopies) {
        Waiting waiting = new Waiting(call, hasOtherCopies);
        calls.add(waiting);
        var _ = call.response().whenComplete((_, _) -> calls.remove(waiting));
        startChecks();
    }

    private void startChecks() {
        if (!isScheduled.get() && !calls.isEmpty() && isScheduled.compareAndSet(false, true)) {
            long seen = responses.getAsLong();
            later.execute(() -> check(seen, 0));
        }
    }

    private void check(long seenBefore, int silentBefore) {
        if (calls.isEmpty()) {
            if (responses.getAsLong() == seenBefore) {
                ping.run(); // the calls were cancelled, and a live node must not count as unresponsive
            }
            isScheduled.set(false);
            startChecks(); // a call may have arrived meanwhile
            return;
        }
        long seen = responses.getAsLong();
        int silent = seen == seenBefore ? silentBefore + 1 : 0;
        later.execute(() -> check(seen, silent));
        if (silent == 0) {
            return;
        }
        ping.run();
        Duration silence = limits.pingInterval().multipliedBy(silent);
        // The first ping has at least one interval for its answer.
        boolean isDead = silent > 1 && silence.compareTo(limits.callTimeout()) >= 0;
        for (Waiting waiting : calls) {
            if (isDead || (waiting.hasOtherCopies && silent >= CHECKS_BEFORE_FAILOVER)) {
                onSilence.run();
                waiting.call.fail(Status.DEADLINE_EXCEEDED
                        .withDescription("node has answered no ping for " + silence.toMillis() + "ms")
                        .asRuntimeException());
            }
        }
    }
}
