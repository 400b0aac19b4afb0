package io.diagon.coordinator.api.alerting;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.alerting.AlertChanges.Changed;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.notifications.Channel;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.protocol.jobs.Alert;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.MonitorProgress;
import io.diagon.protocol.jobs.MonitorProgressOrBuilder;
import io.diagon.script.runtime.JsonMaps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns one period of a monitor into its next alerts, their records and their messages. It changes nothing itself. Ids
 * and keys follow from the period, so a repeated run gives the same ones. One thread uses it, once.
 */
final class MonitorRun {
    private final StoredMonitor stored;
    private final JobKind.Period period;
    private final String reader;
    private final Services services;
    private final Map<String, Boolean> alertmanagers = new HashMap<>();
    private final List<Delivery> records = new ArrayList<>();
    private final MonitorProgress.Builder next;

    record Services(ClusterState cluster, Channels channels, Secrets secrets) {}

    record OfTrigger(
            Trigger trigger, Evaluation.Outcome outcome, List<Changed> alerts, List<Messages.Message> messages) {}

    record Result(MonitorProgress progress, List<Delivery> records, List<OfTrigger> triggers) {
        List<Delivery> deliveries() {
            return Stream.concat(
                            triggers.stream()
                                    .flatMap(trigger -> trigger.messages.stream())
                                    .map(Messages.Message::delivery),
                            records.stream())
                    .toList();
        }
    }

    /** @param reader the principal of the user whose permissions read the input */
    MonitorRun(StoredMonitor stored, JobKind.Period period, String reader, Services services) {
        this.stored = stored;
        this.period = period;
        this.reader = reader;
        this.services = services;
        this.next = MonitorProgress.newBuilder()
                .setMonitorName(monitor().name())
                .setMonitorVersion(stored.revision())
                .setIsWorkflow(monitor().isWorkflow())
                .setUserName(monitor().json().at("user", "name").text())
                .addAllBackendRoles(stored.backendRoles());
    }

    static MonitorProgress progressOf(JobState state) {
        try {
            return MonitorProgress.parseFrom(state.getProgress());
        } catch (InvalidProtocolBufferException damaged) {
            return MonitorProgress.getDefaultInstance(); // the monitor finds its alerts again
        }
    }

    Result evaluate(JobState state, Evaluation input) {
        input.findings().forEach(findings -> {
            records.addAll(findings.records(reader));
            next.putScans(findings.stored().id(), findings.scan().progress());
        });
        return apply(state, input.results(), input::of);
    }

    /** The input has failed. */
    Result fail(JobState state, String reason) {
        progressOf(state)
                .getScansMap()
                .forEach((id, scan) ->
                        next.putScans(id, scan.toBuilder().setIsBehind(false).build()));
        return apply(state, List.of(), (_, _) -> Evaluation.Outcome.failed(reason));
    }

    private Result apply(
            JobState state,
            List<?> results,
            BiFunction<Trigger, Map<String, @Nullable Object>, Evaluation.Outcome> condition) {
        Map<String, List<Alert>> known = progressOf(state).getAlertsList().stream()
                .collect(Collectors.groupingBy(Alert::getTriggerId, LinkedHashMap::new, Collectors.toList()));
        List<OfTrigger> triggers = new ArrayList<>();
        for (Trigger trigger : monitor().triggers()) {
            List<Alert> before = Objects.requireNonNullElse(known.remove(trigger.id()), List.of());
            Map<String, @Nullable Object> ctx = context(trigger, results, before);
            Evaluation.Outcome outcome = condition.apply(trigger, ctx);
            ctx.putAll(outcome.context());
            ctx.put("error", outcome.failure().isEmpty() ? null : outcome.failure());
            List<Changed> alerts = new AlertChanges(
                            trigger,
                            before,
                            now(),
                            reader,
                            key -> idOf(trigger.id(), key, isFinding(trigger, key) ? 0 : now()))
                    .apply(outcome);
            triggers.add(new OfTrigger(trigger, outcome, alerts, new Messages(this, trigger, ctx).about(alerts)));
            keep(before, alerts, state);
        }
        known.values().forEach(ofRemoved -> records.addAll(deleted(stored.id(), next, ofRemoved, now())));
        return new Result(next.build(), records, triggers);
    }

    private static boolean isFinding(Trigger trigger, String key) {
        return trigger.condition() instanceof Trigger.OnQueries && !key.isEmpty();
    }

    /** The last records of the alerts of a trigger or a monitor that is gone. */
    static List<Delivery> deleted(String id, MonitorProgressOrBuilder monitor, List<Alert> alerts, long millis) {
        return alerts.stream()
                .filter(alert -> alert.getState() != Alert.State.PENDING)
                .map(alert -> AlertRecords.next(
                        id,
                        monitor,
                        alert.toBuilder().setState(Alert.State.DELETED).setEndMillis(millis)))
                .toList();
    }

    /** An alert gets a record when its state or its failures change, or when it has sent a message. */
    private void keep(List<Alert> before, List<Changed> alerts, JobState state) {
        Map<String, Alert> byId = new HashMap<>();
        before.forEach(alert -> byId.put(alert.getId(), alert));
        Table<String, String, String> failures = HashBasedTable.create(); // by subject and channel
        state.getOutboxList().stream()
                .filter(delivery -> delivery.hasNotification() && delivery.getFailures() > 0)
                .forEach(delivery -> failures.put(delivery.getSubject(), delivery.getChannel(), delivery.getFailure()));
        for (Changed changed : alerts) {
            Alert.Builder alert = changed.alert();
            if (alert.getState() != Alert.State.ERROR) {
                SortedMap<String, String> byChannel = new TreeMap<>(failures.row(alert.getTriggerId()));
                byChannel.putAll(failures.row(alert.getId()));
                AlertChanges.recordFailingChannels(alert, byChannel, now());
            }
            Alert old = byId.getOrDefault(alert.getId(), Alert.getDefaultInstance());
            if (alert.getState() != Alert.State.PENDING
                    && (alert.getState() != old.getState()
                            || alert.getNotifiedMillis() != old.getNotifiedMillis()
                            || !alert.getFailuresList().equals(old.getFailuresList()))) {
                records.add(AlertRecords.next(stored.id(), next, alert));
            }
            if (alert.getState() != Alert.State.COMPLETED && alert.getDocument().isEmpty()) {
                next.addAlerts(alert);
            }
        }
    }

    Map<String, @Nullable Object> context(Trigger trigger, List<?> results, List<Alert> alerts) {
        Map<String, @Nullable Object> ofMonitor = JsonMaps.readObject(
                monitor().json().without(List.of("ui_metadata", "triggers")).toBytes());
        ofMonitor.put("_id", stored.id());
        ofMonitor.put("_version", stored.revision());
        Map<String, @Nullable Object> ctx = new HashMap<>();
        ctx.put("monitor", ofMonitor);
        ctx.put("trigger", JsonMaps.readObject(trigger.json().toBytes()));
        ctx.put("results", results);
        ctx.put("periodStart", Instant.ofEpochMilli(period.startMillis()));
        ctx.put("periodEnd", Instant.ofEpochMilli(period.endMillis()));
        ctx.put("last_update_time", ofMonitor.get("last_update_time"));
        alerts.stream()
                .filter(alert -> alert.getKey().isEmpty() && alert.getState() != Alert.State.PENDING)
                .forEach(alert -> ctx.put("alert", AlertRecords.variables(alert, reader)));
        return ctx;
    }

    Monitor monitor() {
        return stored.monitor();
    }

    /** The end of the period. */
    long now() {
        return period.endMillis();
    }

    long millisToNextRun() {
        return Math.min(Duration.ofDays(366).toMillis(), stored.schedule().next(now()) - now());
    }

    String reader() {
        return reader;
    }

    ClusterState cluster() {
        return services.cluster;
    }

    String idOf(String subject, String part, long millis) {
        return services.secrets.idOf(stored.id(), subject, part, millis);
    }

    boolean isAlertmanager(String channel) {
        return alertmanagers.computeIfAbsent(
                channel,
                id -> services.channels
                        .find(id)
                        .filter(found -> found.channel().type() == Channel.Type.ALERTMANAGER)
                        .isPresent());
    }
}
