package io.diagon.coordinator.api.cluster;

import io.diagon.protocol.node.SearchStats;
import tools.jackson.core.JsonGenerator;

/** Writes {@code search_backpressure} of {@code _nodes/stats}. It has no trackers, and cancels nothing. */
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
        json.writeEndObject();
        json.writeNumberProperty("completion_count", stats.getCompleted());
        json.writeObjectPropertyStart("cancellation_stats");
        json.writeNumberProperty("cancellation_count", 0);
        json.writeNumberProperty("cancellation_limit_reached_count", 0);
        json.writeEndObject();
        json.writeEndObject();
    }
}
