package io.diagon.coordinator.config;

import io.diagon.cluster.StateSize;
import io.diagon.coordinator.core.admin.ClusterMetrics;
import io.diagon.coordinator.core.admin.NodeLedger;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.admin.WorkloadStats;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.memory.Ledger;
import io.diagon.metrics.ServiceCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Prometheus metrics that are collected on request, in addition to Micrometer's meters. */
@Configuration(proxyBeanMethods = false)
class MetricsConfiguration {
    @Bean
    WorkloadStats workloadStats(Ledger ledger, NodeProcesses processes, StatsCollector stats, CoordinatorClient peers) {
        return new WorkloadStats(new NodeLedger(processes, ledger), stats, peers);
    }

    @Bean
    ServiceCollector serviceCollector(
            WorkloadStats workloads,
            ClusterStateWatcher watcher,
            @Value("${diagon.cluster.name:diagon}") String cluster,
            @Value("${diagon.node.name:coordinator}") String name,
            Environment environment,
            ObjectProvider<PrometheusRegistry> prometheus) {
        return ServiceCollector.register(
                        new ServiceCollector.Labelled(cluster, name, "coordinator"), environment, prometheus)
                .withWorkloads(
                        () -> Stream.concat(workloads.own().stream(), StateSize.usage(watcher.current()).stream())
                                .toList(),
                        prometheus);
    }

    @Bean
    ClusterMetrics clusterMetrics(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            Registration registration,
            @Value("${diagon.cluster.name:diagon}") String cluster,
            @Value("${diagon.node.name:coordinator}") String name,
            @Value("${diagon.metrics.indices:0}") int indices) {
        return new ClusterMetrics(
                watcher, stats, new ClusterMetrics.Self(cluster, name, registration.id()), Math.max(0, indices));
    }
}
