package io.diagon.coordinator.config;

import io.diagon.cluster.ClusterState;
import io.diagon.config.TracingConfiguration;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.core.worker.NodeMeters;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.ingest.IngestPipelines;
import io.diagon.kubernetes.DynamicConfiguration;
import io.diagon.kubernetes.DynamicSettings;
import io.diagon.membership.DnsCache;
import io.diagon.metrics.WorkerMetrics;
import io.diagon.tls.TransportConfiguration;
import io.diagon.worker.Supervisor;
import io.diagon.worker.Worker;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.grpc.client.autoconfigure.CompositeChannelFactoryAutoConfiguration;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** The worker of a coordinator. It has the same endpoints and configuration as its front, but no port. */
@Profile(FrontClient.IN_WORKER)
@EnableConfigurationProperties
@ImportAutoConfiguration({
    SslAutoConfiguration.class,
    GrpcClientAutoConfiguration.class,
    CompositeChannelFactoryAutoConfiguration.class,
    TransportConfiguration.class,
    TracingConfiguration.class
})
@ComponentScan(
        basePackages = {"io.diagon.coordinator.api", "io.diagon.coordinator.config", "io.diagon.coordinator.http"},
        nameGenerator = FullyQualifiedAnnotationBeanNameGenerator.class,
        excludeFilters = @ComponentScan.Filter(ManagementContextConfiguration.class))
public class WorkerApplication {
    /** Only a {@link Supervisor} starts it. */
    public static void main(String[] args) throws IOException {
        Worker worker = Worker.start();
        DnsCache.limitTtl();
        FrontClient front = new FrontClient(worker.directory());
        Map<String, Object> properties = new HashMap<>(front.configuration());
        properties.putAll(Map.of(
                "spring.config.name",
                "none",
                "spring.main.banner-mode",
                "off",
                "spring.main.cloud-platform",
                "none",
                "spring.main.web-application-type",
                "none",
                "diagon.discovery.long-poll",
                "true",
                "logging.level." + ClusterStateWatcher.class.getName(),
                "warn"));
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("front", properties));
        ConfigurableApplicationContext beans = new SpringApplicationBuilder(WorkerApplication.class)
                .environment(environment)
                .profiles(FrontClient.IN_WORKER)
                .registerShutdownHook(false)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("worker", worker);
                    context.getBeanFactory().registerSingleton("front", front);
                })
                .run();
        worker.onLowMemory(beans.getBean(IngestPipelines.class)::evict);
        beans.getBean(NodeConnections.class)
                .warmUp(beans.getBean(ClusterStateWatcher.class).refresh());
        worker.serve(beans.getBean(Worker.Handler.class));
    }

    /** The front adds these meters to its own. */
    @Bean
    MeterRegistry meters(NodeProcesses processes, ConfigurableEnvironment environment) {
        MeterRegistry meters = new PrometheusMeterRegistry(
                PrometheusConfig.DEFAULT, new NodeMeters(processes, () -> ClusterState.UNKNOWN), Clock.SYSTEM);
        Binder.get(environment)
                .bind("management.metrics.tags", Bindable.mapOf(String.class, String.class))
                .ifBound(tags -> tags.forEach(meters.config()::commonTags));
        WorkerMetrics.bindOwnProcess(meters);
        return meters;
    }

    @Bean
    DynamicConfiguration dynamicConfiguration(
            ConfigurableEnvironment environment,
            LoggingSystem logging,
            List<DynamicSettings<?>> settings,
            FrontClient front) {
        DynamicConfiguration configuration = new DynamicConfiguration(environment, logging, settings);
        front.onDynamicProperties(values -> configuration.apply(Map.copyOf(values)));
        return configuration;
    }
}
