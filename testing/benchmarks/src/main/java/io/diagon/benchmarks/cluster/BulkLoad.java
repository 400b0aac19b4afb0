package io.diagon.benchmarks.cluster;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Indexes documents with bulk requests of four clients. Each client waits for the response before it sends the next
 * request.
 */
public final class BulkLoad {
    private static final int CLIENTS = 4;
    private static final int BULK_DOCUMENTS = 1_000;

    private final Endpoint endpoint;
    private final SyntheticDocuments documents;

    BulkLoad(Endpoint endpoint, SyntheticDocuments documents) {
        this.endpoint = endpoint;
        this.documents = documents;
    }

    /**
     * Creates an index, waits until all copies are started, and indexes the documents. Returns documents per second.
     */
    double index(String name, int shards, int replicas) {
        endpoint.send("PUT", "/" + name, SyntheticDocuments.MAPPING.formatted(shards, replicas));
        endpoint.send("GET", "/_cluster/health/" + name + "?wait_for_status=green&timeout=60s", "");
        List<String> bulks = documents.bulks(BULK_DOCUMENTS);
        long start = System.nanoTime();
        send(endpoint, name, bulks);
        double rate = documents.all().size() / ((System.nanoTime() - start) / 1e9);
        endpoint.send("POST", "/" + name + "/_refresh", "");
        return rate;
    }

    /** Returns when all requests are acknowledged. Fails if an item fails. */
    public static void send(Endpoint endpoint, String index, List<String> bodies) {
        Semaphore clients = new Semaphore(CLIENTS);
        AtomicReference<@Nullable String> failure = new AtomicReference<>();
        for (String body : bodies) {
            clients.acquireUninterruptibly();
            var _ = endpoint.sendAsync("POST", "/" + index + "/_bulk", body).whenComplete((answer, thrown) -> {
                if (thrown != null || !answer.contains("\"errors\":false")) {
                    failure.set(thrown != null ? thrown.toString() : answer);
                }
                clients.release();
            });
        }
        clients.acquireUninterruptibly(CLIENTS);
        if (failure.get() != null) {
            throw new IllegalStateException("a bulk request failed: " + failure.get());
        }
    }
}
