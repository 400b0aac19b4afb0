package io.diagon.coordinator.config;

import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.MasterHttpSource;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.kubernetes.DynamicSettings;
import io.diagon.tls.NetworkSettings;
import io.diagon.worker.Supervisor;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.http.client.ReactorResourceFactory;
import reactor.netty.resources.LoopResources;

/** Discovery, registration with the master, and the connections to data nodes. */
@Configuration(proxyBeanMethods = false)
@Import(GrpcChannels.class)
@EnableConfigurationProperties(ClusterConfiguration.DiscoveryProperties.class)
class ClusterConfiguration {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBooleanProperty(name = NetworkSettings.SECURITY, havingValue = false, matchIfMissing = true)
    ClusterStateWatcher.Source clusterStateSource(DiscoveryProperties properties, @Nullable FrontClient front) {
        return front != null
                ? front::fetch
                : new MasterHttpSource(
                        properties.masterHttp(), properties.discovery().connectTimeout());
    }

    /** One event loop for each processor. They serve clients and the connections to data nodes. */
    @Bean(destroyMethod = "")
    LoopResources loopResources() {
        return LoopResources.create("diagon", Runtime.getRuntime().availableProcessors(), true);
    }

    @Bean
    @Profile(FrontClient.IN_FRONT)
    ReactorResourceFactory reactorResources(LoopResources loops) {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        resources.setLoopResources(loops);
        resources.setShutdownQuietPeriod(Duration.ZERO);
        return resources;
    }

    @Bean
    NodeProcesses nodeProcesses(@Nullable Supervisor supervisor, @Nullable FrontClient front) {
        return new NodeProcesses(supervisor, front);
    }

    @Bean
    NodeConnections nodeConnections(GrpcChannels channels) {
        return new NodeConnections(channels.loops(), channels::open);
    }

    @Bean(initMethod = "start")
    ClusterStateWatcher clusterStateWatcher(
            ClusterStateWatcher.Source source,
            DiscoveryProperties properties,
            NodeConnections connections,
            MeterRegistry meters) {
        ClusterStateWatcher watcher = new ClusterStateWatcher(
                source,
                properties.discovery().interval(),
                properties.discovery().longPoll());
        watcher.onChange(connections::retain);
        Gauge.builder(
                        "diagon.discovery.nodes",
                        watcher,
                        w -> w.current().nodes().size())
                .description("nodes in the newest known cluster state")
                .register(meters);
        Gauge.builder(
                        "diagon.discovery.state.version",
                        watcher,
                        w -> w.current().version())
                .description("version of the newest known cluster state")
                .register(meters);
        Gauge.builder("diagon.discovery.master.connected", watcher, w -> w.isConnected() ? 1 : 0)
                .description("1 while a master responds to polls")
                .register(meters);
        TimeGauge.builder(
                        "diagon.discovery.age",
                        watcher,
                        TimeUnit.NANOSECONDS,
                        ClusterStateWatcher::nanosSinceLastResponse)
                .description("time since a master last responded to a poll")
                .register(meters);
        return watcher;
    }

    @Bean
    DynamicSettings<DiscoveryProperties> dynamicDiscovery(ClusterStateWatcher watcher) {
        return new DynamicSettings<>(
                "diagon",
                DiscoveryProperties.class,
                List.of("diagon.discovery.interval"),
                next -> watcher.setInterval(next.discovery().interval()));
    }

    @Bean
    Registration registration(
            MasterClient master, @Value("${" + FrontConfiguration.NODE_ID + ":${random.uuid}}") String id) {
        return new Registration(id, master, HEARTBEAT_INTERVAL);
    }

    /**
     * Registers when the HTTP server listens, because the port is unknown before. Ignores the management server, which
     * has a port of its own.
     */
    @Bean
    @Profile(FrontClient.IN_FRONT)
    ApplicationListener<WebServerInitializedEvent> registrationStart(
            Registration registration, DiscoveryProperties properties) {
        return event -> {
            if (event.getApplicationContext().getServerNamespace() == null) {
                DiscoveryProperties.Node node = properties.node();
                Map<String, String> attributes = node.attributes();
                registration.start(
                        node.name(),
                        node.host(),
                        event.getWebServer().getPort(),
                        attributes == null ? Map.of() : attributes);
            }
        };
    }

    /**
     * The coordinator is ready when it knows the users, and a cluster state that lists it. An older state may come from
     * a master that has just restarted, and name nodes that are gone. Without a leader, it becomes ready after a while
     * and stays so, because it can still serve searches.
     */
    @Bean
    @Profile(FrontClient.IN_FRONT)
    HealthIndicator clusterStateHealthIndicator(
            ClusterStateWatcher watcher,
            Registration registration,
            @Value("${diagon.discovery.join-time:30s}") Duration joinTime,
            @Nullable BooleanSupplier hasWorkerStarted,
            @Nullable SecuritySource security) {
        long joinEnd = System.nanoTime() + joinTime.toNanos();
        return () -> watcher.current().known()
                        && (watcher.current().node(registration.id()) != null || System.nanoTime() - joinEnd > 0)
                        && (hasWorkerStarted == null || hasWorkerStarted.getAsBoolean())
                        && (security == null || security.current().version() > 0)
                ? Health.up()
                        .withDetail("version", watcher.current().version())
                        .withDetail("master_connected", watcher.isConnected())
                        .build()
                : Health.outOfService().build();
    }

    /**
     * How the coordinator gets the cluster state.
     *
     * @param masters gRPC addresses of the masters
     * @param masterHttp base URLs of the masters' HTTP endpoints
     */
    @ConfigurationProperties("diagon")
    public record DiscoveryProperties(
            @DefaultValue("127.0.0.1:9301") List<String> masters,
            @DefaultValue("http://127.0.0.1:9300") List<URI> masterHttp,
            @DefaultValue Node node,
            @DefaultValue Discovery discovery) {

        /** How other nodes see this coordinator. */
        public record Node(
                @DefaultValue("coordinator") String name,
                @DefaultValue("127.0.0.1") String host,
                @Nullable Map<String, String> attributes) {}

        /**
         * @param interval time between polls; with long polls, the time that a master may hold one
         * @param longPoll whether the master holds a poll until the state changes
         * @param connectTimeout timeout for connecting to a master
         */
        public record Discovery(
                @DefaultValue("30s") Duration interval,
                @DefaultValue("true") boolean longPoll,
                @DefaultValue("2s") Duration connectTimeout) {

            public Discovery {
                SearchProperties.requirePositive("diagon.discovery.interval", interval);
                SearchProperties.requirePositive("diagon.discovery.connect-timeout", connectTimeout);
            }
        }
    }

    @Bean
    @ConditionalOnBooleanProperty(name = NetworkSettings.SECURITY, havingValue = false, matchIfMissing = true)
    CoordinatorClient plainCoordinatorClient() {
        return new CoordinatorClient(null, _ -> "");
    }
}
