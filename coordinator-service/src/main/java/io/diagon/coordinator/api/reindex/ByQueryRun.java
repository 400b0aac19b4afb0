package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.search.Caller;
import io.diagon.coordinator.core.search.ScrollPage;
import io.diagon.coordinator.core.search.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.SearchOptions;
import io.diagon.coordinator.core.search.SearchPhaseException;
import io.diagon.coordinator.core.search.SearchRequest;
import io.diagon.coordinator.core.search.SearchResponse;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.ShardFailure;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.write.WriteResult.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One delete by query, update by query or reindex: scrolls through the matching documents and writes an operation for each. The documents are those
 * at the start. If one has changed since, the write fails with a version conflict. Slices of the documents are written in parallel. Other threads may
 * read how far the run is.
 */
final class ByQueryRun {
    private static final Logger LOG = LoggerFactory.getLogger(ByQueryRun.class);
    private static final long CANCELLATION_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESTART_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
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
    private final List<BulkItemResponse> failures = new CopyOnWriteArrayList<>();
    private final Set<String> writtenIndices = ConcurrentHashMap.newKeySet();
    private volatile boolean cancelled;

    record Services(Searches searches, BulkExecutor writes, RequestBreaker breaker, TaskRegistry tasks) {}

    /**
     * @param documentsPerSecond infinite: not limited
     * @param slices how many parts of the documents are written in parallel
     * @param keepAliveMillis how long the scroll stays open between two pages
     */
    record Options(RunLimits limits, double documentsPerSecond, int slices, long keepAliveMillis, BulkOptions writes) {}

    ByQueryRun(Services services, Options options, ByQueryOperations operations) {
        this.services = services;
        this.options = options;
        this.operations = operations;
        this.progress =
                Stream.generate(SliceProgress::new).limit(options.slices()).toList();
    }

    void run(SearchRequest search, Task task) {
        int slices = options.slices();
        if (slices == 1) {
            new Slice(options.limits().maxDocs(), progress.getFirst()).run(search, task);
            return;
        }
        task.setThreads(slices);
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService threads = CurrentUser.virtualThreads()) {
            for (int id = 0; id < slices; id++) {
                long limit = options.limits().maxDocs() / slices
                        + (id < options.limits().maxDocs() % slices ? 1 : 0);
                SearchBody.Builder body = search.body().toBuilder();
                body.getShardBuilder()
                        .setQuery(Queries.filtered(body.getShard().getQuery(), Queries.slice(id, slices, "")));
                int number = id;
                running.add(threads.submit(() -> services.tasks()
                        .runPart(
                                task,
                                "slice [" + number + "]",
                                json -> ByQueryWriter.writeSlice(this, number, Set.of(), json),
                                part -> new Slice(limit, progress.get(number))
                                        .run(search.withBody(body.build()), part))));
            }
        }
        for (Future<?> slice : running) {
            if (slice.state() == Future.State.FAILED) {
                throw slice.exceptionNow() instanceof RuntimeException failure
                        ? failure
                        : new IllegalStateException(slice.exceptionNow());
            }
        }
    }

    /**
     * A part of the documents, written by one thread. If the node with the scroll is lost, a new scroll starts on the other copies, and the documents that
     * were written already are skipped.
     */
    private final class Slice {
        private final long limit;
        private final SliceProgress counts;
        private final WrittenDocuments done = new WrittenDocuments();
        private long written;

        Slice(long limit, SliceProgress counts) {
            this.counts = counts;
            this.limit = limit;
        }

        void run(SearchRequest search, Task task) {
            long lastProgress = System.nanoTime();
            while (true) {
                long before = written;
                try (RequestMemory memory = task.track(services.breaker().open())) {
                    scroll(search.withMemory(memory), task);
                    return;
                } catch (SearchException | SearchPhaseException failure) {
                    lastProgress = written > before ? System.nanoTime() : lastProgress;
                    if (written == 0 || !isLostNode(failure) || System.nanoTime() - lastProgress > PATIENCE_NANOS) {
                        throw failure;
                    }
                    LOG.info(
                            "[{}] starts a new scroll after [{}] documents: {}",
                            task.id(),
                            written,
                            failure.toString());
                    pause(RESTART_PAUSE_NANOS, task);
                }
            }
        }

        private void scroll(SearchRequest search, Task task) {
            // The scroll has to outlive the pause after a page.
            long keepAliveMillis = options.keepAliveMillis()
                    + TimeUnit.NANOSECONDS.toMillis(
                            nanosFor(search.body().getShard().getSize()));
            ScrollPage first = services.searches().scroll(search, keepAliveMillis);
            SearchResponse page = first.response();
            try {
                long left = page.hits().total();
                if (written == 0) {
                    counts.total.addAndGet(Math.min(limit, left));
                }
                while (left > 0 && !page.hits().hits().isEmpty()) {
                    left -= page.hits().hits().size();
                    if (!write(page.hits().hits(), task) || left <= 0) {
                        return;
                    }
                    if (task.isCancelled()) {
                        cancelled = true;
                        return;
                    }
                    // Each page has its own memory, so that a long run does not exceed the limit of one request.
                    try (RequestMemory memory = task.track(services.breaker().open())) {
                        page = services.searches()
                                .nextPage(
                                        Caller.ofTask(search.access(), memory),
                                        first.scrollId(),
                                        keepAliveMillis,
                                        SearchOptions.ALL_SHARDS);
                    }
                }
            } finally {
                services.searches().closeScroll(first);
            }
        }

        /** Writes the operations of one page. Returns whether the slice may go on. */
        private boolean write(List<SearchHit> page, Task task) {
            List<SearchHit> hits = page.stream()
                    .filter(hit -> !done.contains(hit))
                    .limit(limit - written)
                    .toList();
            if (hits.isEmpty()) {
                return written < limit;
            }
            long start = System.nanoTime();
            List<Optional<BulkItem>> items = operations.of(hits);
            Iterator<BulkItemResponse> responses = services.writes()
                    .execute(items.stream().flatMap(Optional::stream).toList(), options.writes())
                    .iterator();
            for (int i = 0; i < hits.size(); i++) {
                BulkItemResponse response = items.get(i).isPresent() ? responses.next() : null;
                count(response, counts);
                done.add(hits.get(i), response);
            }
            written += hits.size();
            counts.batches.incrementAndGet();
            if (written >= limit || !failures.isEmpty()) {
                return false;
            }
            throttle(start + nanosFor(hits.size()), counts, task);
            return true;
        }
    }

    private static boolean isLostNode(RuntimeException failure) {
        return switch (failure) {
            case SearchException one -> LOST_NODE.contains(one.code());
            case SearchPhaseException many ->
                many.failures().stream().map(ShardFailure::code).allMatch(LOST_NODE::contains);
            default -> false;
        };
    }

    /** The sequence numbers of the documents that were written, by shard. They are the same in all copies. */
    private static final class WrittenDocuments {
        private static final int CHUNK_BITS = 20;

        private record Chunk(ShardId shard, long number) {}

        private final Map<Chunk, BitSet> chunks = new HashMap<>();

        boolean contains(SearchHit hit) {
            long seqNo = hit.document().getSeqNo();
            BitSet chunk = chunks.get(new Chunk(shard(hit), seqNo >> CHUNK_BITS));
            return chunk != null && chunk.get(place(seqNo));
        }

        /** If the document was written to its own index, a new scroll finds it with its new sequence number. */
        void add(SearchHit hit, @Nullable BulkItemResponse response) {
            add(shard(hit), hit.document().getSeqNo());
            if (response != null
                    && !response.hasFailed()
                    && response.index().equals(shard(hit).getIndexName())) {
                add(shard(hit), response.result().getSeqNo());
            }
        }

        private void add(ShardId shard, long seqNo) {
            chunks.computeIfAbsent(new Chunk(shard, seqNo >> CHUNK_BITS), key -> new BitSet())
                    .set(place(seqNo));
        }

        private static ShardId shard(SearchHit hit) {
            return hit.shardResult().shard().id();
        }

        private static int place(long seqNo) {
            return (int) (seqNo & ((1 << CHUNK_BITS) - 1));
        }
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
        boolean isConflict = ErrorCode.of(response.result().getFailure().getCode()) == ErrorCode.VERSION_CONFLICT;
        counts.conflicts.addAndGet(isConflict ? 1 : 0);
        if (!isConflict || !options.limits().ignoresConflicts()) {
            failures.add(response);
        }
    }

    /** The time that one slice may take for this many documents at the allowed rate. */
    private long nanosFor(int documents) {
        return (long) (documents / (options.documentsPerSecond() / options.slices()) * TimeUnit.SECONDS.toNanos(1));
    }

    private static void throttle(long end, SliceProgress counts, Task task) {
        long began = System.nanoTime();
        counts.pauseEnd = end;
        pause(end - began, task);
        counts.pauseEnd = System.nanoTime();
        counts.throttledNanos.addAndGet(counts.pauseEnd - began);
    }

    /** Waits, but not longer than until the task is cancelled. */
    private static void pause(long nanos, Task task) {
        long end = System.nanoTime() + nanos;
        try {
            for (long left = nanos; left > 0 && !task.isCancelled(); left = end - System.nanoTime()) {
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

    /** Infinite: not limited. */
    double documentsPerSecond() {
        return options.documentsPerSecond();
    }

    /** The operations that ended the run. */
    List<BulkItemResponse> failures() {
        return failures;
    }
}
