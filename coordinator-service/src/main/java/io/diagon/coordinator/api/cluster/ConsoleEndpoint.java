package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.declaration.Declaration;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.query.QueryParser;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.NodeSample;
import io.diagon.protocol.shard.NodeSamples;
import io.diagon.settings.IndexSettings;
import io.diagon.sql.function.Functions;
import java.util.Collection;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** What the console needs and the API of OpenSearch lacks. The responses may change between versions. */
@Component
final class ConsoleEndpoint implements RestEndpoint {
    private static final Parameter<Long> AFTER = Parameter.number("after");

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    ConsoleEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_console/api", Action.CONSOLE, request -> api(routes, request));
        routes.get("/_console/samples", Action.NODES_STATS, this::samples, AFTER);
    }

    /** The routes that the user may use, and the words that the editor completes. */
    private static RestResponse api(RestRoutes routes, RestRequest request) {
        Identity user = request.access().user();
        return RestResponse.object(json -> {
            json.writeStringProperty("user", user.name());
            json.writeObjectPropertyStart("routes");
            routes.actions().forEach((route, action) -> {
                if (action != Action.UNSUPPORTED && user.privileges().permits(action)) {
                    json.writeStringProperty(route, String.join(",", routes.parameters(route)));
                }
            });
            json.writeEndObject();
            writeTypes("queries", QueryParser.types(), json);
            writeTypes("aggregations", AggregationParser.types(), json);
            JsonMembers.writeTexts(
                    json,
                    "functions",
                    Functions.names().stream()
                            .filter(name -> name.matches("\\w+"))
                            .toList());
            json.writeObjectPropertyStart("index_defaults");
            IndexSettings.catalogue().defaults().forEach(json::writeStringProperty);
            json.writeEndObject();
        });
    }

    /** For each type, an example of its body and of each member. */
    private static void writeTypes(String kind, Collection<? extends Declaration> types, JsonGenerator json) {
        JsonMembers.writeByKey(json, kind, types, Declaration::name, type -> {
            json.writeBooleanProperty("on_field", type.isOnField());
            json.writeName("example").writeRawValue(type.example());
            var effective = type.members().stream()
                    .filter(member -> member.whyNoEffect().isEmpty())
                    .toList();
            JsonMembers.writeByKey(json, "members", effective, member -> member.name(), member -> {
                String example = member.type().examples().stream().findFirst().orElse("\"\"");
                json.writeStringProperty("type", member.type().description());
                json.writeName("example").writeRawValue(example);
            });
        });
    }

    /** The load of each data node in the last minutes. A node that does not respond has null. */
    private RestResponse samples(RestRequest request) {
        Map<Node, NodeClient.Outcome<NodeSamples>> nodes = stats.samples(watcher.current(), request.get(AFTER, 0L));
        return RestResponse.object(json -> nodes.forEach((node, outcome) -> {
            json.writeName(node.getId());
            if (outcome instanceof NodeClient.Answered<NodeSamples>(NodeSamples samples)) {
                json.writeStartArray();
                samples.getSamplesList().forEach(sample -> write(sample, json));
                json.writeEndArray();
            } else {
                json.writeNull();
            }
        }));
    }

    private static void write(NodeSample sample, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("millis", sample.getMillis());
        json.writeNumberProperty("span", sample.getSpanMillis());
        json.writeNumberProperty("indexed", sample.getIndexed());
        json.writeObjectPropertyStart("searches");
        sample.getSearchesMap().forEach((nanos, count) -> json.writeNumberProperty(nanos.toString(), count));
        json.writeEndObject();
        write("heap", sample.getHeap(), json);
        write("engine", sample.getEngine(), json);
        write("disk", sample.getDisk(), json);
        write(sample.getBucket(), json);
        json.writeEndObject();
    }

    private static void write(NodeSample.Bucket bucket, JsonGenerator json) {
        json.writeObjectPropertyStart("bucket");
        json.writeNumberProperty("requests", bucket.getRequests());
        json.writeNumberProperty("read_bytes", bucket.getReadBytes());
        json.writeNumberProperty("written_bytes", bucket.getWrittenBytes());
        json.writeNumberProperty("cache_hits", bucket.getCacheHits());
        json.writeNumberProperty("cache_misses", bucket.getCacheMisses());
        json.writeNumberProperty("upload_lag_seconds", bucket.getUploadLagSeconds());
        json.writeNumberProperty("view_lag_seconds", bucket.getViewLagSeconds());
        write("cache", bucket.getCache(), json);
        json.writeEndObject();
    }

    private static void write(String name, NodeSample.Usage usage, JsonGenerator json) {
        json.writeArrayPropertyStart(name)
                .writeNumber(usage.getUsedBytes())
                .writeNumber(usage.getLimitBytes())
                .writeEndArray();
    }
}
