package io.diagon.cluster;

import com.google.common.collect.Sets;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Split;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The indices of a cluster state with their routing. Immutable. A changed table shares its memory with the old one, so
 * a change takes logarithmic time.
 */
public record IndexTable(
        TreePMap<String, IndexMetadata> byName,
        TreePMap<String, IndexMetadata> unlisted,
        PMap<String, IndexMetadata> byUuid,
        PMap<String, IndexRouting> routing,
        TreePMap<String, TreePSet<String>> members,
        PMap<String, Integer> copiesByNode,
        TreePSet<String> recovering,
        TreePSet<String> lackingReplicas)
        implements Indices {
    static final IndexTable EMPTY = new IndexTable(
            TreePMap.empty(),
            TreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            TreePMap.empty(),
            HashTreePMap.empty(),
            TreePSet.empty(),
            TreePSet.empty());

    static IndexTable of(Iterable<IndexMetadata> indices, Iterable<IndexRouting> routing) {
        return EMPTY.replacedBy(indices, routing);
    }

    /** A table with only these indices. It shares the unchanged definitions and aliases with this one. */
    IndexTable replacedBy(Iterable<IndexMetadata> indices, Iterable<IndexRouting> shards) {
        IndexTable table = new IndexTable(
                byName,
                EMPTY.unlisted,
                EMPTY.byUuid,
                EMPTY.routing,
                members,
                EMPTY.copiesByNode,
                EMPTY.recovering,
                EMPTY.lackingReplicas);
        for (IndexMetadata index : indices) {
            table = table.with(sharing(index));
        }
        for (IndexMetadata named : table.byName.values()) {
            IndexMetadata current = table.byUuid.get(named.getUuid());
            if (current == null
                    || table.unlisted.containsKey(named.getUuid())
                    || !current.getName().equals(named.getName())) {
                table = table.withName(named.getName(), null);
            }
        }
        for (IndexRouting one : shards) {
            table = table.with(one);
        }
        return table;
    }

    /** An equal index with the unchanged parts of its version in this table. So old states cost little. */
    IndexMetadata sharing(IndexMetadata index) {
        IndexMetadata known = byUuid.get(index.getUuid());
        if (known == null || known.equals(index)) {
            return Objects.requireNonNullElse(known, index);
        }
        IndexMetadata.Builder shared = index.toBuilder();
        if (index.hasMapping() && index.getMapping().equals(known.getMapping())) {
            shared.setMapping(known.getMapping());
        }
        if (index.hasAnalysis() && index.getAnalysis().equals(known.getAnalysis())) {
            shared.setAnalysis(known.getAnalysis());
        }
        // Each shard compares the versions of its index, and identical parts take no time.
        known.getAliasesMap().forEach((name, alias) -> {
            if (alias.getSerializedSize() > 0
                    && alias.equals(index.getAliasesMap().get(name))) {
                shared.putAliases(name, alias);
            }
        });
        ManagedIndex managed = index.getManaged();
        if (managed.hasPolicy() && managed.getPolicy().equals(known.getManaged().getPolicy())) {
            shared.getManagedBuilder().setPolicy(known.getManaged().getPolicy());
        }
        return shared.build();
    }

    IndexTable with(IndexMetadata index) {
        String uuid = index.getUuid();
        Split.Phase phase = index.getSplit().getPhase();
        if (phase == Split.Phase.TARGET || phase == Split.Phase.RETIRED) {
            return withoutNameOf(uuid).withMetadata(unlisted.plus(uuid, index), byUuid.plus(uuid, index));
        }
        return withName(index.getName(), index).withMetadata(unlisted.minus(uuid), byUuid.plus(uuid, index));
    }

    IndexTable with(IndexRouting shards) {
        return withRouting(shards.getIndexUuid(), shards.getShardsList(), routing.plus(shards.getIndexUuid(), shards));
    }

    IndexTable without(String uuid) {
        return withoutNameOf(uuid)
                .withMetadata(unlisted.minus(uuid), byUuid.minus(uuid))
                .withRouting(uuid, List.of(), routing.minus(uuid));
    }

    private IndexTable withMetadata(
            TreePMap<String, IndexMetadata> nextUnlisted, PMap<String, IndexMetadata> nextByUuid) {
        return new IndexTable(
                byName, nextUnlisted, nextByUuid, routing, members, copiesByNode, recovering, lackingReplicas);
    }

    private IndexTable withoutNameOf(String uuid) {
        IndexMetadata known = byUuid.get(uuid);
        IndexMetadata named = known == null ? null : byName.get(known.getName());
        return named != null && named.getUuid().equals(uuid) ? withName(named.getName(), null) : this;
    }

    /** @param index null: the name is free */
    private IndexTable withName(String name, @Nullable IndexMetadata index) {
        TreePMap<String, TreePSet<String>> next = members;
        Set<String> before = groups(byName.get(name));
        Set<String> after = groups(index);
        for (String group : Sets.difference(before, after)) {
            TreePSet<String> others = next.getOrDefault(group, TreePSet.empty()).minus(name);
            next = others.isEmpty() ? next.minus(group) : next.plus(group, others);
        }
        for (String group : Sets.difference(after, before)) {
            next = next.plus(group, next.getOrDefault(group, TreePSet.empty()).plus(name));
        }
        return new IndexTable(
                index == null ? byName.minus(name) : byName.plus(name, index),
                unlisted,
                byUuid,
                routing,
                next,
                copiesByNode,
                recovering,
                lackingReplicas);
    }

    private static Set<String> groups(@Nullable IndexMetadata index) {
        if (index == null) {
            return Set.of();
        }
        Set<String> aliases = index.getAliasesMap().keySet();
        return index.hasBacking()
                ? Sets.union(aliases, Set.of(index.getBacking().getDataStream()))
                : aliases;
    }

    private IndexTable withRouting(String uuid, List<ShardRouting> copies, PMap<String, IndexRouting> next) {
        List<ShardRouting> before =
                routing.getOrDefault(uuid, IndexRouting.getDefaultInstance()).getShardsList();
        boolean recovers = false;
        boolean lacksReplicas = false;
        for (ShardRouting copy : copies) {
            boolean isUnassigned = copy.getState() == ShardRouting.State.UNASSIGNED;
            recovers |= copy.getState() == ShardRouting.State.INITIALIZING || (isUnassigned && copy.getPrimary());
            lacksReplicas |= isUnassigned && !copy.getPrimary();
        }
        return new IndexTable(
                byName,
                unlisted,
                byUuid,
                next,
                members,
                counted(counted(copiesByNode, before, -1), copies, 1),
                recovers ? recovering.plus(uuid) : recovering.minus(uuid),
                lacksReplicas ? lackingReplicas.plus(uuid) : lackingReplicas.minus(uuid));
    }

    private static PMap<String, Integer> counted(PMap<String, Integer> counts, List<ShardRouting> copies, int by) {
        PMap<String, Integer> next = counts;
        for (ShardRouting copy : copies) {
            if (!copy.getNodeId().isEmpty() && copy.getState() != ShardRouting.State.RELOCATING) {
                int count = next.getOrDefault(copy.getNodeId(), 0) + by;
                next = count == 0 ? next.minus(copy.getNodeId()) : next.plus(copy.getNodeId(), count);
            }
        }
        return next;
    }
}
