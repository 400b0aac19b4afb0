package io.diagon.coordinator.config;

import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.security.Authenticator;
import io.diagon.coordinator.api.security.Passwords;
import io.diagon.coordinator.api.security.RequestLogins;
import io.diagon.coordinator.api.security.SamlLogins;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.http.RestSecurity;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.MasterAddresses;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.tls.CertificateRoles;
import io.diagon.tls.Certificates;
import io.diagon.tls.NetworkSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;

/** TLS for the REST API, logins and the audit log. */
@Configuration(proxyBeanMethods = false)
@Import({SecurityStore.class, SamlLogins.class})
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
@EnableConfigurationProperties(SecurityProperties.class)
class SecurityConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityConfiguration.class);

    @Bean
    Certificates httpCertificates(
            SecurityProperties properties, @Value("${diagon.security.transport.directory}") String transport)
            throws IOException, GeneralSecurityException {
        String own = properties.http().directory();
        return new Certificates("http", Path.of(own.isEmpty() ? transport : own));
    }

    @Bean
    @ConditionalOnBooleanProperty(name = "diagon.security.http.tls", matchIfMissing = true)
    @Profile(FrontClient.IN_FRONT)
    WebServerFactoryCustomizer<NettyReactiveWebServerFactory> https(
            SecurityProperties properties, Certificates httpCertificates) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(httpCertificates.keys())
                .protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE);
        String authorities = properties.http().clientAuthorities();
        if (!authorities.isEmpty()) {
            // Read once: only a restart ends the connections and TLS sessions that a removed authority has vouched for.
            builder.clientAuth(ClientAuth.OPTIONAL)
                    .trustManager(Path.of(authorities).toFile());
        }
        SslContext tls = builder.build();
        return factory -> factory.addServerCustomizers(server -> server.secure(spec -> spec.sslContext(tls)));
    }

    @Bean
    CoordinatorClient coordinatorClient(
            SecurityProperties properties, Certificates httpCertificates, Authenticator authenticator)
            throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                null,
                new TrustManager[] {
                    httpCertificates.trust((peer, _) -> peer.getSubjectX500Principal()
                                    .equals(httpCertificates.chain().getFirst().getSubjectX500Principal())
                            || CertificateRoles.of(peer).contains(NodeRole.COORDINATOR))
                },
                null);
        return new CoordinatorClient(properties.http().tls() ? tls : null, authenticator::sign);
    }

    @Bean
    SecuritySource securitySource(
            ClusterConfiguration.DiscoveryProperties discovery, GrpcChannels channels, @Nullable FrontClient front) {
        return front != null
                ? new SecuritySource(front::watch)
                : new SecuritySource(new LeaderClient(
                        MasterAddresses.of(discovery.masters())::current, channels::open, () -> ClusterState.UNKNOWN));
    }

    /** Creates the first user as soon as a master answers. The coordinator is not ready before. */
    @Bean(destroyMethod = "shutdownNow")
    @Profile(FrontClient.IN_FRONT)
    ExecutorService firstUser(SecurityProperties properties, SecurityStore store, ClusterStateWatcher watcher)
            throws IOException {
        if (properties.admin().passwordFile().isEmpty()) {
            throw new IllegalStateException("security needs diagon.security.admin.password-file");
        }
        String password =
                Files.readString(Path.of(properties.admin().passwordFile())).strip();
        Passwords.checkLength(password);
        AtomicBoolean reset = new AtomicBoolean(properties.admin().reset());
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        if (watcher.current().known() && (store.current().version() == 0 || reset.get())) {
                            store.initialize(() -> Passwords.hash(password), reset.get());
                            reset.set(false);
                        }
                    } catch (SearchException failure) {
                        LOG.warn("the user admin is not created yet: {}", failure.getMessage());
                    }
                },
                0,
                1,
                TimeUnit.SECONDS);
        return timer;
    }

    @Bean
    Passwords passwords() {
        return new Passwords(System::nanoTime);
    }

    @Bean
    Authenticator authenticator(SecuritySource source, Passwords passwords) {
        return new Authenticator(source::rules, passwords, System::currentTimeMillis);
    }

    @Bean
    RestSecurity restSecurity(
            Authenticator authenticator,
            SamlLogins saml,
            SecurityStore store,
            ClusterStateWatcher watcher,
            AuditLog audit,
            SecurityProperties properties) {
        return new RequestLogins(authenticator, saml, store, watcher::current, audit, properties.trustedProxies());
    }

    @Bean
    AuditLog auditLog(
            SecurityProperties properties,
            SecuritySource source,
            ClusterStateWatcher watcher,
            @Value("${diagon.node.name:coordinator}") String node,
            Environment environment,
            MeterRegistry meters,
            @Nullable FrontClient front) {
        if (front != null) {
            return new AuditLog(
                    properties.audit().requests(), source::current, watcher::current, node, front::audit, meters);
        }
        ContextBase context = new ContextBase();
        String file = properties.audit().file();
        OutputStreamAppender<String> out = file.isEmpty() ? new ConsoleAppender<>() : rollingFile(file, context);
        out.setContext(context);
        out.setEncoder(new EchoEncoder<>());
        out.start();
        if (!out.isStarted()) {
            throw new IllegalStateException("the audit log cannot be written [" + file + "]");
        }
        AuditLog log = new AuditLog(
                properties.audit().requests(), source::current, watcher::current, node, out::doAppend, meters);
        Map<String, String> settings = Binder.get(environment)
                .bind("diagon", Bindable.mapOf(String.class, String.class))
                .get();
        watcher.onChange(_ -> log.logConfiguration(settings));
        log.logConfiguration(settings);
        return log;
    }

    private static OutputStreamAppender<String> rollingFile(String file, ContextBase context) {
        RollingFileAppender<String> out = new RollingFileAppender<>();
        out.setFile(file);
        SizeAndTimeBasedRollingPolicy<String> policy = new SizeAndTimeBasedRollingPolicy<>();
        policy.setContext(context);
        policy.setParent(out);
        policy.setFileNamePattern(file + ".%d.%i.gz");
        policy.setMaxFileSize(FileSize.valueOf("100MB"));
        policy.setMaxHistory(90);
        policy.setTotalSizeCap(FileSize.valueOf("1GB"));
        policy.start();
        out.setRollingPolicy(policy);
        return out;
    }
}
