package io.diagon.datanode.api.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.ShortTasks;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardCounters;
import io.diagon.datanode.storage.shard.ShardMaintenance;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.SlowLog;
import io.diagon.engine.SearchUsage;
import io.diagon.error.Attempt;
import io.diagon.error.Attempt.Threads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairExecutor;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.tracing.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Searches the shards of a request in parallel, in tasks of the search pool. Short searches run on the calling thread
 * instead, those with scripts in the {@link ScriptPool}.
 *
 * <p>The file has over 400 lines because a query moves between these threads, and must be answered once.
 */
public final class QueryPhase {
    private static final ByteString TIMED_OUT =
            ShardSearchResponse.newBuilder().setTimedOut(true).build().toByteString();

    /**
     * A request has at most this many tasks. More would spread its work better, but one request over many indices would
     * fill the queue.
     */
    static final int MAX_TASKS = 64;

    private static final Attempt<ShardResult> IN_POOL = new Attempt.Again<>(Threads.WORKERS);

    private static final Duration MAPPING_WAIT = Duration.ofSeconds(5);

    private final Supplier<ClusterState> state;
    private final ShardRegistry shards;
    private final WorkerPool pool;
    private final ScriptPool scripts;
    private final ShortTasks shortTasks;
    private final OpenReaders readers;
    private final RequestCache cache;
    private final ShardObserver observer;
    private final LongAdder completed = new LongAdder();

    public QueryPhase(
            Supplier<ClusterState> state,
            ShardRegistry shards,
            WorkerPool pool,
            ScriptPool scripts,
            ShortTasks shortTasks,
            OpenReaders readers,
            RequestCache cache,
            ShardObserver observer) {
        this.state = state;
        this.shards = shards;
        this.pool = pool;
        this.scripts = scripts;
        this.shortTasks = shortTasks;
        this.readers = readers;
        this.cache = cache;
        this.observer = observer;
    }

    /** Counts the searches of shards. */
    public SearchStats stats() {
        return SearchStats.newBuilder().setCompleted(completed.sum()).build();
    }

    /**
     * Fails the queries that have timed out or were cancelled in the pool's queue. To call this periodically is cheaper
     * than a timer task for each query, which wakes a thread for most of them.
     */
    public void failExpired() {
        Predicate<Runnable> hasEnded = task ->
                task instanceof Task queued && queued.queries.getFirst().shared.hasEnded();
        for (WorkerPool threads : List.of(pool, pool.orRemote(true), scripts.threads())) {
            // The answer releases the account of the request, so the queue must not keep the request.
            threads.removeWaiting(hasEnded).forEach(Runnable::run); // an ended query searches nothing
        }
    }

    /**
     * Completes when every shard has answered, failed or timed out. Does not block: the thread of the last shard
     * completes the response.
     *
     * @param arrivalNanos when the request arrived; its timeout begins here
     * @param memory counts the response
     */
    public CompletableFuture<NodeResponse> query(NodeQueryRequest request, long arrivalNanos, ResponseMemory memory) {
        Shared shared = new Shared(
                request,
                arrivalNanos,
                arrivalNanos + TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMillis()),
                memory,
                request.hasRequestCache() ? request.getRequestCache() : cachedByDefault(request),
                request.getCanMatch() ? new TimeFilter(request.getShardSearchRequest()) : null,
                request.hasHitWindow() ? new SortBound(request.getHitWindow()) : null);
        List<ShardQuery> queries = new ArrayList<>(request.getTargetsCount());
        CompletableFuture<?>[] results = new CompletableFuture<?>[request.getTargetsCount()];
        for (int i = 0; i < results.length; i++) {
            queries.add(new ShardQuery(request.getTargets(i), shared));
            results[i] = queries.get(i).result;
        }
        start(
                shared.bound == null
                        ? queries
                        : queries.stream()
                                .sorted(Comparator.comparing(query -> query.target, shared.bound.order()))
                                .toList());
        NodeReduce reduce = new NodeReduce(request, memory, shared::endsSoon);
        return CompletableFuture.allOf(results).thenCompose(all -> {
            NodeResponse.Builder response =
                    NodeResponse.newBuilder().setQueueSize(pool.queued()).setIsCombined(request.hasHitWindow());
            queries.forEach(query -> response.addResults(query.finish()));
            return reduce.start(response.build(), pool);
        });
    }

    private static void start(List<ShardQuery> queries) {
        if (queries.size() > MAX_TASKS) {
            queries.stream()
                    .collect(Collectors.groupingBy(ShardQuery::threads))
                    .forEach((threads, own) -> own.stream()
                            .gather(Gatherers.windowFixed(Math.ceilDiv(own.size(), MAX_TASKS)))
                            .forEach(part -> new Task(part).enqueue(threads)));
        } else {
            for (ShardQuery query : queries) {
                if (!query.runIfShort(queries.size())) {
                    query.enqueue();
                }
            }
        }
    }

    /** All targets share one request, so an index without a request cache disables it for the whole request. */
    private boolean cachedByDefault(NodeQueryRequest request) {
        return request.getTargetsList().stream().allMatch(target -> {
            IndexShard shard = shards.find(ShardKey.of(target.getShard()));
            return shard == null || shard.settings().requestCache();
        });
    }

    /**
     * What the queries of all shards of one request share.
     *
     * @param deadlineNanos by {@link System#nanoTime}, if there is a timeout
     * @param cached whether the request cache is used
     */
    private record Shared(
            NodeQueryRequest request,
            long arrivalNanos,
            long deadlineNanos,
            ResponseMemory memory,
            boolean cached,
            @Nullable TimeFilter timeFilter,
            @Nullable SortBound bound) {
        boolean limited() {
            return request.getTimeoutMillis() > 0;
        }

        boolean expired(long now) {
            return limited() && now - deadlineNanos >= 0;
        }

        boolean endsSoon() {
            return memory.cancellation().cancelled() || expired(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        }

        boolean hasEnded() {
            return memory.cancellation().cancelled() || expired(System.nanoTime());
        }

        /** The remaining time for the engine; 0: no limit. */
        long limitMillis(long now) {
            return limited() ? Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - now)) : 0;
        }
    }

    /** Queries of one request that a thread runs one after the other. */
    private record Task(List<ShardQuery> queries) implements FairExecutor.Shaped {
        @Override
        public long shape() {
            ShardQuery first = queries.getFirst();
            return ShortTasks.kind(
                    first.shared.request.getShape(),
                    first.target.getShard().getIndexUuid().hashCode());
        }

        void enqueue(WorkerPool threads) {
            try {
                CurrentUser.run(queries.getFirst().shared.request.getUser(), () -> threads.execute(this));
            } catch (SearchException refused) {
                queries.forEach(query -> query.answer(() -> query.failed(refused)));
            }
        }

        @Override
        public void run() {
            queries.forEach(ShardQuery::run);
        }
    }

    /** The query phase on one shard. It is answered once. */
    private final class ShardQuery {
        private final ShardTarget target;
        private final Shared shared;
        private final Trace trace;
        private final AtomicBoolean claimed = new AtomicBoolean();
        /** Never fails. */
        private final CompletableFuture<ShardResult> result = new CompletableFuture<>();

        /** The reader of the hits. It stays in use until the slowest shard of the request has answered. */
        private volatile ReaderLeases.@Nullable Lease reader;

        private volatile boolean hasScripts;

        ShardQuery(ShardTarget target, Shared shared) {
            this.target = target;
            this.shared = shared;
            this.trace = Trace.current().child("shard query", target.getShard(), shared.arrivalNanos);
        }

        void enqueue() {
            new Task(List.of(this)).enqueue(hasScripts ? scripts.threads() : threads());
        }

        /** Returns the result, and keeps its reader for the fetch phase from now on. */
        ShardResult finish() {
            try (ReaderLeases.Lease lease = reader) {
                if (lease != null) {
                    lease.keep();
                }
            }
            return result.join();
        }

        WorkerPool threads() {
            return pool.orRemote(readers.mayWait(target, shards));
        }

        void run() {
            attempt(() -> search(0));
        }

        /**
         * Searches on the calling thread if that is expected to be short.
         *
         * @param count searches that this thread runs one after the other
         * @return false if the search has to run in the pool
         */
        boolean runIfShort(int count) {
            if (shared.request.getShape() == 0 || shared.timeFilter != null) { // time ranges may need the disk
                return false;
            }
            try {
                Attempt<ShardResult> found = search(count);
                if (found instanceof Attempt.Again) {
                    hasScripts = found.needs(Threads.SCRIPTS);
                    return false;
                }
                attempt(() -> found);
            } catch (Throwable e) {
                answer(() -> failed(e));
            }
            return true;
        }

        /** Completes the result with the first answer. Later answers are not computed. */
        void answer(Supplier<ShardResult> answer) {
            attempt(() -> new Attempt.Done<>(answer.get()));
        }

        private void attempt(Supplier<Attempt<ShardResult>> work) {
            if (claimed.compareAndSet(false, true)) {
                try {
                    Attempt<ShardResult> attempt = work.get();
                    if (!hasScripts && attempt.needs(Threads.SCRIPTS)) {
                        hasScripts = true;
                        claimed.set(false);
                        enqueue();
                        return;
                    }
                    result.complete(attempt.get());
                } catch (Throwable e) {
                    result.complete(hasScripts && shared.expired(System.nanoTime()) ? timedOut() : failed(e));
                }
                QuerySpans.end(trace, result.join());
                completed.increment();
            }
        }

        /**
         * @param onCaller searches that run one after the other on the event loop that received them; 0: this is a
         *     thread of the pool
         */
        private Attempt<ShardResult> search(int onCaller) {
            long started = System.nanoTime();
            if (shared.memory.cancellation().cancelled()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "task was cancelled");
            }
            if (shared.expired(started)) {
                return new Attempt.Done<>(timedOut());
            }
            IndexShard shard = readers.shard(target, shards);
            if (onCaller > 0 && target.getReaderId().isEmpty() && shard.remote().isSuspended()) {
                return IN_POOL;
            }
            ByteString known = shared.timeFilter == null ? null : answerByTime(shard, shared.timeFilter);
            if (known != null) {
                return new Attempt.Done<>(result().setResponse(known).build());
            }
            long applied = shard.mappingVersion();
            try {
                return search(shard, onCaller, started);
            } catch (SearchException failure) {
                // Another shard may have acknowledged a document with a new field, which the search names.
                long newest = state.get()
                        .indexByUuid(target.getShard().getIndexUuid())
                        .map(index -> index.getMapping().getVersion())
                        .orElse(applied);
                if (failure.code().status() != 400 || newest <= applied) {
                    throw failure;
                }
                if (onCaller > 0) {
                    return IN_POOL;
                }
                shard.awaitMapping(newest, 0, MAPPING_WAIT);
                return search(shard, 0, System.nanoTime());
            }
        }

        /** An idle shard answers from its statistics, because a reader would open its engine, or keep it open. */
        private @Nullable ByteString answerByTime(IndexShard shard, TimeFilter filter) {
            IndexMapping mapping = shard.index().getMapping();
            if (target.getReaderId().isEmpty()
                    && (shard.remote().isSuspended() || shard.remote().isIdle())) {
                shard.replicaView().requireSearchable();
                EngineStats stats = shard.engine().stats();
                return stats.getDocs() == 0 ? ByteString.EMPTY : filter.answer(mapping, stats.getTimeRangesList());
            }
            try (ReaderLeases.Lease lease =
                    readers.use(shard, target.getReaderId(), shared.request.getKeepAliveMillis())) {
                return filter.answer(mapping, lease.timeRanges());
            }
        }

        private Attempt<ShardResult> search(IndexShard shard, int onCaller, long started) {
            List<ShardCounters.Operation> counters = shared.timeFilter != null
                    ? List.of()
                    : shard.counters()
                            .ofSearch(
                                    shared.request.getStatsGroupsList(),
                                    shared.request.getOnlySuggests()
                                            ? ShardCounters.Group::suggest
                                            : ShardCounters.Group::query);
            counters.forEach(counter -> counter.begin(1));
            try (ReaderLeases.Lease lease =
                    readers.use(shard, target.getReaderId(), shared.request.getKeepAliveMillis())) {
                // The first search on a reader prepares data for all others, so it may take longer.
                long kind = ShortTasks.kind(shared.request.getShape(), lease.generation());
                if (onCaller > 0 && !isShort(kind, onCaller)) {
                    return IN_POOL;
                }
                ShardResult.Builder answer = result().setReaderGeneration(lease.generation());
                ByteString request = shared.request.getShardSearchRequest();
                ByteString cached = cached(shard, lease);
                if (cached != null) {
                    count(shard, counters, System.nanoTime() - started);
                    trace.tag("diagon.request_cache", "hit");
                    shared.memory.add(cached.size(), "<query_results>"); // its copy in the network buffers
                    return new Attempt.Done<>(answer.setResponse(cached).build());
                }
                long limit = shared.limitMillis(started);
                Supplier<ByteString> call =
                        () -> shared.memory.read("<query_results>", ByteString::size, () -> searchEngine(lease, limit));
                Attempt<ByteString> attempt = onCaller > 0 ? shortTasks.tryOnEventLoop(kind, call) : Attempt.of(call);
                if (attempt instanceof Attempt.Again<ByteString>(Threads on)) {
                    return new Attempt.Again<>(on);
                }
                ByteString response = attempt.get();
                long took = System.nanoTime() - started;
                shortTasks.record(kind, took);
                if (shared.cached && !hasScripts) { // scripts may read the clock, and stored ones may change
                    cache.put(shard, lease.generation(), request, response);
                } else {
                    reader = lease.retain();
                }
                count(shard, counters, took);
                observer.queried(started - shared.arrivalNanos, took);
                SearchUsage usage = lease.searcher().lastUsage();
                if (onCaller > 0) {
                    pool.countCpu(usage.cpuNanos());
                } else {
                    CpuScheduler.report(usage.cpuNanos());
                }
                QuerySpans.add(trace, shared.arrivalNanos, started, usage);
                if (shared.bound != null) {
                    shared.bound.update(response);
                }
                return new Attempt.Done<>(answer.setResponse(response)
                        .setTookNanos(took)
                        .setCpuNanos(usage.cpuNanos())
                        .setAllocatedBytes(usage.allocatedBytes())
                        .build());
            } catch (SearchException e) {
                shard.counters().queryFailed.increment();
                ShardMaintenance.failIfFatal(shard, e);
                throw e;
            } finally {
                counters.forEach(counter -> counter.end(1));
            }
        }

        private boolean isShort(long kind, int count) {
            return count == 1 && shared.request.getIsAlone()
                    ? shortTasks.isShortAlone(kind)
                    : shortTasks.areShort(kind, count);
        }

        private void count(IndexShard shard, List<ShardCounters.Operation> counters, long nanos) {
            counters.forEach(counter -> counter.record(nanos));
            SlowLog.onQuery(shard, trace, nanos, shared.request);
        }

        private ByteString searchEngine(ReaderLeases.Lease lease, long limitMillis) {
            ByteString request = readers.searchRequest(shared.request, target, shared.memory);
            Supplier<ByteString> call = () -> lease.searcher()
                    .search(
                            shared.bound == null ? request : shared.bound.addTo(request),
                            target.getOrdinal(),
                            limitMillis,
                            shared.memory.cancellation());
            return hasScripts ? scripts.host(target.getShard(), shared::hasEnded, call) : call.get();
        }

        private @Nullable ByteString cached(IndexShard shard, ReaderLeases.Lease lease) {
            if (!shared.cached || hasScripts) {
                return null;
            }
            ByteString cached = cache.get(shard, lease.generation(), shared.request.getShardSearchRequest());
            (cached == null ? shard.counters().requestCacheMisses : shard.counters().requestCacheHits).increment();
            observer.requestCacheUsed(cached != null);
            return cached;
        }

        private ShardResult.Builder result() {
            return ShardResult.newBuilder().setOrdinal(target.getOrdinal());
        }

        ShardResult timedOut() {
            observer.queryTimedOut();
            return result().setResponse(TIMED_OUT).build();
        }

        ShardResult failed(Throwable cause) {
            return result().setFailure(shared.memory.failure(cause)).build();
        }
    }
}
