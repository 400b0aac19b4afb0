package io.diagon.master.discovery;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.StoredObject;
import io.diagon.cluster.Uploads;
import io.diagon.master.allocation.RoutingChanges;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.index.IndexDeletion;
import io.diagon.master.index.ScanChanges;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.StatePosition;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.record.ClusterNamed;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.snapshot.SnapshotState;
import io.diagon.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Decides how the masters take the state of an earlier cluster. Users and roles stay as the masters have them, since
 * data nodes never get them. Operations on repositories and tombstones end with the earlier cluster.
 */
final class NewIncarnation {
    private static final Logger LOG = LoggerFactory.getLogger(NewIncarnation.class);
    private static final int COMMAND_BYTES = 1 << 20;
    /** Leaves room in a Raft entry of 32 MB. */
    private static final int MAX_ATOMIC_BYTES = 24 << 20;

    private final ClusterState earlier;
    private final StatePosition position;
    private final boolean hasDisks;
    private final long skippedTerms;
    private final long nowMillis;

    /** @param heard by id; the other processes may still serve the earlier cluster, so this one must not call them */
    NewIncarnation(ClusterState newest, Map<String, Node> heard, long nowMillis) {
        ClusterState state = newest;
        for (Node node : newest.nodes().values()) {
            Node present = heard.get(node.getId());
            if (present == null || !present.getEphemeralId().equals(node.getEphemeralId())) {
                state = Membership.left(state, node.getId(), nowMillis).applyTo(state);
            }
        }

        this.position = Incarnations.position(newest);
        this.hasDisks = heard.values().stream().anyMatch(NewIncarnation::hasDisk);
        this.earlier = hasDisks ? state : withoutRestores(state);
        this.skippedTerms = hasDisks && unheard(newest, heard).isEmpty() ? 0 : Incarnations.SKIPPED_TERMS;
        this.nowMillis = nowMillis;
    }

    /** Ends the unfinished restores over closed indices. A user may have cancelled one, and written to the index. */
    private static ClusterState withoutRestores(ClusterState state) {
        List<Decider> steps = new ArrayList<>();
        for (IndexMetadata index : state.indices().values()) {
            Snapshots.replacedBy(state, index).ifPresent(closed -> {
                steps.add(_ -> Decision.of(Decision.remove(index)));
                steps.add(next -> IndexDeletion.bringBack(next, closed));
            });
        }
        return Decision.inSequence(state, steps).applyTo(state);
    }

    /** The data nodes that may know a newer state: the members, and the last holders of unassigned copies. */
    static List<String> unheard(ClusterState state, Map<String, Node> heard) {
        Stream<String> members = state.nodes().values().stream()
                .filter(node -> hasDisk(node) && !heard.containsKey(node.getId()))
                .map(Node::getName);
        Stream<String> holders = state.allIndices().stream()
                .flatMap(index -> state.shards(index.getUuid()).stream())
                .filter(copy -> !copy.getSearchOnly() && !ShardCopies.isActive(copy))
                .map(ShardRouting::getLastNodeId)
                .filter(id -> !id.isEmpty() && !heard.containsKey(id));
        return Stream.concat(members, holders).distinct().toList();
    }

    static boolean hasDisk(Node node) {
        return node.getRolesList().contains(NodeRole.DATA) && !node.getSearchOnly();
    }

    /**
     * For rebuilt masters. It is one step if a Raft entry holds it. Otherwise a second attempt keeps the indices of
     * the first, so the first step already makes each node with a newer state late.
     */
    List<Decider> steps() {
        List<Decider> parts = parts().stream().map(this::unlessAdopted).toList();
        return earlier.toMessage().getSerializedSize() > MAX_ATOMIC_BYTES
                ? parts
                : List.of(state -> Decision.inSequence(state, parts));
    }

    /** An attempt that has timed out may commit later. The next one must not raise the version that it has recorded. */
    private Decider unlessAdopted(Decider part) {
        return state -> state.admits(earlier.clusterUuid()) ? Decision.NOTHING : part.decide(state);
    }

    /** Each part can be repeated. The last one admits the nodes of the earlier cluster. */
    private List<Decider> parts() {
        List<Decider> steps = new ArrayList<>(List.of(this::begin, this::global));
        List<IndexMetadata> indices = earlier.allIndices();
        int from = 0;
        long bytes = 0;
        for (int to = 1; to <= indices.size(); to++) {
            bytes += indices.get(to - 1).getSerializedSize();
            if (bytes >= COMMAND_BYTES || to == indices.size()) {
                List<IndexMetadata> part = indices.subList(from, to);
                steps.add(state -> indices(state, part));
                from = to;
                bytes = 0;
            }
        }
        steps.add(state -> named(state, state.clusterUuid(), state.secret()));
        return steps;
    }

    private Decision begin(ClusterState state) {
        return Incarnations.isRecorded(state)
                ? Decision.of(
                        ClusterRecord.newBuilder().setAdoptionBegun(position).build())
                : Decision.NOTHING;
    }

    /** For restored masters. It is one step, because a changed state no longer counts as a backup. */
    Decider replacing(ClusterState backup, String uuid) {
        ByteString secret = Membership.newSecret();
        List<Decider> steps = List.of(
                this::clear,
                this::global,
                state -> indices(state, earlier.allIndices()),
                state -> named(state, uuid, secret),
                state -> Incarnations.isRecorded(state) || hasDisks
                        ? Decision.NOTHING
                        : ScanChanges.distrustUploads(state, nowMillis));
        return state ->
                state.clusterUuid().equals(backup.clusterUuid()) ? Decision.inSequence(state, steps) : Decision.NOTHING;
    }

    private Decision clear(ClusterState state) {
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        state.nodes().keySet().forEach(id -> batch.addRecordsBuilder().setNodeRemoved(id));
        state.allIndices().forEach(index -> batch.addRecords(Decision.remove(index)));
        state.objects().all().map(StoredObject::removalRecord).forEach(batch::addRecords);
        batch.addRecordsBuilder().setSnapshotsPut(SnapshotState.getDefaultInstance());
        batch.addRecordsBuilder().getSettingsPutBuilder().clear();
        batch.addRecordsBuilder().setFeatureLevelRaised(Math.max(state.featureLevel(), earlier.featureLevel()));
        return new Decision(batch.getRecordsList());
    }

    /** From now on, a node with a newer state of the earlier cluster may not join. */
    private Decision named(ClusterState state, String uuid, ByteString secret) {
        ClusterNamed.Builder named = ClusterNamed.newBuilder()
                .setName(state.clusterName())
                .setUuid(uuid)
                .setSecret(secret)
                .setAdoptedUuid(earlier.clusterUuid());
        if (Incarnations.isRecorded(state)) {
            named.putAllAncestors(earlier.lineage().getAncestorsMap())
                    .putAncestors(earlier.clusterUuid(), position.getVersion());
        }
        return Decision.of(ClusterRecord.newBuilder().setClusterNamed(named).build());
    }

    /** Queues a scan of each repository that has uploads. */
    private SnapshotState repositories(ClusterState state) {
        SnapshotState.Builder next = state.snapshots().toBuilder()
                .putAllRepositories(earlier.snapshots().getRepositoriesMap())
                .putAllRepositories(state.snapshots().getRepositoriesMap());
        if (!Incarnations.isRecorded(state)) {
            return next.build();
        }
        next.putAllUsedLocations(earlier.snapshots().getUsedLocationsMap());
        earlier.snapshots()
                .getRepositoriesMap()
                .keySet()
                .forEach(name -> next.putInheritedFrom(name, earlier.clusterUuid()));
        earlier.allIndices().stream()
                .filter(Uploads::isEnabled)
                .map(Uploads::repository)
                .distinct()
                .forEach(name -> next.addOperationsBuilder()
                        .setId("scan-" + name + "-" + nowMillis)
                        .setRepository(name)
                        .getScanBuilder()
                        .setWithoutDisks(!hasDisks)
                        .setSkippedTerms(skippedTerms));
        return next.build();
    }

    /** Whether a client has created the index in the empty cluster, under a name of the earlier cluster. */
    private boolean hidesEarlierName(IndexMetadata index) {
        return earlier.indexByUuid(index.getUuid()).isEmpty()
                && Stream.concat(
                                Stream.of(index.getName(), index.getBacking().getDataStream()),
                                index.getAliasesMap().keySet().stream())
                        .anyMatch(name -> earlier.indices().containsKey(name)
                                || !earlier.members(name).isEmpty());
    }

    private static boolean isStoppedPolicy(StoredObject object) {
        return object.value() instanceof Policy policy
                && policy.getKind() == Policy.Kind.SNAPSHOT
                && String.valueOf(JsonMapper.shared()
                                .readValue(policy.getDefinition().newInput(), Map.class)
                                .get("enabled"))
                        .equals("false");
    }

    /**
     * An entry that both clusters have stays as it is in this one, with three exceptions. A stopped snapshot policy
     * and the default repository replace those from the configuration. An index without documents gives up its name.
     */
    private Decision global(ClusterState state) {
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        state.indices().values().stream().filter(this::hidesEarlierName).forEach(index -> {
            if (ShardCopies.hasStarted(index)
                    || Snapshots.replacedBy(state, index).isPresent()) {
                LOG.warn("index has a name that the adopted cluster uses [{}]", index.getName());
            } else {
                batch.addRecords(Decision.remove(index));
            }
        });
        earlier.nodes().values().stream()
                .filter(node -> !state.nodes().containsKey(node.getId()))
                .forEach(node -> batch.addRecords(Decision.put(node)));

        earlier.objects()
                .all()
                .filter(object -> state.objects().replacedBy(object).isEmpty() || isStoppedPolicy(object))
                .forEach(object -> batch.addRecords(object.putRecord(object.revision(), state.version())));
        batch.addRecordsBuilder().setSnapshotsPut(repositories(state));
        batch.addRecordsBuilder()
                .getSettingsPutBuilder()
                .putAllPersistent(earlier.persistentSettings())
                .removePersistent(ClusterSettings.MASTERS.name())
                .putAllPersistent(state.persistentSettings())
                .putAllPersistent(Maps.filterKeys(
                        earlier.persistentSettings(), ClusterSettings.DEFAULT_REPOSITORY.name()::equals))
                .putAllTransient(earlier.transientSettings())
                .removeTransient(ClusterSettings.MASTERS.name())
                .putAllTransient(state.transientSettings());
        return new Decision(batch.getRecordsList());
    }

    /** An index whose name is taken stays on the data nodes as a dangling index. */
    private Decision indices(ClusterState state, List<IndexMetadata> indices) {
        List<ClusterRecord> records = new ArrayList<>();
        for (IndexMetadata index : indices) {
            if (state.indexByUuid(index.getUuid()).isPresent()) {
                continue;
            }
            // The two indices of a split in place have the same name.
            IndexMetadata sameName = state.indices().get(index.getName());
            if ((sameName != null && earlier.indexByUuid(sameName.getUuid()).isEmpty())
                    || !state.members(index.getName()).isEmpty()) {
                LOG.warn("index is not adopted, since its name is taken [{}] [{}]", index.getName(), index.getUuid());
            } else {
                records.add(Decision.put(IndexCreation.skipTerms(IndexCreation.takenOver(index), skippedTerms)));
                records.add(Decision.put(RoutingChanges.routing(index, earlier.shards(index.getUuid()))));
            }
        }
        return new Decision(records);
    }
}
