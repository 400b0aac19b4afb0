package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.changes.Change;
import io.diagon.protocol.changes.ReadChangesRequest;
import io.diagon.protocol.changes.ShardChanges;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.settings.IndexSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the change feed as a coordinator does. Each change that it gets counts as acknowledged, so the {@link History}
 * fails if the cluster loses or replaces one.
 */
final class SimulatedFeed {
    private final Scheduler time = Scheduler.current();
    private final SimulatedCluster cluster;
    private final Map<ShardId, ShardPosition> positions = new HashMap<>();

    SimulatedFeed(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    private boolean isOn() {
        return cluster.keepsPromises()
                && !cluster.mayLackHistory()
                && IndexSettings.HISTORY_RETENTION
                        .in(cluster.index().getSettingsMap())
                        .isPositive();
    }

    /** Follows the shards for this time. */
    void run(long millis) {
        for (long end = time.millis() + millis; time.millis() < end && isOn(); time.sleep(time.draw(300))) {
            ShardId shard = cluster.shard(time.draw(cluster.index().getNumberOfShards()));
            read(shard, positions.getOrDefault(shard, start(shard))).ifPresent(next -> positions.put(shard, next));
        }
    }

    /** The log of a rebuilt index begins at its switch. */
    private ShardPosition start(ShardId shard) {
        List<Replacement> replacements = cluster.index().getReplacementsList();
        return replacements.isEmpty()
                ? ShardPosition.getDefaultInstance()
                : replacements.getLast().getRebuilt().getTargetStarts(shard.getNumber());
    }

    /** The primary that is left after all faults has the whole log, for the old reader and for a new one. */
    void requireWholeLog() {
        long end = time.millis() + SimulatedCluster.HEALING_MILLIS;
        for (int number = 0; isOn() && number < cluster.index().getNumberOfShards(); number++) {
            ShardId shard = cluster.shard(number);
            ShardPosition start = start(shard);
            for (ShardPosition position : List.of(positions.getOrDefault(shard, start), start)) {
                while (position.getNextSeqNo()
                        <= cluster.history().acknowledged(number).lastKey()) {
                    Invariant.require(time.millis() < end, "the feed lacks an acknowledged write", shard, position);
                    position = read(shard, position).orElse(position);
                    time.sleep(20);
                }
            }
        }
    }

    private Optional<ShardPosition> read(ShardId shard, ShardPosition position) {
        ClusterState known = time.chance(800) ? cluster.masters.state() : cluster.masters.recentState();
        ReadChangesRequest request = ReadChangesRequest.newBuilder()
                .addShards(ShardRead.newBuilder().setShard(shard).setPosition(position))
                .setMaxChanges(1 + time.draw(20))
                .setMaxBytes(1 << 20)
                .build();
        ShardChanges answer = known.primary(shard.getIndexUuid(), shard.getNumber())
                .flatMap(primary -> SimulatedClients.call(
                        known, primary, node -> node.readChanges(request).getShards(0)))
                .orElse(null);
        Simulation.note("changes", shard, position, answer);
        if (answer == null || answer.hasFailure()) {
            Invariant.require(
                    answer == null || !isOn() || answer.getFailure().getCode() != ErrorCode.CURSOR_EXPIRED.number(),
                    "a cursor expires within the retention",
                    position,
                    answer);
            return Optional.empty();
        }
        long next = position.getNextSeqNo();
        for (Change change : answer.getChangesList()) {
            WriteOperation operation = change.getOperation();
            Invariant.require(operation.getSeqNo() == next++, "the feed has a gap", position, answer);
            cluster.history(shard.getIndexUuid())
                    .acknowledge(new History.Write(
                            shard.getNumber(),
                            operation.getPrimaryTerm(),
                            operation.getSeqNo(),
                            operation.getId(),
                            operation.getSource().toStringUtf8()));
        }
        Invariant.require(answer.getNextSeqNo() == next, "the feed skips changes", position, answer);
        Simulation.count("changes", answer.getChangesCount());
        return Optional.of(answer.getStart().toBuilder().setNextSeqNo(next).build());
    }
}
