package io.diagon.coordinator.core.search.fanout;

import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.cluster.NodeCall;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.dsl.EncodedFields;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to every shard of a search phase and collects one result for each. Shards on the same node share
 * one call. Used by one thread at a time, for one phase of one request.
 *
 * <p><b>Retries.</b> When a copy fails, the shard is requested from its next copy. When the last copy fails because the
 * shard has moved or its node is gone, the copies are looked up in a newer cluster state. {@link ShardAttempts} decides
 * this, and limits the number of lookups and the time between them. A failure that the request itself causes, such as a
 * malformed query, is not retried.
 *
 * <p><b>Hedging.</b> When a node is slower than its own 95th percentile, the shards that it still owes are requested
 * from another copy as well, and the first result counts, unless a combined response replaces it. {@link Hedging} sets
 * the delay and limits the share of such requests. A shard has at most two calls in flight. A node that crashes is late
 * as well, so requests of a kind that has never been late before are hedged only after the time that a crash takes.
 *
 * <p><b>Shards per node.</b> With {@link #limitShardsPerNode}, further shards of a node wait until a call has ended.
 *
 * <p><b>Cancellation.</b> A call is cancelled as soon as other calls have delivered the results of all of its shards.
 *
 * <p><b>Deadline.</b> Shards without a result at the deadline fail with {@link ErrorCode#RECEIVE_TIMEOUT}. The results
 * of the other shards are kept.
 *
 * <p><b>Requests that crash data nodes.</b> After a node has crashed during the request, the request goes to one node
 * at a time. The other nodes get it when that node has survived it; after a second crash no node gets it any more.
 *
 * <p>The file has over 400 lines because retries, hedging and the deadline change the same state of each shard.
 *
 * @param <R> the decoded result of one shard
 */
public final class ShardFanOut<R> {
    /** Decodes the result of one shard. */
    @FunctionalInterface
    public interface Decoder<R> {
        R decode(PlannedShard shard, Node node, ShardResult result) throws IOException;
    }

    /** A call to one node that has not responded yet. */
    private static final class InFlightCall {
        private final NodeGroup group;
        private final NodeCall<NodeResponse> call;
        private final boolean isHedge;
        private final long hedgeDelayNanos;
        private final long sentAt = System.nanoTime();
        private final WaitingResponse waiting;
        private long hedgeAt;

        /** @param hedgeDelayNanos time before another copy is asked as well, or {@link Hedging#NEVER} */
        InFlightCall(
                NodeGroup group,
                NodeCall<NodeResponse> call,
                boolean isHedge,
                long hedgeDelayNanos,
                WaitingResponse waiting) {
            this.waiting = waiting;
            this.group = group;
            this.call = call;
            this.isHedge = isHedge;
            this.hedgeDelayNanos = hedgeDelayNanos;
            scheduleHedge(sentAt);
        }

        void scheduleHedge(long now) {
            hedgeAt = hedgeDelayNanos == Hedging.NEVER ? Hedging.NEVER : now + hedgeDelayNanos;
        }
    }

    private final Function<NodeGroup, NodeCall<NodeResponse>> call;
    private final Decoder<R> decoder;
    private final UnaryOperator<PlannedShard> refreshCopies;
    private final @Nullable Hedging hedging;
    private final @Nullable TrackedRequest tracked;
    private final @Nullable RequestMemory memory;
    private final ResponseQueue<InFlightCall, NodeResponse> responses = new ResponseQueue<>(this::needsThread);
    /** Of all responses. Many small ones take too long for an event loop, too. */
    private final AtomicLong receivedBytes = new AtomicLong();

    private final Map<Integer, R> results = new TreeMap<>();
    private final Map<Integer, ShardFailure> failures = new TreeMap<>();
    /** Shards without a result that have not failed for good, by ordinal. */
    private final Map<Integer, ShardAttempts> open = new HashMap<>();

    private final List<InFlightCall> inFlight = new ArrayList<>();
    private final List<ShardAttempts> toSend = new ArrayList<>();
    /** Shards that back off, with the time at which their copies are looked up again. */
    private final Map<ShardAttempts, Long> backingOff = new HashMap<>();
    /** The only call in flight of a request that a node has crashed on; null if there is none. */
    private @Nullable InFlightCall probe;

    private final Set<ShardAttempts> waitingForProbe = new HashSet<>();
    /** Shards that the response being read contains. */
    private final Set<Integer> reported = new HashSet<>();

    private final List<ShardAttempts> waitingForNode = new ArrayList<>();
    private int shardsPerNode = FanOutOptions.ALL_SHARDS;
    private boolean timedOut;

    /**
     * @param refreshCopies looks up the copies of a shard in a newer cluster state
     * @param hedging null: a shard is never requested from two copies at once
     * @param tracked null: the request can not crash a node
     * @param memory pays for failures, and for large responses until they are decoded; null: both are small
     */
    public ShardFanOut(
            Function<NodeGroup, NodeCall<NodeResponse>> call,
            Decoder<R> decoder,
            UnaryOperator<PlannedShard> refreshCopies,
            @Nullable Hedging hedging,
            @Nullable TrackedRequest tracked,
            @Nullable RequestMemory memory) {
        this.memory = memory;
        this.call = call;
        this.decoder = decoder;
        this.refreshCopies = refreshCopies;
        this.hedging = hedging;
        this.tracked = tracked;
    }

    /** Lets each node work on at most this many shards at once. Must be called before the start. */
    public void limitShardsPerNode(int limit) {
        shardsPerNode = limit;
    }

    /**
     * Whether a response takes too long to process on an event loop, or has failed shards, which have to be retried.
     */
    private boolean needsThread(NodeResponse response) {
        receivedBytes.addAndGet(response.getSerializedSize());
        for (ShardResult result : response.getResultsList()) {
            if (result.hasFailure()) {
                return true;
            }
        }
        return !EventLoops.isShortWork(response.getSerializedSize());
    }

    /** Sends the requests and waits for all results. */
    public void run(Collection<PlannedShard> shards, Deadline deadline) {
        start(shards, deadline, result -> true).finish();
    }

    /**
     * Sends the requests to the first copies and returns without waiting.
     *
     * @param isFinal whether the phase needs nothing more of a shard than this result
     */
    public PendingResult<ShardFanOut<R>> start(
            Collection<PlannedShard> shards, Deadline deadline, Predicate<R> isFinal) {
        for (PlannedShard shard : shards) {
            ShardAttempts attempts = new ShardAttempts(shard);
            open.put(shard.ordinal(), attempts);
            toSend.add(attempts);
        }
        send(false);
        PendingResult.Responses pending = new PendingResult.Responses() {
            @Override
            public void whenReady(Runnable action) {
                responses.whenReady(action);
            }

            @Override
            public long wakeAt() {
                return ShardFanOut.this.wakeAt(deadline);
            }

            @Override
            public boolean tryComplete() {
                boolean isComplete = receiveAll();
                for (R result : results.values()) {
                    isComplete = isComplete && isFinal.test(result);
                }
                return isComplete;
            }
        };
        return PendingResult.after(pending, () -> {
            finish(deadline);
            return this;
        });
    }

    /** Processes the responses if all calls have succeeded. Returns whether every shard has a result. */
    private boolean receiveAll() {
        if (responses.allSucceeded() && EventLoops.isShortWork(receivedBytes.get())) {
            for (ResponseQueue.Completion<InFlightCall, NodeResponse> each = responses.poll();
                    each != null;
                    each = responses.poll()) {
                receive(each);
            }
            send(false);
        }
        return open.isEmpty();
    }

    /** Waits until each shard has a result or has failed. This loop drives retries, hedging and the deadline. */
    private void finish(Deadline deadline) {
        while (!open.isEmpty()) {
            long wake = wakeAt(deadline);
            ResponseQueue.Completion<InFlightCall, NodeResponse> completion = responses.poll(wake);
            if (completion != null) {
                receive(completion);
                send(false);
            } else if (wake != deadline.nanoTime() && !Thread.currentThread().isInterrupted()) {
                retryAfterBackoff();
                hedge();
            } else {
                timeOut();
            }
        }
        inFlight.forEach(each -> each.call.cancel());
    }

    /** The results by ascending ordinal. */
    public List<R> results() {
        return List.copyOf(results.values());
    }

    /** A copy, with at most one failure for each shard, in the order of the ordinals. */
    public List<ShardFailure> failures() {
        return failures.isEmpty() ? List.of() : List.copyOf(failures.values());
    }

    /** Whether the deadline ended the wait for responses. */
    public boolean timedOut() {
        return timedOut;
    }

    private void read(NodeGroup group, NodeResponse response) {
        Map<Integer, PlannedShard> asked = group.byOrdinal();
        for (ShardResult result : response.getResultsList()) {
            PlannedShard shard = asked.get(result.getOrdinal());
            if (shard == null
                    || !reported.add(shard.ordinal())
                    || !(response.getIsCombined() || open.containsKey(shard.ordinal()))) {
                continue;
            }
            if (!result.hasResponse()) {
                onFailure(shard, group, result.getFailure());
                continue;
            }
            try {
                results.put(shard.ordinal(), decoder.decode(shard, group.node(), result));
                failures.remove(shard.ordinal());
                open.remove(shard.ordinal());
            } catch (IOException malformed) {
                if (response.getIsCombined()) {
                    throw EncodedFields.malformed(malformed); // the other results are wrong without it
                }
                onFailure(shard, group, internal("response of the shard is malformed: " + malformed.getMessage()));
            }
        }
    }

    private static Failure internal(String reason) {
        return new SearchException(ErrorCode.INTERNAL, reason).toFailure();
    }

    private void fail(ShardAttempts attempts, SearchException cause) {
        PlannedShard shard = attempts.shard();
        open.remove(shard.ordinal());
        failures.put(shard.ordinal(), new ShardFailure(shard.id(), attempts.lastNodeId(), cause.toFailure()));
    }

    private void onFailure(PlannedShard shard, NodeGroup group, Failure failure) {
        ShardAttempts attempts = open.get(shard.ordinal());
        if (attempts == null) {
            return;
        }
        Failure kept = memory == null ? failure : memory.paid(failure);
        failures.put(shard.ordinal(), new ShardFailure(shard.id(), group.node().getId(), kept));
        switch (attempts.onFailure(ErrorCode.of(failure.getCode()))) {
            case WAIT_FOR_OTHER_COPY -> {}
            case TRY_NEXT_COPY -> toSend.add(attempts);
            case REFRESH_COPIES -> {
                if (attempts.backoffNanos() > 0) {
                    backingOff.put(attempts, System.nanoTime() + attempts.backoffNanos());
                } else {
                    refresh(attempts);
                }
            }
            case FAIL -> open.remove(shard.ordinal());
        }
    }

    private record Destination(String nodeId, int variant) {}

    /**
     * Sends the shards of {@link #toSend} to their next copies, one call for each node.
     *
     * @param hedges whether these requests are hedges, which are sent only while {@link Hedging} permits
     */
    private void send(boolean hedges) {
        if (hedges) {
            responses.wakeOnEveryResponse();
        }
        if (toSend.isEmpty()) {
            return;
        }
        Map<Destination, NodeGroup> groups = new LinkedHashMap<>();
        SearchException refusal = tracked == null ? null : tracked.refusal();
        for (ShardAttempts attempts : toSend) {
            PlannedShard shard = attempts.shard();
            if (refusal != null) {
                fail(attempts, refusal);
                continue;
            }
            Node node = attempts.nextCopy();
            if (node == null) {
                noCopyAvailable(attempts);
                continue;
            }
            groups.computeIfAbsent(
                            new Destination(node.getId(), shard.variant()),
                            destination -> new NodeGroup(node, shard.variant(), new ArrayList<>()))
                    .shards()
                    .add(shard);
        }
        toSend.clear();
        for (NodeGroup group : groups.values()) {
            boolean isSuspect = tracked != null && tracked.isSuspect();
            if (hedges && (isSuspect || hedging == null || !hedging.tryAcquire())) {
                continue;
            }
            if (isSuspect && probe != null) {
                group.shards().forEach(shard -> waitingForProbe.add(attempts(shard)));
                continue;
            }
            if (shardsPerNode != FanOutOptions.ALL_SHARDS && !fitToLimit(group, hedges)) {
                continue;
            }
            boolean hasNextCopy = false;
            for (PlannedShard shard : group.shards()) {
                ShardAttempts attempts = attempts(shard);
                attempts.onSent();
                hasNextCopy |= attempts.nextCopy() != null;
            }
            long hedgeDelayNanos = hedges || hedging == null
                    ? Hedging.NEVER
                    : hedging.onRequest(group.node().getId());
            if (!hasNextCopy) {
                hedgeDelayNanos = Hedging.NEVER; // a late request would move to another thread in vain
            }
            InFlightCall sent =
                    new InFlightCall(group, call(group, hedges), hedges, hedgeDelayNanos, new WaitingResponse(memory));
            inFlight.add(sent);
            if (isSuspect) {
                probe = sent;
            }
            responses.add(sent, sent.call.response().thenApply(sent.waiting::arrive));
        }
    }

    /**
     * Takes the shards out of the group that exceed the limit of its node. They wait, unless they are hedges. Returns
     * whether a shard is left.
     */
    private boolean fitToLimit(NodeGroup group, boolean hedges) {
        int running = inFlight.stream()
                .filter(each -> each.group.node().getId().equals(group.node().getId()))
                .mapToInt(each -> each.group.shards().size())
                .sum();
        List<PlannedShard> shards = group.shards();
        List<PlannedShard> excess = shards.subList(Math.min(shards.size(), shardsPerNode - running), shards.size());
        if (!hedges && !excess.isEmpty()) {
            excess.forEach(shard -> waitingForNode.add(attempts(shard)));
            responses.wakeOnEveryResponse();
        }
        excess.clear();
        return !shards.isEmpty();
    }

    private NodeCall<NodeResponse> call(NodeGroup group, boolean isHedge) {
        if (tracked == null || !(isHedge || tracked.isSuspect())) {
            return call.apply(group);
        }
        CrashingRequests.Turn turn = isHedge ? tracked.startHedge(group.node()) : tracked.awaitTurn(group.node());
        NodeCall<NodeResponse> started = call.apply(group);
        var _ = started.response().whenComplete((response, error) -> turn.end(error));
        return started;
    }

    private ShardAttempts attempts(PlannedShard openShard) {
        return Objects.requireNonNull(open.get(openShard.ordinal()));
    }

    private void noCopyAvailable(ShardAttempts attempts) {
        PlannedShard shard = attempts.shard();
        if (attempts.expectsCopy()) {
            backingOff.put(attempts, System.nanoTime() + attempts.backoffNanos());
        } else if (failures.containsKey(shard.ordinal())) {
            open.remove(shard.ordinal()); // the failure of the last copy says more
        } else if (!shard.readerId().isEmpty()) {
            fail(attempts, SearchException.noSearchContext(shard.readerId()));
        } else {
            String name = ShardKey.describe(shard.id());
            fail(attempts, new SearchException(ErrorCode.NO_SHARD_AVAILABLE, "no shard available " + name));
        }
    }

    /** When to act if no response arrives before: the next hedge, the end of the next back-off, or the deadline. */
    private long wakeAt(Deadline deadline) {
        long next = backingOff.isEmpty() ? Hedging.NEVER : Collections.min(backingOff.values());
        for (InFlightCall each : inFlight) {
            next = Math.min(next, each.hedgeAt);
        }
        return next != Hedging.NEVER && next - deadline.nanoTime() < 0 ? next : deadline.nanoTime();
    }

    private void refresh(ShardAttempts attempts) {
        attempts.onRefreshed(refreshCopies.apply(attempts.shard()));
        toSend.add(attempts);
    }

    private void retryAfterBackoff() {
        long now = System.nanoTime();
        backingOff.entrySet().removeIf(entry -> {
            boolean isDue = entry.getValue() - now <= 0;
            if (isDue) {
                refresh(entry.getKey());
            }
            return isDue;
        });
        send(false);
    }

    /**
     * Requests the shards of late calls from another copy. A hedge that is not permitted now is tried again after the
     * same delay.
     */
    private void hedge() {
        long now = System.nanoTime();
        for (InFlightCall late : inFlight) {
            if (late.hedgeAt == Hedging.NEVER || late.hedgeAt - now > 0) {
                continue;
            }
            long crashEnd = late.sentAt + CrashingRequests.CRASH_REPORT_TIME.toNanos();
            if (now - crashEnd < 0 && tracked != null && !tracked.isHarmless()) {
                late.hedgeAt = crashEnd;
                continue;
            }
            late.hedgeAt = Hedging.NEVER;
            for (PlannedShard shard : late.group.shards()) {
                ShardAttempts attempts = open.get(shard.ordinal());
                if (attempts != null && attempts.canHedge()) {
                    toSend.add(attempts);
                    late.scheduleHedge(now);
                }
            }
        }
        send(true);
    }

    private void receive(ResponseQueue.Completion<InFlightCall, NodeResponse> completion) {
        InFlightCall completed = completion.call();
        NodeGroup group = completed.group;
        inFlight.remove(completed);
        reported.clear();
        int resultsBefore = results.size();
        NodeResponse response = completion.response();
        Throwable error = completion.error();
        boolean wasProbe = completed == probe;
        if (wasProbe) {
            probe = null;
            waitingForProbe.retainAll(open.values());
            toSend.addAll(waitingForProbe);
            waitingForProbe.clear();
        }
        if (response != null) {
            completed.waiting.decode(() -> read(group, response));
            if (tracked != null) {
                tracked.onResponse(group.node());
            }
            if (tracked != null && wasProbe && results.size() > resultsBefore) {
                tracked.onSurvived();
            }
        } else if (tracked != null && error != null) {
            tracked.onFailure(group.node(), error);
        }
        if (completed.isHedge && hedging != null && results.size() > resultsBefore) {
            hedging.onWin();
        }
        for (PlannedShard shard : group.shards()) {
            if (!reported.contains(shard.ordinal())) {
                onFailure(
                        shard,
                        group,
                        error == null
                                ? internal("response of the node does not contain the shard ["
                                        + group.node().getName() + "]")
                                : NodeCall.failure(error).toFailure());
            }
        }
        inFlight.removeIf(this::cancelIfNotNeeded);
        if (!waitingForNode.isEmpty()) {
            toSend.addAll(waitingForNode);
            waitingForNode.clear();
        }
    }

    private boolean cancelIfNotNeeded(InFlightCall call) {
        boolean isNeeded = call.group.shards().stream().anyMatch(shard -> open.containsKey(shard.ordinal()));
        if (!isNeeded) {
            call.call.cancel();
        }
        return !isNeeded;
    }

    private void timeOut() {
        timedOut = true;
        SearchException late = new SearchException(ErrorCode.RECEIVE_TIMEOUT, "shard did not answer in time");
        List.copyOf(open.values()).forEach(attempts -> fail(attempts, late));
    }
}
