package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.master.allocation.RoutingChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives each shard as many replicas and search replicas as its settings and its idle mark ask for. */
final class ReplicaCounts {
    private ReplicaCounts() {}

    /** Returns the records for the routing and, last, for the changed index. */
    static List<ClusterRecord> apply(ClusterState state, IndexMetadata index, long nowMillis) {
        List<ShardRouting> before = state.shards(index.getUuid());
        List<ShardRouting> after = new ArrayList<>();
        IndexMetadata.Builder changed = index.toBuilder();
        before.stream()
                .collect(Collectors.groupingBy(ShardRouting::getShard, TreeMap::new, Collectors.toList()))
                .forEach((shard, copies) -> {
                    List<ShardRouting> kept = adjust(index, copies, "REPLICA_ADDED", nowMillis);
                    after.addAll(kept);
                    if (copies.stream().noneMatch(copy -> copy.getPrimary() && ShardCopies.isActive(copy))) {
                        return; // a removed replica may be the last copy, and can still become the primary
                    }
                    // Removed copies get no further writes, so they leave the in-sync set.
                    boolean hasBecomeIdle = Uploads.isIdle(index, shard)
                            && !Uploads.isIdle(IndexChanges.find(state, index.getUuid()), shard);
                    for (String id : ShardCopies.inSyncIds(index, shard)) {
                        if (!has(kept, id) && (hasBecomeIdle || has(copies, id))) {
                            changed.setInSync(shard, RoutingChanges.removeInSync(changed.getInSync(shard), id));
                        }
                    }
                });
        return after.size() == before.size() && Set.copyOf(after).equals(Set.copyOf(before))
                ? List.of(Decision.put(changed.build()))
                : List.of(Decision.put(RoutingChanges.routing(index, after)), Decision.put(changed.build()));
    }

    private static boolean has(List<ShardRouting> copies, String allocationId) {
        return copies.stream().anyMatch(copy -> copy.getAllocationId().equals(allocationId));
    }

    /** @param copies of one shard, with its primary */
    static List<ShardRouting> adjust(IndexMetadata index, List<ShardRouting> copies, String reason, long nowMillis) {
        int shard = copies.getFirst().getShard();
        ShardRouting replica = IndexCreation.unassigned(shard, false, reason, nowMillis);
        return Stream.of(
                        copies.stream().filter(ShardRouting::getPrimary),
                        replicas(copies, replica, Uploads.replicas(index, shard)),
                        replicas(
                                copies,
                                replica.toBuilder().setSearchOnly(true).build(),
                                IndexSettings.SEARCH_REPLICAS.in(index.getSettingsMap())))
                .flatMap(Function.identity())
                .flatMap(copy -> Stream.concat(Stream.of(copy), ShardCopies.relocationPartner(copies, copy).stream()))
                .toList();
    }

    /** Keeps the replicas of the kind of {@code added} that have come furthest. */
    private static Stream<ShardRouting> replicas(List<ShardRouting> copies, ShardRouting added, int count) {
        return Stream.concat(
                        copies.stream()
                                .filter(copy -> !copy.getPrimary()
                                        && copy.getSearchOnly() == added.getSearchOnly()
                                        && !ShardCopies.isRelocationTarget(copy))
                                .sorted(Comparator.comparing(ShardRouting::getState, Comparator.reverseOrder())),
                        Collections.nCopies(count, added).stream())
                .limit(count);
    }
}
