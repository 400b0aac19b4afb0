package io.diagon.master.index;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.StateSize;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.AllocationSettings;
import io.diagon.master.state.Decision;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.HeapLimit;
import io.diagon.settings.ShardRuleSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Rejects changes that would make the cluster state too large: {@code cluster.max_state_size},
 * {@code cluster.max_shards_per_node} and {@code cluster.max_shard_memory_per_node}. Every node holds the whole
 * state, so one user could otherwise fill the heap of all. Each owner gets a {@link FairShare}. A change that adds
 * nothing passes even above a limit.
 *
 * <p>The totals follow the changes of the state, so a check does not look at unchanged indices. Used by the thread of
 * the command queue.
 */
public final class StateLimits {
    private static final long MAX_CODE_BYTES = 16 << 20;
    /** All indices without an owner have one share, when a user enlarges them. */
    public static final String UNOWNED = "unowned";
    /** Each data node has at least this much for shards without documents. */
    private static final long MIN_SHARD_BYTES = 256 << 20;

    /**
     * New fields may exceed that memory so many times. Otherwise documents would fail while a node is away. With more,
     * the mappings of all owners together could exceed the memory of the engines.
     */
    private static final int FIELD_HEADROOM = 2;

    /** One record has them all. */
    private static final int MAX_REPOSITORIES = 1000;

    private final Supplier<Map<String, String>> configured;
    private final long heapBytes;
    private final Map<String, Owned> byUuid = new HashMap<>();
    private final Map<String, StateSize> byOwner = new HashMap<>();
    private String countedCluster = "";
    private long countedVersion;

    private record Owned(String owner, StateSize size) {
        static final Owned NONE = new Owned(FairShare.NO_USER, StateSize.NONE);

        /** The target of a split inherits settings and aliases without a check, so its source pays for them before. */
        static Owned of(IndexMetadata index, Supplier<ClusterState> state) {
            StateSize size = StateSize.of(index);
            IndexMetadata target =
                    index.hasSplit() ? InPlaceSplit.target(state.get(), index).orElse(null) : null;
            if (target != null) {
                IndexMetadata next = index.toBuilder()
                        .clearUploads()
                        .setNumberOfShards(target.getNumberOfShards())
                        .build();
                size = size.plus(StateSize.of(next).above(StateSize.of(target)));
            }
            return new Owned(index.getOwner(), size);
        }

        static Owned of(StoredObject object) {
            return new Owned(object.owner(), StateSize.of(object));
        }

        void replace(Owned old, Map<String, StateSize> sums) {
            add(sums, owner, size);
            add(sums, old.owner, old.size.negated());
        }
    }

    private static void add(Map<String, StateSize> sums, String owner, StateSize size) {
        sums.merge(owner, size, StateSize::plus);
        sums.remove(owner, StateSize.NONE);
    }

    /** @param configured settings from the masters' configuration; settings in the cluster state override them */
    public StateLimits(Supplier<Map<String, String>> configured, long heapBytes) {
        this.configured = configured;
        this.heapBytes = heapBytes;
    }

    /**
     * Returns the decision if it stays within the limits, and passes {@link SettingChanges}.
     *
     * @param isOfUser whether a user has sent the command
     * @throws SearchException VALIDATION otherwise
     */
    public Decision check(ClusterState state, Decision decision, boolean isOfUser) {
        AllocationSettings settings = AllocationSettings.of(state, configured.get());
        SettingChanges.check(state, settings, decision);
        Map<String, StateSize> held = held(state);
        Map<String, StateSize> added = added(state, decision);
        if (isOfUser) {
            for (Map<String, StateSize> sums : List.of(held, added)) {
                add(sums, UNOWNED, Objects.requireNonNullElse(sums.remove(FairShare.NO_USER), StateSize.NONE));
            }
        }
        long dataNodes = state.nodesWith(NodeRole.DATA).size();
        long maxCopies = dataNodes * settings.get(ClusterSettings.MAX_SHARDS_PER_NODE);
        if (settings.get(ShardRuleSettings.MAX_SHARDS) >= 0) {
            maxCopies = Math.min(maxCopies, settings.get(ShardRuleSettings.MAX_SHARDS));
        }
        // As in OpenSearch, indices may be created before the first data node joins.
        if (dataNodes > 0 && !isExempt(decision, settings)) {
            require(Ledger.Item.SHARDS, maxCopies, held, added);
        }
        // Nodes of 1.0 do not tell their memory, and the setting needs a finished upgrade.
        if (dataNodes > 0 && state.featureLevel() >= FeatureLevels.VERSION_1_1) {
            HeapLimit ofNode = settings.get(ClusterSettings.MAX_SHARD_MEMORY);
            long memory = state.nodesWith(NodeRole.DATA).stream()
                    .mapToLong(node -> Math.max(MIN_SHARD_BYTES, ofNode.of(node.getNativeMemoryBytes())))
                    .sum();
            require(Ledger.Item.SHARD_BYTES, FIELD_HEADROOM * memory, held, added);
            if (added.values().stream().anyMatch(size -> size.openCopies() > 0)
                    || decision.records().stream().anyMatch(ClusterRecord::hasRoutingPut)) {
                // The new fields of one owner must not take the room of the others.
                StateSize most = new StateSize(0, 0, memory * 4 / 5, 0);
                Map<String, StateSize> counted = new HashMap<>(held);
                counted.replaceAll((owner, size) ->
                        added.containsKey(owner) || size.shardBytes() < most.shardBytes() ? size : most);
                require(Ledger.Item.SHARD_BYTES, memory, counted, added);
            }
        }
        require(Ledger.Item.CODE_BYTES, MAX_CODE_BYTES, held, added);
        require(
                Ledger.Item.STATE_BYTES,
                settings.get(ClusterSettings.MAX_STATE_SIZE).of(heapBytes),
                held,
                added);
        return decision;
    }

    /**
     * Whether the heap of the nodes has room for the new versions of definitions. The old versions count for their
     * owners as long as a node holds them. So there is some room beyond {@code cluster.max_state_size}.
     *
     * @param written the heap of the new versions, by owner
     * @param old the same of the old ones
     */
    public boolean hasRoom(ClusterState state, Map<String, Long> written, Map<String, Long> old) {
        Map<String, Long> current = Maps.transformValues(held(state), StateSize::bytes);
        long limit = Math.max(
                AllocationSettings.of(state, configured.get())
                        .get(ClusterSettings.MAX_STATE_SIZE)
                        .of(heapBytes),
                current.values().stream().mapToLong(Long::longValue).sum());
        FairShare share = new FairShare(() -> limit + spareBytes());
        List.of(current, old).forEach(sums -> sums.forEach((owner, bytes) -> share.add(holder(owner), bytes)));
        return written.entrySet().stream().allMatch(own -> share.tryAcquire(holder(own.getKey()), own.getValue()));
    }

    /** The heap for old versions, beyond {@code cluster.max_state_size}. */
    public long spareBytes() {
        return heapBytes / 12;
    }

    private static String holder(String owner) {
        return owner.isEmpty() ? UNOWNED : owner;
    }

    /** Returns a new map, by owner. */
    private Map<String, StateSize> held(ClusterState state) {
        count(state);
        Map<String, StateSize> held = StateSize.ofObjects(state);
        byOwner.forEach((owner, size) -> add(held, owner, size));
        return held;
    }

    private static void require(
            Ledger.Item item, long limit, Map<String, StateSize> held, Map<String, StateSize> added) {
        if (added.values().stream().mapToLong(size -> size.amount(item)).sum() <= 0) {
            return;
        }
        FairShare share = StateSize.enter(new Ledger(), item, limit, held);
        String used = "[" + share.used() + "]/[" + limit + "]";
        added.forEach((owner, size) -> share.add(owner, Math.min(0, size.amount(item))));
        added.forEach((owner, size) -> {
            long more = size.amount(item);
            if (more > 0 && !share.tryAcquire(owner, more)) {
                String adds = "this action would add [" + more + "] ";
                String rule = FairShare.describeShare(owner);
                throw switch (item) {
                    case SHARDS ->
                        exceeded(adds + "total shards, but this cluster currently has " + used + " maximum shards open"
                                + rule);
                    case SHARD_BYTES ->
                        exceeded(adds + "bytes of shards and their mappings, but the data nodes currently have " + used
                                + " bytes of [" + ClusterSettings.MAX_SHARD_MEMORY.name() + "], with closed indices"
                                + rule);
                    case CODE_BYTES ->
                        SearchException.invalid("pipelines, scripts and functions would have more than [" + limit
                                + "] bytes together" + rule);
                    default ->
                        exceeded(adds + "bytes to the cluster state, but it currently has " + used + " bytes of ["
                                + ClusterSettings.MAX_STATE_SIZE.name() + "]" + rule);
                };
            }
        });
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
                    Set<String> all = new HashSet<>(byUuid.keySet());
                    all.addAll(state.table().byUuid().keySet());
                    return all;
                });
        for (String uuid : changed) {
            Optional<Owned> index = state.indexByUuid(uuid).map(found -> Owned.of(found, () -> state));
            index.orElse(Owned.NONE).replace(Objects.requireNonNullElse(byUuid.remove(uuid), Owned.NONE), byOwner);
            index.ifPresent(owned -> byUuid.put(uuid, owned));
        }
        countedCluster = state.clusterUuid();
        countedVersion = state.version();
    }

    /** By owner. */
    private Map<String, StateSize> added(ClusterState state, Decision decision) {
        Supplier<ClusterState> next = Suppliers.memoize(() -> decision.applyTo(state));
        Map<String, Owned> after = new HashMap<>();
        Map<String, StateSize> added = new HashMap<>();
        for (ClusterRecord record : decision.records()) {
            switch (record.getKindCase()) {
                case INDEX_PUT -> after.put(record.getIndexPut().getUuid(), Owned.of(record.getIndexPut(), next));
                case INDEX_REMOVED -> after.put(record.getIndexRemoved(), Owned.NONE);

                case SNAPSHOTS_PUT -> {
                    if (record.getSnapshotsPut().getRepositoriesCount() > MAX_REPOSITORIES) {
                        throw exceeded("a cluster may have at most [" + MAX_REPOSITORIES + "] repositories");
                    }
                }
                default -> {
                    StoredObject object = StoredObject.changedBy(record);
                    if (object != null && !object.isRemovedBy(record)) {
                        Owned.of(object)
                                .replace(
                                        state.objects()
                                                .replacedBy(object)
                                                .map(Owned::of)
                                                .orElse(Owned.NONE),
                                        added);
                    }
                }
            }
        }
        after.forEach((uuid, index) -> index.replace(byUuid.getOrDefault(uuid, Owned.NONE), added));
        return added;
    }

    /** Ends a decision on many indices that would fill the heap before {@link #check} sees it. */
    static void requireRoomToDecide(long addedBytes) {
        if (addedBytes > Runtime.getRuntime().maxMemory() / 4) {
            throw exceeded("this action would add more than [" + addedBytes
                    + "] bytes to the cluster state; change fewer indices at a time");
        }
    }

    private static SearchException exceeded(String reason) {
        return SearchException.validation(ErrorCode.VALIDATION, List.of(reason));
    }
}
