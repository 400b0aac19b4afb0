package io.diagon.datanode.lifecycle.cluster;

import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.cluster.ShardStartedCommand;
import io.diagon.protocol.cluster.ShardsStartedCommand;
import io.diagon.protocol.common.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports started and failed shards to the master. Sends each report once at a time. The next run of the reconciler
 * repeats a lost report.
 */
final class ShardReports {
    private static final Logger LOG = LoggerFactory.getLogger(ShardReports.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final int MAX_REASON_LENGTH = 1000;

    private static final int MAX_STARTED = 1000;
    /**
     * A report waits 1 ms for each shard that is still opening, and at most this long. Early shards serve up to a
     * second later, but a restart with 10,000 shards changes the cluster state once a second instead of 50 times.
     */
    private static final int MAX_WAIT_MILLIS = 1000;

    private static final String STARTED = "started";

    private final Set<ShardStartedCommand> started = ConcurrentHashMap.newKeySet();
    private final LeaderClient master;
    private final String nodeId;
    private final IntSupplier opening;
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    /** @param opening the number of shards that are being opened */
    ShardReports(LeaderClient master, String nodeId, IntSupplier opening) {
        this.opening = opening;
        this.master = master;
        this.nodeId = nodeId;
    }

    /** The shards that start while a report is under way go into the next one. */
    void started(ShardId shard, ShardAssignment assignment) {
        started.add(ShardStartedCommand.newBuilder()
                .setShard(shard)
                .setAllocationId(assignment.allocationId())
                .setNodeId(nodeId)
                .setPrimaryTerm(assignment.primaryTerm())
                .build());
        sendStarted();
    }

    private void sendStarted() {
        if (started.isEmpty() || !underWay.add(STARTED)) {
            return;
        }
        Thread.ofVirtual().name("diagon-shard-report").start(() -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_WAIT_MILLIS, opening.getAsInt())));
            List<ShardStartedCommand> shards =
                    started.stream().limit(MAX_STARTED).toList();
            try {
                call(
                        STARTED,
                        ClusterCommand.newBuilder()
                                .setShardsStarted(
                                        ShardsStartedCommand.newBuilder().addAllShards(shards))
                                .build());
            } finally {
                shards.forEach(started::remove);
                underWay.remove(STARTED);
                sendStarted();
            }
        });
    }

    void failed(ShardId shard, ShardAssignment assignment, Throwable cause) {
        send(
                "failed/" + assignment.allocationId(),
                ClusterCommand.newBuilder()
                        .setShardFailed(ShardFailedCommand.newBuilder()
                                .setShard(shard)
                                .setAllocationId(assignment.allocationId())
                                .setNodeId(nodeId)
                                .setReason(shortened(reason(cause))))
                        .build());
    }

    private static String reason(Throwable cause) {
        String type = cause instanceof SearchException e
                ? e.code().type()
                : cause.getClass().getSimpleName();
        return type + ": " + cause.getMessage();
    }

    static String shortened(String reason) {
        return reason.substring(0, Math.min(MAX_REASON_LENGTH, reason.length()));
    }

    private void send(String key, ClusterCommand command) {
        if (underWay.add(key)) {
            Thread.ofVirtual().name("diagon-shard-report").start(() -> {
                try {
                    call(key, command);
                } finally {
                    underWay.remove(key);
                }
            });
        }
    }

    private void call(String key, ClusterCommand command) {
        try {
            CommandResponse answer = master.execute(command, ATTEMPT, Duration.ZERO);
            if (answer.hasFailure()) {
                LOG.warn(
                        "master refused the report [{}]: {}",
                        key,
                        answer.getFailure().getReason());
            }
        } catch (SearchException e) {
            LOG.debug("report was not delivered [{}]", key, e);
        }
    }
}
