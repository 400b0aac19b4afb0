package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.recovery.RecoveryProgress;
import io.diagon.datanode.storage.translog.RetainedLog;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.shard.ShardRecovery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One opening of a shard: from its assignment to this node until it is closed or has failed. A shard that is reopened
 * is a new object. Thread-safe.
 *
 * <p>The file has over 400 lines because each change of the state concerns all parts of the shard, and their order
 * matters.
 */
public final class IndexShard {
    private static final Logger LOG = LoggerFactory.getLogger(IndexShard.class);

    /** Called once, when a shard has failed and is closed. Must not block. */
    public interface FailureListener {
        void failed(IndexShard shard, Throwable cause);
    }

    private final ShardId id;
    private final ShardStore store;
    private final FailureListener failureListener;
    private final ShardCounters counters = new ShardCounters();
    private final RefreshListeners refreshListeners = new RefreshListeners();
    private final ShardLifecycle lifecycle;
    private final EngineDefinition definition;
    private final ReplicationState replicationState;
    private final ReplicaView replicaView = new ReplicaView(this);
    private final RemoteState remote = new RemoteState(this);
    private final RecoveryProgress recovery;
    /**
     * Held from the first write of a request to its last record in the log, so that the log is in the order of sequence
     * numbers.
     */
    private final ReentrantLock writeLock = new ReentrantLock();

    private volatile ShardSettings settings;
    private volatile IndexMetadata appliedIndex;
    private volatile boolean isRefusedByMarker;
    private volatile @Nullable OpenedShard opened;
    private volatile @Nullable RetainedLog retainedLog;
    private volatile CompletableFuture<Void> wiped = CompletableFuture.completedFuture(null);

    private volatile ShardObserver observer = ShardObserver.NONE;
    private volatile EngineStats recentStats = EngineStats.getDefaultInstance();

    /** @param mappings applies new mappings and analyzers to the engine */
    public IndexShard(
            ShardId id,
            ShardStore store,
            IndexMetadata index,
            ShardAssignment assignment,
            RecoveryProgress recovery,
            Executor mappings,
            FailureListener failureListener) {
        this.id = id;
        this.store = store;
        this.lifecycle = new ShardLifecycle(id, refreshListeners);
        this.replicationState = new ReplicationState(id, store, assignment);
        this.settings = ShardSettings.of(index);
        this.appliedIndex = index;
        this.definition = new EngineDefinition(index, lifecycle, mappings);
        this.recovery = recovery;
        this.failureListener = failureListener;
        lifecycle.onClose(replicationState.globalCheckpoint()::close);
    }

    /**
     * Opens the engine and the log. A primary replays the log and starts. A replica starts when its primary marks it as
     * in sync.
     *
     * @param createEmpty whether a primary that has no files starts empty; otherwise it fails
     */
    public void open(
            IndexMetadata index,
            boolean createEmpty,
            BiFunction<ShardId, IndexMapping, IndexMapping> mappings,
            ShardSource source,
            ShardObserver watching) {
        if (!lifecycle.recover()) {
            return;
        }
        observer = watching;
        try {
            DynamicMappingWriter writes = new DynamicMappingWriter(mappings);
            ShardOpener opener = new ShardOpener(this, store, source, writes);
            ShardRecord known = opener.findCopy(createEmpty);
            if (known == null) {
                recovery.empty();
            }
            recovery.stage(ShardRecovery.Stage.INDEX);
            replicationState.begin(known);
            new Salvage(this, source, writes).runIfBegun(index);
            OpenedShard result = opener.open(index, createEmpty, replicationState.record());
            writeLock.lock();
            try {
                replicationState.resetMaxSeqNo(result.maxSeqNo());
                lifecycle.mappingApplied(index.getMapping().getVersion());
                lifecycle.revisionApplied(IndexRevision.of(index));
                opened = result;
                if (assignment().primary()) {
                    becomePrimary(assignment());
                } else if (assignment().searchOnly()
                        && remote.isIdle()
                        && result.maxSeqNo() >= remote.recorded().getSummary().getCheckpoint()) {
                    markInSync(assignment().primaryTerm());
                }
            } finally {
                writeLock.unlock();
            }
            if (lifecycle.state().isClosedOrFailed()) {
                result.close(id);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /**
     * Applies the settings, the mapping and the assignment of the cluster state. A promotion needs {@link #promote}.
     */
    public void update(IndexMetadata index, ShardAssignment wanted) {
        if (!index.equals(appliedIndex)) {
            settings = ShardSettings.of(index);
            definition.set(index);
        }
        appliedIndex = index; // an equal copy would be compared again
        if (!wanted.equals(assignment()) && !assignment().isPromotedBy(wanted)) {
            assign(wanted);
        }
        definition.applySoon(opened);
    }

    /** Waits for the batch that is being applied. Later ones see the write blocks that this node knows now. */
    @SuppressWarnings("LockNotBeforeTry") // nothing runs under the lock
    public void awaitRunningWrite() {
        writeLock.lock();
        writeLock.unlock();
    }

    /** The version of the mapping that the engine has; -1 before it is open. */
    public long mappingVersion() {
        return lifecycle.mappingVersion();
    }

    /** Whether the index defines other analyzers than the engine has. */
    public boolean lacksAnalyzersOf(IndexMetadata index) {
        return definition.lacksAnalyzersOf(index);
    }

    /**
     * @param revision an {@link IndexRevision} to wait for too
     * @throws SearchException PROCESS_CLUSTER_EVENT_TIMEOUT if the engine does not have this version of the mapping in
     *     time
     */
    public void awaitMapping(long version, long revision, Duration timeout) {
        lifecycle.awaitMapping(version, revision, timeout);
    }

    /**
     * Changes the assignment under the write lock, so that operations of an older primary are either in the log before,
     * or rejected afterwards.
     */
    private void assign(ShardAssignment wanted) {
        if (wanted.sameCopy(assignment())) {
            replicationState.renew(wanted);
            return;
        }
        try {
            if (!writeLock.tryLock(1, TimeUnit.SECONDS)) {
                return; // the next run tries again
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            if (opened != null && wanted.primary() && !lifecycle.state().isClosedOrFailed()) {
                becomePrimary(wanted);
            } else {
                replicationState.reassign(wanted, opened != null);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Makes an open replica the primary. It first indexes the operations after its view, which may take seconds.
     * Searches go on meanwhile.
     */
    public void promote(ShardAssignment wanted, DynamicMappingWriter writes, ShardSource source) {
        writeLock.lock();
        try {
            OpenedShard open = openedCopy();
            if (!remote.recorded().getManifest().isEmpty()
                    && wanted.needsManifest(open.engine().describe(), replicationState.maxSeqNo(), remote.recorded())) {
                source.fetchIfNeeded(this, open.engine().describe(), store.incoming(key()))
                        .ifPresent(uploaded -> open.maintenance().install(0, uploaded));
            }
            definition.applyNow(open);
            open.maintenance().withoutCommits(new LogReplay(this, open, writes)::run);
            becomePrimary(wanted);
            open.maintenance().written();
            observer.promoted();
        } catch (RuntimeException | Error e) {
            fail(e);
        } finally {
            writeLock.unlock();
        }
    }

    private void becomePrimary(ShardAssignment wanted) {
        assert writeLock.isHeldByCurrentThread();
        assert wanted.primary() && !wanted.searchOnly() : wanted;
        replicationState.becomePrimary(wanted);
        ShardStore.deleteUnused(store.incoming(key()));
        if (lifecycle.start()) {
            recovered();
        }
    }

    /**
     * Called when the primary of this term has marked this replica as in sync: it acknowledges no operation any more
     * that this replica lacks.
     */
    public void markInSync(long term) {
        replicationState.markInSync(term);
        if (lifecycle.start()) {
            store.deleteDamaged(key());
            recovered();
        }
    }

    private void recovered() {
        if (recovery.done()) {
            observer.recovered(recovery.describe());
        }
    }

    /** Closes the shard and deletes its content, so that it is reopened empty. The caller holds the write lock. */
    public void closeAndWipe() {
        assert writeLock.isHeldByCurrentThread();
        OpenedShard open = openedCopy();
        if (!remote.recorded().getManifest().isEmpty()) {
            store.keepSpare(key()); // the primary may have started from blobs that nobody has read
        }
        wiped = new CompletableFuture<>();
        try {
            lifecycle.stopServing(() -> opened = null);
            replicationState.markInSync(0);
            lifecycle.release();
            open.close(id);
            replicationState.forgetHistory();
            store.wipe(key());
        } finally {
            wiped.complete(null);
        }
        close(false);
    }

    /** Closes the shard after a failure. It acknowledges nothing any more. */
    public void fail(Throwable cause) {
        if (lifecycle.fail(() -> noteFailure(cause))) {
            try {
                release();
            } finally {
                lifecycle.failureHandled().complete(null);
            }
            observer.failed();
            failureListener.failed(this, cause);
        }
    }

    /**
     * Incomplete during {@link #closeAndWipe}, and while {@link #fail} closes the engine, which may still end a commit.
     * No other engine may open the directory meanwhile: each would delete the segments that only the other names.
     */
    public CompletableFuture<Void> filesReleased() {
        return CompletableFuture.allOf(lifecycle.failureHandled(), wiped);
    }

    /**
     * Runs before the failure is visible: the master may assign the copy again as soon as it hears of it, and a corrupt
     * copy must be marked by then.
     */
    private void noteFailure(Throwable cause) {
        if (recovery.failed(GrpcFailures.toFailure(cause))) {
            observer.recoveryFailed();
        }
        LOG.error("shard failed [{}][{}]", id.getIndexName(), id.getNumber(), cause);
        if (cause instanceof SearchException e && e.code() == ErrorCode.CORRUPT_INDEX && !isRefusedByMarker) {
            store.mark(id, replicationState.record().allocationId(), CorruptionMarker.Cause.DAMAGED, e.getMessage());
        }
    }

    /** The failure that follows is no new damage. It must not bring back a marker that a repair has just removed. */
    void onRefusedByMarker() {
        isRefusedByMarker = true;
    }

    /** Closes the shard. A commit before makes the next opening faster. */
    public void close(boolean commit) {
        OpenedShard open = opened;
        if (commit && state() == ShardState.STARTED && open != null) {
            open.finish(id);
        }
        if (lifecycle.close()) {
            release();
        }
    }

    private void release() {
        lifecycle.release();
        OpenedShard open = opened;
        if (open != null) {
            open.close(id);
        }
    }

    /** Waits until the shard is started. */
    public void awaitStarted(long timeoutMillis) {
        lifecycle.awaitStarted(timeoutMillis);
    }

    /** Fails with {@code SHARD_NOT_FOUND}, as each use of the engine does. */
    void requireStarted() {
        var _ = opened();
    }

    private OpenedShard opened() {
        OpenedShard open = opened;
        if (open == null || state() != ShardState.STARTED) {
            throw lifecycle.notStarted();
        }
        return open;
    }

    /**
     * Adds a listener that runs when the shard closes or fails, before its engine closes. If that has happened already,
     * the listener runs at once.
     */
    public void onClose(Runnable listener) {
        lifecycle.onClose(listener);
    }

    /**
     * Sets the listener that runs in a pool before the engine gets a new mapping. Its argument tells whether the
     * readers must give up their analyzers.
     */
    public void beforeRedefinition(Consumer<Boolean> listener) {
        definition.beforeChange(listener);
    }

    /** Adds a listener that runs on a virtual thread when the shard has started. */
    public void onStarted(Runnable listener) {
        lifecycle.onStarted(listener);
    }

    /** Removes a listener of {@link #onClose}. */
    public void removeCloseListener(Runnable listener) {
        lifecycle.removeCloseListener(listener);
    }

    /** The parts of the open copy, even of a replica that has not started: its primary writes to it. */
    public OpenedShard openedCopy() {
        OpenedShard open = opened;
        if (open == null || lifecycle.state().isClosedOrFailed()) {
            throw lifecycle.notStarted();
        }
        return open;
    }

    /** Fails unless the shard is {@code STARTED}. */
    public ShardEngine engine() {
        return opened().engine();
    }

    /** Statistics of the engine, about a second old. */
    public EngineStats recentStats() {
        return recentStats;
    }

    /** Updates {@link #recentStats} from the engine. Fails unless the shard is {@code STARTED}. */
    public void readStats() {
        recentStats = opened().engine().stats();
    }

    /** Fails unless the shard is {@code STARTED}. */
    public Translog translog() {
        return opened().translog();
    }

    /** The copy has it as soon as it has opened its translog, and before its engine opens. */
    public RetainedLog retainedLog() {
        RetainedLog log = retainedLog;
        if (log == null) {
            throw lifecycle.notStarted();
        }
        return log;
    }

    void openRetainedLog(Translog translog) {
        RetainedLog log = new RetainedLog(
                translog,
                () -> Math.max(
                        replicationState.maxSeqNo(),
                        replicationState.globalCheckpoint().get()));
        retainedLog = log;
        lifecycle.onClose(log::close);
    }

    /** Deletes the committed part of the translog, after the retained log has taken it. */
    void trimLog(Translog translog, long committedSeqNo, long bytesForSplit) {
        translog.trim(committedSeqNo, bytesForSplit, retainedLog().retain(committedSeqNo, settings.history()));
    }

    /** Fails unless the shard is {@code STARTED}. */
    public ShardMaintenance maintenance() {
        return opened().maintenance();
    }

    /** The number of listeners that wait for the next refresh, as with {@code refresh=wait_for}. */
    public int writesAwaitingRefresh() {
        return refreshListeners.size();
    }

    RefreshListeners refreshListeners() {
        return refreshListeners;
    }

    /** The wire form, which also has the index name. Maps use {@link #key}. */
    public ShardId id() {
        return id;
    }

    /** The index uuid and the shard number; equal for all openings of the shard. */
    public ShardKey key() {
        return ShardKey.of(id);
    }

    /** Another thread may close or fail the shard right after this call. */
    public ShardState state() {
        return lifecycle.state();
    }

    /** The current role and term of this copy, which can change while it is open. */
    public ShardAssignment assignment() {
        return replicationState.assignment();
    }

    /** Anyone may read it. Most changes need the {@link #writeLock}. */
    public ReplicationState replicationState() {
        return replicationState;
    }

    /** The part of this copy that is in a repository; empty, not null, without a repository. */
    public RemoteState remote() {
        return remote;
    }

    /** As of the last {@link #update}. */
    public IndexMetadata index() {
        return appliedIndex;
    }

    /** The user whose queues take the work on this shard. */
    public String owner() {
        return index().getOwner();
    }

    /** Tells which reads this copy can answer. A primary has one too. */
    public ReplicaView replicaView() {
        return replicaView;
    }

    long logBytesForSplit() {
        return assignment().primary() ? settings.retentionBytes() : 0;
    }

    /** The progress of the recovery, which stays available after its end. */
    public RecoveryProgress recovery() {
        return recovery;
    }

    /** The store of the whole node, not only of this shard. */
    public ShardStore store() {
        return store;
    }

    /** A snapshot. A change of the index metadata replaces it. */
    public ShardSettings settings() {
        return settings;
    }

    /** Receives the work of this shard for the metrics of the node. */
    public ShardObserver observer() {
        return observer;
    }

    /** The live counters, which start at zero with each opening. */
    public ShardCounters counters() {
        return counters;
    }

    /** A writer holds it from its first write to its last log record, so the log is in sequence number order. */
    public ReentrantLock writeLock() {
        return writeLock;
    }
}
