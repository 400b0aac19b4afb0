package io.diagon.coordinator.api.insights;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.SlowLogEntries;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** The last entries of the slow logs of each data node, for the console. A node that does not respond has null. */
@Component
final class SlowLogEndpoint implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    SlowLogEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_console/slow_log", Action.TOP_QUERIES, this::get);
    }

    /** The details have the documents that a search has looked up, so only a reader of all indices gets them. */
    private RestResponse get(RestRequest request) {
        boolean hasDetails = request.access().to(Action.SEARCH).isUnrestricted();
        Map<Node, NodeClient.Outcome<SlowLogEntries>> nodes = stats.slowLogs(watcher.current());
        return RestResponse.object(json -> nodes.forEach((node, outcome) -> {
            json.writeName(node.getName());
            if (outcome instanceof NodeClient.Answered<SlowLogEntries>(SlowLogEntries log)) {
                json.writeStartArray();
                log.getEntriesList().forEach(entry -> write(entry, hasDetails, json));
                json.writeEndArray();
            } else {
                json.writeNull();
            }
        }));
    }

    private static void write(SlowLogEntries.Entry entry, boolean hasDetails, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("millis", entry.getMillis());
        json.writeStringProperty("type", entry.getType());
        json.writeStringProperty("level", entry.getLevel());
        json.writeStringProperty("index", entry.getShard().getIndexName());
        json.writeNumberProperty("shard", entry.getShard().getNumber());
        json.writeNumberProperty("took_nanos", entry.getTookNanos());
        json.writeStringProperty("details", hasDetails ? entry.getDetails() : "");
        json.writeStringProperty("opaque_id", entry.getOpaqueId());
        json.writeStringProperty("trace_id", entry.getTraceId());
        json.writeEndObject();
    }
}
