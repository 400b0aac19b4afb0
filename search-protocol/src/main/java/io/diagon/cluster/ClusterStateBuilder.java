package io.diagon.cluster;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState.CodeKey;
import io.diagon.cluster.ClusterState.TemplateKey;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.cluster.VotingConfigExclusion;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Applies committed records to a cluster state. All masters derive every new state this way. */
public final class ClusterStateBuilder {
    private final long version;
    private String clusterName;
    private String clusterUuid;
    private ByteString secret;
    private String masterNodeId;
    private final SortedMap<String, Node> nodes;
    private final SortedMap<String, IndexMetadata> indices;
    private final Map<String, IndexRouting> routing;
    private SortedMap<String, String> persistentSettings;
    private SortedMap<String, String> transientSettings;
    private final SortedMap<TemplateKey, IndexTemplate> templates;
    private final SortedMap<CodeKey, StoredCode> storedCode;
    private List<VotingConfigExclusion> votingConfigExclusions;

    private ClusterStateBuilder(ClusterState state) {
        version = state.version();
        clusterName = state.clusterName();
        clusterUuid = state.clusterUuid();
        secret = state.secret();
        masterNodeId = state.masterNodeId();
        nodes = new TreeMap<>(state.nodes());
        indices = new TreeMap<>(state.indices());
        routing = new HashMap<>(state.routing());
        persistentSettings = state.persistentSettings();
        transientSettings = state.transientSettings();
        templates = new TreeMap<>(state.templates());
        storedCode = new TreeMap<>(state.storedCode());
        votingConfigExclusions = state.votingConfigExclusions();
    }

    /** The state after the records. Its version is one higher. */
    public static ClusterState apply(ClusterState state, RecordBatch batch, long term) {
        ClusterStateBuilder builder = new ClusterStateBuilder(state);
        batch.getRecordsList().forEach(builder::apply);
        return new ClusterState(
                builder.clusterName,
                builder.clusterUuid,
                term,
                builder.version + 1,
                builder.masterNodeId,
                builder.nodes,
                builder.indices,
                builder.routing,
                builder.persistentSettings,
                builder.transientSettings,
                builder.templates,
                builder.storedCode,
                builder.votingConfigExclusions,
                builder.secret);
    }

    private void apply(ClusterRecord record) {
        switch (record.getKindCase()) {
            case CLUSTER_NAMED -> {
                clusterName = record.getClusterNamed().getName();
                clusterUuid = record.getClusterNamed().getUuid();
                secret = record.getClusterNamed().getSecret();
            }
            case NODE_PUT -> nodes.put(record.getNodePut().getId(), record.getNodePut());
            case NODE_REMOVED -> nodes.remove(record.getNodeRemoved());
            case INDEX_PUT -> indices.put(record.getIndexPut().getName(), record.getIndexPut());
            case INDEX_REMOVED -> {
                indices.values().removeIf(index -> index.getUuid().equals(record.getIndexRemoved()));
                routing.remove(record.getIndexRemoved());
            }
            case ROUTING_PUT -> routing.put(record.getRoutingPut().getIndexUuid(), record.getRoutingPut());
            case SETTINGS_PUT -> {
                persistentSettings = new TreeMap<>(record.getSettingsPut().getPersistentMap());
                transientSettings = new TreeMap<>(record.getSettingsPut().getTransientMap());
            }
            case MASTER_ELECTED -> masterNodeId = record.getMasterElected();
            case TEMPLATE_PUT -> templates.put(TemplateKey.of(record.getTemplatePut()), record.getTemplatePut());
            case TEMPLATE_REMOVED -> templates.remove(TemplateKey.of(record.getTemplateRemoved()));
            case CODE_PUT -> storedCode.put(CodeKey.of(record.getCodePut()), record.getCodePut());
            case CODE_REMOVED ->
                storedCode.remove(new CodeKey(
                        record.getCodeRemoved().getKind(),
                        record.getCodeRemoved().getId()));
            case VOTING_CONFIG_EXCLUSIONS_PUT ->
                votingConfigExclusions = record.getVotingConfigExclusionsPut().getExclusionsList();
            case SECURITY_CHANGED -> {} // only the version changes, which wakes the coordinators
            case KIND_NOT_SET -> throw new IllegalStateException("unknown record, written by a newer version");
        }
    }
}
