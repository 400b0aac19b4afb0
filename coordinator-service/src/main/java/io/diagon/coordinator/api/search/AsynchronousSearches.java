package io.diagon.coordinator.api.search;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchProgress;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.worker.Counts;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.ShardFailureWriter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.settings.AlertingSettings;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Runs searches as background tasks. A search is stored only if its client stops waiting, or asks to keep it. From
 * then on, the task stores the partial results. Thread-safe.
 */
@Component
final class AsynchronousSearches {
    private static final String ACTION = "indices:data/read/search";

    /** The least time between two partial results. They take at most a tenth of the time. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration PERSIST_TIME = Duration.ofMinutes(2);

    private final Searches searches;
    private final CrossClusterSearches clusters;
    private final StoredSearches stored;
    private final TaskRunner tasks;
    private final RequestBreaker breaker;
    private final ClusterStateWatcher watcher;
    private final InstantSource clock;
    private final AtomicLongMap<Count> counts = AtomicLongMap.create();
    private final Supplier<Counts> allCounts;

    private enum Count {
        SUBMITTED,
        INITIALIZED,
        REJECTED,
        RUNNING_CURRENT,
        SEARCH_COMPLETED,
        SEARCH_FAILED,
        CANCELLED,
        PERSISTED,
        PERSIST_FAILED
    }

    /** @param isKept whether a result is stored although its client has got it */
    record Options(Duration waitTime, Duration keepAlive, boolean isKept) {}

    AsynchronousSearches(
            Searches searches,
            CrossClusterSearches clusters,
            StoredSearches stored,
            TaskRunner tasks,
            RequestBreaker breaker,
            ClusterStateWatcher watcher,
            NodeProcesses processes,
            InstantSource clock) {
        this.searches = searches;
        this.clusters = clusters;
        this.stored = stored;
        this.tasks = tasks;
        this.breaker = breaker;
        this.watcher = watcher;
        this.clock = clock;
        this.allCounts = processes.sum(
                "asynchronous searches",
                Counts.class,
                () -> Counts.of(Stream.of(Count.values())
                        .collect(Collectors.toMap(count -> LowerCase.of(count.name()), counts::get))),
                NodeProcesses.gauges("running_current"));
    }

    /** The statistics of all processes of this coordinator, by their names in OpenSearch. */
    Map<String, Long> counts() {
        return allCounts.get().byName();
    }

    /** Returns when the search has ended, or when it is stored after the wait. A malformed search fails at once. */
    StoredSearches.Search submit(Caller caller, JsonSearch source, Options options) {
        counts.incrementAndGet(Count.SUBMITTED);
        RequestMemory memory = breaker.open();
        CompletableFuture<StoredSearches.Search> answer = new CompletableFuture<>();
        try {
            memory.add((long) JsonMaps.HEAP_BYTES * caller.source().size(), "<asynchronous_search>");
            Caller own = Caller.of(caller.access(), memory, caller.source());
            SearchRequest search = source.isRemote(clusters)
                    ? null
                    : searches.prepare(own, source.parameters().indices(), source, source.options());
            if (search != null) {
                source.check(search);
            }

            tasks.start(ACTION, "asynchronous search of [" + source.parameters().indices() + "]", task -> {
                counts.incrementAndGet(Count.RUNNING_CURRENT);
                try (memory) {
                    new Run(task, own.withParent(task), search, source, options, answer).run();
                } catch (RuntimeException | Error failure) {
                    if (!answer.completeExceptionally(failure)) {
                        counts.incrementAndGet(Count.PERSIST_FAILED);
                        throw failure;
                    }
                } finally {
                    counts.decrementAndGet(Count.RUNNING_CURRENT);
                }
            });
        } catch (RuntimeException | Error refused) {
            memory.close();
            countIfRejected(refused);
            throw refused;
        }
        counts.incrementAndGet(Count.INITIALIZED);
        try {
            return answer.join();
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            countIfRejected(cause);
            Throwables.throwIfUnchecked(cause);
            throw failed;
        }
    }

    private void countIfRejected(Throwable failure) {
        if (failure instanceof SearchException own && own.code().status() == 429) {
            counts.incrementAndGet(Count.REJECTED);
        }
    }

    /** The thread of the task watches the search, which runs on another thread. */
    private final class Run {
        private final Task task;
        private final Caller caller;
        private final @Nullable SearchRequest search;
        private final JsonSearch source;
        private final Options options;
        private final CompletableFuture<StoredSearches.Search> answer;
        private final StoredSearches.Search running;
        private volatile @Nullable SearchProgress progress;

        /** @param search null: it has indices of other clusters */
        Run(
                Task task,
                Caller caller,
                @Nullable SearchRequest search,
                JsonSearch source,
                Options options,
                CompletableFuture<StoredSearches.Search> answer) {
            this.task = task;
            this.caller = caller;
            this.search = search;
            this.source = source;
            this.options = options;
            this.answer = answer;
            long now = clock.millis();
            this.running = new StoredSearches.Search(
                    UUID.randomUUID().toString(),
                    caller.access().user().principal(),
                    task.id(),
                    now,
                    now + options.keepAlive.toMillis(),
                    StoredSearches.State.RUNNING,
                    ByteString.EMPTY);
        }

        void run() {
            try (ExecutorService thread = CurrentUser.threadPerTask()) {
                Future<StoredSearches.Search> end = thread.submit(this::search);
                try {
                    watch(end);
                } finally {
                    if (!end.isDone()) {
                        task.cancellation().cancel();
                    }
                }
            }
        }

        private void watch(Future<StoredSearches.Search> end) {
            StoredSearches.Search result = await(end, options.waitTime);
            if (result != null) {
                if (options.isKept) {
                    stored.create(asStored(running, result));
                    counts.incrementAndGet(Count.PERSISTED);
                }
                answer.complete(result);
                return;
            }
            SearchProgress shown = progress;
            StoredSearches.Search first = running.with(running.state(), partial(shown));
            stored.create(first);
            answer.complete(first);
            for (Duration pause = PAUSE; (result = await(end, pause)) == null; ) {
                long start = clock.millis();
                SearchProgress latest = progress;
                if (!isWanted(Objects.equals(latest, shown) ? ByteString.EMPTY : partial(latest))) {
                    task.cancellation().cancel();
                }
                shown = latest;
                pause = Comparators.max(PAUSE, Duration.ofMillis(10 * (clock.millis() - start)));
            }
            persist(result);
        }

        /** A failover of the system index must not cost the result. */
        private void persist(StoredSearches.Search result) {
            long end = clock.millis() + PERSIST_TIME.toMillis();
            while (true) {
                try (RequestMemory memory = caller.memory().part()) {
                    StoredSearches.Search last =
                            stored.hasRoom(running.owner()) ? result : running.failed(StoredSearches.noRoom());
                    stored.update(running.id(), old -> asStored(old, last), memory)
                            .ifPresent(_ -> counts.incrementAndGet(Count.PERSISTED));
                    return;
                } catch (SearchException failure) {
                    RequestScope.current().checkCancelled();
                    if (clock.millis() > end) {
                        throw failure;
                    }
                    Uninterruptibles.sleepUninterruptibly(PAUSE);
                }
            }
        }

        /** Stores a partial result, if it is not empty. Returns false if the search is deleted, or its time is over. */
        private boolean isWanted(ByteString partial) {
            Duration limit =
                    AlertingSettings.MAX_RUNNING_TIME.in(watcher.current().settings());
            try (RequestMemory memory = caller.memory().part()) {
                return clock.millis() - running.startMillis() < limit.toMillis()
                        && (partial.isEmpty()
                                        ? stored.find(running.id(), memory)
                                        : stored.update(running.id(), old -> old.with(old.state(), partial), memory))
                                .isPresent();
            } catch (SearchException unavailable) { // a failover of the system index does not end the search
                return true;
            }
        }

        private StoredSearches.Search asStored(StoredSearches.Search old, StoredSearches.Search end) {
            if (end.result().size() > StoredSearches.MAX_RESULT_BYTES) {
                return old.failed(SearchException.invalid("the result has more than [" + StoredSearches.MAX_RESULT_BYTES
                        + "] bytes, and cannot be stored"));
            }
            boolean hasFailed = end.state() == StoredSearches.State.FAILED;
            return old.with(hasFailed ? end.state() : StoredSearches.State.STORE_RESIDENT, end.result());
        }

        /** Empty if there is none, or if it cannot be shown. A search pipeline may hide parts of a response. */
        private ByteString partial(@Nullable SearchProgress shards) {
            if (shards == null || !shards.plan().request().steps().equals(SearchSteps.NONE)) {
                return ByteString.EMPTY;
            }
            try (RequestMemory memory = caller.memory().part()) {
                ByteString json = bytes(render(searches.partial(shards, memory)), memory);
                return json.size() > StoredSearches.MAX_RESULT_BYTES ? ByteString.EMPTY : json;
            } catch (SearchException failure) { // the last reduce reports it
                return ByteString.EMPTY;
            }
        }

        private RestResponse.JsonResponse render(SearchResponse response) {
            return SearchResponseWriter.render(response, source.parameters().style(""), false);
        }

        private StoredSearches.Search search() {
            StoredSearches.Search end;
            try {
                RestResponse.JsonResponse response;
                try {
                    response = search == null
                            ? SearchResponseWriter.render(
                                    () -> clusters.search(caller, source.toRemote()), source.parameters(), false)
                            : render(searches.start(search.withCaller(caller), shards -> progress = shards)
                                    .finish());
                } catch (SearchPhaseException failed) {
                    response = ShardFailureWriter.response(failed);
                }
                ByteString json = bytes(response, caller.memory());
                end = response.status() == 200
                        ? running.with(StoredSearches.State.SUCCEEDED, json)
                        : running.with(
                                StoredSearches.State.FAILED,
                                Json.parse(json).required("error").toBytes());
            } catch (RuntimeException | Error failure) {
                end = running.failed(RequestScope.current().explain(failure));
            }
            boolean hasFailed = end.state() == StoredSearches.State.FAILED;
            counts.incrementAndGet(
                    task.isCancelled() ? Count.CANCELLED : hasFailed ? Count.SEARCH_FAILED : Count.SEARCH_COMPLETED);
            // The shards that were cancelled would look like failed ones in a complete response.
            return task.isCancelled()
                    ? running.failed(new SearchException(ErrorCode.TASK_CANCELLED, "the search was cancelled"))
                    : end;
        }
    }

    private static ByteString bytes(RestResponse.JsonResponse response, MemoryAccount memory) {
        byte[] json = RawJson.bytes(response.body()::write);
        memory.add((long) StoredSearches.COPIES * json.length, "<asynchronous_search>");
        return UnsafeByteOperations.unsafeWrap(json);
    }

    private static StoredSearches.@Nullable Search await(Future<StoredSearches.Search> end, Duration time) {
        try {
            return end.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException running) {
            return null;
        } catch (InterruptedException | ExecutionException cancelled) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the search was cancelled", cancelled);
        }
    }
}
