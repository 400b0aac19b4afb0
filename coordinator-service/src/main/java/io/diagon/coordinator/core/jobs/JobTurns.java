package io.diagon.coordinator.core.jobs;

import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.JobState;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the next period of a job if it is due, and commits it. The loser of a conflict drops its run. Thread-safe. */
public final class JobTurns {
    private static final Logger LOG = LoggerFactory.getLogger(JobTurns.class);
    /** Older periods are only reported. */
    private static final Duration CATCH_UP_TIME = Duration.ofHours(1);

    private static final Duration LATE_TIME = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 1000;

    private final ClusterStateWatcher watcher;
    private final Map<String, JobKind> kinds;
    private final JobStates states;
    private final InstantSource clock;
    private final Counter succeeded;
    private final Counter failed;
    private final Counter late;
    private final Counter gaps;

    public JobTurns(
            ClusterStateWatcher watcher,
            List<JobKind> kinds,
            JobStates states,
            InstantSource clock,
            MeterRegistry meters) {
        this.watcher = watcher;
        this.kinds = Maps.uniqueIndex(kinds, JobKind::kind);
        this.states = states;
        this.clock = clock;
        Function<String, Counter> runs = outcome -> Counter.builder("diagon.jobs.runs")
                .description("committed runs of monitors, transforms and rollups")
                .tag("outcome", outcome)
                .register(meters);
        this.succeeded = runs.apply("success");
        this.failed = runs.apply("failure");
        this.late = Counter.builder("diagon.jobs.late.runs")
                .description("runs that began more than a second after their time")
                .register(meters);
        this.gaps = Counter.builder("diagon.jobs.gaps")
                .description("times that a job has skipped periods, because they were too old")
                .register(meters);
    }

    /** @param failure why the runs of the due period have failed; empty: run it */
    record Turn(String job, String failure) {}

    /**
     * When the job has work again, in milliseconds since the epoch.
     *
     * @param runMillis {@link Long#MAX_VALUE}: not before its definition changes
     * @param channels those with deliveries
     */
    record Due(long runMillis, Map<String, Long> channels) {}

    Set<String> kinds() {
        return kinds.keySet();
    }

    Due take(Turn turn) {
        String[] kindAndName = turn.job.split("/", 2);
        JobKind kind = kinds.get(kindAndName[0]);
        ClusterState cluster = watcher.current();
        Resource definition = kind == null
                ? null
                : cluster.objects().value(kind.kind(), kindAndName[kindAndName.length - 1], Resource.class);
        JobStates.Version read = states.read(turn.job);
        JobState before = read.state();
        long now = clock.millis();
        if (isBehind(cluster, definition, before)) {
            return new Due(now + RETRY_MILLIS, Map.of());
        }
        if (kind == null || definition == null) {
            return due(Long.MAX_VALUE, states.update(turn.job, state -> ended(kind, kindAndName, state, now)));
        }
        JobKind.Timing timing = kind.timing(definition, before).orElse(null);
        long end = timing == null ? Long.MAX_VALUE : nextPeriod(timing, before, now);
        if (timing == null || dueMillis(timing, end) > now) {
            return due(
                    timing == null ? end : dueMillis(timing, end),
                    read.isSaved() ? read : states.update(turn.job, UnaryOperator.identity()));
        }
        JobKind.Period period = new JobKind.Period(timing.schedule().previous(end), end);
        JobKind.Result result = turn.failure.isEmpty()
                ? kind.run(definition, before, period)
                : kind.fail(definition, before, period, turn.failure);
        JobStates.Version after = states.update(turn.job, state -> {
            if (state.getPeriodMillis() != before.getPeriodMillis()
                    || !state.getProgress().equals(before.getProgress())) {
                return state;
            }
            return Outbox.add(withRevision(state, definition.getRevision(), cluster), result.deliveries(), now)
                    .setPeriodMillis(end)
                    .setProgress(result.progress())
                    .build();
        });
        if (after.state().getPeriodMillis() == end) {
            count(turn, timing, before, end, now);
        }
        return due(
                kind.timing(definition, after.state())
                        .map(next -> dueMillis(next, nextPeriod(next, after.state(), clock.millis())))
                        .orElse(Long.MAX_VALUE),
                after);
    }

    private static long dueMillis(JobKind.Timing timing, long periodEnd) {
        return LongMath.saturatedAdd(periodEnd, timing.delayMillis());
    }

    /** Another coordinator has run a newer definition, or this one has not even seen the job. */
    private static boolean isBehind(ClusterState cluster, @Nullable Resource definition, JobState state) {
        return state.getRevision() != (definition == null ? 0 : definition.getRevision())
                && state.getClusterUuid().equals(cluster.clusterUuid())
                && state.getStateVersion() > cluster.version();
    }

    /** Notes the definition that has made the progress. */
    public static JobState.Builder withRevision(JobState state, long revision, ClusterState cluster) {
        return state.getRevision() == revision && state.getClusterUuid().equals(cluster.clusterUuid())
                ? state.toBuilder()
                : state.toBuilder()
                        .setRevision(revision)
                        .setClusterUuid(cluster.clusterUuid())
                        .setStateVersion(cluster.version());
    }

    /** Keeps only the outbox. So the document goes with its last delivery. */
    private static JobState ended(@Nullable JobKind kind, String[] kindAndName, JobState state, long now) {
        return kind == null
                ? state
                : Outbox.add(Outbox.afterEnd(state, now), kind.end(kindAndName[kindAndName.length - 1], state), now)
                        .build();
    }

    /** The first period that has not run and is young enough. The newest missed one is never too old. */
    private static long nextPeriod(JobKind.Timing timing, JobState state, long now) {
        Schedule schedule = timing.schedule();
        long present = now - timing.delayMillis();
        if (timing.isDue()) {
            return present;
        }
        long last = state.getPeriodMillis();
        long after = Math.max(last, timing.sinceMillis() - timing.delayMillis());
        // A clock that was set back by much must not silence the job until it has caught up.
        if (last > now + CATCH_UP_TIME.toMillis()) {
            return schedule.previous(present + 1);
        }
        long next = schedule.next(after > now + CATCH_UP_TIME.toMillis() ? last : after);
        long oldest = timing.catchesUp() ? present - CATCH_UP_TIME.toMillis() : present;
        if (next >= oldest) {
            return next;
        }
        long newest = schedule.previous(present + 1);
        // Without a state, the periods may have run before a restore or while the index was readable.
        return last == 0 ? newest : Math.min(newest, schedule.next(oldest));
    }

    private void count(Turn turn, JobKind.Timing timing, JobState before, long end, long startMillis) {
        (turn.failure.isEmpty() ? succeeded : failed).increment();
        if (startMillis - dueMillis(timing, end) > LATE_TIME.toMillis()) {
            late.increment();
        }
        long last = Math.max(before.getPeriodMillis(), timing.sinceMillis());
        if (!timing.isDue() && before.getPeriodMillis() > 0 && timing.schedule().next(last) < end) {
            gaps.increment();
            LOG.warn(
                    "job [{}] skips its periods between [{}] and [{}]",
                    turn.job,
                    Instant.ofEpochMilli(last),
                    Instant.ofEpochMilli(end));
        }
    }

    private Due due(long runMillis, JobStates.Version version) {
        return new Due(
                version.isSaved() ? runMillis : Math.min(runMillis, clock.millis() + JobStates.SAVE_PAUSE.toMillis()),
                Outbox.dueMillis(version.state()));
    }
}
