package io.diagon.coordinator.api.rebuild;

import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import java.time.Duration;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** Gives each rebuild a run, in a worker of the oldest coordinator. So a rebuild outlives its request. Thread-safe. */
@Component
final class RebuildJobs implements Jobs.Source {
    private final IndexCopy.Services services;
    private final Function<String, Boolean> run;

    RebuildJobs(
            IndexCommands commands,
            ChangeFeed feed,
            BulkExecutor writes,
            NodeClient client,
            RequestBreaker breaker,
            NodeProcesses processes) {
        this.services = new IndexCopy.Services(commands, feed, writes, client, breaker);
        this.run = processes.job("rebuild", String.class, Boolean.class, commands::state, uuid -> {
            commands.state()
                    .indexByUuid(uuid)
                    .filter(RebuildJobs::needsRun)
                    .ifPresent(source -> newRun(source).finish());
            return true;
        });
    }

    RebuildRun newRun(IndexMetadata source) {
        return new RebuildRun(services, source);
    }

    private static boolean needsRun(IndexMetadata source) {
        return Replacements.runningRebuild(source)
                .filter(rebuild -> !rebuild.getIsDryRun())
                .isPresent();
    }

    @Override
    public void schedule(Jobs jobs) {
        jobs.schedule(
                "rebuild",
                _ -> Duration.ZERO,
                state -> state.table().unlisted().values().stream()
                        .filter(target -> target.getSplit().getPhase() == Split.Phase.TARGET)
                        .flatMap(target -> state.indexByUuid(target.getSplit().getPartnerUuid()).stream())
                        .filter(RebuildJobs::needsRun)
                        .map(IndexMetadata::getUuid),
                uuid -> {
                    var _ = run.apply(uuid);
                });
    }
}
