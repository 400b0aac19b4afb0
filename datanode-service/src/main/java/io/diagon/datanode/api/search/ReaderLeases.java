package io.diagon.datanode.api.search;

import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.engine.EngineSearcher;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.TimeRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The readers of shards that are in use. A reader that returned hits stays open for their fetch phase. Thread-safe.
 *
 * <p>The generation that callers see has the generation of the engine in its lower half, and in its upper half a number
 * that is drawn for each opening of the shard. So the hits of one opening are never fetched from another.
 */
public final class ReaderLeases {
    private static final Duration KEEP = Duration.ofSeconds(30);
    /** Limit for one shard: one reader a second for 30 seconds, and room for forced refreshes. */
    private static final int MAX_GENERATIONS = 128;

    private final LongSupplier nanoTime;
    private final Map<IndexShard, ShardLeases> shards = new ConcurrentHashMap<>();

    private volatile Consumer<IndexShard> revocation = _ -> {};

    public ReaderLeases(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A reader with its number of users. {@link #close} ends one use. */
    public final class Lease implements AutoCloseable {
        private final ShardLeases owner;
        private final long generation;
        private final EngineSearcher searcher;
        private int users;
        private long keepUntil;

        private Lease(ShardLeases owner, long generation, EngineSearcher searcher) {
            this.owner = owner;
            this.generation = generation;
            this.searcher = searcher;
            this.keepUntil = nanoTime.getAsLong();
        }

        /** Valid until the lease is closed. The caller must not close the searcher. */
        public EngineSearcher searcher() {
            return searcher;
        }

        /** Identifies the reader, and the opening of its shard, for the fetch phase. */
        public long generation() {
            return generation;
        }

        /** Asks the engine only once for the reader of a shard that does not change. */
        List<TimeRange> timeRanges() {
            KnownRanges known = owner.ranges;
            if (known == null || known.generation != generation) {
                known = new KnownRanges(generation, searcher.segments().getTimeRangesList());
                owner.ranges = known;
            }
            return known.ranges;
        }

        /** Begins another use, also after the shard has closed. */
        Lease retain() {
            return owner.existing(generation);
        }

        /**
         * Each reader may keep segments of its own, and a replica cannot refuse new ones. So this fails if the index
         * has no memory left. The only reader of a shard passes, because a reindex is the way out of a full index.
         */
        void requireRoomToLast() {
            if (owner.size() > 1) {
                searcher.checkShare();
            }
        }

        /** Keeps the reader open for a fetch phase. */
        void keep() {
            synchronized (owner) {
                keepUntil = nanoTime.getAsLong() + KEEP.toNanos();
            }
        }

        @Override
        public void close() {
            owner.release(this);
        }
    }

    /** The reader of what is searchable now. */
    public Lease current(IndexShard shard) {
        return leases(shard).current(shard);
    }

    /** The reader that answered before. */
    public Lease existing(IndexShard shard, long generation) {
        return leases(shard).existing(generation);
    }

    private ShardLeases leases(IndexShard shard) {
        ShardLeases known = shards.get(shard);
        if (known != null) {
            return known;
        }
        ShardLeases made = shards.computeIfAbsent(shard, key -> new ShardLeases());
        shard.onClose(() -> {
            shards.remove(shard);
            made.closeAll();
        });
        shard.beforeRedefinition(endsReaders -> {
            if (made.size() > 0 && (endsReaders || lacksMemory(shard))) {
                revocation.accept(shard);
                made.closeUnused();
            }
        });
        return made;
    }

    /**
     * Each reader keeps the mapping of its start in the engine, and a replica cannot refuse the next mapping. So the
     * readers of a shard end at such a change if its owner has no memory left. They always end at a new definition of
     * the analyzers, which follows a close of the index. The listener closes the lasting ones.
     */
    void onRevocation(Consumer<IndexShard> listener) {
        revocation = listener;
    }

    private static boolean lacksMemory(IndexShard shard) {
        try {
            if (!shard.owner().isEmpty() && !shard.remote().isSuspended()) {
                shard.engine().requireMemory();
            }
            return false;
        } catch (SearchException failure) {
            return failure.code() == ErrorCode.CIRCUIT_BREAKING;
        }
    }

    /** Closes readers that have no users and are not kept for a fetch phase any more. */
    public void closeExpired() {
        shards.values().forEach(ShardLeases::closeExpired);
    }

    /** Closes the readers that only wait for a fetch phase. A search that loses its reader runs again. */
    public void closeUnused(IndexShard shard) {
        leases(shard).closeUnused();
    }

    /** The number of open readers. */
    public int size() {
        return shards.values().stream().mapToInt(ShardLeases::size).sum();
    }

    private record KnownRanges(long generation, List<TimeRange> ranges) {}

    private final class ShardLeases {
        private final long opening = (long) RandomGenerator.getDefault().nextInt(1, Integer.MAX_VALUE) << 32;
        private final Map<Long, Lease> byGeneration = new ConcurrentHashMap<>();
        private volatile @Nullable KnownRanges ranges;
        private boolean closed;

        Lease current(IndexShard shard) {
            shard.replicaView().requireSearchable();
            EngineSearcher searcher = shard.engine().acquireSearcher();
            long generation = opening | (searcher.generation() & 0xFFFF_FFFFL);
            synchronized (this) {
                Lease lease = byGeneration.get(generation);
                if (lease == null) {
                    lease = new Lease(this, generation, searcher);
                    byGeneration.put(generation, lease);
                } else {
                    searcher.close();
                }
                lease.users++;
                evictBeyondLimit();
                return lease;
            }
        }

        synchronized Lease existing(long generation) {
            Lease lease = byGeneration.get(generation);
            if (lease == null) {
                throw new SearchException(
                        ErrorCode.SEARCH_CONTEXT_MISSING, "no search context found for reader [" + generation + "]");
            }
            lease.users++;
            return lease;
        }

        synchronized void release(Lease lease) {
            assert lease.users > 0 : "a lease was closed twice";
            lease.users--;
            if (lease.users == 0 && (closed || lease.keepUntil - nanoTime.getAsLong() <= 0)) {
                drop(lease);
            }
        }

        synchronized void closeExpired() {
            long now = nanoTime.getAsLong();
            for (Lease lease : byGeneration.values()) {
                if (lease.users == 0 && lease.keepUntil - now <= 0) {
                    drop(lease);
                }
            }
        }

        synchronized void closeAll() {
            closed = true;
            closeUnused();
        }

        synchronized void closeUnused() {
            for (Lease lease : byGeneration.values()) {
                if (lease.users == 0) {
                    drop(lease);
                }
            }
        }

        private void evictBeyondLimit() {
            if (byGeneration.size() > MAX_GENERATIONS) {
                byGeneration.values().stream()
                        .filter(lease -> lease.users == 0)
                        .min(Comparator.comparingLong(lease -> lease.keepUntil))
                        .ifPresent(this::drop);
            }
        }

        private void drop(Lease lease) {
            assert Thread.holdsLock(this) && lease.users == 0;
            byGeneration.remove(lease.generation);
            lease.searcher.close();
        }

        int size() {
            return byGeneration.size();
        }
    }
}
