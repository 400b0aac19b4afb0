package io.diagon.engine;

import com.google.protobuf.ByteString;
import io.diagon.protocol.cache.CacheConfig;
import io.diagon.protocol.cache.CacheStats;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cache.CachedFilesRequest;
import io.diagon.protocol.view.ViewFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The pages of remote segments on the local disk. Shards name the cache by {@code ShardConfig.cache}. Thread-safe. */
public final class PageCache implements AutoCloseable {
    /**
     * Reads the bytes that the size and the location of a file name. It must not block, and its result must complete in
     * a bounded time.
     */
    @FunctionalInterface
    public interface Loader {
        CompletableFuture<ByteString> load(ViewFile range);
    }

    private static final long UPCALL = Upcalls.addressOf(
            PageCache.class,
            FunctionDescriptor.of(
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_LONG));
    private static final AtomicLong IDS = new AtomicLong();
    private static final Map<Long, PageCache> OPEN = new ConcurrentHashMap<>();

    private final long id = IDS.incrementAndGet();
    private final Loader loader;
    private final long handle;
    /** The owner and each running load. The last one closes the handle. */
    private final AtomicInteger users = new AtomicInteger(1);

    public PageCache(CacheConfig config, Loader loader) {
        this.loader = loader;
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument argument = call.argument(config);
            NativeCall.Result out = call.result();
            NativeCall.check(
                    DiagonLibrary.diagon_cache_open(argument.address(), argument.length(), UPCALL, id, out.address()));
            this.handle = out.getLong();
        }
        OPEN.put(id, this);
    }

    /** The native handle for {@code ShardConfig.cache}. Do not use it after {@link #close}. */
    public long handle() {
        return handle;
    }

    /** Must not throw: an exception that leaves an upcall ends the process. */
    static int onCall(long id, long ticket, long address, long length) {
        PageCache cache = OPEN.get(id);
        if (cache == null || cache.users.updateAndGet(count -> count == 0 ? 0 : count + 1) == 0) {
            return 1;
        }
        try {
            ViewFile range = ViewFile.parseFrom(
                    MemorySegment.ofAddress(address).reinterpret(length).asByteBuffer());
            var _ = cache.loader
                    .load(range)
                    .whenComplete((bytes, failure) -> cache.deliver(
                            ticket,
                            failure != null,
                            failure == null ? bytes : ByteString.copyFromUtf8(String.valueOf(failure.getMessage()))));
            return 0;
        } catch (Throwable e) {
            cache.release();
            return 1;
        }
    }

    private void deliver(long ticket, boolean hasFailed, ByteString bytes) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument argument = call.argument(bytes);
            NativeCall.check(DiagonLibrary.diagon_cache_loaded(
                    handle, ticket, hasFailed ? 1 : 0, argument.address(), argument.length()));
        } finally {
            release();
        }
    }

    /** Evicts pages until at most so many bytes are left. Pages in use stay. */
    public CacheStats trim(long bytes) {
        return NativeCall.receive(out -> DiagonLibrary.diagon_cache_trim(handle, bytes, out), CacheStats.parser());
    }

    /** Lists the files under a blob prefix, and on request their hot chunks for {@link #warm}. */
    public CachedFiles files(CachedFilesRequest request) {
        return NativeCall.exchange(
                request,
                (address, length, out) -> DiagonLibrary.diagon_cache_files(handle, address, length, out),
                CachedFiles.parser());
    }

    /** Loads the pages that another cache has into the free space, for at most this time. */
    public void warm(CachedFiles files, Duration limit) {
        NativeCall.send(
                files, (address, length) -> DiagonLibrary.diagon_cache_warm(handle, address, length, limit.toMillis()));
    }

    private void release() {
        if (users.decrementAndGet() == 0) {
            DiagonLibrary.diagon_cache_close(handle);
        }
    }

    /** Later loads fail. */
    @Override
    public void close() {
        if (OPEN.remove(id) != null) {
            release();
        }
    }
}
