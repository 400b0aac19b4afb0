package io.diagon.coordinator.memory;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardTarget;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stands for many data nodes. Each has one index, and repeats what a real node has answered for its only index. */
final class ReplayingNodes extends ShardSearchServiceGrpc.ShardSearchServiceImplBase implements AutoCloseable {
    private final ClusterStateMessage real;
    private final ManagedChannel channel;
    private final Server server;
    private final Map<ByteString, NodeResponse> recorded = new ConcurrentHashMap<>();

    ReplayingNodes(ClusterStateMessage real, int port) throws IOException {
        this.real = real;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        server = NettyServerBuilder.forPort(0).addService(this).build().start();
    }

    /** A cluster of so many nodes. */
    ClusterStateMessage state(int nodes) {
        ClusterStateMessage.Builder state =
                real.toBuilder().clearNodes().clearIndices().clearRouting();
        for (int node = 0; node < nodes; node++) {
            String name = "replay-" + node;
            state.addNodesBuilder()
                    .setId(name)
                    .setName(name)
                    .setEphemeralId(name)
                    .setHost("127.0.0.1")
                    .setGrpcPort(server.getPort())
                    .addRoles(NodeRole.DATA);
            state.addIndices(real.getIndices(0).toBuilder().setName(name).setUuid(name));
            state.addRoutingBuilder()
                    .mergeFrom(real.getRouting(0))
                    .setIndexUuid(name)
                    .getShardsBuilderList()
                    .forEach(shard -> shard.setNodeId(name));
        }
        return state.build();
    }

    @Override
    public void query(NodeQueryRequest request, StreamObserver<NodeResponse> observer) {
        NodeResponse.Builder response = recorded
                .computeIfAbsent(request.getShardSearchRequest(), _ -> {
                    NodeQueryRequest.Builder forwarded = request.toBuilder();
                    forwarded.getTargetsBuilderList().forEach(this::redirect);
                    return ShardSearchServiceGrpc.newBlockingStub(channel).query(forwarded.build());
                })
                .toBuilder();
        for (int i = 0; i < request.getTargetsCount(); i++) {
            response.getResultsBuilder(i).setOrdinal(request.getTargets(i).getOrdinal());
        }
        observer.onNext(response.build());
        observer.onCompleted();
    }

    /** Few nodes have hits of the page, so the real node can serve them all, but not their pings and renewals. */
    @Override
    public void fetch(NodeFetchRequest request, StreamObserver<NodeResponse> observer) {
        if (request.getShardsList().stream().allMatch(shard -> shard.getDocsCount() == 0)) {
            observer.onNext(NodeResponse.getDefaultInstance());
            observer.onCompleted();
            return;
        }
        NodeFetchRequest.Builder forwarded = request.toBuilder();
        forwarded.getShardsBuilderList().forEach(shard -> redirect(shard.getTargetBuilder()));
        ShardSearchServiceGrpc.newStub(channel).fetch(forwarded.build(), observer);
    }

    private void redirect(ShardTarget.Builder target) {
        target.setShard(ShardKey.id(real.getIndices(0), target.getShard().getNumber()));
    }

    @Override
    public void close() {
        server.shutdownNow();
        channel.shutdownNow();
    }
}
