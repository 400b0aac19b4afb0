package io.diagon.coordinator.api.alerting;

import io.diagon.coordinator.api.alerting.AlertChanges.Changed;
import io.diagon.coordinator.api.alerting.TriggerAction.Change;
import io.diagon.dsl.template.Template;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Alert;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.Notification;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides which messages the actions of a trigger send in one period, and writes them. One thread uses it. */
final class Messages {
    private static final int MAX_LENGTH = 256 << 10;
    /** As Prometheus does, an active alert goes to Alertmanager once a minute, and lasts for four such times. */
    private static final long RESEND_MILLIS = 60_000;

    private static final int LIFETIME_FACTOR = 4;

    /** As in OpenSearch, more alerts about documents share one message. */
    private static final int MAX_SINGLE_DOCUMENTS = 50;

    private final MonitorRun run;
    private final Trigger trigger;
    private final Map<String, @Nullable Object> ctx;
    private final Map<Script, Template> templates = new HashMap<>();
    private final List<Message> messages = new ArrayList<>();

    record Message(TriggerAction action, Delivery delivery) {}

    /** @param ctx the variables that all messages share */
    Messages(MonitorRun run, Trigger trigger, Map<String, @Nullable Object> ctx) {
        this.run = run;
        this.trigger = trigger;
        this.ctx = ctx;
    }

    /** Notes each message in its alerts. */
    List<Message> about(List<Changed> alerts) {
        for (TriggerAction action : trigger.actions()) {
            if (run.isAlertmanager(action.channel())) {
                alerts.forEach(changed -> mirror(action, changed));
                continue;
            }
            List<Changed> due =
                    alerts.stream().filter(changed -> isDue(action, changed)).toList();
            if (action.isPerAlert()
                    && !(trigger.condition() instanceof Trigger.OnQueries && due.size() > MAX_SINGLE_DOCUMENTS)) {
                due.forEach(changed -> add(
                        action,
                        changed.alert().getId(),
                        changed.alert().getDocument().isEmpty() ? run.now() : 0,
                        List.of(changed)));
            } else if (!due.isEmpty()) {
                add(action, trigger.id(), run.now(), due);
            }
        }
        return messages;
    }

    /** The beginning of a failure is never silent, and neither is an end that the action asks for. */
    private boolean isDue(TriggerAction action, Changed changed) {
        Alert.Builder alert = changed.alert();
        if (changed.change() == Change.NEW && alert.getState() == Alert.State.ERROR) {
            return action.changes().contains(Change.NEW) || action.changes().contains(Change.DEDUPED);
        }
        if (changed.change() == null
                || !action.changes().contains(changed.change())
                || alert.getState() == Alert.State.ACKNOWLEDGED) {
            return false;
        }
        Alert.Execution last = alert.getExecutionsOrDefault(action.id(), Alert.Execution.getDefaultInstance());
        if (changed.change() == Change.DEDUPED
                && action.isPerAlert()
                && Math.abs(run.now() - last.getMillis()) < action.throttleMillis()) {
            alert.putExecutions(
                    action.id(),
                    last.toBuilder().setThrottled(last.getThrottled() + 1).build());
            return false;
        }
        return true;
    }

    /** Alertmanager has its own silences and repeats, so it gets the state of each alert, whatever the action says. */
    private void mirror(TriggerAction action, Changed changed) {
        Alert.Builder alert = changed.alert();
        long last = alert.getExecutionsOrDefault(action.id(), Alert.Execution.getDefaultInstance())
                .getMillis();
        boolean isNews = changed.change() == Change.NEW || changed.change() == Change.COMPLETED;
        if (alert.getState() == Alert.State.PENDING || (!isNews && Math.abs(run.now() - last) < RESEND_MILLIS)) {
            return;
        }
        // All repeats have one key, so they do not pile up while Alertmanager is down.
        Notification.Builder message = add(action, alert.getId(), isNews ? run.now() : 0, List.of(changed))
                .setStartMillis(alert.getStartMillis())
                .setEndMillis(alert.getEndMillis())
                .setLifetimeMillis(LIFETIME_FACTOR * Math.max(RESEND_MILLIS, run.millisToNextRun()))
                .putLabels("alertname", run.monitor().name())
                .putLabels("trigger", alert.getTriggerName())
                .putLabels("severity", alert.getSeverity())
                .putLabels("alert_id", alert.getId());
        if (AlertRecords.variables(alert.build(), run.reader()).get("bucket_keys") instanceof String keys) {
            message.putLabels("bucket_keys", keys);
        }
        Delivery plain = messages.removeLast().delivery;
        messages.add(
                new Message(action, plain.toBuilder().setNotification(message).build()));
    }

    /**
     * @param subject the messages with the same one keep their order
     * @param occasion tells the messages about the subject apart
     */
    private Notification.Builder add(TriggerAction action, String subject, long occasion, List<Changed> alerts) {
        Notification.Builder message = write(action, alerts);
        for (Changed changed : alerts) {
            Alert.Builder alert = changed.alert();
            Alert.Execution last = alert.getExecutionsOrDefault(action.id(), Alert.Execution.getDefaultInstance());
            alert.setNotifiedMillis(run.now())
                    .putExecutions(
                            action.id(), last.toBuilder().setMillis(run.now()).build());
        }
        messages.add(new Message(
                action,
                Delivery.newBuilder()
                        .setKey(run.idOf(subject, action.id(), occasion))
                        .setChannel(action.channel())
                        .setSubject(subject)
                        .setNotification(message)
                        .build()));
        return message;
    }

    /** A template that fails must not silence its alert. So the message then tells that. */
    private Notification.Builder write(TriggerAction action, List<Changed> alerts) {
        Map<String, @Nullable Object> own = new HashMap<>(ctx);
        Function<Change, List<Map<String, @Nullable Object>>> variables = change -> alerts.stream()
                .filter(changed -> Objects.requireNonNullElse(changed.change(), Change.DEDUPED) == change)
                .map(changed -> AlertRecords.variables(changed.alert().build(), run.reader()))
                .toList();
        own.put("alert", AlertRecords.variables(alerts.getFirst().alert().build(), run.reader()));
        if (trigger.condition() instanceof BucketCondition) {
            own.put("newAlerts", variables.apply(Change.NEW));
            own.put("dedupedAlerts", variables.apply(Change.DEDUPED));
            own.put("completedAlerts", variables.apply(Change.COMPLETED));
        } else if (trigger.condition() instanceof Trigger.OnQueries) {
            own.put("alerts", variables.apply(Change.NEW));
        }
        try {
            return Notification.newBuilder()
                    .setTitle(action.subject() == null ? "" : render(action.subject(), own))
                    .setText(render(action.message(), own));
        } catch (SearchException failure) {
            RequestScope.current().checkCancelled();
            String reason = "the template of action [" + action.name() + "] has failed: " + Monitor.reasonOf(failure);
            alerts.forEach(changed -> AlertChanges.addFailure(changed.alert(), reason, run.now()));
            return Notification.newBuilder()
                    .setTitle(run.monitor().name())
                    .setText("Trigger [" + trigger.name() + "] has an alert, but " + reason);
        }
    }

    private String render(Script script, Map<String, @Nullable Object> own) {
        Map<String, @Nullable Object> model = Scripts.params(script, MemoryAccount.ofScope());
        model.put("ctx", own);
        String text = templates
                .computeIfAbsent(script, _ -> Template.of(script, run.cluster()))
                .render(model::get);
        if (text.length() > MAX_LENGTH) {
            throw SearchException.invalid("the text has more than [" + MAX_LENGTH + "] characters");
        }
        return text;
    }
}
