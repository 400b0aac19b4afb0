package io.diagon.metrics;

import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardStats;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Reports the summed shard statistics under the metric names of the OpenSearch Prometheus exporter. */
public final class OpenSearchShardMetrics {
    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Samples samples;
    private final List<ShardStats> shards;

    private OpenSearchShardMetrics(Samples samples, String prefix, List<ShardStats> shards, String... labels) {
        this.samples = samples.scope(prefix, labels);
        this.shards = shards;
    }

    /** @param prefix completes that of the samples to {@code opensearch_index_} or {@code opensearch_indices_} */
    public static void add(Samples samples, String prefix, List<ShardStats> shards, String... labels) {
        OpenSearchShardMetrics names = new OpenSearchShardMetrics(samples, prefix, shards, labels);
        names.content();
        names.writes();
        names.searches();
        names.maintenance();
    }

    /** Adds the translog metrics, which the OpenSearch exporter reports only for indices. */
    public static void addLogs(Samples samples, String prefix, List<ShardStats> shards, String... labels) {
        OpenSearchShardMetrics names = new OpenSearchShardMetrics(samples, prefix, shards, labels);
        names.sum("translog_operations_number", "operations in the translogs", ShardStats::getTranslogOperations);
        names.sum("translog_size_bytes", "size of the translogs", ShardStats::getTranslogBytes);
        names.sum(
                "translog_uncommitted_operations_number",
                "operations since the last commit",
                ShardStats::getTranslogUncommittedOperations);
        names.sum(
                "translog_uncommitted_size_bytes",
                "size of the operations since the last commit",
                ShardStats::getTranslogUncommittedBytes);
    }

    private void content() {
        engine("doc_number", "documents", EngineStats::getDocs);
        engine("doc_deleted_number", "deleted documents", EngineStats::getDeletedDocs);
        engine("store_size_bytes", "size of the index files", EngineStats::getStoreBytes);
        engine("segments_number", "segments", EngineStats::getSegments);
        memory("all", EngineStats::getMemoryBytes);
        memory("indexwriter", EngineStats::getBufferBytes);
    }

    private void writes() {
        sum("indexing_index_count", "index operations", ShardStats::getIndexTotal);
        seconds("indexing_index_time_seconds", "indexing", ShardStats::getIndexNanos);
        sum("indexing_index_failed_count", "failed index operations", ShardStats::getIndexFailed);
        sum("indexing_delete_count", "delete operations", ShardStats::getDeleteTotal);
        seconds("indexing_delete_time_seconds", "deleting", ShardStats::getDeleteNanos);
    }

    private void searches() {
        sum("get_count", "get requests", ShardStats::getGetTotal);
        seconds("get_time_seconds", "getting documents", ShardStats::getGetNanos);
        sum("get_missing_count", "get requests for missing documents", ShardStats::getGetMissing);
        sum(
                "get_exists_count",
                "get requests for existing documents",
                shard -> shard.getGetTotal() - shard.getGetMissing());
        sum(
                "search_open_contexts_number",
                "open scrolls and points in time",
                shard -> shard.getScrollCurrent() + shard.getPointInTimeCurrent());
        sum("search_query_count", "queries", ShardStats::getQueryTotal);
        seconds("search_query_time_seconds", "querying", ShardStats::getQueryNanos);
        sum("search_query_current_number", "running queries", ShardStats::getQueryCurrent);
        sum("search_fetch_count", "fetches", ShardStats::getFetchTotal);
        seconds("search_fetch_time_seconds", "fetching", ShardStats::getFetchNanos);
        sum("search_scroll_count", "scroll requests", ShardStats::getScrollTotal);
        sum("requestcache_memory_size_bytes", "memory of the request cache", ShardStats::getRequestCacheBytes);
        sum("requestcache_hit_count", "hits of the request cache", ShardStats::getRequestCacheHits);
        sum("requestcache_miss_count", "misses of the request cache", ShardStats::getRequestCacheMisses);
    }

    private void maintenance() {
        engine("merges_current_number", "running merges", stats -> Long.signum(stats.getMergingDocs()));
        sum("merges_total_number", "merges", ShardStats::getMergeTotal);
        seconds("merges_total_time_seconds", "merging", ShardStats::getMergeNanos);
        sum("refresh_total_count", "refreshes", ShardStats::getRefreshTotal);
        seconds("refresh_total_time_seconds", "refreshing", ShardStats::getRefreshNanos);
        sum("flush_total_count", "commits", ShardStats::getFlushTotal);
        seconds("flush_total_time_seconds", "committing", ShardStats::getFlushNanos);
    }

    private void engine(String name, String help, ToLongFunction<EngineStats> value) {
        sum(name, help, shard -> value.applyAsLong(shard.getEngine()));
    }

    private void memory(String type, ToLongFunction<EngineStats> value) {
        long sum = total(shard -> value.applyAsLong(shard.getEngine()));
        samples.gauge("segments_memory_bytes", "native memory", sum, "type", type);
    }

    private void sum(String name, String help, ToLongFunction<ShardStats> value) {
        samples.gauge(name, help, total(value));
    }

    private void seconds(String name, String help, ToLongFunction<ShardStats> nanos) {
        samples.gauge(name, "time spent " + help, total(nanos) / NANOS);
    }

    private long total(ToLongFunction<ShardStats> value) {
        return shards.stream().mapToLong(value).sum();
    }
}
