package io.diagon.cluster.simulation;

import io.diagon.datanode.shard.ShardState;
import io.diagon.datanode.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends the operations of a primary to one copy: the counterpart of {@code ReplicaSender}. */
final class SimulatedReplicaSender {
    private static final int BATCH = 3;
    private static final int BATCHES_UNDER_WAY = 2;
    private static final long PAUSE = 200;

    private final SimulatedPrimary primary;
    private final String allocationId;
    private final SimulatedCluster cluster;
    private final SimulatedCopy own;
    private String node = "";
    private boolean closed;
    private boolean waits;
    private long failingSince = -1;

    private @Nullable SimulatedStream stream;
    private @Nullable SimulatedCopy target;
    /** Null: the logs are not compared. */
    private @Nullable SimulatedViewSender views;

    /** Of the last view that the copy has installed. */
    long generation;

    private int next;
    private boolean sentInSync;
    private long sentCheckpoint;

    SimulatedReplicaSender(SimulatedPrimary primary, String allocationId) {
        this.primary = primary;
        this.allocationId = allocationId;
        this.own = primary.copy;
        this.cluster = own.process.cluster;
        waits = true;
        cluster.time.after(0, own.process, this::connect);
    }

    void node(String present) {
        node = present;
    }

    void close() {
        closed = true;
        endSession();
    }

    boolean isViewWaiting() {
        return views != null && views.isWaiting();
    }

    private void endSession() {
        if (views != null) {
            views.stream.close();
            views = null;
        }
        if (stream != null) {
            stream.close();
        }
    }

    /** Called about once a second. */
    void tick() {
        if (stream != null && !stream.ended()) {
            stream.check();
            if (views != null) {
                views.stream.check();
            }
            work();
        }
    }

    private void connect() {
        waits = false;
        if (closed) {
            return;
        }
        SimulatedProcess process = cluster.process(node);
        if (process == null) {
            failed(new SearchException(ErrorCode.NODE_NOT_CONNECTED, "copy has no node"));
            return;
        }
        target = null;
        SimulatedStream opening =
                new SimulatedStream(cluster.time, cluster.network, own.process.end(), process.end(), this::failed);
        stream = opening;
        long term = primary.tracker.term();
        TermHistory history = own.disk.history;
        long end = own.disk.maxSeqNo();
        boolean inSync = primary.tracker.isInSync(allocationId);
        opening.send(
                () -> {
                    SimulatedCopy found = process.copy(own.key());
                    long position = found.compare(allocationId, term, history, end, inSync);
                    target = found;
                    return position;
                },
                () -> {},
                position -> opened(opening, position));
    }

    private void opened(SimulatedStream opening, long position) {
        if (closed || target == null) {
            return;
        }
        SimulatedCopy replica = target;
        if (!primary.resetCheckpoint(allocationId, position)) {
            opening.end(new SearchException(ErrorCode.ILLEGAL_STATE, "copy has lost acknowledged operations"));
            return;
        }
        views = new SimulatedViewSender(
                primary,
                replica,
                new SimulatedStream(
                        cluster.time, cluster.network, own.process.end(), replica.process.end(), this::failed),
                view -> {
                    failingSince = -1;
                    generation = view.generation();
                    primary.completeWaiters();
                });
        next = (int) position + 1;
        sentInSync = false;
        sentCheckpoint = -1;
        work();
    }

    /** Sends what there is to send. */
    void work() {
        SimulatedStream open = stream;
        SimulatedCopy replica = target;
        SimulatedViewSender sender = views;
        if (closed || sender == null || open == null || replica == null || open.ended()) {
            return;
        }
        sender.work();
        View installed = sender.installed;
        if (installed == null && !primary.tracker.isInSync(allocationId)) {
            return;
        }
        boolean skips = installed != null && installed.checkpoint() >= next;
        if (installed != null && skips) {
            next = installed.operations().size();
        }
        boolean isTrimmed = next < own.disk.logStart();
        if (isTrimmed && primary.tracker.isInSync(allocationId)) {
            open.end(new SearchException(ErrorCode.ILLEGAL_STATE, "log lacks what a copy in sync needs"));
            return;
        }
        boolean inSync =
                installed != null && !isTrimmed && primary.markInSync(allocationId) && sender.hasRequiredView();
        long checkpoint = primary.tracker.globalCheckpoint();
        int end =
                open.underWay() < BATCHES_UNDER_WAY && !isTrimmed ? Math.min(own.disk.log.size(), next + BATCH) : next;
        boolean news = skips || (inSync && !sentInSync) || (checkpoint > sentCheckpoint && open.underWay() == 0);
        if (next >= end && !news) {
            return;
        }
        int first = next;
        long term = primary.tracker.term();
        List<Operation> operations = List.copyOf(own.disk.log.subList(first, Math.max(first, end)));
        next += operations.size();
        sentInSync = inSync;
        sentCheckpoint = checkpoint;
        open.send(
                () -> replica.append(term, first, operations, checkpoint, inSync),
                replica::sync,
                safe -> primary.advanceCheckpoint(allocationId, safe));
        work();
    }

    private void again() {
        if (!closed && !waits) {
            waits = true;
            cluster.time.after(PAUSE, own.process, this::connect);
        }
    }

    private void failed(SearchException cause) {
        endSession();
        long now = cluster.time.now();
        if (failingSince < 0) {
            failingSince = now;
        }
        boolean matters =
                own.state == ShardState.STARTED && primary.tracker.isInSync(allocationId) && primary.hasWaiters();
        if (closed || !matters || now - failingSince < removalDelay(cause)) {
            again();
            return;
        }
        if (cluster.broken == Rule.WAIT_FOR_THE_COMMITTED_REMOVAL) {
            primary.removeCopy(allocationId);
        }
        cluster.masters.removeCopy(own, allocationId, node, primary.tracker.term(), answer -> {
            if (answer != null && answer.done()) {
                primary.removeCopy(allocationId);
                close();
            } else if (answer != null && answer.failure() == ErrorCode.STALE_PRIMARY) {
                primary.stop();
            }
            again();
        });
    }

    private static long removalDelay(SearchException e) {
        return switch (e.code()) {
            case NODE_NOT_CONNECTED, CIRCUIT_OPEN -> 2000;
            case SHARD_NOT_FOUND, REJECTED_EXECUTION, INTERNAL -> 10_000;
            default -> 0;
        };
    }
}
