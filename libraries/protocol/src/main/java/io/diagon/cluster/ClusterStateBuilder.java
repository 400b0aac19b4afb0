package io.diagon.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Lineage;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.StateChange;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.snapshot.SnapshotState;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Applies committed records to a cluster state. All nodes derive every new state this way. */
public final class ClusterStateBuilder {

    /** Without a tombstone, the blobs of a deleted index stay in the repository as a dangling index. */
    private static final int MAX_TOMBSTONES = 10_000;

    private final long version;
    private String clusterName;
    private String clusterUuid;
    private String adoptedUuid;
    private Lineage lineage;
    private int featureLevel;
    private ByteString secret;
    private String masterNodeId;
    private final SortedMap<String, Node> nodes;
    private IndexTable table;
    private final Set<String> changedIndices = new HashSet<>();
    private SnapshotState snapshots;
    private StoredObjects objects;
    private SortedMap<String, String> persistentSettings;
    private SortedMap<String, String> transientSettings;

    private ClusterStateBuilder(ClusterState state) {

        clusterName = state.clusterName();
        clusterUuid = state.clusterUuid();
        adoptedUuid = state.adoptedUuid();
        lineage = state.lineage();
        version = state.version() + 1;
        featureLevel = state.featureLevel();
        secret = state.secret();
        masterNodeId = state.masterNodeId();
        nodes = new TreeMap<>(state.nodes());
        table = (IndexTable) state.table();
        snapshots = state.snapshots();
        objects = state.objects();
        persistentSettings = state.persistentSettings();
        transientSettings = state.transientSettings();
    }

    /** The state after the records. Its version is one higher. */
    public static ClusterState apply(ClusterState state, RecordBatch batch, long term) {
        List<ClusterRecord> published = batch.getRecordsList().stream()
                .filter(record -> !record.hasSecurityChanged())
                .toList();
        FeatureLevels.requireKnown(batch.getFeatureLevel(), "an entry of the Raft log");
        ClusterStateBuilder builder = new ClusterStateBuilder(state);
        batch.getRecordsList().forEach(builder::apply);
        return builder.build(
                state,
                StateChange.newBuilder()
                        .setTerm(term)
                        .setVersion(state.version() + 1)
                        .setRecords(RecordBatch.newBuilder()
                                .addAllRecords(published)
                                .build()
                                .toByteString())
                        .build());
    }

    /**
     * Repeats a change that a master has made. It parses one record at a time: each has a whole mapping, which becomes
     * garbage if the index keeps its old one.
     */
    static ClusterState apply(ClusterState state, StateChange change) {
        if (change.getVersion() != state.version() + 1) {
            throw new IllegalArgumentException(
                    "change [" + change.getVersion() + "] does not follow version [" + state.version() + "]");
        }
        ClusterStateBuilder builder = new ClusterStateBuilder(state);
        CodedInputStream batch = change.getRecords().newCodedInput();
        try {
            for (int tag = batch.readTag(); tag != 0; tag = batch.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == RecordBatch.RECORDS_FIELD_NUMBER) {
                    builder.apply(batch.readMessage(ClusterRecord.parser(), ExtensionRegistryLite.getEmptyRegistry()));
                } else {
                    batch.skipField(tag);
                }
            }
            return builder.build(state, change);
        } catch (IOException malformed) {
            throw new IllegalArgumentException("change is malformed [" + change.getVersion() + "]", malformed);
        }
    }

    private ClusterState build(ClusterState state, StateChange change) {
        return new ClusterState(
                clusterName,
                clusterUuid,
                adoptedUuid,
                lineage,
                featureLevel,
                change.getTerm(),
                change.getVersion(),
                masterNodeId,
                nodes,
                table,
                persistentSettings,
                transientSettings,
                objects,
                snapshots,
                secret,
                state.history().with(new StateHistory.Entry(change, changedIndices)),
                new DerivedValues());
    }

    private void apply(ClusterRecord record) {
        switch (record.getKindCase()) {
            case CLUSTER_NAMED -> {
                clusterName = record.getClusterNamed().getName();
                clusterUuid = record.getClusterNamed().getUuid();
                adoptedUuid = record.getClusterNamed().getAdoptedUuid();
                secret = record.getClusterNamed().getSecret();
                lineage = lineage.toBuilder()
                        .putAllAncestors(record.getClusterNamed().getAncestorsMap())
                        .build();
            }
            case ADOPTION_BEGUN ->
                lineage = lineage.toBuilder()
                        .setAdopted(record.getAdoptionBegun())
                        .build();
            case ELECTION_MILLIS -> lineage = Incarnations.withElection(lineage, version, record.getElectionMillis());
            case FEATURE_LEVEL_RAISED -> featureLevel = record.getFeatureLevelRaised();
            case NODE_PUT -> nodes.put(record.getNodePut().getId(), record.getNodePut());
            case NODE_REMOVED -> nodes.remove(record.getNodeRemoved());
            case INDEX_PUT -> change(record.getIndexPut().getUuid(), table.with(table.sharing(record.getIndexPut())));
            case SHARDS_PUT -> {
                IndexMetadata shards = record.getShardsPut();
                IndexMetadata index = Objects.requireNonNull(table.byUuid().get(shards.getUuid()));
                change(shards.getUuid(), table.with(withShards(index, shards)));
            }
            case INDEX_REMOVED -> remove(record.getIndexRemoved());
            case ROUTING_PUT -> change(record.getRoutingPut().getIndexUuid(), table.with(record.getRoutingPut()));
            case SNAPSHOTS_PUT -> snapshots = record.getSnapshotsPut();

            case SETTINGS_PUT -> {
                persistentSettings = new TreeMap<>(record.getSettingsPut().getPersistentMap());
                transientSettings = new TreeMap<>(record.getSettingsPut().getTransientMap());
            }
            case MASTER_ELECTED -> masterNodeId = record.getMasterElected();
            case TEMPLATE_PUT, TEMPLATE_REMOVED, CODE_PUT, CODE_REMOVED, POLICY_PUT, RESOURCE_PUT ->
                objects = objects.after(record);
            case SECURITY_CHANGED -> {} // only the version changes, which wakes the coordinators
            case KIND_NOT_SET ->
                throw new SearchException(
                        ErrorCode.UNSUPPORTED_FORMAT,
                        "a record of the Raft log is unknown: start the newer version that has written it");
        }
    }

    /** The index with the primary terms, the in-sync sets, the uploads and the recovery source of {@code shards}. */
    public static IndexMetadata withShards(IndexMetadata index, IndexMetadata shards) {
        IndexMetadata.Builder changed = index.toBuilder()
                .clearPrimaryTerms()
                .addAllPrimaryTerms(shards.getPrimaryTermsList())
                .clearInSync()
                .addAllInSync(shards.getInSyncList())
                .clearUploads()
                .putAllUploads(shards.getUploadsMap())
                .clearRecoverySource();
        return (shards.hasRecoverySource() ? changed.setRecoverySource(shards.getRecoverySource()) : changed).build();
    }

    private void remove(String uuid) {
        IndexMetadata index = table.byUuid().get(uuid);
        if (index != null
                && Uploads.isEnabled(index)
                && featureLevel >= FeatureLevels.VERSION_1_1
                && snapshots.getTombstonesCount() < MAX_TOMBSTONES) {
            snapshots = snapshots.toBuilder()
                    .putTombstones(uuid, Uploads.repository(index))
                    .build();
        }
        change(uuid, table.without(uuid));
    }

    private void change(String indexUuid, IndexTable next) {
        changedIndices.add(indexUuid);
        table = next;
    }
}
