package io.diagon.datanode.storage.repository;

import io.diagon.storage.BlobStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic of a node with all its repositories. Thread-safe. */
public final class RepositoryCounters {
    public final LongAdder readBytes = new LongAdder();
    public final LongAdder writtenBytes = new LongAdder();
    /** Reads and writes that have failed after all retries. */
    public final LongAdder failures = new LongAdder();

    /** Also cleanups and deletions of snapshots. */
    public final LongAdder failedSweeps = new LongAdder();

    private final Map<BlobStore.Request, LongAdder> requests = new ConcurrentHashMap<>();

    /** The live counter for this kind of request. It includes retries. */
    public LongAdder requests(BlobStore.Request kind) {
        return requests.computeIfAbsent(kind, _ -> new LongAdder());
    }
}
