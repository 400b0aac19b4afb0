package io.diagon.datanode.api.write;

import io.diagon.cluster.ClusterBlocks;
import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardMaintenance;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.tracing.Trace;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Carries out bulk requests on primaries. A result is returned only when the operations are replicated, and refreshed
 * if the request asks for it. Runs on threads that may block; native calls go through the write pool.
 */
public final class PrimaryWriter {
    private static final long DEFAULT_TIMEOUT_MILLIS = 60_000;
    /** The heap of an operation besides its bytes. */
    private static final int OPERATION_BYTES = 256;

    private final ShardRegistry shards;
    private final PrimaryGroups groups;
    private final WorkerPool pool;
    private final ScriptPool scripts;
    private final IndexingPressure pressure;
    private final RequestBreaker breaker;
    private final DynamicMappingWriter writes;

    private final ShardObserver observer;
    private final AppliedState state;
    private final RebuildWrites rebuilds;

    public PrimaryWriter(
            ShardRegistry shards,
            PrimaryGroups groups,
            WorkerPool pool,
            ScriptPool scripts,
            IndexingPressure pressure,
            RequestBreaker breaker,
            DynamicMappingWriter writes,
            ShardObserver observer,
            AppliedState state,
            RebuildWrites rebuilds) {
        this.rebuilds = rebuilds;
        this.state = state;
        this.shards = shards;
        this.groups = groups;
        this.pool = pool;
        this.scripts = scripts;
        this.pressure = pressure;
        this.breaker = breaker;
        this.writes = writes;
        this.observer = observer;
    }

    /**
     * Writes to one primary, and waits for it up to the timeout. Never throws a {@link SearchException}: the result has
     * the failure.
     *
     * @param writeTimeoutMillis for the waits of an active primary, if it is longer than the timeout
     * @param isAbandoned whether the sender has stopped waiting for the result
     * @param response pays for the sources and failures in the result
     */
    @SuppressWarnings("try") // the permit is held, not used
    public ShardBulkResult write(
            ShardBulk bulk,
            RefreshPolicy refresh,
            long timeoutMillis,
            long writeTimeoutMillis,
            BooleanSupplier isAbandoned,
            MemoryAccount response) {
        long start = System.nanoTime();
        long timeout = timeoutMillis > 0 ? timeoutMillis : DEFAULT_TIMEOUT_MILLIS;
        long writeTimeout = Math.max(timeout, writeTimeoutMillis);
        Trace trace = Trace.current().child("shard write", bulk.getShard(), start);
        PrimaryBatch batch = null;
        boolean done = false;
        try (IndexingPressure.Permit permit = admit(bulk);
                RequestMemory memory = breaker.open()) {
            memory.add(heapBytes(bulk), "<bulk>"); // the copy for the log
            requireIds(bulk);
            IndexShard shard = shards.awaitStarted(bulk.getShard(), timeout);
            PrimaryGroup group = groups.of(shard, timeout);
            group.awaitCopies(bulk.getWaitForActiveShards(), timeout);
            shard.maintenance().awaitMerges(writeTimeout, pool::run);
            requireCurrentAnalyzers(shard);
            batch = new PrimaryBatch(
                    shard,
                    pool.orRemote(shard.remote().mayWait()),
                    writes,
                    new UpdateTranslator(scripts, bulk.getShard().getIndexName()),
                    bulk,
                    breaker,
                    response,
                    () -> {
                        requireAwaited(isAbandoned);
                        requireUnblocked(shard, bulk);
                    });
            Trace parsing = trace.child("engine parse", System.nanoTime());
            batch.prepare();
            parsing.end();
            ShardBulkResult result = write(shard, group, batch, refresh, timeout, writeTimeout);
            done = true;
            return result;
        } catch (SearchException e) {
            trace.failed(e.code().type());
            return ShardBulkResult.newBuilder()
                    .setFailure(e.toFailure())
                    .setMaybeApplied(batch != null && batch.begun())
                    .build();
        } finally {
            if (batch != null) {
                batch.close();
            }
            trace.tag("diagon.documents", bulk.getOperationsCount()).end();
            observer.indexed(bulk.getOperationsCount(), System.nanoTime() - start, !done);
        }
    }

    /** The heap of one copy of the operations. */
    public static long heapBytes(ShardBulk bulk) {
        return bulk.getSerializedSize() + (long) OPERATION_BYTES * bulk.getOperationsCount();
    }

    /** A primary on a full disk hands its role to a copy with space. The coordinator then retries the write there. */
    private IndexingPressure.Permit admit(ShardBulk bulk) {
        try {
            return pressure.acquire(bulk.getSerializedSize());
        } catch (SearchException refused) {
            if (refused.code() == ErrorCode.DISK_FULL
                    && groups.handOffFull(
                            groups.of(shards.get(bulk.getShard()), 0),
                            pressure.requiredFreeBytes(bulk.getSerializedSize()))) {
                throw new SearchException(
                        ErrorCode.STALE_PRIMARY, "another copy is the primary, because the disk is full", refused);
            }
            throw refused;
        }
    }

    private ShardBulkResult write(
            IndexShard shard,
            PrimaryGroup group,
            PrimaryBatch batch,
            RefreshPolicy refresh,
            long timeoutMillis,
            long writeTimeoutMillis) {
        int started = group.startedCopies();
        ShardMaintenance maintenance = shard.maintenance();
        int copies = rebuilds.admit(shard, () -> {
            int fewest = Integer.MAX_VALUE;
            do {
                fewest = Math.min(fewest, group.replicate(batch, writeTimeoutMillis));
                observer.acknowledged(batch.applied().size());
            } while (!batch.isDone());
            return fewest;
        });
        batch.closePrepared(); // the user chooses the length of the following waits
        // The state may have removed a replica that lacks these operations. Restored masters must hear of that.
        state.awaitStored(Duration.ofMillis(timeoutMillis));
        int failed = Math.max(0, started - copies);
        boolean forced = false;
        try {
            forced = refresh(maintenance, group, refresh, writeTimeoutMillis);
        } catch (SearchException e) {
            if (e.code() != ErrorCode.STALE_PRIMARY) {
                throw e;
            }
            // The operations are durable, so a client must not repeat them. Only this copy is known to show them.
            failed = Math.max(1, started - 1);
            copies = 1;
        }
        return ShardBulkResult.newBuilder()
                .addAllResults(batch.results())
                .putAllDiffs(batch.diffs())
                .setForcedRefresh(forced)
                .setTotalCopies(group.totalCopies())
                .setSuccessfulCopies(copies)
                .setFailedCopies(failed)
                .build();
    }

    /**
     * Makes the operations searchable on every in-sync copy. They stay acknowledged if a copy does not get the view in
     * time.
     */
    private boolean refresh(
            ShardMaintenance maintenance, PrimaryGroup group, RefreshPolicy policy, long timeoutMillis) {
        return switch (policy) {
            case NONE, UNRECOGNIZED -> false;
            case IMMEDIATE -> {
                group.views().refresh(timeoutMillis);
                yield true;
            }
            case WAIT_FOR -> {
                if (!maintenance.awaitRefresh(timeoutMillis)) {
                    yield refresh(maintenance, group, RefreshPolicy.IMMEDIATE, timeoutMillis);
                }
                group.views().awaitCopies(timeoutMillis);
                yield false;
            }
        };
    }

    /**
     * A write may arrive long after its coordinator has checked the blocks, when a clone or a snapshot has read the
     * shard. The coordinator checks again and retries, because this node may not know yet that a block has ended.
     */
    private void requireUnblocked(IndexShard shard, ShardBulk bulk) {
        long run = bulk.getOperationsCount() == 0 ? 0 : bulk.getOperations(0).getRebuildRun();
        if (state.current()
                .indexByUuid(shard.id().getIndexUuid())
                .filter(index -> ClusterBlocks.forbidsWrites(index)
                        || index.getState() == IndexMetadata.State.CLOSED
                        || !rebuilds.takes(index, run))
                .isPresent()) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "index is closed or has a write block");
        }
    }

    /** An index opens even if a shard cannot build its new analyzers in time. The coordinator retries the write. */
    private void requireCurrentAnalyzers(IndexShard shard) {
        if (state.current()
                .indexByUuid(shard.id().getIndexUuid())
                .filter(shard::lacksAnalyzersOf)
                .isPresent()) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the shard has not built its new analyzers yet");
        }
    }

    /** The sender may have repeated the write, and have sent later ones, which this attempt would overwrite. */
    private static void requireAwaited(BooleanSupplier isAbandoned) {
        if (isAbandoned.getAsBoolean()) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the sender has abandoned the write");
        }
    }

    private static void requireIds(ShardBulk bulk) {
        for (WriteOperation operation : bulk.getOperationsList()) {
            if (operation.getId().isEmpty()) {
                throw new SearchException(ErrorCode.ACTION_REQUEST_VALIDATION, "an operation has no id");
            }
        }
    }
}
