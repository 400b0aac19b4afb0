package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.replication.ReplicationTracker;
import io.diagon.datanode.shard.ShardState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A primary during one term, its replicas, and the writes that wait for them: the counterpart of {@code PrimaryGroup}. */
final class SimulatedPrimary {
    /** One of so many writes has {@code refresh=true}. */
    private static final int REFRESH_EVERY = 5;

    private record Waiter(BooleanSupplier isOver, Runnable done) {}

    final SimulatedCopy copy;
    final ReplicationTracker tracker;
    final SimulatedUploader uploader;
    private final SimulatedCluster cluster;
    private final Map<String, SimulatedReplicaSender> senders = new TreeMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private ClusterState applied = ClusterState.UNKNOWN;
    private boolean stopped;
    private boolean handingOff;

    SimulatedPrimary(SimulatedCopy copy, long term, List<String> inSync) {
        this.copy = copy;
        this.cluster = copy.process.cluster;
        copy.disk.sync();
        this.tracker = new ReplicationTracker(term, copy.assignment.allocationId(), inSync, copy.disk.maxSeqNo());
        this.uploader = new SimulatedUploader(this);
        cluster.primaryStarted(this);
    }

    void apply(ClusterState state, IndexMetadata index) {
        if (stopped || !state.newerThan(applied)) {
            return;
        }
        applied = state;
        List<String> inSync = index.getInSync(copy.id.getNumber()).getAllocationIdsList();
        Map<String, String> nodes = new TreeMap<>();
        for (ShardRouting other : state.shards(copy.id.getIndexUuid())) {
            if (other.getShard() == copy.id.getNumber()
                    && other.getState() != ShardRouting.State.UNASSIGNED
                    && !other.getAllocationId().equals(tracker.ownId())) {
                nodes.put(other.getAllocationId(), other.getNodeId());
            }
        }
        tracker.apply(nodes.keySet(), inSync);
        inSync.stream().filter(id -> !id.equals(tracker.ownId())).forEach(id -> nodes.putIfAbsent(id, ""));
        senders.entrySet().removeIf(entry -> {
            boolean gone = !tracker.isTracked(entry.getKey());
            if (gone) {
                entry.getValue().close();
            }
            return gone;
        });
        nodes.forEach((id, node) -> {
            if (tracker.isTracked(id)) {
                senders.computeIfAbsent(id, unknown -> new SimulatedReplicaSender(this, id))
                        .node(node);
            }
        });
        completeWaiters();
    }

    void tick() {
        copy.refresh();
        if (cluster.hasBucket && !stopped && copy.opened) {
            uploader.tick();
        }
        List.copyOf(senders.values()).forEach(SimulatedReplicaSender::tick);
    }

    void write(int value, int key, long expected, long expectedTerm) {
        requirePrimary();
        if (expected >= 0) {
            long last = latest(key);
            if (last != expected || copy.disk.log.get((int) last).term() != expectedTerm) {
                throw new SearchException(ErrorCode.VERSION_CONFLICT, "document has changed");
            }
        }
        Operation operation = new Operation(tracker.term(), value, key, expected);
        copy.disk.log.add(operation);
        copy.indexed.add(operation);
        long seqNo = copy.disk.maxSeqNo();
        senders.values().forEach(SimulatedReplicaSender::work);
        cluster.touch();
        cluster.time.after(cluster.diskDelay(), copy.process, () -> {
            if (copy.opened && copy.disk.maxSeqNo() >= seqNo) {
                copy.disk.sync();
                tracker.advanceCheckpoint(tracker.ownId(), seqNo);
                await(seqNo, () -> {
                    Acknowledged.Write write =
                            new Acknowledged.Write(copy.id.getNumber(), seqNo, operation, tracker.term());
                    cluster.acknowledged(write);
                    if (value % REFRESH_EVERY == 0) {
                        refresh(() -> cluster.refreshed(write));
                    }
                });
                completeWaiters();
            }
        });
    }

    /** The last operation on the document; -1: none. */
    long latest(int key) {
        int at = copy.disk.log.size() - 1;
        while (at >= 0 && copy.disk.log.get(at).key() != key) {
            at--;
        }
        return at;
    }

    private void requirePrimary() {
        if (stopped || !copy.assignment.primary() || copy.assignment.primaryTerm() != tracker.term()) {
            throw new SearchException(ErrorCode.STALE_PRIMARY, "primary has stopped");
        }
    }

    private void await(long seqNo, Runnable done) {
        if (!stopped) {
            waiters.add(new Waiter(() -> seqNo <= acknowledgedSeqNo(), done));
        }
    }

    boolean hasWaiters() {
        return !waiters.isEmpty() || senders.values().stream().anyMatch(SimulatedReplicaSender::isViewWaiting);
    }

    private void refresh(Runnable done) {
        copy.refresh();
        long generation = copy.view.generation();
        waiters.add(new Waiter(
                () -> cluster.broken == Rule.REFRESH_WAITS_FOR_THE_COPIES
                        || senders.entrySet().stream()
                                .allMatch(sender -> !tracker.isInSync(sender.getKey())
                                        || sender.getValue().generation >= generation),
                done));
    }

    private long acknowledgedSeqNo() {
        return cluster.broken == Rule.ACKNOWLEDGE_WHEN_ALL_IN_SYNC_HAVE_IT
                ? copy.disk.safe().size() - 1
                : tracker.globalCheckpoint();
    }

    void completeWaiters() {
        copy.globalCheckpoint = Math.max(copy.globalCheckpoint, tracker.globalCheckpoint());
        if (stopped) {
            return;
        }
        List<Waiter> ready = waiters.stream()
                .filter(waiter -> waiter.isOver().getAsBoolean())
                .toList();
        waiters.removeAll(ready);
        ready.forEach(waiter -> waiter.done().run());
        senders.values().forEach(SimulatedReplicaSender::work);
    }

    boolean resetCheckpoint(String id, long checkpoint) {
        boolean intact = tracker.resetCheckpoint(id, checkpoint);
        completeWaiters();
        return intact;
    }

    void advanceCheckpoint(String id, long checkpoint) {
        tracker.advanceCheckpoint(id, checkpoint);
        completeWaiters();
    }

    boolean markInSync(String id) {
        if (stopped) {
            return false;
        }
        boolean ready = tracker.markInSync(id);
        return ready || (cluster.broken == Rule.REPORT_ONLY_COPIES_THAT_CAUGHT_UP && tracker.isTracked(id));
    }

    void removeCopy(String id) {
        tracker.removeCopy(id);
        completeWaiters();
    }

    void stop() {
        if (!stopped) {
            stopped = true;
            senders.values().forEach(SimulatedReplicaSender::close);
            senders.clear();
            waiters.clear();
        }
    }

    boolean stopped() {
        return stopped;
    }

    /** Hands off the primary: accepts no writes, waits until all earlier ones are acknowledged, and asks the master. */
    void handOff(String target) {
        if (handingOff || stopped || copy.locked) {
            return;
        }
        handingOff = true;
        copy.locked = true;
        long seqNo = copy.disk.maxSeqNo();
        boolean[] drained = new boolean[1];
        await(seqNo, () -> {
            drained[0] = true;
            transfer(target);
        });
        completeWaiters();
        cluster.time.after(5000, copy.process, () -> {
            if (!drained[0]) {
                unlock();
            }
        });
    }

    private void transfer(String target) {
        boolean ready = copy.state == ShardState.STARTED && copy.assignment.primary() && tracker.isInSync(target);
        if (!ready) {
            unlock();
            return;
        }
        cluster.masters.handOff(copy, tracker.term(), target, answer -> {
            unlock();
            if (answer != null && (answer.done() || answer.failure() == ErrorCode.STALE_PRIMARY)) {
                stop();
            }
        });
    }

    private void unlock() {
        copy.locked = false;
        handingOff = false;
    }
}
