package io.diagon.coordinator.api.alerting;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.alerting.AlertChanges.Changed;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.jobs.JobTurns;
import io.diagon.coordinator.core.jobs.Outbox;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.core.notifications.Notifier;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Alert;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.Notification;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.settings.TimeValues;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * {@code _execute} runs a stored monitor or that of its body, with the permissions of the caller. It sends its messages
 * at once and only once, and reports their failures. With {@code from}, it lists the alerts that past periods would
 * have had.
 */
@Component
final class ExecuteEndpoint implements RestEndpoint {
    /** Two weeks of minutes. */
    private static final int MAX_PERIODS = 20_160;

    /** As in OpenSearch, the trial of a document monitor reads the last documents of each shard. */
    private static final int LOOK_BACK = 10;

    private static final Parameter<Boolean> DRY_RUN = Parameter.flag("dryrun");
    private static final Parameter<String> PERIOD_END = Parameter.text("period_end");
    private static final Parameter<String> FROM = Parameter.text("from");
    private static final Pattern RELATIVE = Pattern.compile("now(?:-(.+))?");

    private final Monitors monitors;
    private final MonitorJobs jobs;
    private final JobStates states;
    private final Outbox outbox;
    private final Notifier notifier;
    private final ClusterStateWatcher watcher;
    private final InstantSource clock;

    ExecuteEndpoint(
            Monitors monitors,
            MonitorJobs jobs,
            JobStates states,
            Outbox outbox,
            Notifier notifier,
            ClusterStateWatcher watcher,
            InstantSource clock) {
        this.monitors = monitors;
        this.jobs = jobs;
        this.states = states;
        this.outbox = outbox;
        this.notifier = notifier;
        this.watcher = watcher;
        this.clock = clock;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/_execute", "/{id}/_execute")) {
            routes.post(
                    MonitorEndpoint.PATH + path,
                    Action.EXECUTE_MONITOR,
                    request -> execute(request, false),
                    DRY_RUN,
                    PERIOD_END,
                    FROM);
        }
        routes.post(
                MonitorEndpoint.WORKFLOWS + "/{id}/_execute",
                Action.EXECUTE_WORKFLOW,
                request -> execute(request, true),
                DRY_RUN,
                PERIOD_END);
    }

    private RestResponse execute(RestRequest request, boolean onlyWorkflows) {
        StoredMonitor stored = request.hasVariable("id")
                ? monitors.named(request, onlyWorkflows)
                : monitors.parse(request, "", null, false);
        long end = request.has(PERIOD_END)
                ? time(request, PERIOD_END)
                : clock.millis() - stored.monitor().delayMillis();
        boolean isDry = request.get(DRY_RUN, false);
        Map<String, @Nullable Object> response = request.has(FROM)
                ? trial(stored, time(request, FROM), end, request)
                : once(stored, new JobKind.Period(stored.schedule().startOf(end), end), isDry, request);
        return RestResponse.json(json -> JsonMaps.write(response, json));
    }

    private long time(RestRequest request, Parameter<String> parameter) {
        String text = request.get(parameter, "");
        Matcher relative = RELATIVE.matcher(text);
        if (relative.matches()) {
            return clock.millis()
                    - (relative.group(1) == null ? 0 : TimeValues.millis(relative.group(1), parameter.name()));
        }
        try {
            return text.matches("\\d{1,14}(ms)?")
                    ? Long.parseLong(text.replace("ms", ""))
                    : Instant.parse(text).toEpochMilli();
        } catch (DateTimeException | ArithmeticException malformed) {
            throw SearchException.invalid(
                    "[" + parameter.name() + "] is none of [now-7d], an ISO time and milliseconds [" + text + "]",
                    malformed);
        }
    }

    private Map<String, @Nullable Object> once(
            StoredMonitor stored, JobKind.Period period, boolean isDry, RestRequest request) {
        // A caller who sees less than the user of the monitor would complete its alerts.
        boolean commits = !isDry && stored.revision() > 0 && request.access().maySeeResultsOf(stored.editor());
        if (commits && period.endMillis() > clock.millis()) {
            throw SearchException.invalid("[period_end] may be in the future only with [dryrun]");
        }
        // Any other run starts without alerts, so it shows each message, also one that is throttled now.
        JobState before = commits ? states.read(stored.job()).state() : JobState.getDefaultInstance();
        MonitorRun run = jobs.newRun(stored, period, request.access().user().principal());
        Map<String, @Nullable Object> input = new LinkedHashMap<>(Map.of("results", List.of()));
        MonitorRun.Result result;
        try {
            Evaluation evaluation = jobs.read(stored, before, period, request.access(), request.memory(), LOOK_BACK);
            input.put("results", evaluation.results());
            input.putAll(evaluation.rows());
            input.put("error", null);
            result = run.evaluate(before, evaluation);
        } catch (SearchException failure) {
            RequestScope.current().checkCancelled();
            if (failure.code() == ErrorCode.FORBIDDEN) {
                throw failure;
            }
            input.put("error", Monitor.reasonOf(failure));
            result = run.fail(before, Monitor.reasonOf(failure));
        }
        if (commits) {
            commit(stored, before, result);
        }
        Map<String, Object> triggers = new LinkedHashMap<>();
        result.triggers().forEach(each -> triggers.put(each.trigger().id(), report(each, isDry)));
        Map<String, @Nullable Object> response = head(stored, period);
        response.put("error", input.get("error"));
        response.put("input_results", input);
        response.put("trigger_results", triggers);
        return response;
    }

    private static Map<String, @Nullable Object> head(StoredMonitor stored, JobKind.Period period) {
        Map<String, @Nullable Object> response = new LinkedHashMap<>();
        response.put(
                stored.monitor().isWorkflow() ? "workflow_name" : "monitor_name",
                stored.monitor().name());
        response.put("period_start", period.startMillis());
        response.put("period_end", period.endMillis());
        return response;
    }

    private void commit(StoredMonitor stored, JobState before, MonitorRun.Result result) {
        ClusterState cluster = watcher.current();
        states.update(stored.job(), state -> {
            if (!state.getProgress().equals(before.getProgress())) {
                throw new SearchException(ErrorCode.VERSION_CONFLICT, "another run has changed the alerts meanwhile");
            }
            return Outbox.add(
                            JobTurns.withRevision(state, stored.revision(), cluster), result.records(), clock.millis())
                    .setProgress(result.progress().toByteString())
                    .build();
        });
        outbox.deliver(stored.job(), Outbox.RECORDS);
    }

    /** Sends the messages, unless the run is dry. */
    private Map<String, @Nullable Object> report(MonitorRun.OfTrigger result, boolean isDry) {
        Evaluation.Outcome outcome = result.outcome();
        Map<String, @Nullable Object> report = new LinkedHashMap<>();
        report.put("name", result.trigger().name());
        report.put(
                "triggered", !outcome.matches().isEmpty() || !outcome.failure().isEmpty());
        report.put("error", outcome.failure().isEmpty() ? null : outcome.failure());
        report.putAll(outcome.context());
        Map<String, Map<String, @Nullable Object>> actions = new LinkedHashMap<>();
        report.put("action_results", actions);
        if (result.trigger().condition() instanceof Trigger.OnQueries) {
            report.put(
                    "triggeredDocs",
                    outcome.matches().stream()
                            .flatMap(match -> Json.parse(match.content()).at("related_doc_ids").asTexts().stream())
                            .toList());
        } else if (!(result.trigger().condition() instanceof BucketCondition)) {
            result.messages().forEach(message -> actions.put(message.action().id(), send(message, isDry)));
            return report;
        }
        Map<String, String> keysOfAlerts = new HashMap<>();
        Map<String, @Nullable Object> buckets = new LinkedHashMap<>();
        for (Changed changed : result.alerts()) {
            Map<String, @Nullable Object> alert = AlertRecords.variables(
                    changed.alert().build(), changed.alert().getReader());
            if (changed.alert().getState() != Alert.State.COMPLETED
                    && changed.change() != null
                    && alert.get("bucket_keys") instanceof String keys) {
                buckets.put(keys, alert.get("agg_alert_content"));
                keysOfAlerts.put(changed.alert().getId(), keys);
            }
        }
        report.put("agg_result_buckets", buckets);
        for (Messages.Message message : result.messages()) {
            String subject = message.delivery().getSubject();
            actions.computeIfAbsent(keysOfAlerts.getOrDefault(subject, subject), _ -> new LinkedHashMap<>())
                    .put(message.action().id(), send(message, isDry));
        }
        return report;
    }

    private Map<String, @Nullable Object> send(Messages.Message message, boolean isDry) {
        Delivery delivery = message.delivery();
        Notification text = delivery.getNotification();
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("id", message.action().id());
        result.put("name", message.action().name());
        result.put("output", Map.of("subject", text.getTitle(), "message", text.getText()));
        result.put("throttled", false);
        result.put("executionTime", clock.millis());
        result.put("error", null);
        try {
            if (!isDry) {
                notifier.send(delivery.getChannel(), text, delivery.getKey());
            }
        } catch (SearchException failure) {
            result.put("error", Monitor.reasonOf(failure));
        }
        return result;
    }

    private Map<String, @Nullable Object> trial(StoredMonitor stored, long from, long to, RestRequest request) {
        if (!(stored.monitor().input() instanceof MonitorInput.Search)) {
            throw SearchException.invalid("[from] needs a monitor with a [search], because other inputs have no past");
        }
        Schedule schedule = stored.schedule();
        long[] ends = LongStream.iterate(schedule.next(from), end -> end <= to, schedule::next)
                .limit(MAX_PERIODS + 1)
                .toArray();
        if (from > to || ends.length > MAX_PERIODS) {
            throw SearchException.invalid("[from] must precede [period_end] by at most [" + MAX_PERIODS + "] periods");
        }
        Map<String, Json> alerts = new LinkedHashMap<>();
        JobState state = JobState.getDefaultInstance();
        long messages = 0;
        for (long end : ends) {
            JobKind.Period period = new JobKind.Period(schedule.previous(end), end);
            MonitorRun.Result result = jobs.newRun(
                            stored, period, request.access().user().principal())
                    .evaluate(state, jobs.read(stored, state, period, request.access(), request.memory(), 0));
            state = JobState.newBuilder()
                    .setProgress(result.progress().toByteString())
                    .build();
            messages += result.deliveries().size() - result.records().size();
            result.records()
                    .forEach(record -> alerts.put(
                            record.getSubject(),
                            AlertRecords.shownTo(request.access(), Json.parse(record.getRecord()))));
            if (alerts.size() > Evaluation.MAX_ALERTS) {
                throw SearchException.invalid("[from] covers more than [" + Evaluation.MAX_ALERTS + "] alerts");
            }
        }
        Map<String, @Nullable Object> response = head(stored, new JobKind.Period(from, to));
        response.put("periods", ends.length);
        response.put("messages", messages);
        response.put(
                "alerts", JsonMaps.read(Json.array(List.copyOf(alerts.values())).toBytes()));
        return response;
    }
}
