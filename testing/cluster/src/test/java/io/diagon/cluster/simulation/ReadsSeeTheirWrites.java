package io.diagon.cluster.simulation;

import io.diagon.cluster.ShardCopies;
import io.diagon.datanode.shard.ShardState;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.Map;
import java.util.TreeMap;

/** On every started copy, a search finds the writes with {@code refresh=true}, and a realtime get finds all acknowledged writes. */
final class ReadsSeeTheirWrites implements Invariant {
    /** The highest sequence number, by shard. */
    private final Map<Integer, Long> acknowledged = new TreeMap<>();

    private final Map<Integer, Long> refreshed = new TreeMap<>();

    @Override
    public void acknowledged(Acknowledged.Write write) {
        acknowledged.merge(write.shard(), write.seqNo(), Math::max);
    }

    @Override
    public void refreshed(Acknowledged.Write write) {
        refreshed.merge(write.shard(), write.seqNo(), Math::max);
    }

    @Override
    public void changed(SimulatedCluster cluster) {
        for (ShardRouting routing : cluster.masters.state().shards(SimulatedCluster.INDEX)) {
            SimulatedProcess process = cluster.process(routing.getNodeId());
            if (process != null && ShardCopies.isActive(routing)) {
                for (SimulatedCopy copy : process.copies()) {
                    if (copy.state == ShardState.STARTED
                            && copy.assignment.allocationId().equals(routing.getAllocationId())) {
                        check(copy, routing.getShard());
                    }
                }
            }
        }
    }

    private void check(SimulatedCopy copy, int shard) {
        Invariant.require(
                copy.view.checkpoint() >= refreshed.getOrDefault(shard, -1L),
                "a search misses a refreshed write",
                copy.process.id(),
                shard);
        Invariant.require(
                !copy.answersRealtimeGets() || copy.indexed.size() > acknowledged.getOrDefault(shard, -1L),
                "a get misses an acknowledged write",
                copy.process.id(),
                shard);
    }
}
