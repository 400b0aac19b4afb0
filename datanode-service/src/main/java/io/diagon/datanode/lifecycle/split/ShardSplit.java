package io.diagon.datanode.lifecycle.split;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.translog.LogCursor;
import io.diagon.datanode.storage.translog.LogRecords;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.membership.LeaderClient;
import io.diagon.memory.HeapGuard;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.lifecycle.SplitReport;
import io.diagon.protocol.write.WriteOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the operations of a primary on to the new shards that replace it, which are on the same node. Each new shard
 * gets every operation with its sequence number and version; the operation is a deletion there if its document belongs
 * to another shard. So the log of a new shard has no gaps, and conditional writes of clients go on across the split.
 *
 * <p>In the handoff, the primary stops writing before it tells the master. It writes again only if the cluster state
 * says that the split has failed.
 */
final class ShardSplit implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSplit.class);
    private static final int MAX_HANDOFF_LAG = 2000;
    private static final long BATCH_BYTES = 1 << 20;
    private static final int LARGE_RECORD_BYTES = 8 << 20;
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration REPORT_PAUSE = Duration.ofSeconds(1);

    /** What all splits of a node share. */
    record Context(
            AppliedState state,
            LeaderClient master,
            ShardRegistry shards,
            PrimaryGroups groups,
            DynamicMappingWriter writes,
            WorkerPool pool) {}

    /** Bounds the heap of the splits of one owner. A batch holds its records twice. */
    record Turns(Semaphore batches, ReentrantLock largeRecord) {}

    private final Context context;
    private final IndexShard source;
    private final PrimaryGroup group;
    private final IndexMetadata target;
    private final List<Integer> numbers;
    private final Turns turns;
    /** By the number of the new shard. */
    private final Map<Integer, LogCursor> cursors = new HashMap<>();

    /** @param numbers of the new shards */
    ShardSplit(
            Context context,
            IndexShard source,
            PrimaryGroup group,
            IndexMetadata target,
            List<Integer> numbers,
            Turns turns) {
        this.turns = turns;
        this.context = context;
        this.source = source;
        this.group = group;
        this.target = target;
        this.numbers = numbers;
    }

    @Override
    public void run() {
        try {
            try {
                fill();
                if (is(context.state().current(), Split.Phase.HANDOFF)) {
                    handOff();
                }
            } catch (RuntimeException e) {
                LOG.warn(
                        "split failed [{}][{}]: {}",
                        source.id().getIndexName(),
                        source.id().getNumber(),
                        e.getMessage());
                reportUntilPhaseEnds(
                        report().setFailure(GrpcFailures.shortened(GrpcFailures.toFailure(e), 1000)
                                .getReason()),
                        state -> is(state, Split.Phase.FILLING) || is(state, Split.Phase.HANDOFF));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Split> split(ClusterState state) {
        return state.indexByUuid(source.id().getIndexUuid())
                .map(IndexMetadata::getSplit)
                .filter(split -> split.getPartnerUuid().equals(target.getUuid()));
    }

    private boolean is(ClusterState state, Split.Phase phase) {
        return split(state).filter(split -> split.getPhase() == phase).isPresent();
    }

    private void fill() throws InterruptedException {
        for (ClusterState state = context.state().current();
                is(state, Split.Phase.FILLING);
                state = context.state().await(next -> !is(next, Split.Phase.FILLING), PAUSE)) {
            long end = source.translog().stats().maxSeqNo();
            List<IndexShard> started = startedShards();
            started.forEach(shard -> forward(shard, end));
            boolean isClose = started.size() == numbers.size()
                    && source.replicationState().maxSeqNo()
                                    - Math.max(
                                            end,
                                            started.getFirst()
                                                    .replicationState()
                                                    .maxSeqNo())
                            < MAX_HANDOFF_LAG;
            if (isClose
                    && !split(state)
                            .orElseThrow()
                            .getReadyShardsList()
                            .contains(source.id().getNumber())) {
                started.forEach(this::refresh); // leaves little for the refresh of the handoff
                send(report().setPhase(Split.Phase.FILLING));
            }
        }
    }

    private List<IndexShard> startedShards() {
        return numbers.stream()
                .flatMap(number -> Stream.ofNullable(context.shards().find(new ShardKey(target.getUuid(), number))))
                .filter(shard ->
                        shard.state() == ShardState.STARTED && context.groups().find(shard) != null)
                .toList();
    }

    private void handOff() throws InterruptedException {
        List<IndexShard> shards = numbers.stream()
                .map(number -> context.shards().get(ShardKey.id(target, number)))
                .toList();
        shards.forEach(shard -> forward(shard, source.replicationState().maxSeqNo()));
        if (!source.writeLock().tryLock(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "shard is busy with writes");
        }
        try {
            long end = source.replicationState().maxSeqNo();
            group.awaitAcknowledged(end, TIMEOUT_MILLIS);
            for (IndexShard shard : shards) {
                forward(shard, end);
                shard.maintenance().syncLog();
                refresh(shard); // searches must not lose documents that they have seen
            }
            boolean mayWrite = false;
            try {
                reportUntilPhaseEnds(report().setPhase(Split.Phase.HANDOFF), state -> is(state, Split.Phase.HANDOFF));
                ClusterState state = context.state().current();
                mayWrite = !is(state, Split.Phase.HANDOFF)
                        && !is(state, Split.Phase.RETIRED)
                        && state.indexByUuid(source.id().getIndexUuid()).isPresent();
            } finally {
                if (!mayWrite) {
                    group.stop("new shards have replaced it");
                }
            }
        } finally {
            source.writeLock().unlock();
        }
    }

    private void refresh(IndexShard shard) {
        context.groups().of(shard, TIMEOUT_MILLIS).views().refresh(TIMEOUT_MILLIS);
    }

    /** Returns when all in-sync copies of the new shard have the operations up to the sequence number. */
    private void forward(IndexShard shard, long end) {
        while (shard.replicationState().maxSeqNo() < end) {
            turns.batches.acquireUninterruptibly();
            try {
                forwardBatch(shard);
            } finally {
                if (turns.largeRecord.isHeldByCurrentThread()) {
                    turns.largeRecord.unlock();
                }
                turns.batches.release();
            }
        }
    }

    private void forwardBatch(IndexShard shard) {
        int number = shard.id().getNumber();
        long next = shard.replicationState().maxSeqNo() + 1;
        List<WriteOperation> operations = cursors
                .computeIfAbsent(number, _ -> source.translog().cursor())
                .read(next, BATCH_BYTES, this::awaitTurn)
                .stream()
                .flatMap(record -> LogRecords.operations(record).stream())
                .toList();
        if (operations.isEmpty()) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_STATE, "log no longer has the operations that a new shard needs [" + next + "]");
        }
        // The log of the new shard copies them.
        HeapGuard.awaitRoom(
                operations.stream().mapToLong(WriteOperation::getSerializedSize).sum());
        context.state()
                .current()
                .indexByUuid(target.getUuid())
                .ifPresent(index -> context.pool()
                        .runFor(shard.owner(), () -> shard.engine().applyMapping(index.getMapping())));
        // Each operation is a tombstone in all other shards.
        context.pool().runFor(shard.owner(), shard.engine()::requireMemory);
        List<WriteOperation> rest =
                operations.stream().map(operation -> inShard(operation, number)).toList();
        while (!rest.isEmpty()) {
            Forwarded part = new Forwarded(shard, rest);
            context.groups().of(shard, TIMEOUT_MILLIS).replicate(part, TIMEOUT_MILLIS);
            rest = rest.subList(part.applied().size(), rest.size());
        }
    }

    private void awaitTurn(int recordBytes) {
        if (recordBytes > LARGE_RECORD_BYTES && !turns.largeRecord.isHeldByCurrentThread()) {
            turns.largeRecord.lock();
        }
    }

    /** The shard may have an older document with the same id and another routing, which the operation has replaced. */
    private WriteOperation inShard(WriteOperation operation, int number) {
        int routed = DocumentRouter.shard(operation.getId(), operation.getRouting(), target);
        // As in the linked segments, the nearest part keeps a document that version 1.0 has misrouted.
        return Math.clamp(routed, numbers.getFirst(), numbers.getLast()) == number
                ? operation
                : operation.toBuilder()
                        .setType(WriteOperation.Type.DELETE)
                        .clearSource()
                        .clearPercolatorQueries()
                        .build();
    }

    private final class Forwarded implements PrimaryGroup.Batch {
        private final IndexShard shard;
        private final List<WriteOperation> operations;
        private List<WriteOperation> applied = List.of();

        Forwarded(IndexShard shard, List<WriteOperation> operations) {
            this.shard = shard;
            this.operations = operations;
        }

        @Override
        public void run() {
            applied = context.writes()
                    .replay(
                            shard,
                            shard.engine(),
                            operations,
                            part -> context.pool()
                                    .callFor(shard.owner(), () -> shard.engine().write(part)));
        }

        @Override
        public List<WriteOperation> applied() {
            return applied;
        }

        @Override
        public void requireAllApplied(long logged) {
            if (applied.isEmpty()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_STATE, "new shard has only a part of the operations after [" + logged + "]");
            }
        }
    }

    private SplitReport.Builder report() {
        return SplitReport.newBuilder().setShard(source.id()).setTargetUuid(target.getUuid());
    }

    private void reportUntilPhaseEnds(SplitReport.Builder report, Predicate<ClusterState> isInPhase)
            throws InterruptedException {
        while (isInPhase.test(context.state().current()) && source.state() == ShardState.STARTED) {
            send(report);
            context.state().await(isInPhase.negate(), REPORT_PAUSE);
        }
    }

    private void send(SplitReport.Builder report) {
        ClusterCommand command =
                ClusterCommand.newBuilder().setReportSplit(report).build();
        try {
            var _ = context.master().execute(command, REPORT_PAUSE.multipliedBy(3), Duration.ZERO);
        } catch (SearchException e) {
            LOG.debug("report of a split was not delivered [{}]", source.key(), e);
        }
    }
}
