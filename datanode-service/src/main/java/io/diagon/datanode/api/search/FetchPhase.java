package io.diagon.datanode.api.search;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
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
import io.diagon.error.Attempt;
import io.diagon.error.Attempt.Threads;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeFetchRequest.ShardFetch;
import io.diagon.protocol.node.NodeStatisticsRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.tracing.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Loads the documents of the top hits from the reader that found them. Also collects the term statistics that a search
 * may need first.
 */
public final class FetchPhase {
    private final ShardRegistry shards;
    private final WorkerPool pool;
    private final ScriptPool scripts;
    private final ShortTasks shortTasks;
    private final OpenReaders readers;
    private final ShardObserver observer;

    public FetchPhase(
            ShardRegistry shards,
            WorkerPool pool,
            ScriptPool scripts,
            ShortTasks shortTasks,
            OpenReaders readers,
            ShardObserver observer) {
        this.shards = shards;
        this.pool = pool;
        this.scripts = scripts;
        this.shortTasks = shortTasks;
        this.readers = readers;
        this.observer = observer;
    }

    /** Shards whose turn comes when the portion is full return no documents. */
    public List<CompletableFuture<ShardResult>> fetch(NodeFetchRequest request, ResponseMemory memory) {
        Trace trace = Trace.current();
        Tasks tasks = new Tasks(request.getShardsCount());
        int shape = request.getFetchSpec().hashCode();
        return request.getShardsList().stream()
                .map(fetch -> {
                    if (fetch.getDocsCount() == 0) {
                        return renew(fetch, memory);
                    }
                    long kind = ShortTasks.kind(shape, Integer.highestOneBit(fetch.getDocsCount()));
                    boolean isShort = shortTasks.areShort(kind, request.getShardsCount());
                    Function<IndexShard, ByteString> work = shard -> {
                        if (memory.portionIsFull()) {
                            return ByteString.EMPTY;
                        }
                        long start = System.nanoTime();
                        ByteString documents = fetch(shard, fetch, request, memory, trace);
                        shortTasks.record(kind, System.nanoTime() - start);
                        return documents;
                    };
                    ShardTarget target = fetch.getTarget();
                    Supplier<ByteString> plain = () -> read(target, work);
                    Supplier<ByteString> scripted = () -> read(
                            target,
                            shard -> scripts.host(
                                    shard.id(), memory.cancellation()::cancelled, () -> work.apply(shard)));
                    CompletableFuture<Attempt<ByteString>> first = run(
                            Runnable::run,
                            () -> isShort
                                    ? shortTasks.tryOnEventLoop(kind, plain)
                                    : new Attempt.Again<>(Threads.WORKERS));
                    return answer(
                            target,
                            memory,
                            first.thenCompose(last -> last.needs(Threads.WORKERS)
                                            ? run(tasks.of(target), () -> Attempt.of(plain))
                                            : first)
                                    .thenCompose(last -> last.needs(Threads.SCRIPTS)
                                            ? run(scripts.threads()::execute, scripted)
                                            : CompletableFuture.completedFuture(last.get())));
                })
                .toList();
    }

    private CompletableFuture<ShardResult> renew(ShardFetch fetch, ResponseMemory memory) {
        return answer(fetch.getTarget(), memory, run(Runnable::run, () -> {
            readers.renew(fetch.getTarget(), fetch.getReaderGeneration(), shards);
            return ByteString.EMPTY;
        }));
    }

    /** Lets the shards of one request share {@link QueryPhase#MAX_TASKS} places in each queue. Not thread-safe. */
    private final class Tasks {
        private record Place(WorkerPool threads, int number) {}

        private final Map<Place, Executor> places = new HashMap<>();
        private final int shardCount;
        private int started;

        Tasks(int shardCount) {
            this.shardCount = shardCount;
        }

        Executor of(ShardTarget target) {
            WorkerPool threads = pool.orRemote(readers.mayWait(target, shards));
            return shardCount <= QueryPhase.MAX_TASKS
                    ? threads::execute
                    : places.computeIfAbsent(
                            new Place(threads, started++ % QueryPhase.MAX_TASKS),
                            _ -> MoreExecutors.newSequentialExecutor(threads::execute));
        }
    }

    private ByteString read(ShardTarget target, Function<IndexShard, ByteString> work) {
        IndexShard shard = readers.shard(target, shards);
        try {
            return work.apply(shard);
        } catch (SearchException e) {
            ShardMaintenance.failIfFatal(shard, e);
            throw e;
        }
    }

    /** Collects term statistics. Returns one future for each target, in the order of the request. */
    public List<CompletableFuture<ShardResult>> statistics(NodeStatisticsRequest request, ResponseMemory memory) {
        Tasks tasks = new Tasks(request.getTargetsCount());
        return request.getTargetsList().stream()
                .map(target -> answer(
                        target,
                        memory,
                        run(
                                tasks.of(target),
                                () -> read(target, shard -> {
                                    try (ReaderLeases.Lease lease = readers.use(shard, target.getReaderId(), 0)) {
                                        return memory.read(
                                                "<term_statistics>",
                                                ByteString::size,
                                                () -> lease.searcher()
                                                        .statistics(
                                                                request.getShardSearchRequest(),
                                                                memory.cancellation()));
                                    }
                                }))))
                .toList();
    }

    private ByteString fetch(
            IndexShard shard, ShardFetch fetch, NodeFetchRequest request, ResponseMemory memory, Trace trace) {
        long start = System.nanoTime();
        List<ShardCounters.Operation> counters =
                shard.counters().ofSearch(request.getStatsGroupsList(), ShardCounters.Group::fetch);
        counters.forEach(counter -> counter.begin(1));
        try (ReaderLeases.Lease lease =
                readers.existing(shard, fetch.getTarget().getReaderId(), fetch.getReaderGeneration())) {
            int[] docs =
                    fetch.getDocsList().stream().mapToInt(Integer::intValue).toArray();
            return memory.readDocuments(
                    ByteString::size,
                    () -> lease.searcher().fetch(request.getFetchSpec(), docs, memory.cancellation()));
        } finally {
            long took = System.nanoTime() - start;
            for (ShardCounters.Operation counter : counters) {
                counter.end(1);
                counter.record(took);
            }
            trace.child("shard fetch", shard.id(), start)
                    .tag("diagon.documents", fetch.getDocsCount())
                    .end();
            SlowLog.onFetch(shard, trace, took, fetch.getDocsCount());
            observer.fetched(took);
        }
    }

    private static <T> CompletableFuture<T> run(Executor threads, Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, threads);
        } catch (SearchException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** The result never fails. */
    private static CompletableFuture<ShardResult> answer(
            ShardTarget target, ResponseMemory memory, CompletableFuture<ByteString> work) {
        return work.handle((response, failure) -> {
            ShardResult.Builder result = ShardResult.newBuilder().setOrdinal(target.getOrdinal());
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return (cause == null ? result.setResponse(response) : result.setFailure(memory.failure(cause))).build();
        });
    }
}
