package io.diagon.cluster;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.Message;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.shard.WorkloadUsage;
import io.diagon.settings.IndexSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The room that indices and stored objects take in the cluster state.
 *
 * @param bytes an estimate of the heap
 * @param codeBytes of pipelines, scripts and functions
 */
public record StateSize(long bytes, long openCopies, long codeBytes) {
    public static final StateSize NONE = new StateSize(0, 0, 0);
    /** The items of the {@link Ledger} that the cluster state has. */
    public static final List<Ledger.Item> ITEMS =
            List.of(Ledger.Item.SHARDS, Ledger.Item.STATE_BYTES, Ledger.Item.CODE_BYTES);

    /** The heap of a shard copy. */
    private static final int COPY_BYTES = 300;

    /** By identity. Most indices and objects stay the same from one state to the next. */
    private static final LoadingCache<Message, Long> HEAP =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(message -> MessageHeap.of(message)));

    /** An idle shard counts without its replicas. */
    public static StateSize of(IndexMetadata index) {
        long copies = index.getNumberOfShards()
                        * (index.getNumberOfReplicas() + IndexSettings.SEARCH_REPLICAS.in(index.getSettingsMap()) + 1L)
                - index.getNumberOfReplicas()
                        * index.getUploadsMap().values().stream()
                                .filter(upload -> upload.getMark().getIdle())
                                .count();
        return new StateSize(
                HEAP.getUnchecked(index) + copies * COPY_BYTES + definitionOfShards(index),
                index.getState() == IndexMetadata.State.OPEN ? copies : 0,
                0);
    }

    /** An object has no shards. */
    public static StateSize of(StoredObject object) {

        return new StateSize(
                HEAP.getUnchecked(object.value()),
                0,
                object.value() instanceof StoredCode code ? code.getSerializedSize() : 0);
    }

    /** The entries of all owners. Reads every index. */
    public static List<WorkloadUsage> usage(ClusterState state) {
        Map<String, StateSize> byOwner = ofObjects(state);
        state.table().byUuid().values().forEach(index -> byOwner.merge(index.getOwner(), of(index), StateSize::plus));
        Ledger ledger = new Ledger();
        ITEMS.forEach(item -> enter(ledger, item, Long.MAX_VALUE, byOwner));
        return ledger.usage();
    }

    /** Returns a new map, by owner. */
    public static Map<String, StateSize> ofObjects(ClusterState state) {
        return state.objects()
                .all()
                .collect(Collectors.toMap(StoredObject::owner, StateSize::of, StateSize::plus, HashMap::new));
    }

    /** Adds one of the {@link #ITEMS} to a ledger, with the amounts of its owners. */
    public static FairShare enter(Ledger ledger, Ledger.Item item, long limit, Map<String, StateSize> byOwner) {
        FairShare share = ledger.share(item, () -> limit);
        byOwner.forEach((owner, size) -> share.add(owner, size.amount(item)));
        return share;
    }

    /** Is 0 for all but the {@link #ITEMS}. */
    public long amount(Ledger.Item item) {
        return switch (item) {
            case SHARDS -> openCopies;
            case STATE_BYTES -> bytes;
            case CODE_BYTES -> codeBytes;
            default -> 0;
        };
    }

    /** The sum of each item. */
    public StateSize plus(StateSize other) {
        return new StateSize(bytes + other.bytes, openCopies + other.openCopies, codeBytes + other.codeBytes);
    }

    /** The change that a removal makes. */
    public StateSize negated() {
        return new StateSize(-bytes, -openCopies, -codeBytes);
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
}
