package io.diagon.datanode.lifecycle;

import io.diagon.datanode.lifecycle.replication.ReplicaConnections;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.error.GrpcFailures;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cache.CachedFilesRequest;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.replication.AwaitWritesRequest;
import io.diagon.protocol.replication.AwaitWritesResponse;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.ReadSegmentRequest;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.diagon.protocol.replication.ReplicationServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Keeps one channel to each node that holds copies. */
public final class GrpcReplicaConnections implements ReplicaConnections, Scrubber.Peers, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Function<String, ManagedChannel> channelFactory;
    private final Executor executor;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    /** @param executor calls the observers of answers */
    public GrpcReplicaConnections(Function<String, ManagedChannel> channelFactory, Executor executor) {
        this.channelFactory = channelFactory;
        this.executor = executor;
    }

    @Override
    public StreamObserver<ReplicateRequest> replicate(Node node, StreamObserver<ReplicateResponse> answers) {
        return ReplicationServiceGrpc.newStub(channel(address(node)))
                .withExecutor(executor)
                .replicate(answers);
    }

    /** Asks the node which blobs and pages its file cache uses. Blocks up to the timeout. */
    public CachedFiles listCachedFiles(Node node, CachedFilesRequest request, Duration timeout) {
        return call(node, timeout, peer -> peer.listCachedFiles(request));
    }

    @Override
    public FileChunk readSegment(Node node, ReadSegmentRequest request) {
        return call(node, TIMEOUT, peer -> peer.readSegment(request));
    }

    @Override
    public boolean verifyCopy(Node node, ShardId shard) {
        return call(node, TIMEOUT, peer -> peer.verifyCopy(shard)).getIntact();
    }

    /** Blocks until the primary knows the write blocks, and its in-sync copies have all earlier writes. */
    public AwaitWritesResponse awaitWrites(Node node, AwaitWritesRequest request) {
        return call(node, TIMEOUT, peer -> peer.awaitWrites(request));
    }

    private <T> T call(
            Node node, Duration timeout, Function<ReplicationServiceGrpc.ReplicationServiceBlockingStub, T> call) {
        try {
            return call.apply(ReplicationServiceGrpc.newBlockingStub(channel(address(node)))
                    .withDeadlineAfter(timeout));
        } catch (StatusRuntimeException e) {
            throw GrpcFailures.fromStatus(e);
        }
    }

    private synchronized ManagedChannel channel(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, channelFactory);
        // Without the reset, a channel to a node that restarts waits up to two minutes between attempts.
        channel.resetConnectBackoff();
        return channel;
    }

    private static String address(Node node) {
        return node.getHost() + ":" + node.getGrpcPort();
    }

    /** Closes the channels to nodes that have left the cluster. */
    public synchronized void retain(Collection<Node> nodes) {
        Set<String> present =
                nodes.stream().map(GrpcReplicaConnections::address).collect(Collectors.toSet());
        channels.entrySet().removeIf(entry -> {
            boolean gone = !present.contains(entry.getKey());
            if (gone) {
                entry.getValue().shutdownNow();
            }
            return gone;
        });
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
