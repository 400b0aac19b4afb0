package io.diagon.coordinator.core.jobs;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.WorkloadGroup;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.Sender;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.settings.AlertingSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the runs and the deliveries of the jobs that this coordinator owns. A rendezvous hash over the coordinators
 * chooses the owner. Two may overlap while their cluster states differ, and then {@link JobStates} decides.
 *
 * <p>The front only keeps times, and may forget them at any moment. Its worker reads the definitions and the states,
 * for the user who has stored the job. Thread-safe.
 */
public final class JobRunner {
    /** So long a run is repeated after failures that may pass, such as a failover. Then its period has failed. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);
    /** The timer of {@link Jobs} ticks once a second. Work that is due before its next tick waits on its thread. */
    private static final long LOOK_AHEAD_MILLIS = 1500;

    private static final long RETRY_MILLIS = 1000;
    private static final long PAUSE_MILLIS = 10_000;
    private static final int MAX_REASON_LENGTH = 1000;
    /** Runs of one user, and deliveries of one user to one channel. So a receiver that hangs delays no other. */
    private static final int AT_A_TIME = 8;

    private final ClusterStateWatcher watcher;
    private final Set<String> kinds;
    private final SystemDocuments documents;
    private final JobStates states;
    private final InstantSource clock;
    private final Function<JobTurns.Turn, JobTurns.Due> turn;
    private final Function<Queue, Long> deliver;
    private final Consumer<String> wake;
    private final LoadingCache<List<String>, Semaphore> permits =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build(_ -> new Semaphore(AT_A_TIME, true));
    private final Map<String, Next> runs = new ConcurrentHashMap<>();
    /** The jobs whose last run has failed, and since when. */
    private final Map<String, Long> failingSince = new ConcurrentHashMap<>();

    private final Map<Queue, Long> deliveries = new ConcurrentHashMap<>();
    private volatile List<String> coordinators = List.of();
    private volatile long lastTickMillis;

    /** @param definition null: the job has only an outbox */
    private record Next(@Nullable Resource definition, long millis) {}

    /** The deliveries of a job to a channel. */
    record Queue(String job, String channel) {}

    /** Each process of a coordinator needs one. */
    public JobRunner(
            ClusterStateWatcher watcher,
            JobTurns turns,
            JobStates states,
            Outbox outbox,
            SystemDocuments documents,
            NodeProcesses processes,
            InstantSource clock) {
        this.watcher = watcher;
        this.kinds = turns.kinds();
        this.documents = documents;
        this.states = states;
        this.clock = clock;
        this.turn =
                processes.userJob("job-turn", JobTurns.Turn.class, JobTurns.Due.class, watcher::current, turns::take);
        this.deliver = processes.userJob(
                "job-delivery",
                Queue.class,
                Long.class,
                watcher::current,
                queue -> outbox.deliver(queue.job, queue.channel));
        Consumer<String> makeDue = job -> runs.put(job, new Next(definition(watcher.current(), job), 0));
        Consumer<String> tellFront = processes.event("job-is-due", String.class, makeDue);
        this.wake = processes.isWorker() ? tellFront : makeDue;
    }

    /**
     * Stores a message of a policy, and returns before it is sent.
     *
     * @param job of a kind that is no {@link JobKind}. The oldest coordinator owns it, as it runs the policies
     */
    public void post(String job, Delivery delivery) {
        states.update(
                job,
                state -> Outbox.add(state.toBuilder(), List.of(delivery), clock.millis())
                        .build());
        wake.accept(job);
    }

    /**
     * Follows the deletion of a job. Otherwise the state of one that has lived only for a moment waits for the sweep.
     */
    public void onDeleted(String job) {
        wake.accept(job);
    }

    /** Only the front calls this. */
    public void schedule(Jobs jobs) {
        jobs.scheduleLocally("jobs of users", Duration.ZERO, state -> startDueWork(jobs, state));
        jobs.scheduleLocally("sweep of jobs", Duration.ofMinutes(1), state -> sweep(jobs, state));
    }

    private void startDueWork(Jobs jobs, ClusterState state) {
        List<String> present = state.nodesWith(NodeRole.COORDINATOR).stream()
                .map(Node::getId)
                .sorted()
                .toList();
        long now = clock.millis();
        // Another owner may have left deliveries, or the clock was set back.
        if (!present.equals(coordinators) || now < lastTickMillis - PAUSE_MILLIS) {
            coordinators = present;
            runs.replaceAll((_, next) -> new Next(next.definition, 0));
        }
        lastTickMillis = now;
        if (!AlertingSettings.JOBS_ENABLED.in(state.settings())) {
            return;
        }
        for (String kind : kinds) {
            for (Resource definition : state.objects().values(kind, Resource.class)) {
                runs.putIfAbsent(JobKind.jobOf(kind, definition.getName()), new Next(definition, 0));
            }
        }
        long soon = now + LOOK_AHEAD_MILLIS;
        runs.forEach((job, next) -> {
            Resource definition = definition(state, job);
            if (next.millis > soon && Objects.equals(definition, next.definition)) {
                return;
            }
            if (isOurs(jobs, state, job)) {
                jobs.start("job " + job, () -> runWhileDue(jobs, job));
            } else if (definition == null) {
                runs.remove(job, next);
            } else {
                runs.replace(job, next, new Next(definition, Long.MAX_VALUE));
            }
        });
        deliveries.forEach((queue, millis) -> startIfDue(jobs, queue, millis));
    }

    private @Nullable Resource definition(ClusterState state, String job) {
        String[] kindAndName = job.split("/", 2);
        return kindAndName.length == 2 && kinds.contains(kindAndName[0])
                ? state.objects().value(kindAndName[0], kindAndName[1], Resource.class)
                : null;
    }

    /** A coordinator that the state lacks owns nothing. */
    private boolean isOurs(Jobs jobs, ClusterState state, String job) {
        if (!kinds.contains(job.split("/", 2)[0])) {
            return jobs.isOldest(state);
        }
        return state.nodesWith(NodeRole.COORDINATOR).stream()
                .map(Node::getId)
                .max(Comparator.comparingLong(node -> Hashing.murmur3_128()
                        .hashUnencodedChars(node + '/' + job)
                        .asLong()))
                .filter(jobs.nodeId()::equals)
                .isPresent();
    }

    private void runWhileDue(Jobs jobs, String job) {
        for (Next next; (next = runs.get(job)) != null; ) {
            boolean isSame = Objects.equals(definition(watcher.current(), job), next.definition);
            if (isSame && next.millis > clock.millis() + LOOK_AHEAD_MILLIS) {
                return;
            }
            sleepUntil(isSame ? next.millis : 0);
            ClusterState state = watcher.current();
            if (jobs.isStopped() || !isOurs(jobs, state, job) || !AlertingSettings.JOBS_ENABLED.in(state.settings())) {
                return;
            }
            Resource definition = definition(state, job);
            // A wake-up or a change of the coordinators during the turn replaces this entry, and is not lost.
            Next running = new Next(definition, clock.millis() + PAUSE_MILLIS);
            runs.put(job, running);
            JobTurns.Due due = asOwner(state, definition, "", () -> takeTurn(job));
            if (definition == null && due.runMillis() == Long.MAX_VALUE) {
                runs.remove(job, running);
            } else {
                runs.replace(job, running, new Next(definition, due.runMillis()));
            }
            due.channels().forEach((channel, millis) -> {
                Queue queue = new Queue(job, channel);
                startIfDue(jobs, queue, deliveries.merge(queue, millis, Math::min));
            });
        }
    }

    /** A run may also fail by ending its worker. So the front, and not the run, reports the failure. */
    private JobTurns.Due takeTurn(String job) {
        try {
            JobTurns.Due due = turn.apply(new JobTurns.Turn(job, ""));
            failingSince.remove(job);
            return due;
        } catch (SearchException failure) {
            long now = clock.millis();
            boolean mayPass = failure.code().retryable() || failure.code().status() >= 500;
            if (mayPass && now - failingSince.computeIfAbsent(job, _ -> now) < RETRY_TIME.toMillis()) {
                return new JobTurns.Due(now + RETRY_MILLIS, Map.of());
            }
            String reason = Ascii.truncate(failure.toFailure().getReason(), MAX_REASON_LENGTH, "...");
            JobTurns.Due due = turn.apply(
                    new JobTurns.Turn(job, reason.isEmpty() ? failure.code().name() : reason));
            if (due.runMillis() > now + RETRY_TIME.toMillis()) { // more frequent runs would fall behind
                failingSince.remove(job);
            }
            return due;
        }
    }

    private void startIfDue(Jobs jobs, Queue queue, long millis) {
        if (millis <= clock.millis() + LOOK_AHEAD_MILLIS) {
            jobs.start("deliveries of " + queue.job + " to " + queue.channel, () -> deliverWhileDue(jobs, queue));
        }
    }

    private void deliverWhileDue(Jobs jobs, Queue queue) {
        for (Long due; (due = deliveries.get(queue)) != null && due <= clock.millis() + LOOK_AHEAD_MILLIS; ) {
            sleepUntil(due);
            ClusterState state = watcher.current();
            deliveries.remove(queue); // a run during the round adds its own entry
            if (jobs.isStopped() || !isOurs(jobs, state, queue.job)) {
                return;
            }
            long next = clock.millis() + PAUSE_MILLIS;
            try {
                next = asOwner(state, definition(state, queue.job), "to " + queue.channel, () -> deliver.apply(queue));
            } finally {
                if (next != Long.MAX_VALUE) {
                    deliveries.merge(queue, next, Math::min);
                }
            }
        }
    }

    /** Works with the shares of the last editor, who is also blamed if the work ends a worker. */
    private <T> T asOwner(ClusterState state, @Nullable Resource definition, String line, Supplier<T> work) {
        Sender owner = Sender.of(definition == null ? FairShare.NO_USER : definition.getOwner());
        Sender sender = WorkloadGroup.find(state, owner.groupId())
                .map(group -> group.sender(owner.user(), state))
                .orElse(owner);
        Semaphore own = permits.get(List.of(owner.user(), line));
        own.acquireUninterruptibly();
        try {
            return CurrentUser.call(sender.key(), work);
        } finally {
            own.release();
        }
    }

    private void sleepUntil(long millis) {
        Uninterruptibles.sleepUninterruptibly(
                Duration.ofMillis(Math.clamp(millis - clock.millis(), 0, LOOK_AHEAD_MILLIS)));
    }

    /** Finds the work that a dead coordinator has left: the states of deleted jobs, and the messages of policies. */
    private void sweep(Jobs jobs, ClusterState state) {
        if (!SystemIndex.JOBS.existsIn(state)) {
            return;
        }
        List<Json> defined = kinds.stream()
                .flatMap(kind -> state.objects().values(kind, Resource.class).stream())
                .map(definition -> Json.of(JobKind.jobOf(definition.getKind(), definition.getName())))
                .toList();
        Json isDeleted = Json.array(defined)
                .under("values")
                .under("ids")
                .under("must_not")
                .under("bool");
        Json isPending = Json.of(true).under("is_pending").under("term");
        Json body = Json.array(List.of(isDeleted, isPending))
                .under("should")
                .under("bool")
                .under("query")
                .with("_source", Json.of(false))
                .with("size", Json.of(AlertingSettings.MOST_MONITORS));
        documents.search(SystemIndex.JOBS, body).stream()
                .map(FetchedDocument::getId)
                .filter(job -> isOurs(jobs, state, job))
                .forEach(wake);
    }
}
