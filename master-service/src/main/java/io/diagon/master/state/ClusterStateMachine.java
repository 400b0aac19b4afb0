package io.diagon.master.state;

import static java.util.Objects.requireNonNull;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.cluster.OldDefinitions;
import io.diagon.files.DurableFiles;
import io.diagon.membership.FeatureLevelFile;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.security.SecurityState;
import io.diagon.protocol.security.StoredSecurityState;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Builds the cluster state and the security state from the Raft log. A snapshot is a {@link ClusterStateMessage} and a
 * {@link StoredSecurityState} in one file. Thread-safe.
 */
public final class ClusterStateMachine {
    /** Of the log between two snapshots. Ratis counts only entries, and each may have a whole mapping. */
    private static final long SNAPSHOT_EVERY_BYTES = 128 << 20;

    private volatile SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile ClusterState current = ClusterState.UNKNOWN;
    private volatile SecurityState security = SecurityState.getDefaultInstance();
    private final OldDefinitions oldDefinitions = new OldDefinitions();
    private final LongAdder leadersSeen = new LongAdder();
    private volatile boolean stopping;
    private volatile RestoreMarker restored = RestoreMarker.NONE;
    private volatile String adoptedUuid = "";

    /** @param uuid {@code diagon.cluster.adopt}; a state of this cluster counts as a backup */
    public void setAdoptedUuid(String uuid) {
        adoptedUuid = uuid;
    }

    /** Whether the state is a backup. The masters neither publish nor change it until a new incarnation replaces it. */
    public boolean isBackup(ClusterState state) {
        return state.known() && (restored.names(state) || state.clusterUuid().equals(adoptedUuid));
    }

    /** At least as new as a cluster state that was read before. */
    public SecurityState security() {
        return security;
    }

    /** Those of the states before the current one. */
    public OldDefinitions oldDefinitions() {
        return oldDefinitions;
    }

    /** The state after the last applied entry. */
    public ClusterState current() {
        return current;
    }

    /**
     * Waits until the state is newer than the given one or belongs to another cluster, at most {@code waitMillis}.
     * Returns the current state.
     */
    public ClusterState await(String clusterUuid, long term, long version, long waitMillis)
            throws InterruptedException {
        long remaining = TimeUnit.MILLISECONDS.toNanos(waitMillis);
        lock.lock();
        try {
            while (remaining > 0 && !stopping && !differs(current, clusterUuid, term, version)) {
                remaining = changed.awaitNanos(remaining);
            }
            return current;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ends all calls of {@link #await}, now and from now on. Clients of a master that shuts down then watch another
     * master.
     */
    public void stopWaiting() {
        lock.lock();
        try {
            stopping = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the state is newer than the given one, or belongs to another cluster. */
    public static boolean differs(ClusterState state, String clusterUuid, long term, long version) {
        boolean isOther = state.known() && !clusterUuid.isEmpty() && !clusterUuid.equals(state.clusterUuid());
        return isOther || state.term() > term || (state.term() == term && state.version() > version);
    }

    /** The number of elections after the first one. An election counts even if the same master wins again. */
    public long leaderChanges() {
        return Math.max(0, leadersSeen.sum() - 1);
    }

    /**
     * The file of a snapshot.
     *
     * @param millis time of the snapshot, in milliseconds since the epoch
     */
    public record Snapshot(long millis, long bytes) {}

    /** The latest snapshot; empty if there is none yet. */
    public Optional<Snapshot> snapshot() {
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null) {
            return Optional.empty();
        }
        try {
            Path file = latest.getFile().getPath();
            return Optional.of(new Snapshot(Files.getLastModifiedTime(file).toMillis(), Files.size(file)));
        } catch (IOException replacedMeanwhile) {
            return Optional.empty();
        }
    }

    /** The state machine for one Raft server. It replaces the state by the one in that server's files. */
    StateMachine newApplier(FeatureLevelFile featureLevel, Runnable onLogFailure) {
        return new Applier(featureLevel, onLogFailure);
    }

    private final class Applier extends BaseStateMachine {
        private final FeatureLevelFile featureLevel;
        private final Runnable onLogFailure;
        private volatile @Nullable RaftStorageDirectory directory;
        private final AtomicLong bytesSinceSnapshot = new AtomicLong();

        Applier(FeatureLevelFile featureLevel, Runnable onLogFailure) {
            this.featureLevel = featureLevel;
            this.onLogFailure = onLogFailure;
        }

        @Override
        public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
            onLogFailure.run();
        }

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId self, @Nullable RaftPeerId leader) {
            if (leader != null) {
                leadersSeen.increment();
            }
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
            super.initialize(server, groupId, raftStorage);
            RaftFiles.recoverSnapshots(
                    raftStorage.getStorageDir().getStateMachineDir().toPath());
            storage = new SimpleStateMachineStorage();
            storage.init(raftStorage);
            directory = raftStorage.getStorageDir();
            security = SecurityState.getDefaultInstance();
            publish(ClusterState.UNKNOWN);
            lock.lock(); // a node that waits must not get a backup
            try {
                getLifeCycle().startAndTransition(this::load, IOException.class);
                restored = RestoreMarker.open(
                        raftStorage.getStorageDir().getCurrentDir().toPath(), current);
                RaftFiles.recoverLog(raftStorage, getLastAppliedTermIndex().getIndex());
            } finally {
                lock.unlock();
            }
        }

        /** Ratis calls this before it installs a snapshot from the leader, and again if that has failed. */
        @Override
        public void pause() {
            try { // Ratis replaces the old snapshots next, without a sync.
                RaftFiles.syncTree(requireNonNull(directory).getTmpDir().toPath());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
                getLifeCycle().transition(LifeCycle.State.PAUSED);
            }
        }

        @Override
        public void reinitialize() throws IOException {
            DurableFiles.sync(requireNonNull(directory).getRoot().toPath());
            load();
            if (getLifeCycleState() == LifeCycle.State.PAUSED) {
                getLifeCycle().transition(LifeCycle.State.STARTING);
                getLifeCycle().transition(LifeCycle.State.RUNNING);
            }
        }

        private void load() throws IOException {
            SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
            if (snapshot == null) {
                return;
            }
            File file = snapshot.getFile().getPath().toFile();
            // Data nodes delete the indices that a state lacks. Only a crash leaves a snapshot without its checksum.
            if (snapshot.getFile().getFileDigest() != null) {
                MD5FileUtil.verifySavedMD5(file, MD5FileUtil.computeMd5ForFile(file));
            }
            byte[] bytes = Files.readAllBytes(file.toPath());
            ClusterStateMessage stored = ClusterStateMessage.parseFrom(bytes);
            featureLevel.raise(stored.getFeatureLevel());
            security = StoredSecurityState.parseFrom(bytes).getState();
            publish(ClusterState.of(stored));
            setLastAppliedTermIndex(snapshot.getTermIndex());
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex last;
            SecurityState users;
            ClusterState state;
            lock.lock();
            try {
                last = getLastAppliedTermIndex();
                users = security;
                state = current;
                bytesSinceSnapshot.set(0);
            } finally {
                lock.unlock();
            }
            File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
            // The file gets its final name only after it is complete. Otherwise a half-written file would be the latest
            // snapshot after a crash.
            Path part = file.toPath().resolveSibling(file.getName() + ".part");
            try (FileOutputStream out = new FileOutputStream(part.toFile())) {
                state.toMessage().writeTo(out);
                StoredSecurityState.newBuilder().setState(users).build().writeTo(out);
                out.getFD().sync();
            }
            Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file).toPath());
            Files.move(part, file.toPath(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(file);
            // Ratis purges the log next.
            DurableFiles.sync(file.getParentFile().toPath());
            storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), last));
            return last.getIndex();
        }

        /** A read only waits for the committed entries. Its caller then takes {@link #current}. */
        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            try {
                RecordBatch batch = RecordBatch.parseFrom(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
                lock.lock();
                try {
                    for (ClusterRecord record : batch.getRecordsList()) {
                        featureLevel.raise(record.getFeatureLevelRaised());
                    }
                    // An entry that fails must not count as applied, or a snapshot would skip it.
                    ClusterState next = ClusterStateBuilder.apply(current, batch, entry.getTerm());
                    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
                    for (ClusterRecord record : batch.getRecordsList()) {
                        if (record.hasSecurityChanged()) {
                            security = SecurityChanges.apply(security, record.getSecurityChanged());
                        }
                    }
                    publish(next);
                } finally {
                    lock.unlock();
                }
                if (bytesSinceSnapshot.addAndGet(entry.getSerializedSize()) > SNAPSHOT_EVERY_BYTES
                        || batch.getRecordsList().stream().anyMatch(ClusterRecord::hasSecurityChanged)) {
                    bytesSinceSnapshot.set(0);
                    requestSnapshot();
                }
                return CompletableFuture.completedFuture(Message.EMPTY);
            } catch (IOException failure) {
                // Ratis stops the server now. After a failed future, it would go on with the next entry.
                throw new UncheckedIOException(failure);
            }
        }

        /**
         * A backup has no log, and no data node knows the security state. A snapshot writes the whole state, but
         * security changes are rare. Ratis may drop a request, so it is repeated.
         */
        private void requestSnapshot() {
            var request = SnapshotManagementRequest.newCreate(
                    ClientId.randomId(),
                    getId(),
                    getGroupId(),
                    /* callId= */ 0,
                    /* timeoutMs= */ 30_000,
                    /* creationGap= */ 1);
            RaftServer server = getServer().join();
            var replied = getServer().thenComposeAsync(_ -> server.snapshotManagementAsync(request)); // it takes a lock
            var _ = replied.whenComplete((reply, failure) -> {
                if ((failure != null || !reply.isSuccess())
                        && !server.getLifeCycleState().isClosingOrClosed()) {
                    CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(this::requestSnapshot);
                }
            });
        }
    }

    /** Makes a committed state the current one. Only the {@link ReplicatedLog} calls it. */
    public void publish(ClusterState state) {
        lock.lock();
        try {
            current = state;
            oldDefinitions.follow(state);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
