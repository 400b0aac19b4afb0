package io.diagon.coordinator.core.jobs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.script.runtime.JsonMaps;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The state of each job is one document, and each change is one conditional write. So two coordinators need no lock.
 *
 * <p>If the index fails, this process keeps the state in memory and the job goes on, because a red cluster must still
 * send its alerts. If another process has written the document meanwhile, the document wins. The periods since then run
 * again, and their messages have the same keys. Thread-safe.
 */
public final class JobStates {
    private static final Logger LOG = LoggerFactory.getLogger(JobStates.class);
    /** The state must fit into a message to a data node, and several times into the heap of a worker. */
    static final int MAX_BYTES = 16 << 20;

    static final Duration SAVE_PAUSE = Duration.ofSeconds(10);
    private static final long NO_DOCUMENT = -1;
    private static final String ALL_JOBS = "";
    private static final Duration READ_PAUSE = Duration.ofMillis(500);
    /** Bounds what the front keeps for a job whose editor names new channels again and again. */
    public static final int MAX_CHANNELS = 32;

    private final SystemDocuments documents;
    private final Counter unsaved;
    private final Counter dropped;
    /** Since when no read has succeeded, as {@link System#nanoTime}; null: the last one has. */
    private final AtomicReference<@Nullable Long> unreadableSince = new AtomicReference<>();

    private final LoadingCache<String, Lock> locks =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build(_ -> new ReentrantLock(true));
    private final Cache<String, Version> known = Caffeine.newBuilder()
            .maximumWeight(Math.max(2L * MAX_BYTES, Runtime.getRuntime().maxMemory() / 16))
            .<String, Version>weigher((_, version) -> 512 + 2 * version.state.getSerializedSize())
            .executor(Runnable::run)
            .build();

    /**
     * A write to an unavailable index takes seconds, and would hold up the other jobs of its user. So these jobs, or
     * {@link #ALL_JOBS}, do not try another one for a while.
     */
    private final Cache<String, Boolean> failed = Caffeine.newBuilder()
            .expireAfterWrite(SAVE_PAUSE)
            .executor(Runnable::run)
            .build();

    /**
     * A state, and the document that it is based on.
     *
     * @param isSaved whether the document is known to have this state
     */
    public record Version(JobState state, long seqNo, long term, boolean isSaved) {}

    public JobStates(SystemDocuments documents, MeterRegistry meters) {
        this.documents = documents;
        this.unsaved = Counter.builder("diagon.jobs.unsaved.states")
                .description("failed writes of the state of a job")
                .register(meters);
        this.dropped = Outbox.deliveries("dropped", meters);
    }

    /** Never fails. Without the index, it returns the last state that this process knows, or an empty one. */
    public Version read(String job) {
        return locked(job, () -> load(job));
    }

    /**
     * Changes the state, and returns the result. It does not fail if the index does.
     *
     * @param edit runs again on the newer state after a conflict. It should be short
     */
    public Version update(String job, UnaryOperator<JobState> edit) {
        return locked(job, () -> {
            Version current = Objects.requireNonNullElseGet(known.getIfPresent(job), () -> load(job));
            while (true) {
                JobState next = bounded(job, edit.apply(current.state));
                if (current.isSaved && next.equals(current.state)) {
                    return current;
                }
                if (failed.getIfPresent(ALL_JOBS) != null || (!current.isSaved && failed.getIfPresent(job) != null)) {
                    return remember(job, new Version(next, current.seqNo, current.term, false));
                }
                try {
                    return remember(job, write(job, next, current));
                } catch (SearchException failure) {
                    RequestScope.current().checkCancelled();
                    Version newer = failure.code() == ErrorCode.VERSION_CONFLICT ? load(job) : current;
                    if (newer.seqNo == current.seqNo && newer.term == current.term) {
                        unsaved.increment();
                        failed.put(failure.code().status() == 503 ? ALL_JOBS : job, true);
                        LOG.atLevel(current.isSaved ? Level.WARN : Level.DEBUG)
                                .log("the state of a job is only in memory [{}]: {}", job, failure.getMessage());
                        return remember(job, new Version(next, current.seqNo, current.term, false));
                    }
                    current = newer;
                }
            }
        });
    }

    private <T> T locked(String job, Supplier<T> work) {
        Lock lock = locks.get(job);
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    private Version remember(String job, Version version) {
        known.put(job, version);
        return version;
    }

    private Version load(String job) {
        Version last = known.getIfPresent(job);
        GetResponse.Document found;
        try {
            found = documents.get(SystemIndex.JOBS, job);
            unreadableSince.set(null);
        } catch (SearchException unavailable) {
            RequestScope.current().checkCancelled();
            long now = System.nanoTime();
            long since = Objects.requireNonNullElse(unreadableSince.compareAndExchange(null, now), now);
            if (last == null && now - since < SAVE_PAUSE.toNanos()) {
                Uninterruptibles.sleepUninterruptibly(READ_PAUSE); // a failover should not begin all alerts anew
                return load(job);
            }
            return last != null
                    ? last
                    : remember(job, new Version(JobState.getDefaultInstance(), NO_DOCUMENT, 0, false));
        }
        long seqNo = found.getFound() ? found.getSeqNo() : NO_DOCUMENT;
        long term = found.getFound() ? found.getPrimaryTerm() : 0;
        if (last != null && !last.isSaved && last.seqNo == seqNo && last.term == term) {
            return last;
        }
        return remember(job, new Version(decode(job, found), seqNo, term, true));
    }

    /** A damaged document must not silence its job. */
    private static JobState decode(String job, GetResponse.Document found) {
        try {
            return found.getFound()
                    ? JobState.parseFrom(Base64.getDecoder()
                            .decode(Json.parse(found.getSource()).textOr("state", "")))
                    : JobState.getDefaultInstance();
        } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
            LOG.error("the state of a job is damaged, and it starts anew [{}]", job, damaged);
            return JobState.getDefaultInstance();
        }
    }

    private Version write(String job, JobState next, Version current) {
        boolean isEmpty = next.equals(JobState.getDefaultInstance());
        if (isEmpty && current.seqNo == NO_DOCUMENT) {
            return new Version(next, NO_DOCUMENT, 0, true);
        }
        WriteOperation.Builder operation = WriteOperation.newBuilder().setId(job);
        if (isEmpty) {
            operation.setType(WriteOperation.Type.DELETE);
        } else {
            operation.setSource(JsonMaps.write(Map.of(
                    "is_pending",
                    next.getOutboxCount() > 0,
                    "state",
                    Base64.getEncoder().encodeToString(next.toByteArray()))));
        }
        if (current.seqNo == NO_DOCUMENT) {
            operation.setType(WriteOperation.Type.CREATE);
        } else {
            operation.setIfSeqNo(current.seqNo).setIfPrimaryTerm(current.term);
        }
        WriteResult result = documents.write(SystemIndex.JOBS, operation, RefreshPolicy.NONE);
        return isEmpty
                ? new Version(next, NO_DOCUMENT, 0, true)
                : new Version(next, result.getSeqNo(), result.getPrimaryTerm(), true);
    }

    /**
     * A full outbox loses the oldest deliveries of its fullest channel, so a dead receiver displaces no other. One with
     * too many channels loses that of its oldest message.
     */
    private JobState bounded(String job, JobState state) {
        Map<String, Long> bytes = state.getOutboxList().stream()
                .collect(Collectors.groupingBy(
                        Delivery::getChannel, LinkedHashMap::new, Collectors.summingLong(Delivery::getSerializedSize)));
        List<String> channels =
                bytes.keySet().stream().filter(id -> !id.equals(Outbox.RECORDS)).toList();
        boolean hasTooMany = channels.size() > MAX_CHANNELS;
        long excess = hasTooMany ? Long.MAX_VALUE : (long) state.getSerializedSize() - MAX_BYTES;
        if (excess <= 0 || bytes.isEmpty()) {
            return state;
        }
        String loser = hasTooMany
                ? channels.getFirst()
                : Collections.max(bytes.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
        JobState.Builder rest = state.toBuilder().clearOutbox();
        for (Delivery delivery : state.getOutboxList()) {
            if (excess > 0 && delivery.getChannel().equals(loser)) {
                excess -= delivery.getSerializedSize();
            } else {
                rest.addOutbox(delivery);
            }
        }
        int lost = state.getOutboxCount() - rest.getOutboxCount();
        dropped.increment(lost);
        LOG.warn("the full outbox of job [{}] drops [{}] deliveries to channel [{}]", job, lost, loser);
        return bounded(job, rest.build());
    }
}
