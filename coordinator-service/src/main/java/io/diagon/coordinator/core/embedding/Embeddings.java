package io.diagon.coordinator.core.embedding;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.diagon.embedding.EmbeddingModel;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.processors.TextEmbedder;
import io.diagon.memory.FairExecutor;
import io.diagon.memory.RequestScope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * Embeds texts on bounded thread pools. Queries have their own pool, so they never wait for documents. Documents get
 * half of the processors by default, so that searches keep the others. Thread-safe.
 */
public final class Embeddings implements TextEmbedder, AutoCloseable {
    private static final int BATCH = 16;
    private static final int MAX_WAITING_BATCHES = 1_000;
    private static final int REMOTE_THREADS = 8;
    private static final long CACHE_BYTES = 16 << 20;

    private record QueryKey(String model, String text) {}

    /**
     * What this coordinator has embedded since its start.
     *
     * @param chunks of documents
     * @param chunkNanos the time of the threads that embedded them
     * @param pendingChunks of running requests, which are not embedded yet
     * @param failures batches and queries
     */
    public record Progress(
            long chunks, long chunkNanos, long pendingChunks, long queries, long cachedQueries, long failures) {}

    private final Models models;
    private final FairExecutor queryThreads =
            pool("embed-query-", Math.max(REMOTE_THREADS, Runtime.getRuntime().availableProcessors()));
    private final FairExecutor remoteThreads = pool("embed-remote-", REMOTE_THREADS);
    private final FairExecutor localThreads;
    private final Cache<QueryKey, float[]> cache = Caffeine.newBuilder()
            .maximumWeight(CACHE_BYTES)
            .<QueryKey, float[]>weigher((key, vector) -> 2 * key.text.length() + Float.BYTES * vector.length)
            .build();
    private final LongAdder chunks = new LongAdder();
    private final LongAdder chunkNanos = new LongAdder();
    private final LongAdder pendingChunks = new LongAdder();
    private final LongAdder queries = new LongAdder();
    private final LongAdder cachedQueries = new LongAdder();
    private final LongAdder failures = new LongAdder();

    public Embeddings(EmbeddingSettings settings) {
        models = new Models(settings);
        localThreads = pool(
                "embed-",
                settings.threads() > 0
                        ? settings.threads()
                        : Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    private static FairExecutor pool(String name, int threads) {
        return new FairExecutor(
                threads,
                MAX_WAITING_BATCHES,
                Thread.ofPlatform().daemon().name(name, 0).factory());
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if this coordinator does not have the model */
    @Override
    public void require(String model) {
        var _ = models.settings(model);
    }

    /**
     * Returns the embedding of the first chunk of a query. The caller must not change it.
     *
     * @param beforeBlocking runs if the embedding is not cached
     */
    public float[] ofQuery(String model, String text, Runnable beforeBlocking) {
        RequestScope.current().requireWorker();
        QueryKey key = new QueryKey(model, text);
        float[] embedding = cache.getIfPresent(key);
        if (embedding == null) {
            beforeBlocking.run();
            String chunk = Chunks.of(text).stream()
                    .findFirst()
                    .orElseThrow(() -> SearchException.invalid("[query_text] must not be blank"));
            List<String> input = List.of(models.settings(model).queryPrefix() + chunk);
            embedding = await(submit(queryThreads, () -> models.get(model).embed(input)))
                    .getFirst();
            cache.put(key, embedding);
        } else {
            cachedQueries.increment();
        }
        queries.increment();
        return embedding;
    }

    @Override
    public float[] ofText(String model, String text) {
        List<String> parts = Chunks.of(text);
        return Chunks.mean(parts, ofChunks(model, parts));
    }

    /**
     * Returns the embedding of each chunk. Blocks. A call has at most one batch for each thread in the pool, so calls
     * take turns.
     */
    public List<float[]> ofChunks(String model, List<String> texts) {
        RequestScope.current().requireWorker();
        EmbeddingSettings.Model settings = models.settings(model);
        FairExecutor threads = settings.url() == null ? localThreads : remoteThreads;
        List<float[]> embeddings = new ArrayList<>(texts.size());
        Deque<Future<List<float[]>>> running = new ArrayDeque<>();
        pendingChunks.add(texts.size());
        try {
            for (int next = 0; embeddings.size() < texts.size(); ) {
                for (; next < texts.size() && running.size() < threads.threads(); next += BATCH) {
                    List<String> batch = texts.subList(next, Math.min(next + BATCH, texts.size())).stream()
                            .map(settings.documentPrefix()::concat)
                            .toList();
                    running.add(submit(threads, () -> embedBatch(models.get(model), batch)));
                }
                RequestScope.current().checkCancelled();
                List<float[]> done = await(running.remove());
                embeddings.addAll(done);
                pendingChunks.add(-done.size());
            }
            return embeddings;
        } finally {
            running.forEach(batch -> batch.cancel(false));
            pendingChunks.add((long) embeddings.size() - texts.size());
        }
    }

    private List<float[]> embedBatch(EmbeddingModel model, List<String> batch) {
        long start = System.nanoTime();
        List<float[]> embeddings = model.embed(batch);
        chunks.add(batch.size());
        chunkNanos.add(System.nanoTime() - start);
        return embeddings;
    }

    private static Future<List<float[]>> submit(Executor threads, Callable<List<float[]>> task) {
        try {
            FutureTask<List<float[]>> result = new FutureTask<>(task);
            threads.execute(result);
            return result;
        } catch (RejectedExecutionException full) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "too many texts wait for their embeddings, limit [" + MAX_WAITING_BATCHES + "] batches");
        }
    }

    private List<float[]> await(Future<List<float[]>> task) {
        try {
            return task.get();
        } catch (ExecutionException failed) {
            failures.increment();
            throw RequestScope.current().explain(Objects.requireNonNull(failed.getCause()))
                            instanceof SearchException failure
                    ? failure
                    : new SearchException(ErrorCode.INTERNAL, "the model failed", failed);
        } catch (CancellationException closed) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "the node is shutting down");
        } catch (InterruptedException interrupted) {
            task.cancel(false);
            Thread.currentThread().interrupt();
            throw new SearchException(
                    ErrorCode.TASK_CANCELLED, "interrupted while waiting for embeddings", interrupted);
        }
    }

    /** Reads the counters one by one, so they are not an atomic snapshot. */
    public Progress progress() {
        return new Progress(
                chunks.sum(),
                chunkNanos.sum(),
                pendingChunks.sum(),
                queries.sum(),
                cachedQueries.sum(),
                failures.sum());
    }

    /** Waits for the running batches, because they use the native memory of the models. */
    @Override
    public void close() {
        for (FairExecutor threads : List.of(queryThreads, remoteThreads, localThreads)) {
            threads.shutdown();
            for (Runnable waiting : threads.removeWaiting(_ -> true)) {
                if (waiting instanceof Future<?> batch) {
                    batch.cancel(false);
                }
            }
            threads.close();
        }
        models.close();
    }
}
