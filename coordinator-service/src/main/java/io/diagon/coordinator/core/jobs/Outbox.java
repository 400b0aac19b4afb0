package io.diagon.coordinator.core.jobs;

import io.diagon.coordinator.core.notifications.Notifier;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.github.resilience4j.core.IntervalFunction;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers what the runs of a job have committed, at least once. A delivery leaves the state after its receiver has
 * accepted it, or after a day of failures. A failure holds back only the later deliveries with the same channel and
 * subject. Thread-safe.
 */
public final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    /** The channel of the records of alerts and findings. */
    public static final String RECORDS = "";

    private static final Duration MAX_AGE = Duration.ofDays(1);
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofSeconds(1), 1.5, Duration.ofMinutes(1));
    /** A round commits after this time. A longer one writes less, and repeats more messages after a crash. */
    private static final Duration ROUND_TIME = Duration.ofSeconds(2);
    /** A receiver that calls a message malformed gets it so often. It would hold back the later ones for a day. */
    private static final int MAX_REFUSALS = 5;
    /** Nobody can correct a deleted job, and its user has no share that would count its messages. */
    private static final Duration TIME_AFTER_END = Duration.ofMinutes(1);
    /** So many failures end a round, because the receiver is probably down. */
    private static final int MAX_FAILURES = 3;

    private final JobStates states;
    private final SystemDocuments documents;
    private final Notifier notifier;
    private final InstantSource clock;
    private final Counter sent;
    private final Counter failed;
    private final Counter dropped;

    public Outbox(
            JobStates states, SystemDocuments documents, Notifier notifier, InstantSource clock, MeterRegistry meters) {
        this.states = states;
        this.documents = documents;
        this.notifier = notifier;
        this.clock = clock;
        this.sent = deliveries("sent", meters);
        this.failed = deliveries("failed", meters);
        this.dropped = deliveries("dropped", meters);
    }

    static Counter deliveries(String outcome, MeterRegistry meters) {
        return Counter.builder("diagon.jobs.deliveries")
                .description("attempts to send a message of a job, and messages that were given up")
                .tag("outcome", outcome)
                .register(meters);
    }

    /** Appends the deliveries whose keys the outbox lacks. */
    public static JobState.Builder add(JobState.Builder state, List<Delivery> deliveries, long nowMillis) {
        Set<String> keys =
                state.getOutboxList().stream().map(Delivery::getKey).collect(Collectors.toCollection(HashSet::new));
        deliveries.stream()
                .filter(delivery -> keys.add(delivery.getKey()))
                .forEach(delivery ->
                        state.addOutbox(delivery.toBuilder().setExpiryMillis(nowMillis + MAX_AGE.toMillis())));
        return state;
    }

    /** The time of the next attempt for each channel that has deliveries. */
    static Map<String, Long> dueMillis(JobState state) {
        Set<List<String>> subjects = new HashSet<>();
        Map<String, Long> due = new HashMap<>();
        for (Delivery delivery : state.getOutboxList()) {
            if (subjects.add(List.of(delivery.getChannel(), delivery.getSubject()))) {
                due.merge(delivery.getChannel(), delivery.getRetryMillis(), Math::min);
            }
        }
        return due;
    }

    /** Makes one round of attempts. Returns the time of the next one; {@link Long#MAX_VALUE}: nothing is left. */
    public long deliver(String job, String channel) {
        JobStates.Version before = states.read(job);
        List<Delivery> waiting = before.state().getOutboxList().stream()
                .filter(delivery -> delivery.getChannel().equals(channel))
                .toList();
        Set<String> done = new HashSet<>();
        Map<String, String> failures = new HashMap<>();
        if (!channel.equals(RECORDS)) {
            send(waiting, done, failures);
        } else if (before.isSaved()) { // an unsaved alert may be dropped, and then nobody would end its record
            waiting.stream()
                    .collect(Collectors.groupingBy(
                            each -> each.getIsFinding() ? SystemIndex.FINDINGS : SystemIndex.ALERTS))
                    .forEach((index, records) -> record(index, records, done, failures));
        }
        long now = clock.millis();
        List<String> expired = failures.isEmpty()
                ? List.of()
                : waiting.stream()
                        // A record never expires, because its alert would stay active for its readers.
                        .filter(delivery -> delivery.hasNotification() && delivery.getExpiryMillis() < now)
                        .map(Delivery::getKey)
                        .toList();
        dropped.increment((double) expired.stream().filter(done::add).count());
        JobState after =
                states.update(job, state -> settle(state, done, failures, now)).state();
        failures.values().stream()
                .findAny()
                .ifPresent(reason -> LOG.warn("job [{}] cannot deliver to channel [{}]: {}", job, channel, reason));
        long due = dueMillis(after).getOrDefault(channel, Long.MAX_VALUE);
        return failures.isEmpty() && !done.isEmpty() ? due : Math.max(due, now + BACKOFF.apply(1));
    }

    private void send(List<Delivery> waiting, Set<String> done, Map<String, String> failures) {
        long start = clock.millis();
        Set<String> heldBack = new HashSet<>();
        for (Delivery delivery : waiting) {
            if (failures.size() >= MAX_FAILURES || clock.millis() - start > ROUND_TIME.toMillis()) {
                return;
            }
            if (heldBack.contains(delivery.getSubject()) || delivery.getRetryMillis() > start) {
                heldBack.add(delivery.getSubject());
                continue;
            }
            try {
                notifier.send(delivery.getChannel(), delivery.getNotification(), delivery.getKey());
                done.add(delivery.getKey());
                sent.increment();
            } catch (SearchException failure) {
                RequestScope.current().checkCancelled();
                failures.put(delivery.getKey(), failure.toFailure().getReason());
                heldBack.add(delivery.getSubject());
                failed.increment();
                if (Notifier.isRefusal(failure) && delivery.getFailures() + 1 >= MAX_REFUSALS) {
                    done.add(delivery.getKey());
                    dropped.increment();
                }
            }
        }
    }

    /** The versions make the order of the writes irrelevant, so any coordinator may repeat them. */
    private void record(SystemIndex index, List<Delivery> waiting, Set<String> done, Map<String, String> failures) {
        List<WriteOperation> operations = waiting.stream()
                .map(delivery -> WriteOperation.newBuilder()
                        .setId(delivery.getSubject())
                        .setSource(delivery.getRecord())
                        .setVersionType(VersionType.EXTERNAL_GTE)
                        .setVersion(delivery.getVersion())
                        .build())
                .toList();
        try {
            List<WriteResult> results = documents.write(index, operations, RefreshPolicy.NONE);
            for (int i = 0; i < results.size(); i++) {
                Failure failure = results.get(i).getFailure();
                if (!results.get(i).hasFailure() || failure.getCode() == ErrorCode.VERSION_CONFLICT.number()) {
                    done.add(waiting.get(i).getKey());
                } else {
                    failures.put(waiting.get(i).getKey(), failure.getReason());
                }
            }
        } catch (SearchException failure) {
            waiting.forEach(delivery ->
                    failures.put(delivery.getKey(), failure.toFailure().getReason()));
        }
    }

    private static JobState settle(JobState state, Set<String> done, Map<String, String> failures, long now) {
        JobState.Builder next = state.toBuilder().clearOutbox();
        for (Delivery delivery : state.getOutboxList()) {
            String failure = failures.get(delivery.getKey());
            if (done.contains(delivery.getKey())) {
                continue;
            }
            if (failure == null) {
                next.addOutbox(delivery);
            } else {
                int count = delivery.getFailures() + 1;
                next.addOutbox(delivery.toBuilder()
                        .setFailures(count)
                        .setFailure(failure)
                        .setRetryMillis(now + BACKOFF.apply(Math.min(count, Byte.SIZE * 2))));
            }
        }
        return next.build();
    }

    /** The outbox of a job that has ended. */
    static JobState.Builder afterEnd(JobState state, long nowMillis) {
        long latest = nowMillis + TIME_AFTER_END.toMillis();
        JobState.Builder rest = JobState.newBuilder();
        state.getOutboxList()
                .forEach(delivery -> rest.addOutbox(
                        delivery.toBuilder().setExpiryMillis(Math.min(latest, delivery.getExpiryMillis()))));
        return rest;
    }
}
