package io.diagon.datanode.snapshot;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the disk space that the blocks of remote snapshots take. The engine keeps pointers into the blocks, so the cache evicts all blocks of a
 * shard together, and only between calls. That is coarser than the eviction of single blocks, but searches read mapped memory at full speed.
 * Thread-safe.
 */
public final class BlockCache {
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    /** The least recently used first. */
    private final Set<RemoteEngine> engines = new LinkedHashSet<>();

    public BlockCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    synchronized void touch(RemoteEngine engine) {
        engines.remove(engine);
        engines.add(engine);
    }

    synchronized void remove(RemoteEngine engine) {
        engines.remove(engine);
    }

    /** Evicts idle shards until there is room. Fails with {@code CIRCUIT_BREAKING} if running calls use the cache. */
    void reserve(long bytes) {
        if (tryReserve(bytes)) {
            return;
        }
        List<RemoteEngine> candidates;
        synchronized (this) {
            candidates = List.copyOf(engines);
        }
        for (RemoteEngine engine : candidates) {
            engine.evictIfIdle();
            if (tryReserve(bytes)) {
                return;
            }
        }
        throw new SearchException(
                ErrorCode.CIRCUIT_BREAKING,
                "[snapshot cache] running searches need more than [diagon.search.snapshot-cache-size] of [" + limitBytes
                        + "] bytes");
    }

    private boolean tryReserve(long bytes) {
        return usedBytes.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used) + bytes <= limitBytes;
    }

    void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
