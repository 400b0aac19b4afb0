package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.HashMap;
import java.util.Map;

/** A term has one primary. Terms only increase. */
final class OnePrimaryPerTerm implements Invariant {
    private record Term(String index, int shard, long term) {}

    private final Map<Term, String> primaries = new HashMap<>();

    @Override
    public void committed(ClusterState before, ClusterState after) {
        for (IndexMetadata index : after.allIndices()) {
            for (ShardRouting copy : after.shards(index.getUuid())) {
                if (copy.getPrimary() && !copy.getNodeId().isEmpty()) {
                    require(
                            new Term(index.getUuid(), copy.getShard(), index.getPrimaryTerms(copy.getShard())),
                            copy.getAllocationId());
                }
            }
            before.indexByUuid(index.getUuid()).ifPresent(known -> {
                for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
                    Invariant.require(
                            index.getPrimaryTerms(shard) >= known.getPrimaryTerms(shard), "term went back", shard);
                }
            });
        }
    }

    private void require(Term term, String allocationId) {
        String known = primaries.putIfAbsent(term, allocationId);
        Simulation.count("terms", known == null ? 1 : 0);
        Invariant.require(
                known == null || known.equals(allocationId), "two primaries in a term", term, known, allocationId);
    }
}
