package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import io.diagon.engine.PageCache;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cache.CacheConfig;
import io.diagon.protocol.cache.CacheStats;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cache.CachedFilesRequest;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cache of a node for the pages of remote segments. It loads them from the repositories, and is empty after a
 * restart. Thread-safe.
 */
public final class FileCache implements AutoCloseable {
    /**
     * Running requests may exceed the size by half, and at least by this much. Without an excess, one large search
     * would fail with a small cache.
     */
    private static final long MIN_EXCESS_BYTES = 512 << 20;

    private final Path directory;
    private final long maxBytes;
    /** Null with the engine in Java, which has no remote segments. */
    private final @Nullable PageCache pages;

    private volatile CacheStats stats = CacheStats.getDefaultInstance();

    public FileCache(Path directory, long maxBytes, boolean isNative, Function<String, BlobRepository> repositories)
            throws IOException {
        this.directory = directory;
        this.maxBytes = maxBytes;
        DurableFiles.deleteTree(directory);
        Files.createDirectories(directory);
        CacheConfig config = CacheConfig.newBuilder()
                .setDirectory(directory.toAbsolutePath().toString())
                .setMaxBytes(maxBytes)
                .setMaxExcessBytes(Math.max(MIN_EXCESS_BYTES, maxBytes / 2))
                .build();
        this.pages = isNative ? new PageCache(config, range -> load(repositories, range)) : null;
    }

    private static CompletableFuture<ByteString> load(Function<String, BlobRepository> repositories, ViewFile range) {
        BlobLocation location = range.getLocation();
        try {
            return repositories
                    .apply(location.getRepository())
                    .readRange(location.getBlob(), location.getOffset(), range.getBytes());
        } catch (SearchException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** For {@code ShardConfig.cache}. */
    public long handle() {
        return pages == null ? 0 : pages.handle();
    }

    /** Runs the work with an empty directory, and deletes that. A restart deletes it too. */
    public <T> T withTemporaryDirectory(Function<Path, T> work) {
        try {
            Path temporary = Files.createTempDirectory(directory, "temporary-");
            try {
                return work.apply(temporary);
            } finally {
                DurableFiles.deleteTree(temporary);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("temporary files can not be used [" + directory + "]", e);
        }
    }

    /** The capacity of the cache, not its current size. */
    public long maxBytes() {
        return maxBytes;
    }

    /** As of the last {@link #trim}. */
    public CacheStats stats() {
        return stats;
    }

    /**
     * Evicts pages until at most so many bytes are left. The pages of running requests and the heads of open segments
     * stay.
     */
    public void trim(long bytes) {
        if (pages != null) {
            stats = pages.trim(bytes);
        }
    }

    /** Returns an empty response if the node has no cache. */
    public CachedFiles files(CachedFilesRequest request) {
        return pages == null ? CachedFiles.getDefaultInstance() : pages.files(request);
    }

    /** See {@link PageCache#warm}. */
    public void warm(CachedFiles files, Duration limit) {
        Objects.requireNonNull(pages).warm(files, limit);
    }

    @Override
    public void close() {
        if (pages != null) {
            pages.close();
        }
    }
}
