package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.settings.ClusterSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The jobs of the policies for indices and snapshots. */
public final class PolicyJobs {
    private PolicyJobs() {}

    /** Also registers the gauge of the age of snapshots, which every coordinator reports. */
    public static void schedule(Jobs jobs, IndexAction.Clients cluster, ManagedIndices indices, MeterRegistry meters) {
        jobs.schedule(
                "snapshot policy",
                _ -> Duration.ZERO,
                state -> state.policies(Policy.Kind.SNAPSHOT).stream().map(Policy::getName),
                new SnapshotJobs(cluster)::run);
        jobs.schedule(
                "policy of index",
                state -> ClusterSettings.ISM_INTERVAL.in(state.settings()),
                PolicyJobs::managed,
                name -> Optional.ofNullable(cluster.commands().state().indices().get(name))
                        .ifPresent(index -> indices.run(index.getUuid())));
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

    private static Stream<String> managed(ClusterState state) {
        return ClusterSettings.ISM_ENABLED.in(state.settings())
                ? state.indices().values().stream()
                        .filter(ManagedIndices::isRunning)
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
