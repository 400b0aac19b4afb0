package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.settings.PolicySettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The jobs of the policies for indices and snapshots. */
public final class PolicyJobs {
    private PolicyJobs() {}

    /** Also registers the gauge of the age of snapshots, which every coordinator reports. */
    public static void schedule(
            Jobs jobs,
            IndexAction.Clients cluster,
            ManagedIndices indices,
            PolicyHistory history,
            MeterRegistry meters) {
        jobs.schedule(
                "snapshot policy",
                _ -> Duration.ZERO,
                state -> state.policies(Policy.Kind.SNAPSHOT).stream().map(Policy::getName),
                new SnapshotJobs(cluster)::run);
        jobs.schedule(
                "policy of index",
                state -> PolicySettings.INTERVAL.in(state.settings()),
                PolicyJobs::managed,
                name -> Optional.ofNullable(cluster.commands().state().indices().get(name))
                        .ifPresent(index -> {
                            awaitTurn(cluster.commands(), index.getUuid());
                            indices.run(index.getUuid());
                        }));
        jobs.schedule(
                "history of",
                state -> PolicySettings.HISTORY_CHECK_PERIOD.in(state.settings()),
                state -> PolicySettings.HISTORY.in(state.settings()) ? Stream.of("policies") : Stream.of(),
                _ -> history.maintain());
        AtomicLong attached = new AtomicLong();
        jobs.schedule(
                "policies for",
                _ -> Duration.ZERO,
                state -> state.version() == attached.get() ? Stream.of() : Stream.of("new indices"),
                _ -> {
                    ClusterState state = cluster.commands().state();
                    indices.attachPolicies(state);
                    attached.set(state.version());
                });
        MultiGauge ages = MultiGauge.builder("diagon.snapshot.policy.age")
                .baseUnit("seconds")
                .description("time since the last successful snapshot of an enabled policy began, "
                        + "or since the policy was stored")
                .register(meters);
        jobs.scheduleLocally(
                "age of snapshots",
                Duration.ZERO,
                state -> ages.register(
                        state.policies(Policy.Kind.SNAPSHOT).stream()
                                .filter(SnapshotPolicy::isStarted)
                                .map(policy -> age(policy, cluster.clock().millis()))
                                .toList(),
                        true));
    }

    /** A change of the settings ends the wait, so a shorter interval applies at once. */
    private static void awaitTurn(IndexCommands commands, String uuid) {
        Duration delay = delay(commands.state().settings(), uuid);
        commands.await(state -> !delay(state.settings(), uuid).equals(delay), delay);
    }

    /** The delay of an index is the same in each run, so its runs stay one interval apart. */
    static Duration delay(Map<String, String> settings, String uuid) {
        double share = PolicySettings.JITTER.in(settings) * new SplittableRandom(uuid.hashCode()).nextDouble();
        return Duration.ofMillis(
                (long) (share * PolicySettings.INTERVAL.in(settings).toMillis()));
    }

    static Stream<String> managed(ClusterState state) {
        boolean waitsForHealth = !PolicySettings.RUNS_ON_RED.in(state.settings())
                && ClusterHealth.of(state, List.copyOf(state.indices().values()))
                                .status()
                        == ClusterHealth.Status.RED;
        return PolicySettings.ENABLED.in(state.settings()) && !waitsForHealth
                ? state.indices().values().stream()
                        .filter(index -> ManagedIndices.isRunning(state, index))
                        .map(IndexMetadata::getName)
                : Stream.of();
    }

    private static MultiGauge.Row<Number> age(Policy policy, long now) {
        long success = policy.getCreation().getSuccessMillis();
        return MultiGauge.Row.of(
                Tags.of("policy", policy.getName()),
                (now - (success > 0 ? success : policy.getUpdatedMillis())) / 1000.0);
    }
}
