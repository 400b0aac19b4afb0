package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.PrimaryHandoffCommand;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** Sends the requests as commands to the leader of the masters. */
public final class GrpcMasterGateway implements MasterGateway {
    private static final Duration MAPPING_ATTEMPT = Duration.ofSeconds(10);
    private static final Duration MAPPING_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration REMOVAL_ATTEMPT = Duration.ofSeconds(5);
    private static final int MAX_REPORTS = 1000;
    private static final Duration HANDOFF_ATTEMPT = Duration.ofSeconds(3);
    /** Writes wait during a handoff. The timeout is long enough for the masters to elect another leader. */
    private static final Duration HANDOFF_TIMEOUT = Duration.ofSeconds(8);

    private final LeaderClient master;
    private final AppliedState state;
    private final Queue<Waiting> reports = new ConcurrentLinkedQueue<>();
    private final ReentrantLock reporting = new ReentrantLock(true);

    private record Waiting(UploadReports.Report report, CompletableFuture<ClusterState> after) {}

    public GrpcMasterGateway(LeaderClient master, AppliedState state) {
        this.master = master;
        this.state = state;
    }

    @Override
    public IndexMapping addFields(ShardId shard, IndexMapping fields) {
        ClusterCommand command = ClusterCommand.newBuilder()
                .setPutMapping(PutMappingCommand.newBuilder()
                        .addIndexUuids(shard.getIndexUuid())
                        .setMapping(fields)
                        .setDynamic(true))
                .build();
        try (RequestMemory memory = master.commandMemory()) {
            MessageHeap.charge(command, memory, "<cluster_command>");
            CommandResponse answer = master.execute(command, MAPPING_ATTEMPT, MAPPING_TIMEOUT);
            if (answer.hasFailure()) {
                throw new SearchException(answer.getFailure());
            }
            return awaitState(answer, "put-mapping")
                    .indexByUuid(shard.getIndexUuid())
                    .map(IndexMetadata::getMapping)
                    .orElseThrow(() -> SearchException.noSuchIndex(shard.getIndexName()));
        }
    }

    private ClusterState awaitState(CommandResponse answer, String event) {
        try {
            ClusterState reached =
                    state.await(current -> current.reaches(answer.getTerm(), answer.getVersion()), MAPPING_TIMEOUT);
            if (!reached.reaches(answer.getTerm(), answer.getVersion())) {
                throw new SearchException(
                        ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                        "failed to process cluster event (" + event + ") within " + MAPPING_TIMEOUT.toSeconds() + "s");
            }
            return reached;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a cluster state", e);
        }
    }

    @Override
    public boolean removeCopy(ShardId shard, String allocationId, String nodeId, long primaryTerm, String reason) {
        ClusterCommand command = ClusterCommand.newBuilder()
                .setShardFailed(ShardFailedCommand.newBuilder()
                        .setShard(shard)
                        .setAllocationId(allocationId)
                        .setNodeId(nodeId)
                        .setPrimaryTerm(primaryTerm)
                        .setReason(ShardReports.shortened(reason)))
                .build();
        CommandResponse answer = master.execute(command, REMOVAL_ATTEMPT, Duration.ZERO);
        if (answer.hasFailure()) {
            SearchException failure = new SearchException(answer.getFailure());
            if (failure.code() == ErrorCode.STALE_PRIMARY) {
                return false;
            }
            throw failure;
        }
        // Restored masters must not forget the removal. Masters with older volumes may not even know the copy.
        ClusterState after = awaitState(answer, "shard-failed");
        if (hasCopy(after, shard, allocationId)) {
            throw new SearchException(ErrorCode.NOT_MASTER, "masters have not removed the copy [" + allocationId + "]");
        }
        // A split or a restore may have replaced the index. The masters then know no term to compare.
        return after.indexByUuid(shard.getIndexUuid()).isPresent();
    }

    private static boolean hasCopy(ClusterState state, ShardId shard, String allocationId) {
        return Stream.concat(
                        state.shards(shard.getIndexUuid()).stream().map(ShardRouting::getAllocationId),
                        state.indexByUuid(shard.getIndexUuid()).stream()
                                .flatMap(index -> ShardCopies.inSyncIds(index, shard.getNumber()).stream()))
                .anyMatch(allocationId::equals);
    }

    @Override
    public boolean handOffPrimary(
            ShardId shard,
            String allocationId,
            String nodeId,
            long primaryTerm,
            String targetAllocationId,
            long requiredFreeBytes) {
        ClusterCommand command = ClusterCommand.newBuilder()
                .setPrimaryHandoff(PrimaryHandoffCommand.newBuilder()
                        .setShard(shard)
                        .setAllocationId(allocationId)
                        .setNodeId(nodeId)
                        .setPrimaryTerm(primaryTerm)
                        .setTargetAllocationId(targetAllocationId)
                        .setRequiredFreeBytes(requiredFreeBytes))
                .build();
        try {
            CommandResponse answer = master.execute(command, HANDOFF_ATTEMPT, HANDOFF_TIMEOUT);
            return !answer.hasFailure() || ErrorCode.of(answer.getFailure().getCode()) == ErrorCode.STALE_PRIMARY;
        } catch (SearchException rejectedOrNoAnswer) {
            return false;
        }
    }

    /** The reports that arrive during one command go into the next. */
    @Override
    public ShardUpload report(UploadReports.Report report) {
        Waiting own = new Waiting(report, new CompletableFuture<>());
        reports.add(own);
        reporting.lock();
        try {
            while (!own.after.isDone()) {
                send(Stream.generate(reports::poll)
                        .takeWhile(Objects::nonNull)
                        .limit(MAX_REPORTS)
                        .toList());
            }
        } finally {
            reporting.unlock();
        }
        if (own.after.isCompletedExceptionally()) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    "no master has recorded the state of the shard: "
                            + own.after.exceptionNow().getMessage());
        }
        ShardId shard = report.getShard();
        return Uploads.of(
                own.after
                        .resultNow()
                        .indexByUuid(shard.getIndexUuid())
                        .orElseThrow(() -> SearchException.noSuchIndex(shard.getIndexName())),
                shard.getNumber());
    }

    private void send(List<Waiting> batch) {
        ClusterCommand.Builder command = ClusterCommand.newBuilder();
        batch.forEach(waiting -> command.getReportUploadsBuilder().addReports(waiting.report));
        try {
            ClusterState after =
                    awaitState(master.execute(command.build(), REMOVAL_ATTEMPT, REMOVAL_ATTEMPT), "report-uploads");
            batch.forEach(waiting -> waiting.after.complete(after));
        } catch (RuntimeException e) {
            batch.forEach(waiting -> waiting.after.completeExceptionally(e));
        }
    }
}
