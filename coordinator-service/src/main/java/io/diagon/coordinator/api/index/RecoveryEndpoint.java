package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.admin.StatsCollector.Recovery;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.ShardRecovery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _recovery}. */
@Component
final class RecoveryEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> ACTIVE_ONLY = Parameter.flag("active_only");
    private static final Parameter<Boolean> DETAILED = Parameter.flag("detailed");

    private static final ParameterSet PARAMETERS = ParameterSet.of(IndexParameters.OPTIONS, ACTIVE_ONLY, DETAILED);

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    RecoveryEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_recovery", Action.RECOVERY, this::recovery, PARAMETERS);
        routes.get("/{index}/_recovery", Action.RECOVERY, this::recovery, PARAMETERS);
    }

    private RestResponse recovery(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN_AND_CLOSED);
        Map<String, List<Recovery>> byIndex = stats.recoveries(state, indices, request.get(ACTIVE_ONLY, false)).stream()
                .collect(Collectors.groupingBy(
                        recovery -> recovery.index().getName(), LinkedHashMap::new, Collectors.toList()));
        return RestResponse.object(json -> byIndex.forEach((name, ofIndex) -> {
            json.writeObjectPropertyStart(name);
            JsonMembers.writeObjects(
                    json, "shards", ofIndex, recovery -> write(recovery, request.get(DETAILED, false), json));
            json.writeEndObject();
        }));
    }

    private static void write(Recovery recovery, boolean detailed, JsonGenerator json) {
        ShardRecovery progress = recovery.progress();
        json.writeNumberProperty("id", progress.getShard().getNumber());
        json.writeStringProperty("type", progress.getType().name());
        json.writeStringProperty("stage", progress.getStage().name());
        json.writeBooleanProperty("primary", progress.getPrimary());
        json.writeNumberProperty("start_time_in_millis", progress.getStartMillis());
        if (progress.getStopMillis() > 0) {
            json.writeNumberProperty("stop_time_in_millis", progress.getStopMillis());
        }
        json.writeNumberProperty("total_time_in_millis", recovery.millis());
        node("source", recovery.source(), progress.getRestoredFromMap(), json);
        node("target", recovery.target(), Map.of(), json);
        if (progress.hasFailure()) {
            json.writeStringProperty("failure", progress.getFailure().getReason());
        }
        files(progress, detailed, json);
        json.writeObjectPropertyStart("translog");
        json.writeNumberProperty("recovered", progress.getOperationsRecovered());
        json.writeNumberProperty("total", progress.getOperationsTotal());
        json.writeStringProperty(
                "percent",
                progress.getOperationsTotal() < 0
                        ? "-1.0%"
                        : percent(progress.getOperationsRecovered(), progress.getOperationsTotal()));
        json.writeNumberProperty("total_on_start", progress.getOperationsTotal());
        json.writeNumberProperty("total_time_in_millis", TimeUnit.NANOSECONDS.toMillis(progress.getTranslogNanos()));
        json.writeEndObject();
        if (progress.getLossesCount() > 0) {
            JsonMembers.writeTexts(json, "lost", progress.getLossesList());
        }
        json.writeObjectPropertyStart("verify_index");
        json.writeNumberProperty("check_index_time_in_millis", 0);
        json.writeNumberProperty("total_time_in_millis", 0);
        json.writeEndObject();
    }

    private static void files(ShardRecovery progress, boolean detailed, JsonGenerator json) {
        json.writeObjectPropertyStart("index");
        json.writeObjectPropertyStart("size");
        json.writeNumberProperty("total_in_bytes", progress.getBytesTotal());
        json.writeNumberProperty("reused_in_bytes", progress.getBytesReused());
        json.writeNumberProperty("recovered_in_bytes", progress.getBytesRecovered());
        json.writeStringProperty(
                "percent", percent(progress.getBytesRecovered(), progress.getBytesTotal() - progress.getBytesReused()));
        json.writeEndObject();
        json.writeObjectPropertyStart("files");
        json.writeNumberProperty("total", progress.getFilesTotal());
        json.writeNumberProperty("reused", progress.getFilesReused());
        json.writeNumberProperty("recovered", progress.getFilesRecovered());
        json.writeStringProperty(
                "percent",
                percent(progress.getFilesRecovered(), (long) progress.getFilesTotal() - progress.getFilesReused()));
        if (detailed) {
            json.writeArrayPropertyStart("details").writeEndArray(); // progress is not kept by file
        }
        json.writeEndObject();
        json.writeNumberProperty("total_time_in_millis", TimeUnit.NANOSECONDS.toMillis(progress.getIndexNanos()));
        json.writeNumberProperty(
                "source_throttle_time_in_millis", TimeUnit.NANOSECONDS.toMillis(progress.getSourceThrottleNanos()));
        json.writeNumberProperty(
                "target_throttle_time_in_millis", TimeUnit.NANOSECONDS.toMillis(progress.getTargetThrottleNanos()));
        json.writeEndObject();
    }

    private static void node(String name, @Nullable Node node, Map<String, String> more, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        more.forEach(json::writeStringProperty);
        if (node != null) {
            json.writeStringProperty("id", node.getId());
            json.writeStringProperty("host", node.getHost());
            json.writeStringProperty("transport_address", node.getHost() + ":" + node.getGrpcPort());
            json.writeStringProperty("ip", node.getHost());
            json.writeStringProperty("name", node.getName());
        }
        json.writeEndObject();
    }

    private static String percent(long part, long whole) {
        return String.format(Locale.ROOT, "%.1f%%", whole <= 0 ? 100 : 100.0 * part / whole);
    }
}
