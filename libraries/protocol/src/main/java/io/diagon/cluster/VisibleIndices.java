package io.diagon.cluster;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The indices that one user sees. Each waiting request may hold its own, so it takes only two references for an index,
 * and filters the rest when it is read.
 *
 * @param byName some of the listed indices of {@code all}, possibly with other mappings
 */
record VisibleIndices(Indices all, ImmutableSortedMap<String, IndexMetadata> byName) implements Indices {
    private boolean isVisible(String uuid) {
        IndexMetadata index = all.byUuid().get(uuid);
        IndexMetadata named = index == null ? null : byName.get(index.getName());
        return named != null && named.getUuid().equals(uuid);
    }

    @Override
    public Map<String, IndexMetadata> unlisted() {
        return Map.of();
    }

    @Override
    public Map<String, IndexMetadata> byUuid() {
        return Maps.transformValues(
                Maps.filterKeys(all.byUuid(), this::isVisible),
                index -> Objects.requireNonNull(byName.get(index.getName())));
    }

    @Override
    public Map<String, IndexRouting> routing() {
        return Maps.filterKeys(all.routing(), this::isVisible);
    }

    @Override
    public Map<String, Set<String>> members() {
        Map<String, Set<String>> visible = Maps.transformValues(all.members(), names -> {
            RequestScope.current().read(names.size()); // also the hidden ones
            return Sets.filter(names, byName::containsKey);
        });
        return Maps.filterValues(visible, names -> !names.isEmpty());
    }

    @Override
    public Map<String, Integer> copiesByNode() {
        return IndexTable.of(List.of(), routing().values()).copiesByNode();
    }

    @Override
    public Set<String> recovering() {
        return Sets.filter(all.recovering(), this::isVisible);
    }

    @Override
    public Set<String> lackingReplicas() {
        return Sets.filter(all.lackingReplicas(), this::isVisible);
    }
}
