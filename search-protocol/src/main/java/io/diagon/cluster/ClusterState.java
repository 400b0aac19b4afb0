package io.diagon.cluster;

import com.google.protobuf.ByteString;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.cluster.VotingConfigExclusion;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cluster state: nodes, indices, routing, cluster settings, templates and the code of users. Immutable. States are ordered by (term, version).
 *
 * @param nodes by id
 * @param indices by name
 * @param routing by index uuid
 * @param templates by kind and name
 * @param storedCode by kind and id
 * @param votingConfigExclusions nodes that clients have excluded from elections
 * @param secret coordinators encrypt scroll and point in time ids with it; empty if the leader has an older version
 */
public record ClusterState(
        String clusterName,
        String clusterUuid,
        long term,
        long version,
        String masterNodeId,
        SortedMap<String, Node> nodes,
        SortedMap<String, IndexMetadata> indices,
        Map<String, IndexRouting> routing,
        SortedMap<String, String> persistentSettings,
        SortedMap<String, String> transientSettings,
        SortedMap<TemplateKey, IndexTemplate> templates,
        SortedMap<CodeKey, StoredCode> storedCode,
        List<VotingConfigExclusion> votingConfigExclusions,
        ByteString secret) {

    /** The state of a node before it has received one from a master. */
    public static final ClusterState UNKNOWN = new ClusterState(
            "",
            "",
            0,
            0,
            "",
            new TreeMap<>(),
            new TreeMap<>(),
            Map.of(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            List.of(),
            ByteString.EMPTY);

    public ClusterState {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        indices = Collections.unmodifiableSortedMap(new TreeMap<>(indices));
        routing = Map.copyOf(routing);
        persistentSettings = Collections.unmodifiableSortedMap(new TreeMap<>(persistentSettings));
        transientSettings = Collections.unmodifiableSortedMap(new TreeMap<>(transientSettings));
        templates = Collections.unmodifiableSortedMap(new TreeMap<>(templates));
        storedCode = Collections.unmodifiableSortedMap(new TreeMap<>(storedCode));
        votingConfigExclusions = List.copyOf(votingConfigExclusions);
    }

    public static ClusterState of(ClusterStateMessage message) {
        return new ClusterState(
                message.getClusterName(),
                message.getClusterUuid(),
                message.getTerm(),
                message.getVersion(),
                message.getMasterNodeId(),
                keyed(message.getNodesList(), Node::getId),
                keyed(message.getIndicesList(), IndexMetadata::getName),
                keyed(message.getRoutingList(), IndexRouting::getIndexUuid),
                new TreeMap<>(message.getPersistentSettingsMap()),
                new TreeMap<>(message.getTransientSettingsMap()),
                keyed(message.getTemplatesList(), TemplateKey::of),
                keyed(message.getStoredCodeList(), CodeKey::of),
                message.getVotingConfigExclusionsList(),
                message.getSecret());
    }

    public ClusterStateMessage toMessage() {
        return ClusterStateMessage.newBuilder()
                .setClusterName(clusterName)
                .setClusterUuid(clusterUuid)
                .setTerm(term)
                .setVersion(version)
                .setMasterNodeId(masterNodeId)
                .addAllNodes(nodes.values())
                .addAllIndices(indices.values())
                .addAllRouting(routing.values())
                .putAllPersistentSettings(persistentSettings)
                .putAllTransientSettings(transientSettings)
                .addAllTemplates(templates.values())
                .addAllStoredCode(storedCode.values())
                .addAllVotingConfigExclusions(votingConfigExclusions)
                .setSecret(secret)
                .build();
    }

    /** The same state with only these indices. */
    public ClusterState withIndices(List<IndexMetadata> kept) {
        Map<String, IndexRouting> keptRouting = new HashMap<>(routing);
        keptRouting.keySet().retainAll(keyed(kept, IndexMetadata::getUuid).keySet());
        return new ClusterState(
                clusterName,
                clusterUuid,
                term,
                version,
                masterNodeId,
                nodes,
                keyed(kept, IndexMetadata::getName),
                keptRouting,
                persistentSettings,
                transientSettings,
                templates,
                storedCode,
                votingConfigExclusions,
                secret);
    }

    /** Templates of different kinds can have the same name. */
    public record TemplateKey(IndexTemplate.Kind kind, String name) implements Comparable<TemplateKey> {
        static TemplateKey of(IndexTemplate template) {
            return new TemplateKey(template.getKind(), template.getName());
        }

        @Override
        public int compareTo(TemplateKey other) {
            int byKind = kind.compareTo(other.kind);
            return byKind == 0 ? name.compareTo(other.name) : byKind;
        }
    }

    /** The templates of this kind, by name. */
    public List<IndexTemplate> templates(IndexTemplate.Kind kind) {
        return templates.values().stream()
                .filter(template -> template.getKind() == kind)
                .toList();
    }

    public boolean known() {
        return version > 0;
    }

    /** All cluster settings. Transient settings override persistent ones. */
    public Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(persistentSettings);
        settings.putAll(transientSettings);
        return settings;
    }

    public boolean newerThan(ClusterState other) {
        return !other.reaches(term, version);
    }

    /** Whether this state has the given term and version, or is newer. */
    public boolean reaches(long otherTerm, long otherVersion) {
        return term > otherTerm || (term == otherTerm && version >= otherVersion);
    }

    public Optional<IndexMetadata> indexByUuid(String uuid) {
        return indices.values().stream()
                .filter(index -> index.getUuid().equals(uuid))
                .findFirst();
    }

    /** All copies of all shards of the index, including relocation targets; empty if the index does not exist. */
    public List<ShardRouting> shards(String indexUuid) {
        IndexRouting index = routing.get(indexUuid);
        return index == null ? List.of() : index.getShardsList();
    }

    public Optional<ShardRouting> primary(String indexUuid, int shard) {
        return shards(indexUuid).stream()
                .filter(copy -> copy.getPrimary() && copy.getShard() == shard)
                .findFirst();
    }

    public @Nullable Node node(String nodeId) {
        return nodes.get(nodeId);
    }

    private static <K, T> SortedMap<K, T> keyed(List<T> values, Function<T, K> key) {
        SortedMap<K, T> map = new TreeMap<>();
        values.forEach(value -> map.put(key.apply(value), value));
        return map;
    }

    public @Nullable StoredCode code(StoredCode.Kind kind, String id) {
        return storedCode.get(new CodeKey(kind, id));
    }

    /** In the order of the ids. */
    public List<StoredCode> code(StoredCode.Kind kind) {
        return storedCode.values().stream()
                .filter(code -> code.getKind() == kind)
                .toList();
    }

    /** @param patterns of ids; none: all */
    public List<StoredCode> code(StoredCode.Kind kind, List<String> patterns) {
        return code(kind).stream()
                .filter(code -> patterns.isEmpty()
                        || patterns.stream().anyMatch(pattern -> Wildcards.matches(pattern, code.getId())))
                .toList();
    }

    public record CodeKey(StoredCode.Kind kind, String id) implements Comparable<CodeKey> {
        static CodeKey of(StoredCode code) {
            return new CodeKey(code.getKind(), code.getId());
        }

        @Override
        public int compareTo(CodeKey other) {
            return kind == other.kind ? id.compareTo(other.id) : kind.compareTo(other.kind);
        }
    }
}
