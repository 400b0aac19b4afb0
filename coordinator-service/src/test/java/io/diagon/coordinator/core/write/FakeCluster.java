package io.diagon.coordinator.core.write;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.coordinator.core.cluster.ReplicaSelector;
import io.diagon.coordinator.core.cluster.TestClient;
import io.diagon.coordinator.core.embedding.EmbeddingSettings;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.processors.ProcessorFiles;
import io.diagon.membership.MasterAddresses;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.script.Scripts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A cluster with one index with a replica, and the nodes that can have its copies. */
public final class FakeCluster implements AutoCloseable, ClusterStateWatcher.Source {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Map<String, FakeWriteNode> nodes = new TreeMap<>();
    private final NodeConnections connections =
            new NodeConnections(node -> node(node.getId()).channel());
    private final NodeLoad load = new NodeLoad();
    private final NodeClient client = TestClient.of(connections, load);
    public final ClusterStateWatcher watcher = new ClusterStateWatcher(this, Duration.ofSeconds(30), false);
    private final CrashingRequests crashes = new CrashingRequests();
    private volatile ClusterState newest = ClusterState.UNKNOWN;
    private volatile Map<String, String> settings = Map.of();
    /** Settings of the index in the next cluster state. */
    volatile int shards = 1;

    public FakeCluster() {
        watcher.onChange(connections::retain);
    }

    FakeWriteNode node(String id) {
        return nodes.computeIfAbsent(id, FakeWriteNode::new);
    }

    FakeCluster with(String setting, String value) {
        settings = Map.of(setting, value);
        return this;
    }

    /**
     * Changes the masters' cluster state. The first node has the primary. The coordinator gets the state when it
     * refreshes.
     */
    FakeCluster started(String... ids) {
        ClusterStateMessage.Builder message = ClusterStateMessage.newBuilder()
                .setClusterUuid("cluster")
                .setVersion(newest.version() + 1)
                .addIndices(IndexMetadata.newBuilder()
                        .setName("books")
                        .setUuid("uuid")
                        .setNumberOfShards(shards)
                        .setNumberOfReplicas(1)
                        .putAllSettings(settings));
        IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid("uuid");
        for (String id : ids) {
            message.addNodes(node(id).node);
            for (int shard = 0; shard < shards; shard++) {
                routing.addShards(ShardRouting.newBuilder()
                        .setShard(shard)
                        .setPrimary(id.equals(ids[0]))
                        .setNodeId(id)
                        .setState(ShardRouting.State.STARTED));
            }
        }
        newest = ClusterState.of(message.addRouting(routing).build());
        return this;
    }

    /** Makes the coordinator fetch the masters' state. */
    FakeCluster known() {
        watcher.refresh();
        return this;
    }

    BulkExecutor writes() {
        Embeddings embeddings = new Embeddings(EmbeddingSettings.NONE);
        return new BulkExecutor(
                watcher,
                new MasterClient(
                        MasterAddresses.of(List.of("127.0.0.1:1")),
                        address -> node(address).channel(),
                        watcher),
                client,
                new WriteMetrics(new SimpleMeterRegistry()),
                crashes,
                new RequestBreaker(() -> Long.MAX_VALUE),
                new IngestPipelines(
                        watcher::current, new Scripts(_ -> ClusterState.UNKNOWN), embeddings, ProcessorFiles.NONE, 1),
                embeddings,
                (_, _) -> IndexedDocuments.NONE);
    }

    public DocumentReader reads() {
        return new DocumentReader(
                watcher, client, new ReplicaSelector(load, node -> false), crashes, Duration.ofSeconds(2));
    }

    @Override
    public Optional<ClusterState> fetch(ClusterState known, Duration wait) {
        return newest.newerThan(known) ? Optional.of(newest) : Optional.empty();
    }

    @Override
    public void close() {
        connections.close();
        nodes.values().forEach(FakeWriteNode::close);
        watcher.close();
    }
}
