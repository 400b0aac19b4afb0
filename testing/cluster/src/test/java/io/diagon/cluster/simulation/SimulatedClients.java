package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.Optional;

/** Clients that write to the primary in some known cluster state, and do not wait for answers. */
final class SimulatedClients {
    private static final SimulatedNetwork.End END = new SimulatedNetwork.End("clients", VirtualTime.OUTSIDE);
    private static final int DOCUMENTS = 3;
    private static final int COMPARE_AND_SET_IN_THOUSAND = 300;
    private static final long ANSWER = 10_000;

    private final SimulatedCluster cluster;
    private int values;
    private boolean stopped;

    SimulatedClients(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        if (!stopped) {
            boolean pauses = cluster.hasBucket && cluster.time.chance(50); // so that shards become idle
            cluster.time.after(50 + cluster.time.draw(pauses ? 8000 : 200), VirtualTime.OUTSIDE, this::start);
            write(cluster.someState(), cluster.time.draw(cluster.index().getNumberOfShards()));
        }
    }

    void stop() {
        stopped = true;
    }

    /** @param known a cluster state, which may be old */
    void write(ClusterState known, int shard) {
        Optional<ShardRouting> primary = known.primary(SimulatedCluster.INDEX, shard);
        SimulatedProcess process =
                primary.isEmpty() ? null : cluster.process(primary.get().getNodeId());
        if (process == null) {
            return;
        }
        int value = values++;
        int key = cluster.time.draw(DOCUMENTS);
        boolean compares = cluster.time.chance(COMPARE_AND_SET_IN_THOUSAND);
        cluster.network.<Boolean>call(
                END,
                process.end(),
                ANSWER,
                () -> {
                    take(process, shard, value, key, compares);
                    return null;
                },
                answer -> {});
    }

    private void take(SimulatedProcess process, int shard, int value, int key, boolean compares) {
        try {
            SimulatedCopy copy = process.copy(ShardKey.of(cluster.shard(shard)));
            SimulatedPrimary primary = copy.asPrimary;
            if (primary == null) {
                return;
            }
            if (copy.locked || (!primary.stopped() && !primary.uploader.wake())) {
                cluster.time.after(copy.locked ? 50 : 500, process, () -> take(process, shard, value, key, compares));
                return;
            }
            long expected = compares ? primary.latest(key) : -1;
            long term = expected < 0 ? 0 : copy.disk.log.get((int) expected).term();
            primary.write(value, key, expected, term);
        } catch (SearchException refused) {
            // The client is told, and nothing was written.
        }
    }
}
