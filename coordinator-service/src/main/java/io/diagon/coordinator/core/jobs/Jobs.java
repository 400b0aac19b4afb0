package io.diagon.coordinator.core.jobs;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Starts work when it is due. The oldest coordinator runs the jobs of the cluster, and the next one continues when it
 * leaves. Two may overlap, so a job stores its progress with a revision. Work on the definitions of users belongs into
 * a {@link io.diagon.coordinator.core.worker.NodeProcesses#job}. Thread-safe.
 */
public final class Jobs {
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

    /** @param work gets the state, and returns the work for each object that has some, by its name */
    private record Job(
            String name,
            boolean isLocal,
            Function<ClusterState, Duration> interval,
            Function<ClusterState, Map<String, Runnable>> work) {}

    private final Supplier<ClusterState> states;
    private final String nodeId;
    private final InstantSource clock;
    private final Executor threads;
    private final Map<Job, Instant> lastStarts = new ConcurrentHashMap<>();
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopped;

    /** A bean with periodic work. The front asks it once. */
    public interface Source {
        /** Adds the work. */
        void schedule(Jobs jobs);
    }

    /** @param threads the work may block them for hours */
    public Jobs(Supplier<ClusterState> states, String nodeId, InstantSource clock, Executor threads) {
        this.states = states;
        this.nodeId = nodeId;
        this.clock = clock;
        this.threads = threads;
    }

    /** Runs the work on every coordinator. */
    public void scheduleLocally(String name, Duration interval, Consumer<ClusterState> work) {
        lastStarts.put(new Job(name, true, _ -> interval, state -> Map.of("", () -> work.accept(state))), Instant.MIN);
    }

    /** Runs the work on one coordinator, for each of the named objects at the same time. */
    public void schedule(
            String name,
            Function<ClusterState, Duration> interval,
            Function<ClusterState, Stream<String>> objects,
            Consumer<String> work) {
        Function<String, Runnable> workOn = object -> () -> work.accept(object);
        lastStarts.put(
                new Job(
                        name,
                        false,
                        interval,
                        state -> objects.apply(state).collect(Collectors.toMap(object -> object, workOn))),
                Instant.MIN);
    }

    /** Starts all work that is due. It neither blocks nor fails. One thread must call it every second. */
    public void tick() {
        lastStarts.forEach((job, last) -> start(job.name, () -> {
            ClusterState state = states.get();
            Instant now = clock.instant();
            boolean isOurs = job.isLocal || isOldest(state);
            // The absolute value keeps the jobs running after the clock was set back.
            if (isOurs && Duration.between(last, now).abs().compareTo(job.interval.apply(state)) >= 0) {
                lastStarts.put(job, now);
                job.work.apply(state).forEach((object, work) -> start(job.name + " " + object, work));
            }
        }));
    }

    /** After this, work that loops ends. */
    public void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    String nodeId() {
        return nodeId;
    }

    boolean isOldest(ClusterState state) {
        return state.oldestNode(NodeRole.COORDINATOR)
                .filter(node -> node.getId().equals(nodeId))
                .isPresent();
    }

    /** Does nothing while the last work with this name runs. */
    void start(String name, Runnable work) {
        if (running.add(name)) {
            threads.execute(() -> {
                try {
                    work.run();
                } catch (SearchException failure) {
                    LOG.atLevel(
                                    failure.code().retryable() || failure.code() == ErrorCode.VERSION_CONFLICT
                                            ? Level.DEBUG
                                            : Level.WARN)
                            .log("job failed [{}]: {}", name, failure.getMessage());
                } catch (RuntimeException failure) {
                    LOG.error("job failed [{}]", name, failure);
                } finally {
                    running.remove(name);
                }
            });
        }
    }
}
