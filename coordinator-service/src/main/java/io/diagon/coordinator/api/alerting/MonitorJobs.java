package io.diagon.coordinator.api.alerting;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.MonitorProgress;
import io.diagon.protocol.jobs.ScanProgress;
import io.diagon.script.ScriptThreads;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Runs monitors on their schedules, with the present permissions of their last editors. Thread-safe. */
@Component
final class MonitorJobs implements JobKind {
    private static final int MAX_WAITING_BYTES = 4 << 20;

    private final ClusterStateWatcher watcher;
    private final Monitors monitors;
    private final Searches searches;
    private final Channels channels;
    private final Secrets secrets;
    private final JobLogins logins;
    private final LocalRequests requests;
    private final RequestBreaker breaker;
    private final ScriptThreads threads;
    private final InstantSource clock;

    MonitorJobs(
            ClusterStateWatcher watcher,
            Monitors monitors,
            Searches searches,
            Channels channels,
            Secrets secrets,
            JobLogins logins,
            LocalRequests requests,
            RequestBreaker breaker,
            ScriptThreads threads,
            InstantSource clock) {
        this.watcher = watcher;
        this.monitors = monitors;
        this.searches = searches;
        this.channels = channels;
        this.secrets = secrets;
        this.logins = logins;
        this.requests = requests;
        this.breaker = breaker;
        this.threads = threads;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return StoredMonitor.KIND;
    }

    @Override
    public Optional<Timing> timing(Resource definition, JobState state) {
        StoredMonitor stored = StoredMonitor.of(definition);
        Monitor monitor = stored.monitor();
        List<Monitor> parts = new ArrayList<>(List.of(monitor));
        if (monitor.input() instanceof MonitorInput.Delegates(List<String> ids)) {
            ids.forEach(id -> monitors.find(id).ifPresent(delegate -> parts.add(delegate.monitor())));
        }
        return monitor.isEnabled()
                ? Optional.of(new Timing(
                        stored.schedule(),
                        stored.sinceMillis(),
                        parts.stream().mapToLong(Monitor::delayMillis).max().orElseThrow(),
                        parts.stream()
                                .allMatch(part -> part.isWorkflow() || part.input() instanceof MonitorInput.Search),
                        MonitorRun.progressOf(state).getScansMap().values().stream()
                                        .anyMatch(ScanProgress::getIsBehind)
                                && !isFull(state)))
                : Optional.empty();
    }

    @Override
    public Result run(Resource definition, JobState state, Period period) {
        StoredMonitor stored = StoredMonitor.of(definition);
        try (RequestMemory memory = breaker.open()) {
            RequestScope.current().detach(memory::abandon);
            Access access = logins.accessOf(stored.purpose(), stored.login(), MonitorEndpoint.PATH + "/" + stored.id());
            Evaluation input = read(stored, state, period, access, memory, 0);
            return toJob(newRun(stored, period, stored.editor()).evaluate(state, input));
        } catch (SearchException failure) {
            throw new SearchException(failure.code(), Monitor.reasonOf(failure), failure);
        }
    }

    @Override
    public Result fail(Resource definition, JobState state, Period period, String reason) {
        StoredMonitor stored = StoredMonitor.of(definition);
        return toJob(newRun(stored, period, stored.editor()).fail(state, reason));
    }

    @Override
    public List<Delivery> end(String name, JobState state) {
        MonitorProgress progress = MonitorRun.progressOf(state);
        return MonitorRun.deleted(name, progress, progress.getAlertsList(), clock.millis());
    }

    /** @param lookBack a document monitor without positions reads so many of the last operations of each shard */
    Evaluation read(
            StoredMonitor stored, JobState state, Period period, Access access, RequestMemory memory, int lookBack) {
        Monitor monitor = stored.monitor();
        var reading = new MonitorInput.Reading(requests, access, memory, period);
        List<Findings> findings = new ArrayList<>();
        Map<String, @Nullable Object> result =
                switch (monitor.input()) {
                    case MonitorInput.Request request -> request.read(reading);
                    case DocumentInput input -> {
                        Caller caller =
                                Caller.ofTask(access.to(Action.SEARCH), memory).at(period.endMillis());
                        findings.add(new Findings(
                                stored, scan(stored, input, state, caller, lookBack), period.endMillis(), secrets));
                        yield findings.getFirst().byQuery();
                    }
                    case MonitorInput.Delegates(List<String> ids) -> {
                        Map<String, @Nullable Object> triggered = new LinkedHashMap<>();
                        for (String id : ids) {
                            StoredMonitor delegate = monitors.delegate(id, access);
                            // Otherwise its editor could run any query with the permissions of the workflow.
                            if (!delegate.editor().equals(stored.editor())
                                    && delegate.editMillis() > stored.editMillis()) {
                                throw SearchException.invalid(
                                        "another user has changed a delegate, so store the workflow again [" + id
                                                + "]");
                            }
                            Evaluation own = read(delegate, state, period, access, memory, lookBack);
                            findings.addAll(own.findings());
                            triggered.put(id, hasTriggered(delegate, own, period));
                        }
                        yield triggered;
                    }
                };
        return new Evaluation(monitor, reading, threads, result, findings);
    }

    /** A delegate gets no alert, and sends no message. Its failure is that of the workflow. */
    private boolean hasTriggered(StoredMonitor delegate, Evaluation input, Period period) {
        MonitorRun run = newRun(delegate, period, "");
        boolean holds = false;
        for (Trigger trigger : delegate.monitor().triggers()) {
            Evaluation.Outcome outcome = input.of(trigger, run.context(trigger, input.results(), List.of()));
            if (!outcome.failure().isEmpty()) {
                throw SearchException.invalid("delegate [" + delegate.id() + "]: " + outcome.failure());
            }
            holds |= !outcome.matches().isEmpty();
        }
        return holds;
    }

    private DocumentScan.Result scan(
            StoredMonitor stored, DocumentInput input, JobState state, Caller caller, int lookBack) {
        ScanProgress before = MonitorRun.progressOf(state).getScansMap().get(stored.id());
        if (isFull(state)) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "the earlier findings and alerts cannot be written");
        }
        ClusterState cluster = watcher.current();
        boolean readsSources = stored.monitor().triggers().stream()
                .flatMap(trigger -> trigger.actions().stream())
                .anyMatch(action -> action.showsDocuments(cluster));
        caller.access().require(Action.SEARCH);
        List<IndexPosition> known = before == null ? List.of() : before.getPositionsList();
        try (DocumentScan scan = new DocumentScan(searches, input, caller, known, false)) {
            return scan.scan(
                    before == null ? scan.start(lookBack) : before, stored.editMillis(), readsSources, cluster);
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    /** A document monitor waits for the writes of its records, because a full outbox would drop them. */
    private static boolean isFull(JobState state) {
        return state.getOutboxList().stream()
                        .mapToLong(each -> each.getRecord().size())
                        .sum()
                > MAX_WAITING_BYTES;
    }

    MonitorRun newRun(StoredMonitor stored, Period period, String reader) {
        return new MonitorRun(stored, period, reader, new MonitorRun.Services(watcher.current(), channels, secrets));
    }

    private static Result toJob(MonitorRun.Result result) {
        return new Result(result.progress().toByteString(), result.deliveries());
    }
}
