package io.diagon.datanode.config;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The event loops of the gRPC server, which also run short searches. They take connections in turn. In gRPC's shared
 * loops, each timer of a client takes a turn too, so the connections of a coordinator often met on one loop while a
 * processor was idle.
 */
final class ServerEventLoops implements AutoCloseable {
    /**
     * The connections of masters and replicas take turns too. With more loops than processors, busy connections still
     * seldom share one.
     */
    private static final int LOOPS_PER_PROCESSOR = 2;

    private final EventLoopGroup acceptor = group("grpc-acceptor", 1);
    private final EventLoopGroup workers =
            group("grpc-loop", LOOPS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors());

    private static EventLoopGroup group(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(
                threads,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    void serve(NettyServerBuilder server) {
        server.bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(workers)
                .channelType(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    @Override
    public void close() {
        var _ = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        var _ = workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
