package io.diagon.tls;

import io.diagon.protocol.cluster.NodeRole;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.springframework.grpc.client.ChannelBuilderOptions;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.GrpcChannelFactory;

/**
 * Prepares gRPC channels to other nodes, with the settings and credentials of Spring's factory. Thread-safe.
 *
 * <p>The factory of Spring gRPC 1.1 keeps each channel that it builds until the process ends, with its native TLS
 * context. Every restart of a peer would add some. So the factory only configures the builder, and its last customizer
 * leaves it by an exception. In return, the caller has to shut its channels down.
 */
public final class NodeChannels {
    private NodeChannels() {}

    /** Builds the channel of {@link #builder} without further settings. */
    public static ManagedChannel open(GrpcChannelFactory factory, NodeRole role, String target) {
        return builder(factory, role, target).build();
    }

    /** @param role that the certificate of the peer must have */
    public static <B extends ManagedChannelBuilder<B>> ManagedChannelBuilder<?> builder(
            GrpcChannelFactory factory, NodeRole role, String target) {
        GrpcChannelBuilderCustomizer<B> last = (_, builder) -> {
            throw new Configured(builder);
        };
        try {
            factory.createChannel(target, ChannelBuilderOptions.defaults().withCustomizer(last));
        } catch (Configured configured) {
            return configured.builder.overrideAuthority(CertificateRoles.authority(role));
        }
        throw new IllegalStateException("the factory has skipped a customizer");
    }

    private static final class Configured extends RuntimeException {
        private final ManagedChannelBuilder<?> builder;

        Configured(ManagedChannelBuilder<?> builder) {
            super(null, null, false, false);
            this.builder = builder;
        }
    }
}
