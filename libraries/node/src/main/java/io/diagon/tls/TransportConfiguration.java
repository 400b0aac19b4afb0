package io.diagon.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ServerBuilder;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.ChannelCredentialsProvider;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** Mutual TLS for the gRPC server and the gRPC channels of a node. */
@AutoConfiguration(beforeName = "org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration")
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
public class TransportConfiguration {
    @Bean
    Certificates transportCertificates(@Value("${diagon.security.transport.directory}") String directory)
            throws IOException, GeneralSecurityException {
        Certificates certificates = new Certificates("transport", Path.of(directory));
        if (CertificateRoles.of(certificates.chain().getFirst()).isEmpty()) {
            certificates.close();
            throw new CertificateException("the subject of the certificate needs OU=diagon-master, "
                    + "OU=diagon-coordinator or OU=diagon-data-node [" + directory + "]");
        }
        return certificates;
    }

    @Bean
    SslBundleRegistrar transportBundle(Certificates transportCertificates)
            throws IOException, GeneralSecurityException {
        SslManagerBundle managers = SslManagerBundle.of(
                new KeyManagerFactoryWrapper(transportCertificates.keys()),
                new TrustManagerFactoryWrapper(transportCertificates.trust(
                        (client, _) -> !CertificateRoles.of(client).isEmpty())));
        return bundles ->
                bundles.registerBundle(NetworkSettings.BUNDLE, SslBundle.of(null, null, null, null, managers));
    }

    @Bean
    ChannelCredentialsProvider transportCredentials(Certificates transportCertificates)
            throws IOException, GeneralSecurityException {
        ChannelCredentials credentials = TlsChannelCredentials.newBuilder()
                .keyManager(transportCertificates.keys())
                .trustManager(transportCertificates.trust(CertificateRoles::isExpected))
                .build();
        return _ -> credentials;
    }

    /** The in-process server of a standalone process needs no policy. */
    @Bean
    <B extends ServerBuilder<B>> ServerBuilderCustomizer<B> transportPolicy() {
        TransportPolicy policy = new TransportPolicy();
        return builder -> {
            if (builder instanceof NettyServerBuilder) {
                builder.addTransportFilter(policy).intercept(policy);
            }
        };
    }
}
