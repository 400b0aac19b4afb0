package io.diagon.master.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.StateSize;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.InPlaceSplit;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.snapshot.OperationReport;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.RepositoryOperation;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.snapshot.SnapshotState;
import io.diagon.protocol.snapshot.SnapshotStateOrBuilder;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.RepositorySettings;
import io.diagon.settings.ShardRuleSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps the queue of operations on repositories. Only one runs on a location at a time, so a deletion never removes the
 * blobs of a running snapshot. An operation belongs to no node: the node that has a primary uploads the shard, and the
 * oldest data node does the rest.
 */
public final class RepositoryOperations {
    private static final int MAX_OPERATIONS = 100;
    /** Above this heap of the queue, only deletions may join it. Each change of an operation copies them all. */
    private static final long MAX_QUEUE_BYTES = 4 << 20;

    /** The owner of an index chooses its delay, and the snapshots of all users wait meanwhile. */
    private static final Duration MAX_DELAY_OF_INDEX = Duration.ofMinutes(5);

    private RepositoryOperations() {}

    /** Idempotent, because a coordinator repeats a command whose answer was lost. */
    public static Decision start(ClusterState state, RepositoryOperation operation, long nowMillis) {
        SnapshotState known = state.snapshots();
        if (position(known, operation.getId()) >= 0
                || known.getResultsList().stream()
                        .anyMatch(result -> result.getId().equals(operation.getId()))) {
            return Decision.NOTHING;
        }
        Repository repository = Snapshots.repository(state, operation.getRepository());
        if (RepositorySettings.READONLY.in(repository.getSettingsMap())) {
            throw RepositorySettings.invalid(repository, "cannot change a readonly repository");
        }
        if (known.getOperationsCount() >= MAX_OPERATIONS) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "too many operations on repositories [" + MAX_OPERATIONS + "]");
        }
        long queued =
                known.getOperationsList().stream().mapToLong(StateSize::heapOf).sum();
        if (queued > MAX_QUEUE_BYTES && (operation.hasCreate() || operation.hasClone())) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "the waiting snapshots have too many indices, bytes [" + queued + "]");
        }
        SnapshotState.Builder next = known.toBuilder();
        RepositoryOperation.Builder added = operation.toBuilder();
        if (operation.hasCreate()) {
            begin(state, added, nowMillis);
        } else if (operation.hasTakeOver()) {
            // A deletion during a drill must not reach the blobs of the owner.
            known.getRepositoriesMap().values().stream()
                    .filter(other -> Snapshots.queueOf(other).equals(Snapshots.queueOf(repository)))
                    .forEach(other -> RepositoryChanges.removeTombstones(next, other.getName()));
        }
        for (String uuid : operation.getDelete().getUuidsList()) {
            checkNotRead(state, uuid);
            int running = position(next, uuid);
            if (running >= 0 && next.getOperations(running).getClaims() > 0) {
                continue; // a node is writing the snapshot's record, so the deletion waits for it
            }
            end(
                    next,
                    OperationResult.newBuilder()
                            .setId(uuid)
                            .setFailure(new SearchException(ErrorCode.SNAPSHOT, "Snapshot was aborted by deletion")
                                    .toFailure())
                            .build());
        }
        return RepositoryChanges.decision(next.addOperations(added));
    }

    /** Starts the sweeps that are due. A repository is still swept after the deletion of its last index. */
    public static Decision startSweeps(ClusterState state, long nowMillis) {
        SnapshotState.Builder next = state.snapshots().toBuilder();
        Stream.concat(
                        state.allIndices().stream().filter(Uploads::isEnabled).map(Uploads::repository),
                        state.snapshots().getTombstonesMap().values().stream())
                .filter(name -> !next.containsSweptMillis(name))
                .forEach(name -> next.putSweptMillis(name, nowMillis));
        long interval = ClusterSettings.SWEEP_INTERVAL.in(state.settings()).toMillis();
        state.snapshots().getSweptMillisMap().forEach((name, last) -> {
            if (nowMillis - last >= interval
                    && Incarnations.isRecorded(state)
                    && !RepositorySettings.READONLY.in(
                            Snapshots.repository(state, name).getSettingsMap())
                    && next.getOperationsList().stream()
                            .noneMatch(other -> other.getRepository().equals(name) && other.hasDelete())) {
                next.putSweptMillis(name, nowMillis)
                        .addOperationsBuilder()
                        .setId("sweep-" + name + "-" + nowMillis)
                        .setRepository(name)
                        .getDeleteBuilder()
                        .setOnlyUploads(true);
            }
        });
        return next.build().equals(state.snapshots()) ? Decision.NOTHING : RepositoryChanges.decision(next);
    }

    private static void begin(ClusterState state, RepositoryOperation.Builder operation, long nowMillis) {
        Snapshot.Builder snapshot = operation
                .getCreateBuilder()
                .getSnapshotBuilder()
                .setUuid(operation.getId())
                .setStartMillis(nowMillis);
        if (Snapshots.inProgress(state, operation.getRepository()).stream()
                .anyMatch(other -> other.getName().equals(snapshot.getName()))) {
            throw Snapshots.duplicate(operation.getRepository(), snapshot.getName());
        }
        for (Snapshot.Index.Builder entry : snapshot.getIndicesBuilderList()) {
            IndexMetadata index = state.indices().get(entry.getName());
            if (index == null) {
                throw SearchException.noSuchIndex(entry.getName());
            }
            if ((index.getSplit().getPhase() != Split.Phase.FILLING
                            && !index.getSplit().hasRebuild())
                    || state.featureLevel() < FeatureLevels.VERSION_1_1) {
                InPlaceSplit.checkNotRunning(index); // otherwise the handoff waits for the snapshot
            }
            entry.setUuid(index.getUuid()).setDataStream(index.getBacking().getDataStream());
            for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
                boolean isMissing = state.primary(index.getUuid(), shard)
                        .filter(primary -> isLost(state, index, primary, nowMillis))
                        .isPresent();
                if (isMissing && !operation.getCreate().getPartial()) {
                    throw new SearchException(
                            ErrorCode.SNAPSHOT,
                            "[" + operation.getRepository() + ":" + snapshot.getName()
                                    + "] Indices don't have primary shards [" + index.getName() + "]");
                }
                entry.addShards(ShardSnapshot.getDefaultInstance());
            }
        }
    }

    /** A snapshot waits for a primary as long as the cluster waits for the node of a replica. */
    private static boolean isLost(ClusterState state, IndexMetadata index, ShardRouting primary, long nowMillis) {
        long ofCluster = ShardRuleSettings.nodeLeftDelayMillis(IndexMetadata.getDefaultInstance(), state.settings());
        long delay = Math.clamp(
                ShardRuleSettings.nodeLeftDelayMillis(index, state.settings()),
                5_000,
                Math.max(ofCluster, MAX_DELAY_OF_INDEX.toMillis()));
        return Snapshots.hasFailedForGood(index, primary)
                || (primary.getState() == ShardRouting.State.UNASSIGNED
                        && nowMillis - primary.getUnassignedMillis() > delay);
    }

    private static void checkNotRead(ClusterState state, String uuid) {
        long readers = RepositoryChanges.readers(state)
                .filter(index ->
                        index.getRecoverySource().getSnapshot().getUuid().equals(uuid))
                .count();
        if (readers > 0) { // their names may be hidden from the user
            throw new SearchException(
                    ErrorCode.SNAPSHOT,
                    "cannot delete a snapshot that indices restore or search, indices [" + readers + "]");
        }
    }

    /** Records a result, a claim or finished shards. Fails with {@code SNAPSHOT_MISSING} after the operation ends. */
    public static Decision report(ClusterState state, OperationReport report) {
        SnapshotState.Builder next = state.snapshots().toBuilder();
        int position = position(next, report.getId());
        if (position < 0) {
            throw new SearchException(ErrorCode.SNAPSHOT_MISSING, "operation has ended [" + report.getId() + "]");
        }
        if (report.hasResult()) {
            report.getResult().getStoredTombstonesList().forEach(next::removeTombstones);
            RepositoryOperation operation = next.getOperations(position);
            if (operation.hasCreate() && !report.getResult().hasFailure() && Incarnations.isRecorded(state)) {
                Repository used = Snapshots.repository(state, operation.getRepository());
                if (used.getType().equals("fs")) {
                    next.putUsedLocations(used.getName(), RepositorySettings.LOCATION.in(used.getSettingsMap()));
                }
            }
            end(
                    next,
                    report.getResult().toBuilder()
                            .setId(report.getId())
                            .clearStoredTombstones()
                            .build());
        } else if (report.getShardsCount() == 0) {
            // A claim changes the state, so that a master which has lost its majority can not confirm it.
            next.getOperationsBuilder(position)
                    .setClaims(next.getOperations(position).getClaims() + 1);
        } else {
            Map<String, Snapshot.Index.Builder> indices = new HashMap<>();
            next.getOperationsBuilder(position)
                    .getCreateBuilder()
                    .getSnapshotBuilder()
                    .getIndicesBuilderList()
                    .forEach(index -> indices.put(index.getUuid(), index));
            for (OperationReport.Shard shard : report.getShardsList()) {
                Snapshot.Index.Builder index =
                        Objects.requireNonNull(indices.get(shard.getId().getIndexUuid()));
                if (!Snapshots.isDone(index.getShards(shard.getId().getNumber()))) {
                    index.setShards(shard.getId().getNumber(), shard.getSnapshot());
                }
            }
        }
        return RepositoryChanges.decision(next);
    }

    /** Fails the shards of running snapshots that no node can upload. */
    public static Decision failLostShards(ClusterState state, long nowMillis) {
        List<Decision.Decider> reports = new ArrayList<>();
        for (RepositoryOperation operation : Snapshots.running(state)) {
            OperationReport.Builder report = OperationReport.newBuilder().setId(operation.getId());
            for (Snapshot.Index entry : operation.getCreate().getSnapshot().getIndicesList()) {
                if (!state.table().recovering().contains(entry.getUuid())) {
                    continue;
                }
                IndexMetadata index = state.indexByUuid(entry.getUuid()).orElseThrow();
                state.shards(entry.getUuid()).stream()
                        .filter(copy -> copy.getPrimary()
                                && !Snapshots.isDone(entry.getShards(copy.getShard()))
                                && isLost(state, index, copy, nowMillis))
                        .forEach(copy -> report.addShardsBuilder()
                                .setId(ShardKey.id(index, copy.getShard()))
                                .getSnapshotBuilder()
                                .setFailure("primary shard is not allocated"));
            }
            if (report.getShardsCount() > 0) {
                reports.add(next -> report(next, report.build()));
            }
        }
        return Decision.inSequence(state, reports);
    }

    private static void end(SnapshotState.Builder state, OperationResult result) {
        int position = position(state, result.getId());
        if (position >= 0) {
            state.removeOperations(position).addResults(result);
        }
        if (state.getResultsCount() > MAX_OPERATIONS) {
            state.removeResults(0);
        }
    }

    private static int position(SnapshotStateOrBuilder state, String id) {
        return state.getOperationsList().stream()
                .map(RepositoryOperation::getId)
                .toList()
                .indexOf(id);
    }
}
