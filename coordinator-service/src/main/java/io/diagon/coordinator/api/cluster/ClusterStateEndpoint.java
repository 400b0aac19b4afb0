package io.diagon.coordinator.api.cluster;

import static io.diagon.dsl.json.JsonMembers.writeByKey;
import static io.diagon.dsl.json.JsonMembers.writeObject;
import static io.diagon.dsl.json.JsonMembers.writeObjects;
import static io.diagon.dsl.json.JsonMembers.writeTexts;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.diagon.cluster.CanonicalFields;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.coordinator.http.UnrecognizedNames;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.upload.ShardUpload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _cluster/state}, complete or limited to some metrics. */
@Component
final class ClusterStateEndpoint implements RestEndpoint {
    private static final Parameter<Long> WAIT_FOR_METADATA_VERSION = Parameter.number("wait_for_metadata_version");
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<Duration> WAIT_FOR_TIMEOUT = Parameter.time("wait_for_timeout");

    private static final ParameterSet PARAMETERS = ParameterSet.of(
            IndexParameters.OPTIONS,
            FLAT_SETTINGS,
            WAIT_FOR_METADATA_VERSION,
            WAIT_FOR_TIMEOUT,
            TimeoutParameters.LOCAL,
            TimeoutParameters.UNUSED_MASTER);
    private static final Set<String> METRICS = Set.of(
            "_all",
            "version",
            "master_node",
            "cluster_manager_node",
            "nodes",
            "metadata",
            "routing_table",
            "routing_nodes",
            "blocks",
            "customs");

    private final ClusterStateWatcher watcher;

    ClusterStateEndpoint(ClusterStateWatcher watcher) {
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cluster/state", Action.STATE, this::state, PARAMETERS);
        routes.get("/_cluster/state/{metric}", Action.STATE, this::state, PARAMETERS);
        routes.get("/_cluster/state/{metric}/{index}", Action.STATE, this::state, PARAMETERS);
    }

    private RestResponse state(RestRequest request) {
        List<String> metrics = request.variableList("metric");
        UnrecognizedNames.reject(request.path(), "metric", metrics, METRICS);
        boolean waits = request.has(WAIT_FOR_METADATA_VERSION);
        if (waits && !awaitVersion(request)) {
            return RestResponse.object(json -> json.writeBooleanProperty("wait_for_timed_out", true)
                    .writeStringProperty("cluster_name", watcher.current().clusterName()));
        }
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = request.variable("index", "_all").equals("_all")
                ? List.copyOf(state.indices().values())
                : IndexParameters.resolve(state, request, IndexParameters.AVAILABLE);
        return RestResponse.object(json -> {
            if (waits) {
                json.writeBooleanProperty("wait_for_timed_out", false);
            }
            write(state, indices, metrics, request.get(FLAT_SETTINGS, false), json);
        });
    }

    /**
     * The metadata has no version of its own, so this waits for the version of the whole state. Returns false if the
     * timeout passes first.
     */
    private boolean awaitVersion(RestRequest request) {
        long version = request.get(WAIT_FOR_METADATA_VERSION, 0L);
        if (version < 1) {
            throw SearchException.invalid(
                    "provided waitForMetadataVersion should be >= 1, but instead is [" + version + "]");
        }
        return watcher.await(state -> state.version() >= version, request.get(WAIT_FOR_TIMEOUT, Duration.ofMinutes(1)));
    }

    private static boolean isRequested(List<String> metrics, String metric) {
        return metrics.isEmpty() || metrics.contains("_all") || metrics.contains(metric);
    }

    static void write(
            ClusterState state, List<IndexMetadata> indices, List<String> metrics, boolean flat, JsonGenerator json) {
        json.writeStringProperty("cluster_name", state.clusterName());
        json.writeStringProperty("cluster_uuid", state.clusterUuid());
        if (isRequested(metrics, "version")) {
            json.writeNumberProperty("version", state.version());
            json.writeStringProperty("state_uuid", state.clusterUuid() + "-" + state.term() + "-" + state.version());
        }
        if (isRequested(metrics, "master_node")) {
            json.writeStringProperty("master_node", state.masterNodeId());
        }
        if (isRequested(metrics, "cluster_manager_node")) {
            json.writeStringProperty("cluster_manager_node", state.masterNodeId());
        }
        if (isRequested(metrics, "blocks")) {
            writeObject(json, "blocks", () -> blocks(indices, json));
        }
        if (isRequested(metrics, "nodes")) {
            writeObject(json, "nodes", () -> state.nodes().values().forEach(node -> node(node, json)));
        }
        if (isRequested(metrics, "metadata")) {
            json.writeObjectPropertyStart("metadata");
            json.writeStringProperty("cluster_uuid", state.clusterUuid());
            writeCoordination(state, json);
            writePipelines(state, json);
            writeByKey(json, "indices", indices, IndexMetadata::getName, index -> metadata(index, state, flat, json));
            json.writeEndObject();
        }
        if (isRequested(metrics, "routing_table")) {
            json.writeObjectPropertyStart("routing_table");
            writeByKey(json, "indices", indices, IndexMetadata::getName, index -> routing(index, state, json));
            json.writeEndObject();
        }
        if (isRequested(metrics, "routing_nodes")) {
            json.writeObjectPropertyStart("routing_nodes");
            copiesOf("", "unassigned", state, indices, json);
            json.writeObjectPropertyStart("nodes");
            state.nodesWith(NodeRole.DATA).forEach(node -> copiesOf(node.getId(), node.getId(), state, indices, json));
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    private static void writePipelines(ClusterState state, JsonGenerator json) {
        writePipelines("ingest", state.code(StoredCode.Kind.INGEST_PIPELINE), json);
        writePipelines("search_pipeline", state.code(StoredCode.Kind.SEARCH_PIPELINE), json);
        List<StoredCode> scripts = state.code(StoredCode.Kind.SCRIPT);
        if (!scripts.isEmpty()) {
            json.writeObjectPropertyStart("stored_scripts");
            scripts.forEach(script -> RawJson.write(json.writeName(script.getId()), script.getDefinition()));
            json.writeEndObject();
        }
    }

    private static void writePipelines(String name, List<StoredCode> pipelines, JsonGenerator json) {
        if (!pipelines.isEmpty()) {
            json.writeObjectPropertyStart(name);
            writeObjects(json, "pipeline", pipelines, pipeline -> {
                json.writeStringProperty("id", pipeline.getId());
                RawJson.write(json.writeName("config"), pipeline.getDefinition());
            });
            json.writeEndObject();
        }
    }

    private static void writeCoordination(ClusterState state, JsonGenerator json) {
        json.writeObjectPropertyStart("cluster_coordination");
        json.writeNumberProperty("term", state.term());
        for (String config : List.of("last_committed_config", "last_accepted_config")) {
            writeTexts(json, config, Lists.transform(state.nodesWith(NodeRole.MASTER), Node::getId));
        }
        json.writeEndObject();
    }

    /** @param nodeId empty: unassigned copies */
    private static void copiesOf(
            String nodeId, String name, ClusterState state, List<IndexMetadata> indices, JsonGenerator json) {
        json.writeArrayPropertyStart(name);
        for (IndexMetadata index : indices) {
            state.shards(index.getUuid()).stream()
                    .filter(copy -> copy.getNodeId().equals(nodeId))
                    .forEach(copy -> copy(index, copy, json));
        }
        json.writeEndArray();
    }

    /** A block as OpenSearch describes it. */
    private record Block(String setting, int id, String description, List<String> levels) {}

    private static final List<Block> BLOCKS = List.of(
            new Block("read_only", 5, "index read-only (api)", List.of("write", "metadata_write")),
            new Block("read", 7, "index read (api)", List.of("read")),
            new Block("write", 8, "index write (api)", List.of("write")),
            new Block("metadata", 9, "index metadata (api)", List.of("metadata_write", "metadata_read")),
            new Block(
                    "read_only_allow_delete",
                    12,
                    "index read-only / allow delete (api)",
                    List.of("write", "metadata_write")));

    private static void blocks(List<IndexMetadata> indices, JsonGenerator json) {
        Map<String, List<Block>> blocked = new TreeMap<>();
        for (IndexMetadata index : indices) {
            List<Block> own = BLOCKS.stream()
                    .filter(block -> index.getSettingsOrDefault("index.blocks." + block.setting, "false")
                            .equals("true"))
                    .toList();
            if (!own.isEmpty()) {
                blocked.put(index.getName(), own);
            }
        }
        if (blocked.isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart("indices");
        blocked.forEach((index, own) -> {
            writeByKey(json, index, own, block -> Integer.toString(block.id), block -> {
                json.writeStringProperty("description", block.description);
                json.writeBooleanProperty("retryable", false);
                writeTexts(json, "levels", block.levels);
            });
        });
        json.writeEndObject();
    }

    static void node(Node node, JsonGenerator json) {
        json.writeObjectPropertyStart(node.getId());
        json.writeStringProperty("name", node.getName());
        json.writeStringProperty("ephemeral_id", node.getEphemeralId());
        json.writeStringProperty("transport_address", NodeWriter.transportAddress(node));
        writeObject(json, "attributes", () -> node.getAttributesMap().forEach(json::writeStringProperty));
        json.writeEndObject();
    }

    private static void metadata(IndexMetadata index, ClusterState state, boolean flat, JsonGenerator json) {
        json.writeNumberProperty(
                "version", index.getMappingVersion() + index.getSettingsVersion() + index.getAliasesVersion());
        json.writeNumberProperty("mapping_version", index.getMappingVersion());
        json.writeNumberProperty("settings_version", index.getSettingsVersion());
        json.writeNumberProperty("aliases_version", index.getAliasesVersion());
        json.writeNumberProperty("routing_num_shards", DocumentRouter.routingShards(index));
        json.writeStringProperty("state", index.getState() == IndexMetadata.State.OPEN ? "open" : "close");
        json.writeName("settings");
        SettingsWriter.write(SettingsWriter.of(index), flat, json);
        writeObject(
                json,
                "mappings",
                () -> MappingWriter.write(
                        CanonicalFields.mappingOf(index, state.featureLevel()), json.writeName("_doc")));
        writeTexts(json, "aliases", new TreeSet<>(index.getAliasesMap().keySet()));
        json.writeObjectPropertyStart("primary_terms");
        for (int shard = 0; shard < index.getPrimaryTermsCount(); shard++) {
            json.writeNumberProperty(Integer.toString(shard), index.getPrimaryTerms(shard));
        }
        json.writeEndObject();
        json.writeObjectPropertyStart("in_sync_allocations");
        for (int shard = 0; shard < index.getInSyncCount(); shard++) {
            writeTexts(json, Integer.toString(shard), ShardCopies.inSyncIds(index, shard));
        }
        json.writeEndObject();
    }

    private static void routing(IndexMetadata index, ClusterState state, JsonGenerator json) {
        List<ShardRouting> copies = state.shards(index.getUuid());
        json.writeObjectPropertyStart("shards");
        for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
            json.writeArrayPropertyStart(Integer.toString(shard));
            for (ShardRouting copy : copies) {
                if (copy.getShard() == shard) {
                    copy(index, copy, json);
                }
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    static void copy(IndexMetadata index, ShardRouting copy, JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("state", copy.getState().name());
        json.writeBooleanProperty("primary", copy.getPrimary());
        json.writeBooleanProperty("searchOnly", copy.getSearchOnly());
        if (Uploads.isIdle(index, copy.getShard())) {
            json.writeBooleanProperty("idle", true);
        }
        ShardUpload upload = Uploads.of(index, copy.getShard());
        if (copy.getPrimary() && upload.hasCheck()) {
            json.writeObjectPropertyStart("blob_check");
            json.writeBooleanProperty("pending", upload.getCheck().getPending());
            writeTexts(json, "damaged", upload.getCheck().getDamagedList());
            json.writeEndObject();
        }
        json.writeStringProperty("node", Strings.emptyToNull(copy.getNodeId()));
        json.writeStringProperty("relocating_node", Strings.emptyToNull(copy.getRelocatingNodeId()));
        json.writeNumberProperty("shard", copy.getShard());
        json.writeStringProperty("index", index.getName());
        if (!copy.getAllocationId().isEmpty()) {
            writeObject(json, "allocation_id", () -> json.writeStringProperty("id", copy.getAllocationId()));
        }
        if (copy.getState() == ShardRouting.State.UNASSIGNED) {
            json.writeObjectPropertyStart("unassigned_info");
            json.writeStringProperty("reason", copy.getUnassignedReason());
            json.writeStringProperty("details", copy.getUnassignedDetails());
            json.writeEndObject();
        }
        json.writeEndObject();
    }
}
