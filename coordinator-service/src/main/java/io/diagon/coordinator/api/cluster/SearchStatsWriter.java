package io.diagon.coordinator.api.cluster;

import io.diagon.protocol.node.SearchStats;
import tools.jackson.core.JsonGenerator;

/** Writes {@code search_backpressure} of {@code _nodes/stats}. */
final class SearchStatsWriter {
    private SearchStatsWriter() {}

    /** @param isData whether the searches are those of shards */
    static void write(SearchStats stats, boolean isData, String mode, JsonGenerator json) {
        json.writeObjectPropertyStart("search_backpressure");
        write("search_task", isData ? SearchStats.getDefaultInstance() : stats, json);
        write("search_shard_task", isData ? stats : SearchStats.getDefaultInstance(), json);
        json.writeStringProperty("mode", mode);
        json.writeEndObject();
    }

    private static void write(String type, SearchStats stats, JsonGenerator json) {
        json.writeObjectPropertyStart(type);
        json.writeObjectPropertyStart("resource_tracker_stats");
        write("cpu_usage_tracker", stats.getCpuMillis(), "millis", json);
        json.writeEndObject();
        write("elapsed_time_tracker", stats.getElapsedMillis(), "millis", json);
        json.writeEndObject();
        write("heap_usage_tracker", stats.getHeapBytes(), "bytes", json);
        json.writeNumberProperty("rolling_avg_bytes", stats.getRollingAvgHeapBytes());
        json.writeEndObject();
        json.writeEndObject();
        json.writeNumberProperty("completion_count", stats.getCompleted());
        json.writeObjectPropertyStart("cancellation_stats");
        json.writeNumberProperty("cancellation_count", stats.getCancelled());
        json.writeNumberProperty("cancellation_limit_reached_count", stats.getLimitReached());
        json.writeEndObject();
        json.writeEndObject();
    }

    /** Leaves the object open for more members. */
    private static void write(String name, SearchStats.Resource resource, String unit, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("cancellation_count", resource.getCancellations());
        json.writeNumberProperty("current_max_" + unit, resource.getCurrentMax());
        json.writeNumberProperty("current_avg_" + unit, resource.getCurrentAvg());
    }
}
