package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.UnrecognizedNames;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.index.Wildcards;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.FieldBytes;
import io.diagon.protocol.shard.QueryCacheStats;
import io.diagon.protocol.shard.SearchGroupStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.text.HumanReadable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/**
 * Writes the sums of shard statistics, grouped into the metrics of OpenSearch such as {@code docs} and {@code store}.
 */
final class ShardStatsWriter {
    private static final Parameter<List<String>> GROUPS = Parameter.list("groups");
    private static final Parameter<List<String>> FIELDDATA_FIELDS = Parameter.list("fielddata_fields");
    private static final Parameter<List<String>> COMPLETION_FIELDS = Parameter.list("completion_fields");
    private static final Parameter<Boolean> INCLUDE_SEGMENT_FILE_SIZES = Parameter.flag("include_segment_file_sizes");
    private static final Parameter<List<String>> FIELDS = Parameter.list("fields");

    /** The URL parameters of a {@link Selection}. */
    static final ParameterSet SELECTION =
            ParameterSet.of(GROUPS, FIELDS, FIELDDATA_FIELDS, COMPLETION_FIELDS, INCLUDE_SEGMENT_FILE_SIZES);

    private static final List<String> METRICS = List.of(
            "docs",
            "store",
            "indexing",
            "get",
            "search",
            "merge",
            "refresh",
            "flush",
            "warmer",
            "query_cache",
            "fielddata",
            "completion",
            "segments",
            "translog",
            "request_cache",
            "recovery");

    /**
     * What a request wants to see.
     *
     * @param metrics empty for all
     * @param groups names and patterns of groups of searches
     * @param fielddataFields names and patterns of text fields whose memory is written one by one
     * @param completionFields the same for completion fields
     * @param withFiles whether the sizes of files are written
     * @param human whether clients read old names of human-readable values
     */
    record Selection(
            Set<String> metrics,
            List<String> groups,
            List<String> fielddataFields,
            List<String> completionFields,
            boolean withFiles,
            boolean human) {
        /** @param variable the path variable with the metrics */
        static Selection parse(RestRequest request, String variable) {
            return new Selection(
                    metrics(request, variable, METRICS),
                    request.list(GROUPS),
                    fields(request, request.list(FIELDDATA_FIELDS)),
                    fields(request, request.list(COMPLETION_FIELDS)),
                    request.get(INCLUDE_SEGMENT_FILE_SIZES, false),
                    request.get(GlobalParameters.HUMAN, false));
        }

        private static List<String> fields(RestRequest request, List<String> own) {
            return Stream.concat(request.list(FIELDS).stream(), own.stream()).toList();
        }

        /** The metrics in a path variable; empty for all. */
        static Set<String> metrics(RestRequest request, String variable, Collection<String> known) {
            Set<String> metrics = new HashSet<>(request.variableList(variable));
            if (metrics.remove("_all")) {
                metrics.clear();
            }
            UnrecognizedNames.reject(request.path(), "metric", metrics, known);
            return metrics;
        }

        static Selection of(String metric) {
            return new Selection(Set.of(metric), List.of(), List.of(), List.of(), false, false);
        }
    }

    private final List<ShardStats> shards;
    private final Selection selection;
    private final JsonGenerator json;

    private ShardStatsWriter(List<ShardStats> shards, Selection selection, JsonGenerator json) {
        this.shards = shards;
        this.selection = selection;
        this.json = json;
    }

    static void write(List<ShardStats> shards, Selection selection, JsonGenerator json) {
        ShardStatsWriter writer = new ShardStatsWriter(shards, selection, json);
        for (String metric : METRICS) {
            if (selection.metrics().isEmpty() || selection.metrics().contains(metric)) {
                json.writeObjectPropertyStart(metric.equals("merge") ? "merges" : metric);
                writer.writeMetric(metric);
                json.writeEndObject();
            }
        }
    }

    /** Writes the sums of the primaries, and those of all copies. */
    static void writePrimariesAndTotal(List<ShardStats> shards, Selection selection, JsonGenerator json) {
        JsonMembers.writeObject(json, "primaries", () -> write(StatsCollector.primaries(shards), selection, json));
        JsonMembers.writeObject(json, "total", () -> write(shards, selection, json));
    }

    private void writeMetric(String metric) {
        switch (metric) {
            case "docs" -> {
                sum("count", shard -> shard.getEngine().getDocs());
                sum("deleted", shard -> shard.getEngine().getDeletedDocs());
            }
            case "store" -> {
                json.writeNumberProperty("size_in_bytes", StatsCollector.storeBytes(shards));
                json.writeNumberProperty("reserved_in_bytes", 0);
            }
            case "indexing" -> {
                sum("index_total", ShardStats::getIndexTotal);
                millis("index_time_in_millis", ShardStats::getIndexNanos);
                sum("index_current", ShardStats::getIndexCurrent);
                sum("index_failed", ShardStats::getIndexFailed);
                sum("delete_total", ShardStats::getDeleteTotal);
                millis("delete_time_in_millis", ShardStats::getDeleteNanos);
                sum("delete_current", ShardStats::getDeleteCurrent);
                sum("noop_update_total", ShardStats::getNoopUpdates);
                json.writeBooleanProperty(
                        "is_throttled", shards.stream().anyMatch(shard -> shard.getThrottledWrites() > 0));
                millis("throttle_time_in_millis", ShardStats::getThrottleNanos);
                writeStatuses();
            }
            case "get" -> {
                sum("total", ShardStats::getGetTotal);
                millis("time_in_millis", ShardStats::getGetNanos);
                if (selection.human()) {
                    json.writeStringProperty("getTime", HumanReadable.duration(toMillis(ShardStats::getGetNanos)));
                }
                sum("exists_total", shard -> shard.getGetTotal() - shard.getGetMissing());
                millis("exists_time_in_millis", shard -> shard.getGetNanos() - shard.getGetMissingNanos());
                sum("missing_total", ShardStats::getGetMissing);
                millis("missing_time_in_millis", ShardStats::getGetMissingNanos);
                sum("current", ShardStats::getGetCurrent);
            }
            case "search" -> writeSearch();
            case "merge" -> {
                sum("current", shard -> Long.signum(shard.getEngine().getMergingDocs()));
                sum("current_docs", shard -> shard.getEngine().getMergingDocs());
                sum("current_size_in_bytes", shard -> shard.getEngine().getMergingBytes());
                sum("total", ShardStats::getMergeTotal);
                millis("total_time_in_millis", ShardStats::getMergeNanos);
                sum("total_docs", shard -> shard.getEngine().getMergedDocs());
                sum("total_size_in_bytes", shard -> shard.getEngine().getMergedBytes());
                zeros("total_stopped_time_in_millis"); // a merge never pauses for another one
                millis(
                        "total_throttled_time_in_millis",
                        shard -> shard.getEngine().getMergeThrottledNanos());
                sum("total_auto_throttle_in_bytes", shard -> shard.getEngine().getMergeBytesPerSecond());
            }
            case "refresh" -> {
                sum("total", ShardStats::getRefreshTotal);
                millis("total_time_in_millis", ShardStats::getRefreshNanos);
                sum("external_total", ShardStats::getRefreshTotal); // searches see every refresh
                millis("external_total_time_in_millis", ShardStats::getRefreshNanos);
                sum("listeners", ShardStats::getRefreshListeners);
            }
            case "flush" -> {
                sum("total", ShardStats::getFlushTotal);
                sum("periodic", ShardStats::getPeriodicFlushes);
                millis("total_time_in_millis", ShardStats::getFlushNanos);
            }
            case "warmer" -> zeros("current", "total", "total_time_in_millis"); // the engine has none
            case "query_cache" -> writeQueryCache();
            case "fielddata" -> {
                writeFields(EngineStats::getFielddataList, "memory_size_in_bytes", selection.fielddataFields());
                zeros("evictions"); // fielddata is kept as long as its segment
            }
            case "completion" ->
                writeFields(EngineStats::getCompletionList, "size_in_bytes", selection.completionFields());
            case "segments" -> writeSegments();
            case "translog" -> {
                // The part that is only kept for replicas is left out. OpenSearch keeps that history in its segments.
                sum("operations", ShardStats::getTranslogUncommittedOperations);
                sum("size_in_bytes", ShardStats::getTranslogUncommittedBytes);
                sum("uncommitted_operations", ShardStats::getTranslogUncommittedOperations);
                sum("uncommitted_size_in_bytes", ShardStats::getTranslogUncommittedBytes);
                json.writeNumberProperty("earliest_last_modified_age", oldestTranslogAge());
            }
            case "request_cache" -> writeRequestCache("memory_size_in_bytes");
            case "recovery" -> {
                sum("current_as_source", ShardStats::getRecoveriesAsSource);
                sum("current_as_target", shard -> shard.getState().equals("RECOVERING") ? 1 : 0);
                millis("throttle_time_in_millis", ShardStats::getRecoveryThrottleNanos);
            }
            default -> throw new IllegalStateException("unknown metric " + metric);
        }
    }

    /** Writes the member {@code caches} of a node. */
    static void writeCaches(List<ShardStats> shards, Selection selection, JsonGenerator json) {
        json.writeObjectPropertyStart("caches").writeObjectPropertyStart("request_cache");
        new ShardStatsWriter(shards, selection, json).writeRequestCache("size_in_bytes");
        json.writeEndObject().writeEndObject();
    }

    private void writeQueryCache() {
        sumOfQueryCaches("memory_size_in_bytes", QueryCacheStats::getBytes);
        sumOfQueryCaches("total_count", cache -> cache.getHits() + cache.getMisses());
        sumOfQueryCaches("hit_count", QueryCacheStats::getHits);
        sumOfQueryCaches("miss_count", QueryCacheStats::getMisses);
        sumOfQueryCaches("cache_size", QueryCacheStats::getSets);
        sumOfQueryCaches("cache_count", cache -> cache.getSets() + cache.getEvictions());
        sumOfQueryCaches("evictions", QueryCacheStats::getEvictions);
    }

    private void sumOfQueryCaches(String name, ToLongFunction<QueryCacheStats> value) {
        sum(name, shard -> value.applyAsLong(shard.getEngine().getQueryCache()));
    }

    private void writeRequestCache(String sizeName) {
        sum(sizeName, ShardStats::getRequestCacheBytes);
        sum("evictions", ShardStats::getRequestCacheEvictions);
        sum("hit_count", ShardStats::getRequestCacheHits);
        sum("miss_count", ShardStats::getRequestCacheMisses);
    }

    /** How many writes were answered with each class of HTTP status. */
    private void writeStatuses() {
        Map<Integer, Long> counts = new TreeMap<>();
        shards.forEach(shard ->
                shard.getWriteStatusesMap().forEach((status, count) -> counts.merge(status, count, Long::sum)));
        json.writeObjectPropertyStart("doc_status");
        counts.forEach((status, count) -> json.writeNumberProperty(status + "xx", count));
        json.writeEndObject();
    }

    /** In milliseconds; 0 if there is no translog. */
    private long oldestTranslogAge() {
        long now = System.currentTimeMillis();
        return shards.stream()
                .filter(shard -> shard.getTranslogOldestMillis() > 0)
                .mapToLong(shard -> Math.max(0, now - shard.getTranslogOldestMillis()))
                .max()
                .orElse(0);
    }

    private void writeSearchPhases() {
        sum("query_total", ShardStats::getQueryTotal);
        millis("query_time_in_millis", ShardStats::getQueryNanos);
        sum("query_current", ShardStats::getQueryCurrent);
        sum("fetch_total", ShardStats::getFetchTotal);
        millis("fetch_time_in_millis", ShardStats::getFetchNanos);
        sum("fetch_current", ShardStats::getFetchCurrent);
        sum("scroll_total", ShardStats::getScrollTotal);
        millis("scroll_time_in_millis", ShardStats::getScrollNanos);
        sum("scroll_current", ShardStats::getScrollCurrent);
        sum("point_in_time_total", ShardStats::getPointInTimeTotal);
        millis("point_in_time_time_in_millis", ShardStats::getPointInTimeNanos);
        sum("point_in_time_current", ShardStats::getPointInTimeCurrent);
        sum("suggest_total", ShardStats::getSuggestTotal);
        millis("suggest_time_in_millis", ShardStats::getSuggestNanos);
        sum("suggest_current", ShardStats::getSuggestCurrent);
    }

    private void writeSearch() {
        sum("open_contexts", shard -> shard.getScrollCurrent() + shard.getPointInTimeCurrent());
        sum("query_failed", ShardStats::getQueryFailed);
        writeSearchPhases();
        if (selection.groups().isEmpty()) {
            return;
        }
        Map<String, List<ShardStats>> groups = new TreeMap<>();
        for (ShardStats shard : shards) {
            shard.getSearchGroupsMap().forEach((name, group) -> {
                if (Wildcards.matchesAny(selection.groups(), name)) {
                    groups.computeIfAbsent(name, _ -> new ArrayList<>()).add(asShard(group));
                }
            });
        }
        JsonMembers.writeByKey(
                json, "groups", groups, own -> new ShardStatsWriter(own, selection, json).writeSearchPhases());
    }

    /** As in OpenSearch, scrolls and points in time belong to no group. */
    private static ShardStats asShard(SearchGroupStats group) {
        return ShardStats.newBuilder()
                .setQueryTotal(group.getQueryTotal())
                .setQueryNanos(group.getQueryNanos())
                .setQueryCurrent(group.getQueryCurrent())
                .setFetchTotal(group.getFetch().getTotal())
                .setFetchNanos(group.getFetch().getNanos())
                .setFetchCurrent(group.getFetch().getCurrent())
                .setSuggestTotal(group.getSuggest().getTotal())
                .setSuggestNanos(group.getSuggest().getNanos())
                .setSuggestCurrent(group.getSuggest().getCurrent())
                .build();
    }

    /** Writes the size of all fields, and that of each selected one. */
    private void writeFields(Function<EngineStats, List<FieldBytes>> fields, String name, List<String> selected) {
        Map<String, Long> sizes = new TreeMap<>();
        for (ShardStats shard : shards) {
            fields.apply(shard.getEngine())
                    .forEach(field -> sizes.merge(field.getField(), field.getBytes(), Long::sum));
        }
        json.writeNumberProperty(
                name, sizes.values().stream().mapToLong(Long::longValue).sum());
        if (selected.isEmpty()) {
            return;
        }
        sizes.keySet().removeIf(field -> !Wildcards.matchesAny(selected, field));
        JsonMembers.writeByKey(json, "fields", sizes, bytes -> json.writeNumberProperty(name, bytes));
    }

    private void writeSegments() {
        sum("count", shard -> shard.getEngine().getSegments());
        sum("memory_in_bytes", shard -> shard.getEngine().getMemoryBytes());
        sum("index_writer_memory_in_bytes", shard -> shard.getEngine().getBufferBytes());
        // These parts are mapped files, or are counted in memory_in_bytes.
        for (String part : List.of(
                "terms",
                "stored_fields",
                "term_vectors",
                "norms",
                "points",
                "doc_values",
                "version_map",
                "fixed_bit_set")) {
            zeros(part + "_memory_in_bytes");
        }
        json.writeNumberProperty("max_unsafe_auto_id_timestamp", -1);
        json.writeObjectPropertyStart("file_sizes");
        if (selection.withFiles()) {
            json.writeObjectPropertyStart("seg");
            sum("size_in_bytes", shard -> shard.getEngine().getStoreBytes());
            json.writeStringProperty("description", "Segments");
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private void zeros(String... names) {
        for (String name : names) {
            json.writeNumberProperty(name, 0);
        }
    }

    private void sum(String name, ToLongFunction<ShardStats> counter) {
        json.writeNumberProperty(name, shards.stream().mapToLong(counter).sum());
    }

    private void millis(String name, ToLongFunction<ShardStats> nanos) {
        json.writeNumberProperty(name, toMillis(nanos));
    }

    private long toMillis(ToLongFunction<ShardStats> nanos) {
        return TimeUnit.NANOSECONDS.toMillis(shards.stream().mapToLong(nanos).sum());
    }
}
