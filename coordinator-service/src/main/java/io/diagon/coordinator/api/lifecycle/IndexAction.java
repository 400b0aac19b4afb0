package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.api.snapshot.RepositoryClient;
import io.diagon.coordinator.api.snapshot.SnapshotCommands;
import io.diagon.coordinator.api.transforms.PolicyTransforms;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.JobRunner;
import io.diagon.coordinator.core.notifications.Notifier;
import io.diagon.protocol.cluster.IndexMetadata;
import java.time.InstantSource;

/**
 * An action of an {@link IndexPolicy}. It runs again until it is done, also on another coordinator, so a repetition
 * must do no harm.
 */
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
            SnapshotCommands snapshots,
            Notifier notifier,
            JobRunner jobs,
            PolicyTransforms transforms,
            InstantSource clock) {}
}
