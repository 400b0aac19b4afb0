package io.diagon.coordinator.api.alerting;

import com.google.common.base.Ascii;
import io.diagon.protocol.jobs.Alert;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the outcome of one period to the alerts of one trigger. A failure never completes an alert. It puts the alert
 * without a key into the state {@code ERROR}, which is the only alert unless the trigger selects buckets or documents.
 */
final class AlertChanges {
    /** As in OpenSearch. */
    private static final int MAX_FAILURES = 10;

    private static final int MAX_FAILURE_LENGTH = 1000;

    private static final String WAITS = "a message waits for channel ";

    /** @param change null: the run knows nothing new about the alert, or the alert is pending */
    record Changed(Alert.Builder alert, TriggerAction.@Nullable Change change) {}

    private final Trigger trigger;
    private final long now;
    private final String reader;
    private final UnaryOperator<String> newId;
    private final Map<String, Alert> before = new LinkedHashMap<>();
    private final List<Changed> after = new ArrayList<>();

    /**
     * @param now the end of the period
     * @param reader the principal of the user of the run
     * @param newId gives the id of an alert that begins now, by its key
     */
    AlertChanges(Trigger trigger, List<Alert> alerts, long now, String reader, UnaryOperator<String> newId) {
        this.trigger = trigger;
        this.now = now;
        this.reader = reader;
        this.newId = newId;
        alerts.forEach(alert -> before.put(alert.getKey(), alert));
    }

    List<Changed> apply(Evaluation.Outcome outcome) {
        if (outcome.failure().isEmpty()) {
            outcome.matches().forEach(this::match);
            before.values().forEach(this::complete);
        } else {
            fail(outcome.failure());
            before.values().forEach(alert -> after.add(new Changed(alert.toBuilder(), null)));
        }
        return after;
    }

    private void match(Evaluation.Match match) {
        Alert known = before.remove(match.key());
        long since = known == null || known.getSinceMillis() == 0 ? now : known.getSinceMillis();
        boolean hasLasted = now - since >= trigger.forMillis();
        if (known != null && known.getState() == Alert.State.ERROR && !hasLasted) {
            complete(known);
            known = null;
        }
        Alert.Builder alert = own(known, match.key()).setSinceMillis(since);
        if (trigger.condition() instanceof Trigger.OnQueries) {
            alert.setDocument(match.content());
        } else {
            alert.setContent(match.content());
        }
        switch (alert.getState()) {
            case PENDING -> after.add(hasLasted ? begin(alert, Alert.State.ACTIVE) : new Changed(alert, null));
            case ERROR ->
                after.add(new Changed(
                        alert.setState(
                                alert.getAcknowledgedMillis() > 0 ? Alert.State.ACKNOWLEDGED : Alert.State.ACTIVE),
                        TriggerAction.Change.NEW));
            default -> after.add(new Changed(alert, TriggerAction.Change.DEDUPED));
        }
    }

    private void complete(Alert known) {
        if (known.getState() != Alert.State.PENDING) {
            after.add(new Changed(
                    known.toBuilder().setState(Alert.State.COMPLETED).setEndMillis(now),
                    TriggerAction.Change.COMPLETED));
        }
    }

    /** Only the first failure in a row sends messages. */
    private void fail(String reason) {
        Alert.Builder alert = own(before.remove(""), "");
        addFailure(alert, reason, now);
        after.add(
                switch (alert.getState()) {
                    case PENDING -> begin(alert, Alert.State.ERROR);
                    case ERROR -> new Changed(alert, null);
                    default -> new Changed(alert.setState(Alert.State.ERROR), TriggerAction.Change.NEW);
                });
    }

    /** A new user of the monitor must not see the failures of the last one. */
    private Alert.Builder own(@Nullable Alert known, String key) {
        Alert.Builder alert = known == null ? Alert.newBuilder().setKey(key) : known.toBuilder();
        if (!alert.getReader().equals(reader)) {
            alert.clearFailures();
        }
        return alert.setReader(reader)
                .setTriggerId(trigger.id())
                .setTriggerName(trigger.name())
                .setSeverity(trigger.severity());
    }

    private Changed begin(Alert.Builder alert, Alert.State state) {
        return new Changed(
                alert.setId(newId.apply(alert.getKey())).setState(state).setStartMillis(now), TriggerAction.Change.NEW);
    }

    /**
     * One entry names all channels, because the alert of a bucket keeps only one. Another entry ends the wait. It does
     * not claim a delivery, because the outbox may have dropped the message.
     *
     * @param failures the reason of each channel that fails now
     */
    static void recordFailingChannels(Alert.Builder alert, SortedMap<String, String> failures, long millis) {
        if (!failures.isEmpty()) {
            addFailure(
                    alert,
                    failures.entrySet().stream()
                            .map(each -> "[" + each.getKey() + "]: " + each.getValue())
                            .collect(Collectors.joining("; and for ", WAITS, "")),
                    millis);
        } else if (alert.getFailuresCount() > 0
                && alert.getFailures(0).getMessage().startsWith(WAITS)) {
            addFailure(alert, "no message waits any more", millis);
        }
    }

    /** Does nothing if the newest failure has the same text. */
    static void addFailure(Alert.Builder alert, String reason, long millis) {
        String text = Ascii.truncate(reason, MAX_FAILURE_LENGTH, "...");
        if (alert.getFailuresCount() == 0 || !alert.getFailures(0).getMessage().equals(text)) {
            alert.addFailures(0, Alert.Failure.newBuilder().setMillis(millis).setMessage(text));
        }
        // Thousands of buckets may share a dead receiver.
        while (alert.getFailuresCount() > (alert.getKey().isEmpty() ? MAX_FAILURES : 1)) {
            alert.removeFailures(alert.getFailuresCount() - 1);
        }
    }
}
