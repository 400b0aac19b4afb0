package io.diagon.analysis.worker;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ExecutionError;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.diagon.analysis.lucene.LuceneAnalysis;
import io.diagon.protocol.worker.TextWork;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The analyzers of the indices in use. Their sizes are unknown, because they keep buffers for each thread. So the
 * collector may take them, and the worker drops them all when its heap fills. Thread-safe.
 */
final class AnalyzerCache {
    private final Cache<Long, LuceneAnalysis> analyzers = CacheBuilder.newBuilder()
            .softValues()
            .expireAfterAccess(Duration.ofMinutes(10))
            .build();

    /** Returns null if the analyzers need a build, and the work lacks their definition. */
    @Nullable
    LuceneAnalysis find(TextWork work) throws IOException {
        if (!work.hasDefinition() && work.getDefinitionId() != 0) {
            return analyzers.getIfPresent(work.getDefinitionId());
        }
        try {
            return analyzers.get(work.getDefinitionId(), () -> new LuceneAnalysis(work.getDefinition()));
        } catch (ExecutionException | UncheckedExecutionException | ExecutionError failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            Throwables.throwIfUnchecked(cause);
            throw new IOException(cause.getMessage(), failed);
        }
    }

    void clear() {
        analyzers.invalidateAll();
    }
}
