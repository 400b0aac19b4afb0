package io.diagon.datanode.config;

import io.diagon.datanode.DataNode;
import io.diagon.datanode.lifecycle.kubernetes.PodAttributes;
import io.diagon.datanode.lifecycle.kubernetes.StatefulSetScale;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.MemoryEngines;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.engine.NativeTexts;
import io.diagon.kubernetes.DynamicSettings;
import io.diagon.memory.HeapGuard;
import io.diagon.metrics.ServiceCollector;
import io.diagon.metrics.WorkerMetrics;
import io.diagon.tls.NodeChannels;
import io.diagon.worker.Supervisor;
import io.micrometer.core.instrument.MeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelFactory;

/** Creates the data node, and the parts of it that can be replaced. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(DataNodeProperties.class)
class DataNodeConfiguration {
    /**
     * How long the start waits for the zone of the node. Where copies are spread over zones, a node that joins without
     * a zone loses its copies. Shorter than `index.unassigned.node_left.delayed_timeout`, for which the copies of a
     * restarted node wait.
     */
    private static final Duration ZONE = Duration.ofSeconds(30);

    @Bean
    @ConditionalOnMissingBean
    EngineProvider engineProvider(DataNodeProperties properties) {
        NativeTexts.LIBRARY.setDirectories(
                Path.of(properties.path().dictionaries()),
                Path.of(properties.path().data(), "dictionary-copies"));
        return switch (properties.engine()) {
            case NATIVE ->
                NativeEngines.load(
                        properties.limits().nativeMemoryBytes(),
                        properties
                                .nativeMemory()
                                .processLimit(properties.worker().reservedBytes()),
                        properties.limits().searchThreads());
            case MEMORY -> new MemoryEngines();
        };
    }

    @Bean(destroyMethod = "close")
    DataNode dataNode(
            DataNodeProperties properties,
            @Value("${server.port:9401}") int httpPort,
            EngineProvider engines,
            GrpcChannelFactory channels,
            MeterRegistry meters,
            ObjectProvider<PodAttributes> pod,
            ObjectProvider<StatefulSetScale> scale)
            throws IOException {
        Map<String, String> configured = properties.attributes(Map.of());
        CompletableFuture<Map<String, String>> late = new CompletableFuture<>();
        PodAttributes attributes = pod.getIfAvailable();
        Map<String, String> found = attributes == null
                ? Map.of()
                : attributes.read(configured.containsKey("zone") ? Duration.ZERO : ZONE, late::complete);
        StatefulSetScale statefulSet = scale.getIfAvailable();
        DataNode node = new DataNode(
                properties.toSettings(httpPort, properties.attributes(found)),
                engines,
                (role, target) -> NodeChannels.open(channels, role, target),
                meters,
                statefulSet == null ? () -> ShutdownReason.RESTART : statefulSet::shutdownReason);
        var _ = late.thenAccept(known -> node.attributes(properties.attributes(known)));
        if (properties.worker().enabled()) {
            useWorkers(properties, node, meters);
        }
        return node;
    }

    private static void useWorkers(DataNodeProperties properties, DataNode node, MeterRegistry meters) {
        Supervisor workers = NativeTexts.WORKER.useProcesses(properties.worker().heapBytes(), node.ledger());
        new WorkerMetrics(workers).bindTo(meters);
        HeapGuard.enable();
        workers.limitMemory(properties.nativeMemory().processLimit(0) / 9 * 10); // that limit is 90 % of all
    }

    @Bean
    DynamicSettings<DataNodeProperties> dynamicRequestCache(DataNode node) {
        return new DynamicSettings<>(
                "diagon",
                DataNodeProperties.class,
                List.of("diagon.search.request-cache-bytes"),
                properties -> node.api().resizeRequestCache(properties.limits().requestCacheBytes()));
    }

    /** Metrics that every service reports about itself. */
    @Bean
    ServiceCollector serviceCollector(
            DataNode node,
            @Value("${diagon.cluster.name:diagon}") String cluster,
            Environment environment,
            ObjectProvider<PrometheusRegistry> prometheus) {
        return ServiceCollector.register(
                        new ServiceCollector.Labelled(cluster, node.name(), "data-node"), environment, prometheus)
                .withWorkloads(node.api()::workloads, prometheus);
    }

    /** UP when the node is in the cluster, has reopened the copies from its disk, and is not shutting down. */
    @Bean
    HealthIndicator dataNodeHealthIndicator(DataNode node) {
        return () -> node.ready()
                ? Health.up().withDetail("node_id", node.id()).build()
                : Health.outOfService().withDetail("node_id", node.id()).build();
    }
}
