package io.diagon.cluster;

import com.google.common.base.Splitter;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.WorkloadUsage;
import io.diagon.settings.IndexSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The room that indices and stored objects take in the cluster state.
 *
 * @param bytes an estimate of the heap
 * @param shardBytes an estimate of the memory that the copies take on data nodes without any document. Those of a
 *     closed index stay open there
 * @param codeBytes of pipelines, scripts and functions
 */
public record StateSize(long bytes, long openCopies, long shardBytes, long codeBytes) {
    public static final StateSize NONE = new StateSize(0, 0, 0, 0);
    /** The items of the {@link Ledger} that the cluster state has. */
    public static final List<Ledger.Item> ITEMS =
            List.of(Ledger.Item.SHARDS, Ledger.Item.SHARD_BYTES, Ledger.Item.STATE_BYTES, Ledger.Item.CODE_BYTES);

    /** The heap of a shard copy in the routing. */
    private static final int COPY_BYTES = 300;
    /** The heap of an alias in the {@link IndexTable}. */
    private static final int ALIAS_BYTES = 150;
    /** The memory of a copy without fields. Open indices have a limit on the number of their copies instead. */
    private static final int CLOSED_COPY_BYTES = 128 << 10;
    /** Each engine compiles the definition of its index, into so many times its heap. */
    private static final int COMPILED_FACTOR = 4;
    /** So many replicas of an idle shard do not count. They return without a check, so further ones do. */
    private static final int FREE_IDLE_REPLICAS = 2;

    /** By identity. Most indices and objects stay the same from one state to the next. */
    private static final LoadingCache<Message, Long> HEAP =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(StateSize::estimate));

    /** The parts that the versions of an index share while they are equal. The first stands for all the rest. */
    public static List<Message> partsOf(IndexMetadata index) {
        return List.of(index, index.getMapping(), index.getAnalysis());
    }

    /** The heap of a message of the state. That of an index leaves out its other {@linkplain #partsOf parts}. */
    public static long heapOf(Message part) {
        return part instanceof IndexRouting routing
                ? (long) routing.getShardsCount() * COPY_BYTES
                : HEAP.getUnchecked(part);
    }

    /** The UTF-8 bytes of the full names of fields and relations. Catalogs, statistics and engines build them. */
    private static long fullNames(List<FieldMapping> siblings, long prefix) {
        long bytes = 0;
        for (FieldMapping field : siblings) {
            long length = prefix + CodedOutputStream.computeStringSizeNoTag(field.getName());
            bytes += length * (1 + field.getRelationsCount())
                    + fullNames(field.getPropertiesList(), length)
                    + fullNames(field.getFieldsList(), length);
        }
        return bytes;
    }

    private static long estimate(Message part) {
        if (part instanceof IndexMapping mapping) {
            return Math.max(MessageHeap.of(part), Character.BYTES * fullNames(mapping.getPropertiesList(), 0));
        }
        return part instanceof IndexMetadata index
                ? MessageHeap.of(
                                index.toBuilder().clearMapping().clearAnalysis().build())
                        + (long) index.getAliasesCount() * ALIAS_BYTES
                : MessageHeap.of(part);
    }

    /**
     * The lower bounds of an automatic expansion count at once, because the master adds
     * those replicas without a check.
     */
    public static StateSize of(IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        long replicas = Math.max(
                index.getNumberOfReplicas(),
                IndexSettings.AUTO_EXPAND_REPLICAS.in(settings).min());
        long searchReplicas = Math.max(
                IndexSettings.SEARCH_REPLICAS.in(settings),
                IndexSettings.AUTO_EXPAND_SEARCH_REPLICAS.in(settings).min());
        long copies = index.getNumberOfShards() * (replicas + searchReplicas + 1)
                - Math.min(replicas, FREE_IDLE_REPLICAS)
                        * index.getUploadsMap().values().stream()
                                .filter(upload -> upload.getMark().getIdle())
                                .count();
        boolean isOpen = index.getState() == IndexMetadata.State.OPEN;
        return new StateSize(
                partsOf(index).stream().mapToLong(StateSize::heapOf).sum() + copies * COPY_BYTES,
                isOpen ? copies : 0,
                copies * ((isOpen ? 0 : CLOSED_COPY_BYTES) + COMPILED_FACTOR * definitionOfEngine(index)),
                0);
    }

    /** An object has no shards. */
    public static StateSize of(StoredObject object) {
        return new StateSize(
                heapOf(object.value()), 0, 0, object.value() instanceof StoredCode code ? code.getSerializedSize() : 0);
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
            case SHARD_BYTES -> shardBytes;
            case STATE_BYTES -> bytes;
            case CODE_BYTES -> codeBytes;
            default -> 0;
        };
    }

    /** The sum of each item. */
    public StateSize plus(StateSize other) {
        return new StateSize(
                bytes + other.bytes,
                openCopies + other.openCopies,
                shardBytes + other.shardBytes,
                codeBytes + other.codeBytes);
    }

    /** The part of each item that exceeds the other size. */
    public StateSize above(StateSize other) {
        return new StateSize(
                Math.max(0, bytes - other.bytes),
                Math.max(0, openCopies - other.openCopies),
                Math.max(0, shardBytes - other.shardBytes),
                Math.max(0, codeBytes - other.codeBytes));
    }

    /** The change that a removal makes. */
    public StateSize negated() {
        return new StateSize(-bytes, -openCopies, -shardBytes, -codeBytes);
    }

    /** An engine also gets the names of the aliases, and settings as lists. Each upload has the whole aliases. */
    private static long definitionOfEngine(IndexMetadata index) {
        return heapOf(index.getMapping())
                + heapOf(index.getAnalysis())
                + (Uploads.isEnabled(index)
                        ? index.getAliasesMap().values().stream()
                                .mapToLong(Message::getSerializedSize)
                                .sum()
                        : 0)
                + Stream.concat(
                                index.getAliasesMap().keySet().stream(),
                                index.getSettingsMap().values().stream().flatMap(Splitter.on(',')::splitToStream))
                        .mapToLong(name -> MessageHeap.OBJECT_BYTES + name.length())
                        .sum();
    }
}
