package io.diagon.coordinator.api.alerting;

import com.google.common.collect.Comparators;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.dsl.json.Json;
import io.diagon.index.IndexNames;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.settings.AlertingSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Deletes the records of alerts that have ended long ago. */
@Component
final class AlertHistory implements Jobs.Source {
    private final Function<Long, Boolean> deleteOlder;
    private final ClusterStateWatcher watcher;
    private final InstantSource clock;

    AlertHistory(
            LocalRequests requests,
            RequestBreaker breaker,
            NodeProcesses processes,
            ClusterStateWatcher watcher,
            InstantSource clock) {
        this.watcher = watcher;
        this.clock = clock;
        this.deleteOlder = processes.job("alert-history", Long.class, Boolean.class, watcher::current, millis -> {
            Json query = Json.of(millis).under("lt").under("end_time").under("range");
            try (RequestMemory memory = breaker.open()) {
                var _ = requests.call(
                        Access.UNRESTRICTED,
                        memory,
                        "POST /{index}/_delete_by_query",
                        Map.of("index", IndexNames.ALERTS, "conflicts", "proceed"),
                        query.under("query").toBytes(),
                        millis);
            }
            return true;
        });
    }

    @Override
    public void schedule(Jobs jobs) {
        jobs.schedule(
                "retention of",
                state -> Comparators.min(Duration.ofHours(1), retention(state).plusSeconds(1)),
                state -> SystemIndex.ALERTS.existsIn(state) ? Stream.of("alerts") : Stream.of(),
                _ -> {
                    var _ = deleteOlder.apply(Math.max(
                            0, clock.millis() - retention(watcher.current()).toMillis()));
                });
    }

    private static Duration retention(ClusterState state) {
        return AlertingSettings.HISTORY_RETENTION.in(state.settings());
    }
}
