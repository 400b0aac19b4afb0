package io.diagon.master.index;

import com.google.protobuf.MessageLite;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.AllocationSettings;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.ShardRuleSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Rejects changes that would make the cluster state too large: {@code cluster.max_state_size} and
 * {@code cluster.max_shards_per_node}. Every node holds the whole state, so one user could otherwise fill the heap of
 * all. A change that adds nothing passes even above a limit.
 *
 * <p>The totals follow the changes of the state, so a check does not look at unchanged indices. Used by the thread of
 * the command queue.
 */
public final class StateLimits {
    /** The heap of a parsed field and of a shard copy, without their texts. */
    private static final int FIELD_BYTES = 250;

    private static final int COPY_BYTES = 300;
    /** One record has them all. */
    private static final int MAX_REPOSITORIES = 1000;

    private final Supplier<Map<String, String>> configured;
    private final long heapBytes;
    private final Map<String, Size> sizes = new HashMap<>();
    private Size total = Size.NONE;
    private String countedCluster = "";
    private long countedVersion;

    /** @param bytes an estimate of the heap */
    private record Size(long bytes, long openCopies) {
        static final Size NONE = new Size(0, 0);

        static Size of(IndexMetadata index) {
            long copies = index.getNumberOfShards()
                            * (index.getNumberOfReplicas()
                                    + IndexSettings.SEARCH_REPLICAS.in(index.getSettingsMap())
                                    + 1L)
                    - index.getNumberOfReplicas()
                            * index.getUploadsMap().values().stream()
                                    .filter(upload -> upload.getMark().getIdle())
                                    .count();
            return new Size(
                    heap(index, index.getMapping()) + copies * COPY_BYTES + definitionOfShards(index),
                    index.getState() == IndexMetadata.State.OPEN ? copies : 0);
        }

        Size plus(Size other) {
            return new Size(bytes + other.bytes, openCopies + other.openCopies);
        }

        Size minus(Size other) {
            return new Size(bytes - other.bytes, openCopies - other.openCopies);
        }
    }

    /** @param configured settings from the masters' configuration; settings in the cluster state override them */
    public StateLimits(Supplier<Map<String, String>> configured, long heapBytes) {
        this.configured = configured;
        this.heapBytes = heapBytes;
    }

    /**
     * Returns the decision if it stays within the limits, and passes {@link SettingChanges}.
     *
     * @throws SearchException VALIDATION otherwise
     */
    public Decision check(ClusterState state, Decision decision) {
        count(state);
        AllocationSettings settings = AllocationSettings.of(state, configured.get());
        SettingChanges.check(state, settings, decision);
        Size added = added(state, decision);
        long dataNodes = state.nodesWith(NodeRole.DATA).size();
        long maxCopies = dataNodes * settings.get(ClusterSettings.MAX_SHARDS_PER_NODE);
        if (settings.get(ShardRuleSettings.MAX_SHARDS) >= 0) {
            maxCopies = Math.min(maxCopies, settings.get(ShardRuleSettings.MAX_SHARDS));
        }
        // As in OpenSearch, indices may be created before the first data node joins.
        if (added.openCopies > 0
                && dataNodes > 0
                && total.openCopies + added.openCopies > maxCopies
                && !isExempt(decision, settings)) {
            throw exceeded(
                    "this action would add [" + added.openCopies + "] total shards, but this cluster currently has ["
                            + total.openCopies + "]/[" + maxCopies + "] maximum shards open");
        }
        long bytes =
                total.bytes + state.objects().all().mapToLong(StateLimits::heap).sum();
        long maxBytes = settings.get(ClusterSettings.MAX_STATE_SIZE).of(heapBytes);
        if (added.bytes > 0 && bytes + added.bytes > maxBytes) {
            throw exceeded(
                    "this action would add [" + added.bytes + "] bytes to the cluster state, but it currently has ["
                            + bytes + "]/[" + maxBytes + "] bytes of [" + ClusterSettings.MAX_STATE_SIZE.name() + "]");
        }
        return decision;
    }

    private static boolean isExempt(Decision decision, AllocationSettings settings) {
        return settings.get(ShardRuleSettings.IGNORES_DOT_INDICES)
                && decision.records().stream()
                        .filter(ClusterRecord::hasIndexPut)
                        .allMatch(record -> SettingChanges.isDotIndex(record.getIndexPut()));
    }

    private void count(ClusterState state) {
        Set<String> changed = state.indicesChangedSince(countedCluster, countedVersion)
                .orElseGet(() -> {
                    Set<String> all = new HashSet<>(sizes.keySet());
                    all.addAll(state.table().byUuid().keySet());
                    return all;
                });
        for (String uuid : changed) {
            total = total.minus(Objects.requireNonNullElse(sizes.remove(uuid), Size.NONE));
            state.indexByUuid(uuid).map(Size::of).ifPresent(size -> {
                sizes.put(uuid, size);
                total = total.plus(size);
            });
        }
        countedCluster = state.clusterUuid();
        countedVersion = state.version();
    }

    private Size added(ClusterState state, Decision decision) {
        Map<String, Size> after = new HashMap<>();
        long definitions = 0;
        for (ClusterRecord record : decision.records()) {
            switch (record.getKindCase()) {
                case INDEX_PUT -> after.put(record.getIndexPut().getUuid(), Size.of(record.getIndexPut()));
                case INDEX_REMOVED -> after.put(record.getIndexRemoved(), Size.NONE);

                case SNAPSHOTS_PUT -> {
                    if (record.getSnapshotsPut().getRepositoriesCount() > MAX_REPOSITORIES) {
                        throw exceeded("a cluster may have at most [" + MAX_REPOSITORIES + "] repositories");
                    }
                }
                default -> {
                    StoredObject object = StoredObject.changedBy(record);
                    if (object != null && !object.isRemovedBy(record)) {
                        definitions += heap(object)
                                - state.objects()
                                        .replacedBy(object)
                                        .map(StateLimits::heap)
                                        .orElse(0L);
                    }
                }
            }
        }
        Size added = new Size(definitions, 0);
        for (Map.Entry<String, Size> index : after.entrySet()) {
            added = added.plus(index.getValue()).minus(sizes.getOrDefault(index.getKey(), Size.NONE));
        }
        return added;
    }

    private static long heap(StoredObject object) {
        return heap(
                object.value(),
                object.value() instanceof IndexTemplate template
                        ? template.getDefinition().getMapping()
                        : IndexMapping.getDefaultInstance());
    }

    /**
     * Each shard has the definition of its index in the memory of its engine. A quarter counts, since shards spread
     * over the nodes.
     */
    private static long definitionOfShards(IndexMetadata index) {
        return ((long) index.getMapping().getSerializedSize()
                        + index.getAnalysis().getSerializedSize())
                * (index.getNumberOfShards() - 1)
                / 4;
    }

    static long heap(IndexMapping mapping) {
        return heap(mapping, mapping);
    }

    /** Ends a decision on many indices that would fill the heap before {@link #check} sees it. */
    static void requireRoomToDecide(long addedBytes) {
        if (addedBytes > Runtime.getRuntime().maxMemory() / 4) {
            throw exceeded("this action would add more than [" + addedBytes + "] bytes to the cluster state");
        }
    }

    /** A node holds a text twice while it receives or stores the state. */
    private static long heap(MessageLite message, IndexMapping mapping) {
        return 2L * message.getSerializedSize() + FIELD_BYTES * fields(mapping.getPropertiesList());
    }

    private static long fields(List<FieldMapping> siblings) {
        long count = siblings.size();
        for (FieldMapping field : siblings) {
            count += field.getFieldsCount() + fields(field.getPropertiesList());
        }
        return count;
    }

    private static SearchException exceeded(String reason) {
        return SearchException.validation(ErrorCode.VALIDATION, List.of(reason));
    }
}
