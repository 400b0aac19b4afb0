package io.diagon.datanode.config;

import io.diagon.datanode.DataNode;
import io.grpc.BindableService;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;
import org.springframework.grpc.server.service.GrpcServiceConfigurer;

/** Adds the services of the node to Spring's gRPC server. The other settings of the server are in datanode.yaml. */
@Configuration(proxyBeanMethods = false)
class ServerConfiguration {
    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;

    @Bean
    BindableService searchService(DataNode node) {
        return node.api().services().search();
    }

    @Bean
    BindableService writeService(DataNode node) {
        return node.api().services().write();
    }

    @Bean
    BindableService replicationService(DataNode node) {
        return node.api().services().replication();
    }

    @Bean
    BindableService adminService(DataNode node) {
        return node.api().services().admin();
    }

    @Bean
    BindableService repositoryService(DataNode node) {
        return node.api().services().repository();
    }

    @Bean
    BindableService danglingIndicesService(DataNode node) {
        return node.api().services().dangling();
    }

    /** Services have none of Spring's interceptors: each would cost time in every call. */
    @Bean
    GrpcServiceConfigurer plainServices() {
        return (service, server) -> service.service().bindService();
    }

    @Bean
    ServerEventLoops serverEventLoops() {
        return new ServerEventLoops();
    }

    @Bean
    <B extends ServerBuilder<B>> ServerBuilderCustomizer<B> serverSettings(DataNode node, ServerEventLoops loops) {
        return builder -> {
            node.configure(builder);
            if (builder instanceof NettyServerBuilder network) {
                loops.serve(network.flowControlWindow(FLOW_CONTROL_WINDOW_BYTES));
            }
        };
    }

    /** Starts the node with the server that has a network port. A standalone process also has an in-process server. */
    @Bean
    ApplicationListener<GrpcServerStartedEvent> start(DataNode node) {
        return event -> {
            if (event.getPort() > 0) {
                try {
                    node.start(event.getServer());
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        };
    }

    /** The node leaves the cluster while it still serves requests, and then stops the server itself. */
    @Bean
    ApplicationListener<GrpcServerShutdownEvent> stop(DataNode node) {
        return event -> {
            try {
                node.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
    }
}
