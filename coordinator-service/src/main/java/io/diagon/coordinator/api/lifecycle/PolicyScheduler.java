package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.settings.ClusterSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts the work of all policies when it is due. Only the oldest coordinator does so; the next one continues when it
 * leaves.
 */
public final class PolicyScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyScheduler.class);

    private final IndexAction.Clients cluster;
    private final ManagedIndices indices;
    private final SnapshotJobs snapshots;
    private final String nodeId;
    private final MultiGauge ages;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("policies").factory());
    private long lastIndexRun;
    private volatile long attachedVersion;

    public PolicyScheduler(IndexAction.Clients cluster, ManagedIndices indices, String nodeId, MeterRegistry meters) {
        this.cluster = cluster;
        this.indices = indices;
        this.snapshots = new SnapshotJobs(cluster);
        this.nodeId = nodeId;
        this.ages = MultiGauge.builder("diagon.snapshot.policy.age")
                .baseUnit("seconds")
                .description("time since the last successful snapshot of an enabled policy began, "
                        + "or since the policy was stored")
                .register(meters);
    }

    /**
     * @param configure stores the repository and the policy of this node's configuration; repeated until it succeeds
     */
    public void start(Runnable configure) {
        AtomicBoolean isConfigured = new AtomicBoolean();
        var _ = timer.scheduleWithFixedDelay(() -> inBackground("schedule", this::tick), 1, 1, TimeUnit.SECONDS);
        var _ = timer.scheduleWithFixedDelay(
                () -> inBackground("configuration", () -> {
                    if (!isConfigured.get()
                            && cluster.commands()
                                    .state()
                                    .oldestNode(NodeRole.DATA)
                                    .isPresent()) {
                        configure.run();
                        isConfigured.set(true);
                    }
                }),
                1,
                5,
                TimeUnit.SECONDS);
    }

    private void tick() {
        ClusterState state = cluster.commands().state();
        long now = System.currentTimeMillis();
        List<Policy> snapshotPolicies = state.policies(Policy.Kind.SNAPSHOT);
        ages.register(
                snapshotPolicies.stream()
                        .filter(SnapshotPolicy::isStarted)
                        .map(policy -> {
                            long since = policy.getCreation().getSuccessMillis() > 0
                                    ? policy.getCreation().getSuccessMillis()
                                    : policy.getUpdatedMillis();
                            return MultiGauge.Row.of(Tags.of("policy", policy.getName()), (now - since) / 1000.0);
                        })
                        .toList(),
                true);
        if (state.oldestNode(NodeRole.COORDINATOR)
                .filter(node -> node.getId().equals(nodeId))
                .isEmpty()) {
            return;
        }
        snapshotPolicies.forEach(
                policy -> inBackground("snapshot policy " + policy.getName(), () -> snapshots.run(policy)));
        if (state.version() != attachedVersion) {
            inBackground("templates", () -> {
                indices.attachPolicies(state);
                attachedVersion = state.version();
            });
        }
        if (ClusterSettings.ISM_ENABLED.in(state.settings())
                && now - lastIndexRun
                        >= ClusterSettings.ISM_INTERVAL.in(state.settings()).toMillis()) {
            lastIndexRun = now;
            state.indices().values().stream()
                    .filter(ManagedIndices::isRunning)
                    .forEach(index -> inBackground("index " + index.getName(), () -> indices.run(index.getUuid())));
        }
    }

    /** Does nothing while the last work with this name runs. */
    private void inBackground(String name, Runnable work) {
        if (running.add(name)) {
            Thread.ofVirtual().name("policy").start(() -> {
                try {
                    work.run();
                } catch (SearchException failure) {
                    LOG.atLevel(
                                    failure.code().retryable() || failure.code() == ErrorCode.VERSION_CONFLICT
                                            ? Level.DEBUG
                                            : Level.WARN)
                            .log("work of policies failed [{}]: {}", name, failure.getMessage());
                } catch (RuntimeException failure) {
                    LOG.error("work of policies failed [{}]", name, failure);
                } finally {
                    running.remove(name);
                }
            });
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
