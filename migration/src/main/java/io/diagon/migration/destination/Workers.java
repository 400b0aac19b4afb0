package io.diagon.migration.destination;

import io.diagon.migration.metadata.MigrationFailure;
import java.util.Collection;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Runs tasks on a fixed number of threads. */
public record Workers(int threads) {
    /** Returns when all tasks have ended. The first failure interrupts the others, and is thrown. */
    public <T> void forEach(Collection<T> items, Consumer<T> task) {
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            CompletionService<Boolean> results = new ExecutorCompletionService<>(pool);
            items.forEach(item -> {
                var _ = results.submit(() -> task.accept(item), true);
            });
            try {
                for (int i = 0; i < items.size(); i++) {
                    results.take().get();
                }
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new MigrationFailure("interrupted", interrupted);
            } finally {
                pool.shutdownNow();
            }
        }
    }
}
