package io.diagon.cluster;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Lineage;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.StateChange;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.snapshot.SnapshotState;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster state: nodes, indices, routing, cluster settings, templates and the code of users. Immutable. States are
 * ordered by (term, version).
 *
 * @param adoptedUuid an earlier cluster whose nodes may join this one; empty: none
 * @param lineage see {@link Incarnations}
 * @param featureLevel see {@link FeatureLevels}; no state with a newer level than its own exists in this process
 * @param nodes by id
 * @param table the indices and their routing
 * @param secret coordinators encrypt scroll and point in time ids with it; empty if the leader has an older version
 */
public record ClusterState(
        String clusterName,
        String clusterUuid,
        String adoptedUuid,
        Lineage lineage,
        int featureLevel,
        long term,
        long version,
        String masterNodeId,
        SortedMap<String, Node> nodes,
        Indices table,
        SortedMap<String, String> persistentSettings,
        SortedMap<String, String> transientSettings,
        StoredObjects objects,
        SnapshotState snapshots,
        ByteString secret,
        StateHistory history,
        DerivedValues derived) {

    /** The state of a node before it has received one from a master. */
    public static final ClusterState UNKNOWN = of(ClusterStateMessage.getDefaultInstance());

    public ClusterState {
        FeatureLevels.requireKnown(featureLevel, "the cluster");
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        persistentSettings = Collections.unmodifiableSortedMap(new TreeMap<>(persistentSettings));
        transientSettings = Collections.unmodifiableSortedMap(new TreeMap<>(transientSettings));
    }

    /** The result has no history of changes. Fails if this version does not know the feature level. */
    public static ClusterState of(ClusterStateMessage message) {
        return of(message, IndexTable.EMPTY, StoredObjects.NONE);
    }

    /** Shares the unchanged definitions with an earlier state. */
    private static ClusterState of(ClusterStateMessage message, IndexTable indices, StoredObjects objects) {
        return new ClusterState(
                message.getClusterName(),
                message.getClusterUuid(),
                message.getAdoptedUuid(),
                message.getLineage(),
                message.getFeatureLevel(),
                message.getTerm(),
                message.getVersion(),
                message.getMasterNodeId(),
                keyed(message.getNodesList(), Node::getId),
                indices.replacedBy(message.getIndicesList(), message.getRoutingList()),
                new TreeMap<>(message.getPersistentSettingsMap()),
                new TreeMap<>(message.getTransientSettingsMap()),
                StoredObjects.of(message, objects),
                message.getSnapshots(),
                message.getSecret(),
                StateHistory.NONE,
                new DerivedValues());
    }

    /** The full state, including the secret and the unlisted indices, but without the history of changes. */
    public ClusterStateMessage toMessage() {
        ClusterStateMessage.Builder message = ClusterStateMessage.newBuilder();
        objects.all().forEach(object -> object.addTo(message));
        return message.setClusterName(clusterName)
                .setClusterUuid(clusterUuid)
                .setAdoptedUuid(adoptedUuid)
                .setLineage(lineage)
                .setFeatureLevel(featureLevel)
                .setTerm(term)
                .setVersion(version)
                .setMasterNodeId(masterNodeId)
                .addAllNodes(nodes.values())
                .addAllIndices(allIndices())
                .addAllRouting(table.routing().values())
                .putAllPersistentSettings(persistentSettings)
                .putAllTransientSettings(transientSettings)
                .setSnapshots(snapshots)
                .setSecret(secret)
                .build();
    }

    /** The same state with other indices, and without routing. */
    public ClusterState withIndices(List<IndexMetadata> others) {
        return with(IndexTable.of(others, List.of()));
    }

    /** The same state with only some of its listed indices, whose mappings may differ. Nothing can change it. */
    public ClusterState withOnly(Stream<IndexMetadata> visible) {
        return with(new VisibleIndices(
                table,
                visible.collect(ImmutableSortedMap.toImmutableSortedMap(
                        Comparator.naturalOrder(), IndexMetadata::getName, index -> index))));
    }

    private ClusterState with(Indices others) {
        return new ClusterState(
                clusterName,
                clusterUuid,
                adoptedUuid,
                lineage,
                featureLevel,
                term,
                version,
                masterNodeId,
                nodes,
                others,
                persistentSettings,
                transientSettings,
                objects,
                snapshots,
                secret,
                StateHistory.NONE,
                new DerivedValues());
    }

    /** The indices that requests can name, by name. */
    public SortedMap<String, IndexMetadata> indices() {
        return table.byName();
    }

    /** All indices that have shards, also those of splits that requests can not name. */
    public List<IndexMetadata> allIndices() {
        return Stream.concat(table.byName().values().stream(), table.unlisted().values().stream())
                .toList();
    }

    /** The indices of an alias or a data stream, by name; empty if there is no such alias or data stream. */
    public List<IndexMetadata> members(String name) {
        Set<String> names = table.members().get(name);
        return names == null
                ? List.of()
                : names.stream()
                        .map(member -> {
                            RequestScope.current().spend(4L * member.length());
                            return Objects.requireNonNull(indices().get(member));
                        })
                        .toList();
    }

    /** The index that gets the writes to an alias or a data stream; empty if it has none. */
    public Optional<IndexMetadata> writeIndex(String name) {
        List<IndexMetadata> members = members(name);
        return members.stream()
                .filter(index -> !index.containsAliases(name)
                        || index.getAliasesOrThrow(name).getIsWriteIndex()
                        || (members.size() == 1
                                && !index.getAliasesOrThrow(name).hasIsWriteIndex()))
                .max(Comparator.comparingLong(index -> index.getBacking().getGeneration()));
    }

    /** The changes that make this state from an older one of the same cluster; empty if they are not known. */
    public Optional<List<StateChange>> changesSince(long olderVersion) {
        return history.since(olderVersion)
                .map(entries -> entries.stream().map(StateHistory.Entry::change).toList());
    }

    /**
     * The uuids of the indices that were created, changed or deleted since the older state; empty if they are not
     * known.
     */
    public Optional<Set<String>> indicesChangedSince(ClusterState older) {
        return indicesChangedSince(older.clusterUuid, older.version);
    }

    /** The same for a caller that would otherwise keep an old state, with its deleted indices, on the heap. */
    public Optional<Set<String>> indicesChangedSince(String olderCluster, long olderVersion) {
        return history.since(olderVersion)
                .filter(_ -> clusterUuid.equals(olderCluster))
                .map(entries -> entries.stream()
                        .flatMap(entry -> entry.indices().stream())
                        .collect(Collectors.toSet()));
    }

    /** The answer to a node that has an older state: the changes if possible, otherwise this state. */
    public WatchStateResponse.Builder updateFor(String knownClusterUuid, long knownVersion) {
        WatchStateResponse.Builder update = WatchStateResponse.newBuilder().setClusterUuid(clusterUuid);
        return changesSince(knownVersion)
                .filter(_ -> clusterUuid.equals(knownClusterUuid))
                .map(update::addAllChanges)
                .orElseGet(() -> update.setState(toMessage()));
    }

    /** Asks for a newer state than this one. */
    public WatchStateRequest.Builder watchRequest() {
        return WatchStateRequest.newBuilder().setTerm(term).setVersion(version).setClusterUuid(clusterUuid);
    }

    /** The state after the answer to a request that was made with this one; empty if there is no newer state. */
    public Optional<ClusterState> updated(WatchStateResponse update) {
        if (update.hasState()) {
            return Optional.of(of(update.getState(), (IndexTable) table, objects));
        }
        ClusterState next = this;
        for (StateChange change : update.getChangesList()) {
            next = ClusterStateBuilder.apply(next, change);
        }
        return update.getChangesCount() == 0 ? Optional.empty() : Optional.of(next);
    }

    /** Returns null if no policy of this kind has the name. */
    public @Nullable Policy policy(Policy.Kind kind, String name) {
        return objects.value(StoredObject.kindOf(kind), name, Policy.class);
    }

    /** In the order of their names. */
    public List<Policy> policies(Policy.Kind kind) {
        return objects.values(StoredObject.kindOf(kind), Policy.class);
    }

    /** The templates of this kind, by name. */
    public List<IndexTemplate> templates(IndexTemplate.Kind kind) {
        return objects.values(StoredObject.kindOf(kind), IndexTemplate.class);
    }

    /** Those of all kinds. */
    public Stream<IndexTemplate> templates() {
        return Stream.of(IndexTemplate.Kind.COMPOSABLE, IndexTemplate.Kind.COMPONENT, IndexTemplate.Kind.LEGACY)
                .flatMap(kind -> templates(kind).stream());
    }

    /** Returns null if there is none. */
    public @Nullable IndexTemplate template(IndexTemplate.Kind kind, String name) {
        return objects.value(StoredObject.kindOf(kind), name, IndexTemplate.class);
    }

    /**
     * The data nodes that take search replicas, or those that take all other copies. Nodes that are being drained take
     * none.
     */
    public List<Node> dataNodes(boolean searchOnly) {
        return nodes.values().stream()
                .filter(node -> node.getRolesList().contains(NodeRole.DATA)
                        && node.getSearchOnly() == searchOnly
                        && !node.getDraining())
                .toList();
    }

    /** The nodes that have the role, by ascending id. */
    public List<Node> nodesWith(NodeRole role) {
        return nodes.values().stream()
                .filter(node -> node.getRolesList().contains(role))
                .toList();
    }

    /**
     * The node with this role that has been in the cluster for the longest time. It does the work that only one node
     * should do.
     */
    public Optional<Node> oldestNode(NodeRole role) {
        return nodes.values().stream()
                .filter(node -> node.getRolesList().contains(role) && !node.getSearchOnly())
                .min(Comparator.comparingLong(Node::getJoinedMillis));
    }

    /**
     * Whether a node of the given cluster belongs to this one. A node with an empty uuid has never joined a cluster,
     * and may join any.
     */
    public boolean admits(String uuid) {
        return uuid.isEmpty()
                || uuid.equals(clusterUuid)
                || uuid.equals(adoptedUuid)
                || lineage.containsAncestors(uuid);
    }

    /** Tells an operator why a node does not join the masters. Both arguments are cluster uuids. */
    public static String refusal(String own, String masters) {
        return "the node belongs to the cluster [" + own + "], and the masters to [" + masters
                + "]; if the masters have lost their volumes, start them with [diagon.cluster.adopt=" + own + "]";
    }

    /** Whether a node that has the other state takes this one instead. */
    public boolean replaces(ClusterState other) {
        return clusterUuid.equals(other.clusterUuid) ? newerThan(other) : known() && admits(other.clusterUuid);
    }

    /** Whether the version is above 0. False for {@link #UNKNOWN}. */
    public boolean known() {
        return version > 0;
    }

    /** All cluster settings. Transient settings override persistent ones. */
    public Map<String, String> settings() {
        // A view, because each search reads some.
        return Maps.asMap(
                Sets.union(persistentSettings.keySet(), transientSettings.keySet()),
                name -> transientSettings.getOrDefault(name, persistentSettings.getOrDefault(name, "")));
    }

    /** Compares the terms and then the versions. Unlike {@link #replaces}, it ignores the cluster uuid. */
    public boolean newerThan(ClusterState other) {
        return !other.reaches(term, version);
    }

    /** Whether this state has the given term and version, or is newer. */
    public boolean reaches(long otherTerm, long otherVersion) {
        return term > otherTerm || (term == otherTerm && version >= otherVersion);
    }

    /** Also finds the unlisted indices, which requests can not name. */
    public Optional<IndexMetadata> indexByUuid(String uuid) {
        return Optional.ofNullable(table.byUuid().get(uuid));
    }

    /** All copies of all shards of the index, including relocation targets; empty if the index does not exist. */
    public List<ShardRouting> shards(String indexUuid) {
        IndexRouting index = table.routing().get(indexUuid);
        return index == null ? List.of() : index.getShardsList();
    }

    /** The copies of one shard in any state; empty if the index or the shard does not exist. */
    public Stream<ShardRouting> copies(String indexUuid, int shard) {
        return shards(indexUuid).stream().filter(copy -> copy.getShard() == shard);
    }

    /** The primary copy in any state, also unassigned; empty if the index or the shard does not exist. */
    public Optional<ShardRouting> primary(String indexUuid, int shard) {
        for (ShardRouting copy : shards(indexUuid)) {
            if (copy.getPrimary() && copy.getShard() == shard) {
                return Optional.of(copy);
            }
        }
        return Optional.empty();
    }

    /** Returns null if the node is not in the cluster. */
    public @Nullable Node node(String nodeId) {
        return nodes.get(nodeId);
    }

    private static <K, T> SortedMap<K, T> keyed(List<T> values, Function<T, K> key) {
        SortedMap<K, T> map = new TreeMap<>();
        values.forEach(value -> map.put(key.apply(value), value));
        return map;
    }

    /** Looks up an exact id, without wildcards; null if there is none. */
    public @Nullable StoredCode code(StoredCode.Kind kind, String id) {
        return objects.value(StoredObject.kindOf(kind), id, StoredCode.class);
    }

    /** In the order of the ids. */
    public List<StoredCode> code(StoredCode.Kind kind) {
        return objects.values(StoredObject.kindOf(kind), StoredCode.class);
    }

    /** @param patterns of ids; none: all */
    public List<StoredCode> code(StoredCode.Kind kind, List<String> patterns) {
        return code(kind).stream()
                .filter(code -> patterns.isEmpty() || Wildcards.matchesAny(patterns, code.getId()))
                .toList();
    }
}
