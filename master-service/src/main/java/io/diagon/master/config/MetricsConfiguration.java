package io.diagon.master.config;

import io.diagon.master.allocation.Allocator;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.metrics.MasterCollector;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.RaftNode;
import io.diagon.metrics.ServiceCollector;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Registers the master's metrics. */
@Configuration(proxyBeanMethods = false)
class MetricsConfiguration {
    @Bean
    MeterBinder leaderChanges(RaftNode raft) {
        return registry -> FunctionCounter.builder(
                        "diagon.raft.leader.changes",
                        raft,
                        node -> node.stateMachine().leaderChanges())
                .description("elections after the first one")
                .register(registry);
    }

    @Bean
    ServiceCollector.Labelled labelled(MasterProperties properties) {
        return new ServiceCollector.Labelled(
                properties.cluster().name(), properties.node().name(), "master");
    }

    @Bean
    ServiceCollector serviceCollector(
            ServiceCollector.Labelled self, Environment environment, ObjectProvider<PrometheusRegistry> prometheus) {
        return ServiceCollector.register(self, environment, prometheus);
    }

    @Bean
    MasterCollector masterCollector(
            ServiceCollector.Labelled self,
            RaftNode raft,
            CommandQueue commands,
            NodeRegistry nodes,
            Allocator allocator,
            ObjectProvider<PrometheusRegistry> prometheus) {
        MasterCollector collector = new MasterCollector(self, raft, commands, nodes, allocator::configured);
        prometheus.ifAvailable(registry -> registry.register(collector));
        return collector;
    }
}
