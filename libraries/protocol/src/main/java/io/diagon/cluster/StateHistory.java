package io.diagon.cluster;

import io.diagon.protocol.cluster.StateChange;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The last changes that led to a cluster state. With them, nodes send and apply a change without looking at the whole
 * state. Immutable.
 */
public final class StateHistory {
    static final StateHistory NONE = new StateHistory(TreePMap.empty(), 0);

    private static final int MAX_CHANGES = 1_000;
    private static final long MAX_BYTES = 8 << 20;

    /** @param indices the uuids of the indices whose metadata or routing the change has touched */
    record Entry(StateChange change, Set<String> indices) {}

    private final TreePMap<Long, Entry> byVersion;
    private final long bytes;

    private StateHistory(TreePMap<Long, Entry> byVersion, long bytes) {
        this.byVersion = byVersion;
        this.bytes = bytes;
    }

    StateHistory with(Entry entry) {
        TreePMap<Long, Entry> next = byVersion.plus(entry.change.getVersion(), entry);
        long nextBytes = bytes + entry.change.getRecords().size();
        while (next.size() > MAX_CHANGES || nextBytes > MAX_BYTES) {
            nextBytes -= next.firstEntry().getValue().change.getRecords().size();
            next = next.minusFirstEntry();
        }
        return new StateHistory(next, nextBytes);
    }

    /** The entries after the version; empty if the next one is not here. */
    Optional<Collection<Entry>> since(long version) {
        return byVersion.containsKey(version + 1)
                ? Optional.of(byVersion.tailMap(version, false).values())
                : Optional.empty();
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
