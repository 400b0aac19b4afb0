package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.write.WriteResult.Outcome;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One delete by query, update by query or reindex: scrolls through the matching documents and writes an operation for
 * each. The documents are those at the start. If one has changed since, the write fails with a version conflict. Slices
 * of the documents are written in parallel. Other threads may read how far the run is.
 */
final class ByQueryRun {
    private static final Logger LOG = LoggerFactory.getLogger(ByQueryRun.class);
    private static final long CANCELLATION_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESTART_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** As in OpenSearch. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Further slices wait until one of these has ended. */
    private static final int MAX_THREADS = 32;

    /** How long the run waits for other copies when a node is lost. */
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** What a scroll fails with when its node is lost, or when the shard has no new primary yet. */
    private static final Set<ErrorCode> LOST_NODE = Set.of(
            ErrorCode.SEARCH_CONTEXT_MISSING,
            ErrorCode.NO_SHARD_AVAILABLE,
            ErrorCode.NODE_NOT_CONNECTED,
            ErrorCode.CIRCUIT_OPEN,
            ErrorCode.SHARD_NOT_FOUND);

    private final Services services;
    private final Options options;
    private final ByQueryOperations operations;
    private final List<SliceProgress> progress;
    private final List<FailedWrite> failures = new CopyOnWriteArrayList<>();
    private final Set<String> writtenIndices = ConcurrentHashMap.newKeySet();
    private volatile boolean cancelled;
    private volatile int threads = 1;

    /** @param id null, like the index: the documents are unknown */
    record FailedWrite(@Nullable String index, @Nullable String id, Failure cause) {}

    record Services(BulkExecutor writes, RequestBreaker breaker, TaskRegistry tasks) {}

    /**
     * @param documentsPerSecond at the start; infinite: not limited
     * @param slices how many parts the documents have
     * @param keepAlive how long the scroll stays open between two pages
     */
    record Options(RunLimits limits, double documentsPerSecond, int slices, Duration keepAlive, BulkOptions writes) {}

    ByQueryRun(Services services, Options options, ByQueryOperations operations) {
        this.services = services;
        this.options = options;
        this.operations = operations;
        this.progress = IntStream.range(0, options.slices())
                .mapToObj(id -> new SliceProgress(id, options.slices()))
                .toList();
        setDocumentsPerSecond(options.documentsPerSecond());
    }

    void run(DocumentSource source, Task task) {
        try (RequestMemory memory = services.breaker().open();
                DocumentSource.Readers readers = source.open(options.keepAlive(), memory)) {
            if (options.slices() == 1) {
                new Slice(progress.getFirst()).run(source, readers, task);
            } else {
                runSlices(source, readers, task);
            }
        }
    }

    /** After a failure, the waiting slices do not start. */
    private void runSlices(DocumentSource source, DocumentSource.Readers readers, Task task) {

        Queue<SliceProgress> waiting = new ConcurrentLinkedQueue<>(progress);
        services.tasks().runInParallel(Math.min(options.slices(), MAX_THREADS), count -> {
            threads = count;
            task.setThreads(count);
            try {
                for (SliceProgress next = waiting.poll(); next != null && failures.isEmpty(); next = waiting.poll()) {
                    SliceProgress slice = next;
                    services.tasks()
                            .runPart(
                                    task,
                                    "slice [" + slice.id + "]",
                                    new Task.Throttled(
                                            json -> new ByQueryWriter(this, Set.of()).writeSlice(slice, json),
                                            rate -> slice.documentsPerSecond = rate),
                                    part -> new Slice(slice).run(source, readers, part));
                }
            } finally {
                waiting.clear();
            }
        });
    }

    /**
     * A part of the documents, written by one thread. If the node with the scroll is lost, a new scroll starts on the
     * other copies, and the documents that were written already are skipped.
     */
    private final class Slice {
        private final long limit;
        private final SliceProgress counts;
        private final WrittenDocuments done = new WrittenDocuments();
        /** The new versions of the documents that were written to their own index. A new scroll finds them. */
        private final WrittenDocuments results = new WrittenDocuments();

        private long written;
        private boolean isRestarted;

        /** The pause after a page may become shorter than at this rate, but not longer: the scroll would expire. */
        private double rateOfPage;

        Slice(SliceProgress counts) {
            this.counts = counts;
            long maxDocs = options.limits().maxDocs();
            this.limit = maxDocs / counts.slices + (counts.id < maxDocs % counts.slices ? 1 : 0);
        }

        void run(DocumentSource source, DocumentSource.Readers shared, Task task) {
            long lastProgress = System.nanoTime();
            while (true) {
                long before = written;
                try (RequestMemory memory = task.track(services.breaker().open());
                        DocumentSource.Readers own = isRestarted ? source.open(options.keepAlive(), memory) : null) {
                    scroll(source, own == null ? shared : own, task, memory);
                    if (isRestarted && source.isWrittenInPlace() && failures.isEmpty() && !cancelled) {
                        countChangedDocuments();
                    }
                    return;
                } catch (SearchException | SearchPhaseException failure) {
                    if (task.isCancelled() && hasOnly(Set.of(ErrorCode.TASK_CANCELLED), failure)) {
                        cancelled = true;
                        return;
                    }
                    lastProgress = written > before ? System.nanoTime() : lastProgress;
                    if (!hasOnly(LOST_NODE, failure)
                            || ((written > 0 || options.slices() > 1) && !source.isRestartable())
                            || System.nanoTime() - lastProgress > PATIENCE_NANOS) {
                        throw failure;
                    }
                    isRestarted = true;
                    counts.searchRetries.incrementAndGet();
                    LOG.info(
                            "[{}] starts a new scroll after [{}] documents: {}",
                            task.id(),
                            written,
                            failure.toString());
                    long end = System.nanoTime() + RESTART_PAUSE_NANOS;
                    pause(() -> end, task);
                }
            }
        }

        /** The new scroll lacks or skips the documents that others have changed since the first one began. */
        private void countChangedDocuments() {
            long changed = Math.max(0, counts.total.get() - written);
            counts.conflicts.addAndGet(changed);
            if (changed > 0 && !options.limits().ignoresConflicts()) {
                String reason = "documents have changed during the run [" + changed + "]";
                failures.add(new FailedWrite(
                        null, null, new SearchException(ErrorCode.VERSION_CONFLICT, reason).toFailure()));
            }
        }

        /** The scroll has to outlive the pause after the next page. */
        private Duration nextKeepAlive(DocumentSource source) {
            rateOfPage = counts.documentsPerSecond;
            return options.keepAlive().plusNanos(nanosFor(source.pageSize(), rateOfPage));
        }

        private void scroll(
                DocumentSource source, DocumentSource.Readers readers, Task task, RequestMemory firstMemory) {
            if (task.isCancelled()) {
                cancelled = true;
                return;
            }
            Duration keepAlive = nextKeepAlive(source);
            try (DocumentSource.Pages pages = readers.scroll(counts, keepAlive, task, firstMemory)) {
                long left = pages.total();
                counts.total.compareAndSet(0, Math.min(limit, left));
                boolean goesOn = true;
                while (goesOn && left > 0 && !task.isCancelled()) {
                    // Each page has its own memory, so that a long run does not exceed the limit of one request.
                    try (RequestMemory memory = task.track(services.breaker().open())) {
                        RequestScope.current().renewDeadline();
                        List<FoundDocument> page = pages.next(keepAlive, memory);
                        left -= page.size();
                        goesOn = !page.isEmpty() && write(source, page, task);
                        keepAlive = nextKeepAlive(source);
                    }
                }
                if (left > 0 && task.isCancelled()) {
                    cancelled = true;
                }
            }
        }

        private void remember(FoundDocument hit, @Nullable BulkItemResponse response) {
            written++;
            done.add(hit, hit.document().getPrimaryTerm(), hit.document().getSeqNo());
            if (response != null
                    && !response.hasFailed()
                    && response.index().equals(hit.index())
                    && hit.document().getId().equals(response.id())) {
                results.add(
                        hit,
                        response.result().getPrimaryTerm(),
                        response.result().getSeqNo());
            }
        }

        /** Writes the operations of one page. Returns whether the slice may go on. */
        private boolean write(DocumentSource source, List<FoundDocument> page, Task task) {
            boolean skipsDone = source.hasUniqueSeqNos();
            Predicate<FoundDocument> isSkipped =
                    hit -> results.contains(hit) || (skipsDone && done.contains(hit)) || source.isTooNew(hit);
            List<FoundDocument> hits = page.stream()
                    .filter(hit -> !(isRestarted && isSkipped.test(hit)))
                    .limit(limit - written)
                    .toList();
            if (hits.isEmpty()) {
                return written < limit;
            }
            long start = System.nanoTime();
            List<Optional<BulkItem>> items = operations.of(hits);
            Iterator<BulkItemResponse> responses = services.writes()
                    .execute(
                            items.stream().flatMap(Optional::stream).toList(),
                            options.writes().renewed())
                    .iterator();
            for (int i = 0; i < hits.size(); i++) {
                BulkItemResponse response = items.get(i).isPresent() ? responses.next() : null;
                // Where documents share a sequence number, only the write tells which of them is done.
                boolean isRepeated =
                        isRestarted && done.contains(hits.get(i)) && (response == null || isConflict(response));
                if (!isRepeated) {
                    count(response, counts);
                    remember(hits.get(i), response);
                }
            }
            counts.batches.incrementAndGet();
            if (written >= limit || !failures.isEmpty()) {
                return false;
            }
            throttle(
                    () -> start + nanosFor(hits.size(), Math.max(rateOfPage, counts.documentsPerSecond)), counts, task);
            return true;
        }
    }

    private static boolean hasOnly(Set<ErrorCode> codes, RuntimeException failure) {
        return switch (failure) {
            case SearchException one -> codes.contains(one.code());
            case SearchPhaseException many ->
                !many.failures().isEmpty()
                        && many.failures().stream().map(ShardFailure::code).allMatch(codes::contains);
            default -> false;
        };
    }

    /** @param response null: a script has skipped the document */
    private void count(@Nullable BulkItemResponse response, SliceProgress counts) {
        if (response == null) {
            counts.add(Outcome.NOOP);
            return;
        }
        if (!response.hasFailed()) {
            counts.add(response.result().getOutcome());
            writtenIndices.add(response.index());
            return;
        }
        boolean isConflict = isConflict(response);
        counts.conflicts.addAndGet(isConflict ? 1 : 0);
        if (!isConflict || !options.limits().ignoresConflicts()) {
            failures.add(new FailedWrite(
                    response.index(), response.id(), response.result().getFailure()));
        }
    }

    private static boolean isConflict(BulkItemResponse response) {
        return response.hasFailed()
                && ErrorCode.of(response.result().getFailure().getCode()) == ErrorCode.VERSION_CONFLICT;
    }

    /** The time that one slice may take for this many documents at its rate. Waiting slices lend it theirs. */
    private long nanosFor(int documents, double perSecond) {
        return Math.min(MAX_PAUSE_NANOS, (long)
                (documents / (perSecond * options.slices() / threads) * TimeUnit.SECONDS.toNanos(1)));
    }

    private static void throttle(LongSupplier end, SliceProgress counts, Task task) {
        long began = System.nanoTime();
        counts.pauseEnd = end;
        pause(end, task);
        counts.pauseEnd = System::nanoTime;
        counts.throttledNanos.addAndGet(System.nanoTime() - began);
    }

    /** Waits, but not longer than until the task is cancelled. */
    private static void pause(LongSupplier end, Task task) {
        try {
            for (long left = end.getAsLong() - System.nanoTime();
                    left > 0 && !task.isCancelled();
                    left = end.getAsLong() - System.nanoTime()) {
                RequestScope.current().renewDeadline();
                TimeUnit.NANOSECONDS.sleep(Math.min(left, CANCELLATION_CHECK_NANOS));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting", interrupted);
        }
    }

    Set<String> writtenIndices() {
        return writtenIndices;
    }

    /** One for each slice. */
    List<SliceProgress> progress() {
        return progress;
    }

    /** Whether the run has ended early because its task was cancelled. */
    boolean isCancelled() {
        return cancelled;
    }

    /** A higher rate applies at once, a lower one from the next page on. */
    void setDocumentsPerSecond(double rate) {
        progress.forEach(slice -> slice.documentsPerSecond = rate / slice.slices);
    }

    /** The operations that ended the run. */
    List<FailedWrite> failures() {
        return failures;
    }
}
