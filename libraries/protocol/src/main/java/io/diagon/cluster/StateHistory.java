package io.diagon.cluster;

import io.diagon.protocol.cluster.StateChange;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The last changes that led to a cluster state. With them, nodes send and apply a change without looking at the whole
 * state. Thread-safe.
 */
public final class StateHistory {
    static final StateHistory NONE = new StateHistory(TreePMap.empty(), 0);

    private static final int MAX_CHANGES = 1_000;
    private static final long MAX_BYTES = 8 << 20;

    /** @param indices the uuids of the indices whose metadata or routing the change has touched */
    record Entry(StateChange change, Set<String> indices) {}

    private record Changes(TreePMap<Long, Entry> byVersion, long bytes) {}

    private final WeakReference<Changes> changes;
    private volatile @Nullable Changes kept;

    private StateHistory(TreePMap<Long, Entry> byVersion, long bytes) {
        Changes all = new Changes(byVersion, bytes);
        this.changes = new WeakReference<>(all);
        this.kept = all;
    }

    /** The state has a successor. A request that still holds it does not keep the changes on the heap. */
    void release() {
        kept = null;
    }

    private Changes changes() {
        Changes all = kept;
        return all != null ? all : Objects.requireNonNullElseGet(changes.get(), () -> new Changes(TreePMap.empty(), 0));
    }

    StateHistory with(Entry entry) {
        Changes before = changes();
        TreePMap<Long, Entry> next = before.byVersion.plus(entry.change.getVersion(), entry);
        long nextBytes = before.bytes + entry.change.getRecords().size();
        while (next.size() > MAX_CHANGES || (nextBytes > MAX_BYTES && next.size() > 1)) {
            nextBytes -= next.firstEntry().getValue().change.getRecords().size();
            next = next.minusFirstEntry();
        }
        return new StateHistory(next, nextBytes);
    }

    /** The entries after the version; empty if the next one is not here. */
    Optional<Collection<Entry>> since(long version) {
        TreePMap<Long, Entry> byVersion = changes().byVersion;
        return byVersion.containsKey(version + 1)
                ? Optional.of(byVersion.tailMap(version, false).values())
                : Optional.empty();
    }

    /** Whether this state was made from the very object of the older one, and not from an equal one. */
    @SuppressWarnings("ReferenceEquality")
    boolean continues(StateHistory older, long olderVersion) {
        Entry last = older.changes().byVersion.get(olderVersion);
        return last != null && last == changes().byVersion.get(olderVersion);
    }

    /** Two states with the same content are equal, however they were made. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateHistory;
    }

    @Override
    public int hashCode() {
        return 0;
    }
}
