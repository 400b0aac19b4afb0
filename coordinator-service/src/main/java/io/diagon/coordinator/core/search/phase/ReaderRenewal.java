package io.diagon.coordinator.core.search.phase;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeFetchRequest.ShardFetch;
import io.diagon.protocol.node.NodeResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Keeps the readers of running requests open on their data nodes. Otherwise the hits of a fast shard, or a scroll,
 * would expire while a slow shard is searched. If the coordinator dies, they expire as usual. Thread-safe.
 */
public final class ReaderRenewal {
    /** @param generation counts only if the shard has no reader id */
    private record Reader(String nodeId, PlannedShard shard, long generation) {
        ShardFetch withoutDocuments() {
            return ShardFetch.newBuilder()
                    .setTarget(shard.target())
                    .setReaderGeneration(generation)
                    .build();
        }
    }

    private final NodeClient client;
    private final Set<HeldReaders> requests = ConcurrentHashMap.newKeySet();

    ReaderRenewal(NodeClient client) {
        this.client = client;
    }

    /** The readers of one request. They are renewed until it is closed. */
    public final class HeldReaders implements AutoCloseable {
        private final Queue<Reader> readers = new ConcurrentLinkedQueue<>();

        private HeldReaders() {}

        /** Adds the reader of a scroll or point in time, if the shard has one. */
        public void add(PlannedShard shard) {
            if (!shard.readerId().isEmpty()) {
                shard.copies().forEach(node -> readers.add(new Reader(node.getId(), shard, 0)));
            }
        }

        /** Adds the other readers that have answered a query. The results have the order of the shards. */
        void add(NodeGroup group, NodeResponse response) {
            for (int i = 0; i < response.getResultsCount(); i++) {
                PlannedShard shard = group.shards().get(i);
                long generation = response.getResults(i).getReaderGeneration();
                if (generation != 0 && shard.readerId().isEmpty()) {
                    readers.add(new Reader(group.node().getId(), shard, generation));
                }
            }
        }

        @Override
        public void close() {
            requests.remove(this);
        }
    }

    /** Returns an empty set of readers, which the caller closes. */
    public HeldReaders hold() {
        HeldReaders held = new HeldReaders();
        requests.add(held);
        return held;
    }

    /** Sends one call to each node with such readers, and does not wait. Must be called every second. */
    public void renew(ClusterState state) {
        Map<String, Set<ShardFetch>> byNode = new HashMap<>();
        for (HeldReaders held : requests) {
            for (Reader reader : held.readers) {
                byNode.computeIfAbsent(reader.nodeId, _ -> new HashSet<>()).add(reader.withoutDocuments());
            }
        }
        byNode.forEach((id, readers) -> {
            Node node = state.node(id);
            if (node != null) {
                client.renewReaders(
                        node,
                        NodeFetchRequest.newBuilder().addAllShards(readers).build());
            }
        });
    }
}
