package io.diagon.datanode.storage.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The writes that wait for a refresh. Thread-safe. */
final class RefreshListeners {
    private List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /** Completes after the next refresh that begins after this call; null: too many writes are waiting already. */
    synchronized @Nullable Future<Void> add(int limit) {
        if (waiting.size() >= limit) {
            return null;
        }
        CompletableFuture<Void> listener = new CompletableFuture<>();
        waiting.add(listener);
        return listener;
    }

    /** Removes and returns the listeners that a refresh completes which begins now. */
    synchronized List<CompletableFuture<Void>> take() {
        List<CompletableFuture<Void>> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    synchronized int size() {
        return waiting.size();
    }

    synchronized boolean any() {
        return !waiting.isEmpty();
    }
}
