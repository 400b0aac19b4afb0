package io.diagon.coordinator.api.transforms;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.TransformProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs transforms or rollups on their schedules, with the present permissions of their last editors. After a failure, a
 * job continues in its next period. Thread-safe.
 */
final class PivotJobs implements JobKind {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PivotKind kind;
    private final PivotRun.Services services;
    private final JobLogins logins;
    private final RequestBreaker breaker;

    PivotJobs(PivotKind kind, PivotRun.Services services, JobLogins logins, RequestBreaker breaker) {
        this.kind = kind;
        this.services = services;
        this.logins = logins;
        this.breaker = breaker;
    }

    @Override
    public String kind() {
        return kind.plural();
    }

    @Override
    public Optional<Timing> timing(Resource definition, JobState state) {
        PivotJob job = StoredPivot.of(kind, definition).job();
        TransformProgress progress = job.progressIn(state);
        boolean isDue = progress.getEnabledMillis() == job.enabledMillis()
                ? progress.hasPass() && progress.getFailure().isEmpty()
                : job.startsAtOnce();
        return job.isEnabled() && !job.isFinished(progress)
                ? Optional.of(new Timing(job.schedule(), job.enabledMillis(), job.delayMillis(), false, isDue))
                : Optional.empty();
    }

    @Override
    public Result run(Resource definition, JobState state, Period period) {
        StoredPivot stored = StoredPivot.of(kind, definition);
        PivotJob job = stored.job();
        Access access = logins.accessOf(stored.purpose(), stored.login(), kind.path + "/" + stored.id());
        try (RequestMemory memory = breaker.open()) {
            RequestScope.current().detach(memory::abandon);
            Caller caller = Caller.ofTask(access.to(Action.SEARCH), memory);
            try (PivotRun run = new PivotRun(services, job.pivot(), stored.id(), caller, job.progressIn(state))) {
                TransformProgress progress =
                        run.advance().toBuilder().clearFailure().build();
                if (!job.isContinuous()
                        && !progress.hasPass()
                        && progress.getPassedFailure().isEmpty()) {
                    disable(stored);
                }
                return result(stored, job.progressIn(state), progress);
            }
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    /** The definition keeps this, so the loss of the job's state cannot start it again. */
    private void disable(StoredPivot stored) {
        Resource.Builder disabled =
                stored.enabledSince(0, services.clock().millis()).toResource();
        try {
            services.commands().execute(ClusterCommand.newBuilder().setPutResource(disabled), TIMEOUT);
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.VERSION_CONFLICT) { // a user has changed or deleted the job meanwhile
                throw failure;
            }
        }
    }

    @Override
    public Result fail(Resource definition, JobState state, Period period, String reason) {
        StoredPivot stored = StoredPivot.of(kind, definition);
        TransformProgress before = stored.job().progressIn(state);
        return result(stored, before, before.toBuilder().setFailure(reason).build());
    }

    /** Only the first of the failures in a row sends a message. */
    private Result result(StoredPivot stored, TransformProgress before, TransformProgress after) {
        String reason = PivotJob.failureOf(after);
        boolean isNews = !reason.isEmpty() && PivotJob.failureOf(before).isEmpty();
        List<Delivery> messages = stored.job().notice().filter(_ -> isNews).stream()
                .map(notice -> notice.about(
                        stored.jobId(),
                        before.getMetadataId() + '/' + before.getUpdatedMillis(),
                        "The " + kind.label() + " [" + stored.id() + "] fails",
                        Map.of(kind.label() + "_id", stored.id(), "failure_reason", reason),
                        services.watcher().current()))
                .toList();
        return new Result(
                after.toBuilder()
                        .setEnabledMillis(stored.job().enabledMillis())
                        .setUpdatedMillis(services.clock().millis())
                        .build()
                        .toByteString(),
                messages);
    }

    @Override
    public List<Delivery> end(String name, JobState state) {
        return List.of();
    }
}
