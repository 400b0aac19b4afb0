package io.diagon.coordinator.lifecycle;

import io.diagon.coordinator.admin.ShardBroadcast;
import io.diagon.coordinator.admin.StatsCollector;
import io.diagon.coordinator.index.IndexCommands;
import io.diagon.coordinator.snapshot.RepositoryClient;
import io.diagon.coordinator.snapshot.SnapshotCommands;
import io.diagon.protocol.cluster.IndexMetadata;

/** An action of an {@link IndexPolicy}. It runs again until it is done, also on another coordinator, so a repetition must do no harm. */
@FunctionalInterface
public interface IndexAction {
    /** Returns whether the action is done. Throws if it has failed. */
    boolean run(IndexMetadata index, Clients cluster);

    /** What actions and policies use to read and change the cluster. */
    record Clients(
            IndexCommands commands,
            StatsCollector stats,
            ShardBroadcast broadcast,
            Rollovers rollovers,
            RepositoryClient repositories,
            SnapshotCommands snapshots) {}
}
