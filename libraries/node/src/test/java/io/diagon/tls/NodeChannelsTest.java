package io.diagon.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.NodeRole;
import io.grpc.ManagedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.grpc.client.ClientInterceptorsConfigurer;
import org.springframework.grpc.client.NettyGrpcChannelFactory;

class NodeChannelsTest {
    @Test
    void theFactoryKeepsNoChannel() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.refresh();
            ClientInterceptorsConfigurer interceptors = new ClientInterceptorsConfigurer(context);
            interceptors.afterPropertiesSet();
            NettyGrpcChannelFactory factory = new NettyGrpcChannelFactory(List.of(), interceptors);
            ManagedChannel kept = factory.createChannel("localhost:1");
            ManagedChannel own =
                    NodeChannels.builder(factory, NodeRole.DATA, "localhost:1").build();

            factory.destroy();
            assertThat(kept.isShutdown()).isTrue();
            assertThat(own.isShutdown()).isFalse();
            own.shutdownNow();
        }
    }
}
