package io.diagon.coordinator.http;

import com.google.common.collect.Comparators;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.settings.AlertingSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Deletes the documents of system indices whose time has passed. */
public final class SystemRetention implements Jobs.Source {
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    private static final Map<SystemIndex, Rule> RULES = Map.of(
            SystemIndex.ALERTS,
            new Rule(List.of("end_time", "found_time"), AlertingSettings.HISTORY_RETENTION::in),
            SystemIndex.COMMENTS,
            new Rule(List.of("created_time"), AlertingSettings.HISTORY_RETENTION::in),
            SystemIndex.FINDINGS,
            new Rule(List.of("timestamp"), AlertingSettings.FINDING_RETENTION::in),
            SystemIndex.SEARCHES,
            new Rule(List.of("expiration_time_in_millis"), _ -> INTERVAL));

    private final Function<String, Boolean> deleteOld;

    /** @param retention by the cluster settings: how long a document stays after a date in these fields */
    private record Rule(List<String> fields, Function<Map<String, String>, Duration> retention) {}

    public SystemRetention(
            LocalRequests requests,
            RequestBreaker breaker,
            NodeProcesses processes,
            ClusterStateWatcher watcher,
            InstantSource clock) {
        this.deleteOld = processes.job("system-retention", String.class, Boolean.class, watcher::current, name -> {
            SystemIndex index = SystemIndex.valueOf(name);
            Rule rule = Objects.requireNonNull(RULES.get(index));
            long end = clock.millis()
                    - rule.retention.apply(watcher.current().settings()).toMillis();
            Json query = Json.array(rule.fields.stream()
                            .map(field -> Json.of(Math.max(0, end))
                                    .under("lt")
                                    .under(field)
                                    .under("range"))
                            .toList())
                    .under("should")
                    .under("bool");
            try (RequestMemory memory = breaker.open()) {
                var _ = requests.call(
                        Access.UNRESTRICTED,
                        memory,
                        "POST /{index}/_delete_by_query",
                        Map.of("index", index.indexName(), "conflicts", "proceed"),
                        query.under("query").toBytes(),
                        clock.millis());
            }
            return true;
        });
    }

    @Override
    public void schedule(Jobs jobs) {
        RULES.forEach((index, rule) -> jobs.schedule(
                "retention of " + index.indexName(),
                state -> Comparators.min(
                        INTERVAL, rule.retention.apply(state.settings()).plusSeconds(1)),
                state -> index.existsIn(state) ? Stream.of(index.name()) : Stream.of(),
                name -> {
                    var _ = deleteOld.apply(name);
                }));
    }
}
