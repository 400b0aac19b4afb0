package io.diagon.datanode.replication;

import io.diagon.datanode.shard.ShardMaintenance;
import io.diagon.datanode.shard.ShardState;
import io.diagon.datanode.translog.LogCursor;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.AppendOperations;
import io.diagon.protocol.replication.OpenCopy;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.diagon.protocol.write.WriteOperation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one copy up to date with the primary. It compares the logs, sends files if the log of the primary no longer has the missing operations, and
 * then sends operations, several batches at a time. After a failure it opens the next {@link ReplicaStream}. If writes wait for an in-sync copy that
 * can not be reached, it asks the master to remove the copy from the in-sync set. Runs on a virtual thread of its own until it is closed.
 */
final class ReplicaSender implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSender.class);
    private static final int BATCHES_UNDER_WAY = 8;
    private static final int BATCH_OPERATIONS = 2000;
    private static final long BATCH_BYTES = 1 << 20;
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration IDLE = Duration.ofSeconds(1);
    /** How long writes wait for a copy whose node can not be reached. */
    private static final Duration UNREACHABLE = Duration.ofSeconds(2);

    /** How long writes wait for a copy that is not ready. */
    private static final Duration NOT_READY = Duration.ofSeconds(10);

    private final PrimaryGroup group;
    private final String allocationId;
    private final ReplicaConnections connections;
    private final FileSender files;
    private final CatchUpThrottle throttle = new CatchUpThrottle(System::nanoTime);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** Null: the copy has no node. It can only be removed then. */
    private volatile @Nullable Node node;

    private volatile boolean closed;
    private long failingSince;
    private @Nullable LogCursor cursor;

    ReplicaSender(PrimaryGroup group, String allocationId, ReplicaConnections connections, FileSender files) {
        this.group = group;
        this.allocationId = allocationId;
        this.connections = connections;
        this.files = files;
    }

    void node(@Nullable Node present) {
        node = present;
    }

    CatchUpThrottle throttle() {
        return throttle;
    }

    /** Wakes the thread, because there may be work. */
    void signal() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void close() {
        closed = true;
        signal();
    }

    @Override
    public void run() {
        while (!closed) {
            try {
                try {
                    session();
                } catch (SearchException e) {
                    failed(e);
                } catch (RuntimeException e) {
                    LOG.error(
                            "operations can not be sent to a copy [{}] [{}]",
                            group.shard().key(),
                            allocationId,
                            e);
                    failed(new SearchException(ErrorCode.INTERNAL, String.valueOf(e.getMessage()), e));
                }
                await(PAUSE, () -> false);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void session() throws InterruptedException {
        Node target = node;
        if (target == null) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "copy has no node");
        }
        try (ReplicaStream stream = new ReplicaStream(connections, target, lock, changed)) {
            stream.send(ReplicateRequest.newBuilder().setOpen(open()).build());
            long position = stream.take().getOpened().getLocalCheckpoint();
            if (!group.resetCheckpoint(allocationId, position)) {
                throw new SearchException(ErrorCode.ILLEGAL_STATE, "copy has lost acknowledged operations");
            }
            if (!available(position + 1)) {
                files.send(group.shard(), allocationId, stream, () -> closed);
                failingSince = 0;
                return;
            }
            failingSince = 0;
            sendOperations(stream, position + 1);
        } finally {
            throttle.end();
        }
    }

    private OpenCopy open() {
        return OpenCopy.newBuilder()
                .setShard(group.shard().id())
                .setAllocationId(allocationId)
                .setPrimaryTerm(group.term())
                .addAllTerms(group.shard().replicationState().history().starts())
                .setMaxSeqNo(group.shard().replicationState().maxSeqNo())
                .setInSync(group.isInSync(allocationId))
                .setPrimaryNodeId(group.nodeId())
                .build();
    }

    private boolean available(long seqNo) {
        return group.recent().from(seqNo, 1, 1) != null
                || group.shard().translog().cursor(seqNo) != null;
    }

    private void sendOperations(ReplicaStream stream, long first) throws InterruptedException {
        long next = first;
        long sentCheckpoint = -1;
        boolean sentInSync = false;
        long sentRefresh = group.refreshed(allocationId);
        while (!closed) {
            boolean answered = takeAnswers(stream);
            boolean inSync = group.markInSync(allocationId);
            if (group.isInSync(allocationId)) {
                throttle.end();
            }
            List<WriteOperation> operations = stream.underWay() < BATCHES_UNDER_WAY ? read(next) : List.of();
            long checkpoint = group.globalCheckpoint();
            long refresh = group.refreshAsked();
            boolean news = (inSync && !sentInSync)
                    || refresh > sentRefresh
                    || (checkpoint > sentCheckpoint && stream.underWay() == 0 && !answered);
            if (!operations.isEmpty() || news) {
                stream.send(ReplicateRequest.newBuilder()
                        .setAppend(AppendOperations.newBuilder()
                                .setPrimaryTerm(group.term())
                                .addAllOperations(operations)
                                .setGlobalCheckpoint(checkpoint)
                                .setInSync(inSync)
                                .setRefreshRound(refresh > sentRefresh ? refresh : 0))
                        .build());
                next += operations.size();
                sentInSync = inSync;
                sentCheckpoint = checkpoint;
                sentRefresh = refresh;
            } else if (!answered) {
                awaitWork(stream, next, refresh);
            }
        }
    }

    /** Processes the answers that have arrived. Returns whether there were any. */
    private boolean takeAnswers(ReplicaStream stream) {
        boolean any = false;
        while (true) {
            ReplicateResponse answer;
            lock.lock();
            try {
                answer = stream.poll();
            } finally {
                lock.unlock();
            }
            if (answer == null) {
                return any;
            }
            any = true;
            group.advanceCheckpoint(allocationId, answer.getAppended().getLocalCheckpoint());
            if (!group.isInSync(allocationId)) {
                throttle.onReplayed(answer.getAppended().getLocalCheckpoint());
            }
            if (answer.getAppended().getRefreshRound() > 0) {
                group.refreshed(allocationId, answer.getAppended().getRefreshRound());
            }
        }
    }

    private List<WriteOperation> read(long next) {
        List<WriteOperation> operations = group.recent().from(next, BATCH_OPERATIONS, BATCH_BYTES);
        if (operations == null) {
            LogCursor reading = cursor;
            if (reading == null || reading.next() != next) {
                reading = group.shard().translog().cursor(next);
                cursor = reading;
            }
            operations = reading == null ? null : read(reading);
        }
        if (operations == null) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND, "log no longer has the operations that the copy needs next");
        }
        return operations;
    }

    private @Nullable List<WriteOperation> read(LogCursor reading) {
        try {
            return reading.read(BATCH_OPERATIONS, BATCH_BYTES);
        } catch (SearchException e) {
            ShardMaintenance.failIfFatal(group.shard(), e);
            throw e;
        }
    }

    private void awaitWork(ReplicaStream stream, long next, long refresh) throws InterruptedException {
        boolean room = stream.underWay() < BATCHES_UNDER_WAY;
        await(
                IDLE,
                () -> stream.answered() || (room && (group.recent().end() > next || group.refreshAsked() > refresh)));
    }

    /** Waits until there is work, but no longer than the pause. */
    private void await(Duration pause, BooleanSupplier something) throws InterruptedException {
        lock.lock();
        try {
            long left = pause.toNanos();
            while (!closed && left > 0 && !something.getAsBoolean()) {
                left = changed.awaitNanos(left);
            }
        } finally {
            lock.unlock();
        }
    }

    private void failed(SearchException e) {
        long now = System.nanoTime();
        if (failingSince == 0) {
            failingSince = now;
            LOG.info("copy can not be reached [{}] [{}]: {}", group.shard().key(), allocationId, e.getMessage());
        }
        // A primary that has failed must not remove the copies that are to replace it.
        boolean failed = group.shard().state() != ShardState.STARTED;
        // Such a copy never recovers by itself. After its removal from the in-sync set it recovers by files.
        boolean hopeless = e.code() == ErrorCode.ILLEGAL_STATE;
        if (closed || failed || !group.isInSync(allocationId) || !(hopeless || group.hasWaiters())) {
            return;
        }
        boolean gone = node == null;
        if (gone || now - failingSince >= removalDelay(e).toNanos()) {
            remove(e);
        }
    }

    private static Duration removalDelay(SearchException e) {
        return switch (e.code()) {
            case NODE_NOT_CONNECTED, CIRCUIT_OPEN -> UNREACHABLE;
            case SHARD_NOT_FOUND, REJECTED_EXECUTION, INTERNAL -> NOT_READY;
            default -> Duration.ZERO;
        };
    }

    private void remove(SearchException cause) {
        Node target = node;
        try {
            boolean removed = group.master()
                    .removeCopy(
                            group.shard().id(),
                            allocationId,
                            target == null ? "" : target.getId(),
                            group.term(),
                            "primary can not write to the copy: " + cause.getMessage());
            if (removed) {
                LOG.warn(
                        "copy was removed from the in-sync set [{}] [{}]",
                        group.shard().key(),
                        allocationId,
                        cause);
                group.removeCopy(allocationId);
                close();
            } else {
                group.stop("there is a newer primary");
            }
        } catch (SearchException noMaster) {
            LOG.debug("master was not reached to remove a copy [{}]", allocationId, noMaster);
        }
    }
}
