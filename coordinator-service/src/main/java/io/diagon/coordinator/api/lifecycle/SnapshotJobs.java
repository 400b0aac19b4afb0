package io.diagon.coordinator.api.lifecycle;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.Notification;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.PolicyRun;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.text.HumanReadable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the jobs of snapshot policies. The start of a job is stored first, so another coordinator can finish it.
 * Thread-safe.
 */
final class SnapshotJobs {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotJobs.class);
    /** How long a job is repeated while no master or data node answers. */
    private static final Duration RETRY_TIME = Duration.ofMinutes(10);

    private final IndexAction.Clients cluster;

    SnapshotJobs(IndexAction.Clients cluster) {
        this.cluster = cluster;
    }

    /** Runs the jobs that are due, one after the other. Returns when the next one is due, unless the policy changes. */
    long run(String name) {
        run(name, "creation", SnapshotPolicy::creation, Policy::getCreation, Policy.Builder::setCreation, this::create);
        run(name, "deletion", SnapshotPolicy::deletion, Policy::getDeletion, Policy.Builder::setDeletion, this::delete);
        Policy policy = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
        if (policy == null) {
            return Long.MAX_VALUE;
        }
        SnapshotPolicy parsed = SnapshotPolicy.of(policy);
        return Math.min(
                dueMillis(policy, parsed, parsed.creation(), policy.getCreation()),
                dueMillis(policy, parsed, parsed.deletion(), policy.getDeletion()));
    }

    private static long dueMillis(
            Policy policy, SnapshotPolicy parsed, SnapshotPolicy.@Nullable Job job, PolicyRun last) {
        if (job != null && last.getStatus() == PolicyRun.Status.IN_PROGRESS) {
            return 0;
        }
        return job != null && parsed.isEnabled() ? job.nextMillis(policy, last) : Long.MAX_VALUE;
    }

    /** Returns the message for the explain API. */
    @FunctionalInterface
    private interface Work {
        String run(Policy policy, SnapshotPolicy parsed, PolicyRun run);
    }

    /** Reads the policy anew, because a user may have stopped or changed it during the job before. */
    private void run(
            String name,
            String kind,
            Function<SnapshotPolicy, SnapshotPolicy.@Nullable Job> choose,
            Function<Policy, PolicyRun> read,
            BiConsumer<Policy.Builder, PolicyRun> write,
            Work work) {
        Policy policy = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
        if (policy == null) {
            return;
        }
        SnapshotPolicy parsed = SnapshotPolicy.of(policy);
        SnapshotPolicy.Job job = choose.apply(parsed);
        long now = cluster.clock().millis();
        if (job == null || dueMillis(policy, parsed, job, read.apply(policy)) > now) {
            return;
        }
        PolicyRun.Builder run = read.apply(policy).toBuilder();
        if (run.getStatus() != PolicyRun.Status.IN_PROGRESS) {
            run.setStatus(PolicyRun.Status.IN_PROGRESS)
                    .setStartMillis(now)
                    .clearEndMillis()
                    .clearMessage();
            store(policy, write, run);
        }
        try {
            run.setMessage(work.run(policy, parsed, run.build()));
            run.setStatus(
                            cluster.clock().millis() - run.getStartMillis() > job.limitMillis()
                                    ? PolicyRun.Status.TIME_LIMIT_EXCEEDED
                                    : PolicyRun.Status.SUCCESS)
                    .setSuccessMillis(run.getStartMillis());
        } catch (SearchException failure) {
            long took = cluster.clock().millis() - run.getStartMillis();
            if (failure.code().retryable() && took < Math.min(RETRY_TIME.toMillis(), job.limitMillis())) {
                return;
            }
            LOG.warn("job of snapshot policy failed [{}]: {}", name, failure.getMessage());
            run.setStatus(took >= job.limitMillis() ? PolicyRun.Status.TIME_LIMIT_EXCEEDED : PolicyRun.Status.FAILED)
                    .setMessage(failure.toFailure().getReason());
        }
        Policy newest = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
        if (newest != null && read.apply(newest).getStartMillis() == run.getStartMillis()) {
            report(policy, parsed.notice(), kind, run.build());
            store(newest, write, run.setEndMillis(cluster.clock().millis()));
        }
    }

    /** Precedes the end of the job, so a crash repeats the message and does not lose it. */
    private void report(Policy policy, SnapshotPolicy.@Nullable Notice notice, String kind, PolicyRun run) {
        String event =
                switch (run.getStatus()) {
                    case SUCCESS -> kind;
                    case TIME_LIMIT_EXCEEDED -> "time_limit_exceeded";
                    default -> "failure";
                };
        if (notice == null
                || !notice.events().contains(event)
                || run.getMessage().equals(deleted(List.of()))) {
            return;
        }
        String job = Policies.jobOf(policy);
        Notification.Builder message = Notification.newBuilder()
                .setTitle("Snapshot Management - " + policy.getName())
                .setText(run.getMessage());
        byte[] attempt = (job + kind + run.getStartMillis()).getBytes(StandardCharsets.UTF_8);
        cluster.jobs()
                .post(
                        job,
                        Delivery.newBuilder()
                                .setKey(UUID.nameUUIDFromBytes(attempt).toString())
                                .setChannel(notice.channel())
                                .setNotification(message)
                                .build());
    }

    private void store(Policy policy, BiConsumer<Policy.Builder, PolicyRun> write, PolicyRun.Builder run) {
        Policy.Builder changed = policy.toBuilder();
        write.accept(changed, run.build());
        cluster.commands().execute(ClusterCommand.newBuilder().setPutPolicy(changed), IndexActions.TIMEOUT);
    }

    /** A snapshot that exceeds the time limit is not aborted; the job only stops waiting for it. */
    private String create(Policy policy, SnapshotPolicy parsed, PolicyRun run) {
        String repository = parsed.repository();
        String name = parsed.snapshotName(policy.getName(), run.getStartMillis());
        String id = cluster.repositories().headers(repository, List.of(name), true).stream()
                .map(Snapshot::getUuid)
                .findFirst()
                .orElseGet(() -> cluster.snapshots()
                        .create(
                                repository,
                                name,
                                parsed.options(),
                                cluster.commands().state(),
                                IndexActions.TIMEOUT));
        awaitEnd(id, parsed.creation(), run);
        if (cluster.repositories().readable(repository, name).getState() != Snapshot.State.SUCCESS) {
            throw new SearchException(ErrorCode.SNAPSHOT, "Snapshot " + name + " lacks some shards.");
        }
        return "Snapshot " + name + " creation has finished successfully.";
    }

    private String delete(Policy policy, SnapshotPolicy parsed, PolicyRun run) {
        Set<String> searched = cluster.commands().state().indices().values().stream()
                .map(index -> index.getRecoverySource().getSnapshot().getUuid())
                .collect(Collectors.toSet());
        List<Snapshot> own = cluster.repositories().headers(parsed.repository()).stream()
                .filter(snapshot -> SnapshotPolicy.hasMade(policy, snapshot))
                .toList();
        List<Snapshot> expired = parsed.retention().expired(own, cluster.clock().millis()).stream()
                .filter(snapshot -> !searched.contains(snapshot.getUuid()))
                .toList();
        // A user may have stopped or changed the policy while the job waited for the repository.
        Policy newest = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, policy.getName());
        if (!parsed.isEnabled() || newest == null || !newest.getDefinition().equals(policy.getDefinition())) {
            return "The policy was stopped or changed, so no more snapshots were deleted.";
        }
        if (!expired.isEmpty()) {
            awaitEnd(
                    cluster.snapshots().delete(parsed.repository(), expired, IndexActions.TIMEOUT),
                    Objects.requireNonNull(parsed.deletion()),
                    run);
        }
        return deleted(expired);
    }

    private static String deleted(List<Snapshot> expired) {
        return "Snapshot(s) "
                + expired.stream().map(Snapshot::getName).limit(100).toList() + " deletion has finished.";
    }

    private void awaitEnd(String id, SnapshotPolicy.Job job, PolicyRun run) {
        long left = Math.min(
                job.limitMillis() - (cluster.clock().millis() - run.getStartMillis()),
                Duration.ofDays(30).toMillis());
        // Without a result the operation may have ended long ago, while another coordinator ran the job.
        if (cluster.snapshots().await(id, Duration.ofMillis(left + 1)).isEmpty()
                && cluster.clock().millis() - run.getStartMillis() > job.limitMillis()) {
            throw new SearchException(
                    ErrorCode.SNAPSHOT, "Time limit " + HumanReadable.duration(job.limitMillis()) + " exceeded.");
        }
    }
}
