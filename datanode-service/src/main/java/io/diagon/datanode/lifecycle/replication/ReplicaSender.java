package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.translog.LogCursor;
import io.diagon.datanode.storage.translog.LogRecords;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.AppendOperations;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.OpenCopy;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.diagon.protocol.view.ShardView;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one copy up to date with the primary. A session compares the logs, starts a {@link ViewSender}, and sends the
 * records of the log, several batches at a time. After a failure of either stream, the next session begins. If an
 * in-sync copy keeps failing while requests or views wait for it, the sender asks the master to remove the copy from
 * the in-sync set. Runs on a virtual thread of its own until it is closed.
 */
final class ReplicaSender implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSender.class);
    private static final int BATCHES_UNDER_WAY = 8;
    private static final int BATCH_BYTES = 1 << 20;

    /** A copy that answers, but installs no view in so many sessions, is failed. */
    private static final int MAX_SESSIONS_WITHOUT_VIEW = 25;

    private static final Duration PAUSE = Duration.ofMillis(200);
    /** How long writes wait for a copy whose node can not be reached. */
    private static final Duration UNREACHABLE = Duration.ofSeconds(2);

    /** How long writes wait for a copy that is not ready. */
    private static final Duration NOT_READY = Duration.ofSeconds(10);

    private final PrimaryGroup group;
    private final String allocationId;
    /** A search replica gets views, and no records. */
    private final boolean isSearchOnly;

    private final Wakeup wakeup = new Wakeup();

    /** Null: the copy has no node. It can only be removed then. */
    private volatile @Nullable Node node;

    private volatile boolean closed;
    private long failingSince;

    /** Counts the sessions that have compared the logs since the copy installed a view. */
    private int sessionsWithoutView;

    ReplicaSender(PrimaryGroup group, String allocationId, boolean isSearchOnly) {
        this.isSearchOnly = isSearchOnly;
        this.group = group;
        this.allocationId = allocationId;
    }

    void node(@Nullable Node present) {
        node = present;
    }

    /** Wakes the thread, because there may be work. */
    void signal() {
        wakeup.signal();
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
                Thread.sleep(PAUSE); // each write signals the wakeup, which would end the back-off
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void session() {
        Node target = node;
        if (target == null) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "copy has no node");
        }
        try (ReplicaStream stream = new ReplicaStream(group.context().connections(), target, wakeup)) {
            stream.send(ReplicateRequest.newBuilder().setOpen(open()));
            long position = stream.take().getOpened().getLocalCheckpoint();
            assert position <= group.shard().replicationState().maxSeqNo() : "the copy is ahead of its primary";
            if (!group.resetCheckpoint(allocationId, position)) {
                throw new SearchException(ErrorCode.ILLEGAL_STATE, "copy has lost acknowledged operations");
            }
            sessionsWithoutView++;
            // If the copy can not read the repository, the next session sends the files that the primary has.
            try (ViewSender views = ViewSender.start(group, allocationId, target, wakeup, sessionsWithoutView == 1)) {
                sendRecords(stream, views, position + 1);
            }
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
                .setPrimaryNodeId(group.context().nodeId())
                .build();
    }

    private void sendRecords(ReplicaStream stream, ViewSender views, long first) {
        LogCursor cursor = group.shard().translog().cursor();
        RetainedLogSender retained = new RetainedLogSender(
                group.shard(), group.context().recoveries().rate(), this::signal);
        AppendOperations sent = AppendOperations.getDefaultInstance();
        long next = first;
        int window = BATCHES_UNDER_WAY;
        while (!closed) {
            for (ReplicateResponse answer = stream.poll(); answer != null; answer = stream.poll()) {
                group.advanceCheckpoint(allocationId, answer.getAppended().getLocalCheckpoint());
                retained.onAnswer(answer.getAppended());
            }
            ShardView installed = views.installed();
            if (installed != null) {
                failingSince = 0;
                sessionsWithoutView = 0;
            }
            // A recovering copy needs only the operations after its first view.
            if (!stream.hasRoom(window) || (installed == null && !group.isInSync(allocationId))) {
                stream.await();
                continue;
            }
            long from = installed == null ? next : Math.max(next, installed.getCheckpoint() + 1);
            boolean isTrimmed = !isSearchOnly
                    && from <= group.shard().replicationState().maxSeqNo()
                    && !group.shard().translog().contains(from);
            if (isTrimmed && group.isInSync(allocationId)) {
                // Only a view has these operations, but the next view may wait for the checkpoint of this copy.
                throw new SearchException(
                        ErrorCode.ILLEGAL_STATE,
                        "log no longer has the operations that a copy in sync needs [" + from + "]");
            }
            List<LogRecord> records =
                    isSearchOnly ? List.of() : group.shard().maintenance().guarded(() -> read(cursor, from));
            AppendOperations.Builder header = AppendOperations.newBuilder();
            if (!isSearchOnly) {
                retained.range().ifPresent(header::setRetained);
            }
            List<LogRecord> missing = retained.nextPart();
            AppendOperations state = header.setGlobalCheckpoint(group.globalCheckpoint())
                    .setInSync(sent.getInSync()
                            || (!isTrimmed
                                    && views.isClose()
                                    && (isSearchOnly
                                            ? group.markSearching(allocationId)
                                            : group.markInSync(allocationId))
                                    && views.hasRequiredView()))
                    .setStale(views.isStale())
                    .build();
            boolean hasNews = from > next || (!state.equals(sent) && stream.underWay() == 0);
            if (records.isEmpty() && missing.isEmpty() && !hasNews) {
                stream.await(); // if the log was trimmed, the next view has these operations
                continue;
            }
            stream.send(ReplicateRequest.newBuilder()
                    .setAppend(state.toBuilder().addAllRecords(records).addAllMissingRecords(missing)));
            next = records.isEmpty() ? from : LogRecords.lastSeqNo(records.getLast()) + 1;
            sent = state;
            // The network buffers hold one huge document at a time.
            boolean isHuge = !records.isEmpty() && records.getLast().getOperationBytes() > 4L * BATCH_BYTES;
            window = isHuge ? 1 : BATCHES_UNDER_WAY;
        }
    }

    /**
     * A log that cannot be read fails the primary only if the copy can replace it. Otherwise the engine may have the
     * only intact operations. After a commit, a view brings them to the copy.
     */
    private List<LogRecord> read(LogCursor cursor, long from) {
        try {
            return cursor.read(from, ReplicaStream.allowedBytes(BATCH_BYTES));
        } catch (SearchException e) {
            if (group.isPromotable(allocationId)) {
                throw e;
            }
            if (group.isInSync(allocationId)) {
                remove(e); // the commit would wait for it
            }
            group.shard().maintenance().flush();
            throw new SearchException(ErrorCode.INTERNAL, "a commit has replaced the damaged translog", e);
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
        // Such a copy never recovers by itself. After its removal from the in-sync set it recovers anew.
        boolean hopeless = e.code() == ErrorCode.ILLEGAL_STATE;
        if (closed || failed) {
            return;
        }
        if (group.isInSync(allocationId) && e.toFailure().getReason().startsWith(ReplicaSession.PRIMARY_IS_BEHIND)) {
            // This term has acknowledged nothing without that copy, so it can replace the primary.
            group.shard()
                    .fail(new SearchException(ErrorCode.CORRUPT_INDEX, "disk has lost acknowledged operations", e));
            return;
        }
        boolean gone = node == null;
        boolean blocks = (hopeless || group.hasWaiters())
                && (gone || now - failingSince >= removalDelay(e).toNanos());
        // No request waits for this copy, but it would answer searches from an old view.
        boolean isStale = !gone
                && now - failingSince >= ViewSender.STALE_LAG.toNanos()
                && group.views().isBehind(allocationId);
        if ((group.isInSync(allocationId) && (blocks || isStale)) || sessionsWithoutView >= MAX_SESSIONS_WITHOUT_VIEW) {
            remove(e);
        }
    }

    private static Duration removalDelay(SearchException e) {
        return switch (e.code()) {
            case NODE_NOT_CONNECTED, CIRCUIT_OPEN -> UNREACHABLE;
            case SHARD_NOT_FOUND, REJECTED_EXECUTION, INTERNAL, REPOSITORY -> NOT_READY;
            default -> Duration.ZERO;
        };
    }

    private void remove(SearchException cause) {
        Node target = node;
        try {
            boolean removed = group.context()
                    .master()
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
