package io.diagon.datanode.api.metrics;

import io.diagon.datanode.api.search.RequestCache;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardCounters;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.datanode.storage.translog.TranslogStats;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.LocalShard;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.SearchGroupStats;
import io.diagon.protocol.shard.SegmentStats;
import io.diagon.protocol.shard.ShardStats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Statistics of the shards on this node. */
public final class ShardStatistics {
    private final RequestCache cache;
    private final WorkerPool pool;

    public ShardStatistics(RequestCache cache, WorkerPool pool) {
        this.pool = pool;
        this.cache = cache;
    }

    /** Current statistics. The stream calls each engine in the queue of the current user, when it reaches the shard. */
    public Stream<ShardStats> now(Collection<IndexShard> shards) {
        return of(
                shards,
                shard -> pool.call(shard.engine()::stats),
                shard -> shard.store().metadataBytes(shard.key()));
    }

    /** Statistics that are about a second old. Does not wait. */
    public Stream<ShardStats> recent(Collection<IndexShard> shards) {
        return of(shards, IndexShard::recentStats, _ -> 0);
    }

    private Stream<ShardStats> of(
            Collection<IndexShard> shards,
            Function<IndexShard, EngineStats> engine,
            ToLongFunction<IndexShard> metadataBytes) {
        Map<IndexShard, Long> cached = cache.bytesByShard();
        return shards.stream()
                .map(shard -> of(shard, engine, cached.getOrDefault(shard, 0L))
                        .setMetadataBytes(metadataBytes.applyAsLong(shard))
                        .build());
    }

    private ShardStats.Builder of(IndexShard shard, Function<IndexShard, EngineStats> stats, long cachedBytes) {
        ShardStats.Builder answer = ShardStats.newBuilder()
                .setShard(shard.id())
                .setPrimary(shard.assignment().primary())
                .setAllocationId(shard.assignment().allocationId())
                .setState(shard.state().name())
                .setDataPath(shard.store().directory(shard.key()).toString())
                .setRequestCacheBytes(cachedBytes)
                .setRefreshListeners(shard.writesAwaitingRefresh());
        addCounters(answer, shard.counters());
        try {
            EngineStats engine = stats.apply(shard);
            TranslogStats translog = shard.translog().stats();
            answer.setEngine(withNestedDocuments(engine))
                    .setMaxSeqNo(shard.replicationState().maxSeqNo())
                    .setLocalCheckpoint(shard.replicationState().maxSeqNo())
                    .setGlobalCheckpoint(
                            shard.replicationState().globalCheckpoint().get())
                    .setTranslogOperations(translog.operations())
                    .setTranslogBytes(translog.bytes())
                    .setTranslogOldestMillis(translog.oldestMillis())
                    .setTranslogUncommittedOperations(translog.uncommittedOperations())
                    .setTranslogUncommittedBytes(translog.uncommittedBytes());
        } catch (SearchException notOpen) {
            answer.setMaxSeqNo(-1).setLocalCheckpoint(-1).setGlobalCheckpoint(-1);
        }
        return answer;
    }

    /** The statistics of OpenSearch count each nested object as a document. */
    public static EngineStats withNestedDocuments(EngineStats engine) {
        EngineStats.Builder all = engine.toBuilder();
        for (SegmentStats.Builder segment : all.getSearchableSegmentsBuilderList()) {
            segment.setDocs(segment.getDocs() + segment.getNestedDocs());
            all.setDocs(all.getDocs() + segment.getNestedDocs());
        }
        return all.build();
    }

    private static void addCounters(ShardStats.Builder stats, ShardCounters counters) {
        for (int status = 0; status < counters.writeStatuses.length(); status++) {
            if (counters.writeStatuses.get(status) > 0) {
                stats.putWriteStatuses(status, counters.writeStatuses.get(status));
            }
        }
        stats.setIndexTotal(counters.index.count())
                .setIndexNanos(counters.index.nanos())
                .setIndexCurrent(counters.index.current())
                .setDeleteCurrent(counters.delete.current())
                .setIndexFailed(counters.indexFailed.sum())
                .setNoopUpdates(counters.noopUpdates.sum())
                .setDeleteTotal(counters.delete.count())
                .setDeleteNanos(counters.delete.nanos())
                .setGetTotal(counters.get.count())
                .setGetNanos(counters.get.nanos())
                .setGetMissing(counters.getMissing.count())
                .setGetMissingNanos(counters.getMissing.nanos())
                .setGetCurrent(counters.get.current())
                .setQueryTotal(counters.query.count())
                .setQueryNanos(counters.query.nanos())
                .setQueryCurrent(counters.query.current())
                .setSuggestTotal(counters.suggest.count())
                .setSuggestNanos(counters.suggest.nanos())
                .setThrottleNanos(counters.throttle.nanos())
                .setThrottledWrites(counters.throttle.current())
                .setSuggestCurrent(counters.suggest.current())
                .setQueryFailed(counters.queryFailed.sum())
                .setFetchCurrent(counters.fetch.current())
                .setFetchTotal(counters.fetch.count())
                .setFetchNanos(counters.fetch.nanos())
                .setScrollTotal(counters.scroll.count())
                .setScrollNanos(counters.scroll.nanos())
                .setScrollCurrent(counters.scroll.current())
                .setPointInTimeTotal(counters.pointInTime.count())
                .setPointInTimeNanos(counters.pointInTime.nanos())
                .setPointInTimeCurrent(counters.pointInTime.current())
                .setRecoveriesAsSource(counters.recoverySource.current())
                .setRecoveryThrottleNanos(counters.recoverySource.nanos())
                .setRefreshTotal(counters.refresh.count())
                .setRefreshNanos(counters.refresh.nanos())
                .setFlushTotal(counters.flush.count())
                .setPeriodicFlushes(counters.periodicFlushes.sum())
                .setFlushNanos(counters.flush.nanos())
                .setMergeTotal(counters.merge.count())
                .setMergeNanos(counters.merge.nanos())
                .setRequestCacheHits(counters.requestCacheHits.sum())
                .setRequestCacheMisses(counters.requestCacheMisses.sum());
        counters.groups()
                .forEach((group, searches) -> stats.putSearchGroups(
                        group,
                        SearchGroupStats.newBuilder()
                                .setQueryTotal(searches.query().count())
                                .setQueryNanos(searches.query().nanos())
                                .setQueryCurrent(searches.query().current())
                                .setFetch(phase(searches.fetch()))
                                .setSuggest(phase(searches.suggest()))
                                .build()));
    }

    private static SearchGroupStats.Phase.Builder phase(ShardCounters.Operation counter) {
        return SearchGroupStats.Phase.newBuilder()
                .setTotal(counter.count())
                .setNanos(counter.nanos())
                .setCurrent(counter.current());
    }

    /** The short form for heartbeats. It includes copies that are only on the disk. */
    public static List<LocalShard> local(ShardRegistry shards, ShardStore store) {
        List<LocalShard> local = new ArrayList<>();
        shards.all().forEach(shard -> local.add(local(shard)));
        store.records().forEach((key, record) -> {
            if (shards.find(key) == null) {
                local.add(LocalShard.newBuilder()
                        .setShard(record.getShard())
                        .setAllocationId(record.getAllocationId())
                        .setPrimaryTerm(record.getPrimaryTerm())
                        .setState((store.corruptionMarkers().find(key) == null ? ShardState.CLOSED : ShardState.FAILED)
                                .name())
                        .setMaxSeqNo(-1)
                        .build());
            }
        });
        return local;
    }

    private static LocalShard local(IndexShard shard) {
        LocalShard.Builder local = LocalShard.newBuilder()
                .setShard(shard.id())
                .setAllocationId(shard.assignment().allocationId())
                .setPrimaryTerm(shard.assignment().primaryTerm())
                .setState(
                        shard.state() == ShardState.CREATED
                                ? ShardState.RECOVERING.name()
                                : shard.state().name())
                .setMaxSeqNo(-1);
        if (shard.state() == ShardState.STARTED) {
            EngineStats engine = shard.recentStats();
            local.setDocs(engine.getDocs())
                    .setStoreBytes(engine.getStoreBytes() - engine.getRemoteBytes())
                    .setMaxSeqNo(shard.replicationState().maxSeqNo());
        }
        return local.build();
    }
}
