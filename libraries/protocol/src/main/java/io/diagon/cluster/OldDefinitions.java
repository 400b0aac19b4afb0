package io.diagon.cluster;

import com.google.protobuf.Message;
import io.diagon.memory.FairShare;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the definitions that have left the cluster state, but not the heap of this node. Any request that waits may
 * hold an old state, so only the garbage collector knows them all. The master counts them for their owners, whose next
 * changes wait for room. Thread-safe.
 */
public final class OldDefinitions {
    /** The owner of the old versions of the repositories and their operations. */
    public static final String SNAPSHOTS = "snapshots";

    /** A collection is followed by a pause of so many times its duration. */
    private static final int PAUSE_FACTOR = 20;

    private static final Cleaner CLEANER = Cleaner.create();

    private static final class Old extends WeakReference<Message> {
        private final String owner;
        private final long bytes;

        Old(Message definition, String owner) {
            super(definition);
            this.owner = owner;
            this.bytes = StateSize.heapOf(definition);
        }
    }

    private final long ignoredBytes;
    private final Set<Old> definitions = ConcurrentHashMap.newKeySet();
    private ClusterState last = ClusterState.UNKNOWN;
    private volatile long nextCollection = System.nanoTime();

    public OldDefinitions() {
        this(Runtime.getRuntime().maxMemory() / 16);
    }

    /** @param ignoredBytes so many need no collection and no report */
    OldDefinitions(long ignoredBytes) {
        this.ignoredBytes = ignoredBytes;
    }

    /** Gets each state that becomes the current one of the node. */
    @SuppressWarnings("ReferenceEquality") // an equal copy takes its own heap
    public synchronized void follow(ClusterState next) {
        for (String uuid : next.indicesChangedSince(last)
                .filter(_ -> next.history().continues(last.history(), last.version()))
                .orElse(last.table().byUuid().keySet())) {
            String owner = last.indexByUuid(uuid).map(IndexMetadata::getOwner).orElse(FairShare.NO_USER);
            add(owner, partsOf(last, uuid), partsOf(next, uuid));
        }
        if (next.objects() != last.objects()) {
            last.objects()
                    .all()
                    .forEach(object -> add(
                            object.owner(),
                            List.of(object.value()),
                            next.objects().replacedBy(object).map(StoredObject::value).stream()
                                    .toList()));
        }
        add(SNAPSHOTS, List.of(last.snapshots()), List.of(next.snapshots()));
        if (next.history() != last.history()) {
            last.history().release();
        }
        last = next;
    }

    private static List<Message> partsOf(ClusterState state, String uuid) {
        IndexRouting routing = state.table().routing().get(uuid);
        return Stream.concat(
                        state.indexByUuid(uuid).stream().flatMap(index -> StateSize.partsOf(index).stream()),
                        Stream.ofNullable(routing))
                .toList();
    }

    @SuppressWarnings("ReferenceEquality")
    private void add(String owner, List<Message> before, List<Message> after) {
        for (Message part : before) {
            if (part != part.getDefaultInstanceForType() && after.stream().noneMatch(kept -> kept == part)) {
                Old old = new Old(part, owner);
                Set<Old> all = definitions; // the cleaner must not hold the last state
                all.add(old);
                CLEANER.register(part, () -> all.remove(old));
            }
        }
    }

    /**
     * The heap by owner; empty while it is small. Otherwise this collects the garbage, which an idle node would keep
     * forever. That takes at most a twentieth of the time, so the result may still include some.
     */
    public Map<String, Long> held() {
        long start = System.nanoTime();
        if (start - nextCollection >= 0 && !uncollected().isEmpty()) {
            System.gc();
            nextCollection = start + (System.nanoTime() - start) * PAUSE_FACTOR;
        }
        return uncollected();
    }

    private synchronized Map<String, Long> uncollected() {
        definitions.removeIf(old -> old.refersTo(null));
        Map<String, Long> byOwner = new HashMap<>();
        definitions.forEach(old -> byOwner.merge(old.owner, old.bytes, Long::sum));
        return byOwner.values().stream().mapToLong(Long::longValue).sum() > ignoredBytes ? byOwner : Map.of();
    }
}
