package io.diagon.datanode.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.PrimaryHandoffCommand;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.IndexMapping;
import java.time.Duration;

/** Sends the requests as commands to the leader of the masters. */
public final class GrpcMasterGateway implements MasterGateway {
    private static final Duration MAPPING_ATTEMPT = Duration.ofSeconds(10);
    private static final Duration MAPPING_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration REMOVAL_ATTEMPT = Duration.ofSeconds(5);
    private static final Duration HANDOFF_ATTEMPT = Duration.ofSeconds(3);
    /** Writes wait during a handoff. The timeout is long enough for the masters to elect another leader. */
    private static final Duration HANDOFF_TIMEOUT = Duration.ofSeconds(8);

    private final LeaderClient master;
    private final AppliedState state;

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
        CommandResponse answer = master.execute(command, MAPPING_ATTEMPT, MAPPING_TIMEOUT);
        if (answer.hasFailure()) {
            throw new SearchException(answer.getFailure());
        }
        return awaitMapping(answer)
                .indexByUuid(shard.getIndexUuid())
                .map(IndexMetadata::getMapping)
                .orElseThrow(() -> SearchException.noSuchIndex(shard.getIndexName()));
    }

    private ClusterState awaitMapping(CommandResponse answer) {
        try {
            ClusterState reached =
                    state.await(current -> current.reaches(answer.getTerm(), answer.getVersion()), MAPPING_TIMEOUT);
            if (!reached.reaches(answer.getTerm(), answer.getVersion())) {
                throw new SearchException(
                        ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                        "failed to process cluster event (put-mapping) within " + MAPPING_TIMEOUT.toSeconds() + "s");
            }
            return reached;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a mapping", e);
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
        return true;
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
}
