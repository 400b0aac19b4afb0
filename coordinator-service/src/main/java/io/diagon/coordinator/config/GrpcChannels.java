package io.diagon.coordinator.config;

import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.tls.NodeChannels;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.springframework.grpc.client.GrpcChannelFactory;
import reactor.netty.resources.LoopResources;

/**
 * Opens gRPC channels to masters and data nodes. Channels to data nodes run on the event loops that also serve clients.
 * Other settings are in coordinator.yaml.
 */
final class GrpcChannels {
    /** Large enough for bulk requests and large pages of hits. Larger messages are rejected. */
    private static final int MAX_MESSAGE_BYTES = 128 << 20;

    /**
     * The share of the heap that one response may use. Data nodes send documents in several responses, so only a single
     * document can be this large.
     */
    private static final double MAX_HEAP_SHARE = 0.4;

    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

    private final GrpcChannelFactory factory;
    private final LoopResources resources;
    private final EventLoopGroup group;

    GrpcChannels(GrpcChannelFactory factory, LoopResources resources) {
        this.factory = factory;
        this.resources = resources;
        this.group = resources.onServer(LoopResources.DEFAULT_NATIVE);
    }

    EventLoops loops() {
        List<EventLoop> loops = new ArrayList<>();
        group.forEach(loop -> loops.add((EventLoop) loop));
        return new EventLoops(List.copyOf(loops));
    }

    /** Opens a channel to a master. */
    ManagedChannel open(String address) {
        return NodeChannels.open(factory, NodeRole.MASTER, address);
    }

    /** Decodes responses directly on the event loop, which is safe because the callbacks only complete futures. */
    ManagedChannel open(Node node, EventLoop loop) {
        NodeRole role = node.getRolesList().contains(NodeRole.MASTER) ? NodeRole.MASTER : NodeRole.DATA;
        ManagedChannelBuilder<?> builder =
                NodeChannels.builder(factory, role, node.getHost() + ':' + node.getGrpcPort());
        if (builder instanceof NettyChannelBuilder network) {
            network.eventLoopGroup(loop)
                    .channelFactory(() -> resources.onChannel(SocketChannel.class, group))
                    .directExecutor()
                    .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                    .maxInboundMessageSize((int)
                            Math.min(MAX_MESSAGE_BYTES, Runtime.getRuntime().maxMemory() * MAX_HEAP_SHARE));
        } else {
            builder.executor(loop);
        }
        return builder.build();
    }
}
