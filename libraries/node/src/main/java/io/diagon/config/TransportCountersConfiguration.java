package io.diagon.config;

import io.diagon.metrics.TransportCounters;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** Adds {@link TransportCounters} to the servers and channels that use the network. */
@AutoConfiguration
public class TransportCountersConfiguration {
    @Bean
    <B extends ServerBuilder<B>> ServerBuilderCustomizer<B> countedServer() {
        return builder -> {
            if (builder instanceof NettyServerBuilder network) {
                TransportCounters.watch(network);
            }
        };
    }

    @Bean
    <B extends ManagedChannelBuilder<B>> GrpcChannelBuilderCustomizer<B> countedChannels() {
        return (_, builder) -> {
            if (builder instanceof NettyChannelBuilder network) {
                TransportCounters.watch(network);
            }
        };
    }
}
