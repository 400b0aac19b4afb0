package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.storage.BlobStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the parts of blobs that requests wait for. A late read is sent a second time, and each read ends within
 * {@link #TIMEOUT}. The threads are platform threads, because the callers wait in native code, where they may pin all
 * carriers. Thread-safe.
 */
final class RangeReads implements AutoCloseable {
    /** Less than a coordinator waits for a node, so that the error names the repository. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    /** A few times the usual latency of a bucket. A shorter delay would double the requests of a busy node. */
    private static final Duration HEDGE_DELAY = Duration.ofMillis(400);

    private static final int MAX_ATTEMPTS = 4;
    private static final int THREADS = 128;
    /** Of all running reads, and so of a single one. */
    static final int MAX_BYTES = (int) Math.min(Runtime.getRuntime().maxMemory() / 8, 1 << 28);

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("diagon-blob-read-", 0).daemon().factory());
    private final Semaphore memory = new Semaphore(MAX_BYTES);

    RangeReads() {
        threads.allowCoreThreadTimeOut(true);
    }

    /** The result fails with an {@link IOException} or a {@link TimeoutException}. */
    CompletableFuture<ByteString> read(BlobStore store, String blob, long offset, long length) {
        if (offset < 0 || length <= 0 || length > MAX_BYTES) {
            return CompletableFuture.failedFuture(new IOException("range is too large or malformed"));
        }
        Read read = new Read(store, blob, offset, (int) length);
        read.start();
        return read.result.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private final class Read {
        private final BlobStore store;
        private final String blob;
        private final long offset;
        private final int length;
        private final CompletableFuture<ByteString> result = new CompletableFuture<>();
        private final AtomicInteger attempts = new AtomicInteger();

        Read(BlobStore store, String blob, long offset, int length) {
            this.store = store;
            this.blob = blob;
            this.offset = offset;
            this.length = length;
        }

        void start() {
            int attempt = attempts.incrementAndGet();
            AtomicBoolean isOver = new AtomicBoolean();
            Future<?> task = threads.submit(() -> run(attempt, isOver));
            // The interrupt ends the retries of the client.
            var _ = result.whenComplete((_, _) -> task.cancel(!isOver.get()));
        }

        private void run(int attempt, AtomicBoolean isOver) {
            memory.acquireUninterruptibly(length);
            try {
                if (attempt == 1) {
                    hedgeLater(new WeakReference<>(this));
                }
                ByteString bytes = fetch();
                isOver.set(true);
                result.complete(bytes);
            } catch (IOException | RuntimeException e) {
                isOver.set(true);
                if (attempt >= MAX_ATTEMPTS || e instanceof NoSuchFileException) {
                    result.completeExceptionally(e);
                } else if (!result.isDone()) {
                    start();
                }
            } finally {
                memory.release(length);
            }
        }

        private ByteString fetch() throws IOException {
            try (InputStream in = Channels.newInputStream(store.read(blob, offset, offset + length))) {
                byte[] bytes = new byte[length];
                if (in.readNBytes(bytes, 0, length) < length) {
                    throw new EOFException("it is cut off");
                }
                return UnsafeByteOperations.unsafeWrap(bytes);
            }
        }
    }

    /** The timer must not keep the bytes of a finished read on the heap. */
    private static void hedgeLater(WeakReference<Read> reference) {
        CompletableFuture.delayedExecutor(HEDGE_DELAY.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    Read read = reference.get();
                    if (read != null && !read.result.isDone() && read.attempts.get() == 1) {
                        read.start();
                    }
                });
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
