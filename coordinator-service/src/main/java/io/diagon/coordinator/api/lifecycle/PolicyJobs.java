package io.diagon.coordinator.api.lifecycle;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.lifecycle.ManagedIndices.Outcome;
import io.diagon.coordinator.api.lifecycle.ManagedIndices.Turn;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.worker.NodeProcesses;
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
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The jobs of the policies for indices and snapshots. The front decides when they run, and its worker takes their
 * steps. The front parses each version of a snapshot policy once, on one thread, for a gauge. Thread-safe.
 */
public final class PolicyJobs {
    /** Ends a run in a policy whose transitions form a cycle. */
    private static final int MAX_STEPS = 50;

    private static final int STEPS_AT_A_TIME = 32;
    /** More snapshots than may run or wait. */
    private static final int SNAPSHOT_JOBS_AT_A_TIME = 128;

    private final IndexAction.Clients cluster;
    private final PolicyHistory history;
    private final Function<Turn, Outcome> step;
    private final Function<String, Long> snapshotJobs;
    private final Function<Boolean, Long> attachPolicies;
    /** Long steps have permits of their own, so that rollovers and deletions do not wait for them. */
    private final Semaphore longSteps = new Semaphore(STEPS_AT_A_TIME);

    private final Semaphore shortSteps = new Semaphore(STEPS_AT_A_TIME);
    private final Semaphore runningSnapshotJobs = new Semaphore(SNAPSHOT_JOBS_AT_A_TIME, true);
    /** Both caches compare by identity, so each change of a policy ends its entries. */
    private final Cache<Policy, Long> dueMillis =
            CacheBuilder.newBuilder().weakKeys().build();

    private final LoadingCache<Policy, Boolean> isStarted =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(SnapshotPolicy::isStarted));
    private volatile long attachedVersion;

    /** Each process of a coordinator needs one. */
    public PolicyJobs(
            IndexAction.Clients cluster, ManagedIndices indices, PolicyHistory history, NodeProcesses processes) {
        this.cluster = cluster;
        this.history = history;
        Supplier<ClusterState> states = cluster.commands()::state;
        this.step = processes.job("policy-step", Turn.class, Outcome.class, states, indices::take);
        this.snapshotJobs =
                processes.job("snapshot-policy", String.class, Long.class, states, new SnapshotJobs(cluster)::run);
        this.attachPolicies = processes.job("attach-policies", Boolean.class, Long.class, states, _ -> {
            ClusterState state = states.get();
            indices.attachPolicies(state);
            return state.version();
        });
    }

    /** Also registers the gauge of the age of snapshots, which every coordinator reports. */
    public void schedule(Jobs jobs, MeterRegistry meters) {
        jobs.schedule(
                "snapshot policy",
                _ -> Duration.ZERO,
                state -> state.policies(Policy.Kind.SNAPSHOT).stream()
                        .filter(policy -> dueMillis.asMap().getOrDefault(policy, 0L)
                                <= cluster.clock().millis())
                        .map(Policy::getName),
                this::runSnapshotJobs);
        jobs.schedule(
                "policy of index",
                state -> PolicySettings.INTERVAL.in(state.settings()),
                PolicyJobs::managed,
                name -> Optional.ofNullable(cluster.commands().state().indices().get(name))
                        .map(IndexMetadata::getUuid)
                        .ifPresent(this::runSteps));
        jobs.schedule(
                "history of",
                state -> PolicySettings.HISTORY_CHECK_PERIOD.in(state.settings()),
                state -> PolicySettings.HISTORY.in(state.settings()) ? Stream.of("policies") : Stream.of(),
                _ -> history.maintain());
        jobs.schedule(
                "policies for",
                _ -> Duration.ZERO,
                state -> state.version() == attachedVersion
                                || state.policies(Policy.Kind.INDEX).isEmpty()
                        ? Stream.of()
                        : Stream.of("new indices"),
                _ -> attachedVersion = attachPolicies.apply(true));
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
                                .filter(isStarted::getUnchecked)
                                .map(policy -> age(policy, cluster.clock().millis()))
                                .toList(),
                        true));
    }

    private void runSnapshotJobs(String name) {
        Policy policy = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
        if (policy != null) {
            dueMillis.put(policy, withPermit(runningSnapshotJobs, () -> snapshotJobs.apply(name)));
        }
    }

    /** Takes steps until the index has to wait. */
    private void runSteps(String uuid) {
        awaitTurn(cluster.commands(), uuid);
        Outcome outcome = Outcome.ADVANCED;
        for (int steps = 0; steps < MAX_STEPS && outcome == Outcome.ADVANCED; steps++) {
            outcome = withPermit(shortSteps, () -> step.apply(new Turn(uuid, false)));
            if (outcome == Outcome.NEEDS_LONG_TURN) {
                outcome = withPermit(longSteps, () -> step.apply(new Turn(uuid, true)));
            }
        }
    }

    private static <T> T withPermit(Semaphore permits, Supplier<T> work) {
        permits.acquireUninterruptibly();
        try {
            return work.get();
        } finally {
            permits.release();
        }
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
