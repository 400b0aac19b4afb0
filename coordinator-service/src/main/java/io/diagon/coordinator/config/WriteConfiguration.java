package io.diagon.coordinator.config;

import io.diagon.coordinator.api.tasks.TaskResults;
import io.diagon.coordinator.core.admin.AnalyzeClient;
import io.diagon.coordinator.core.admin.NodeSearches;
import io.diagon.coordinator.core.admin.OwnStats;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.WriteMetrics;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.ingest.processors.ProcessorFiles;
import io.diagon.membership.MasterAddresses;
import io.diagon.membership.MasterVersions;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.script.ScriptThreads;
import io.diagon.worker.Worker;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** The components of writes, index administration and statistics. */
@Configuration(proxyBeanMethods = false)
@Import({AnalyzeClient.class, ShardBroadcast.class, TaskResults.class, WriteMetrics.class})
class WriteConfiguration {
    @Bean
    MasterClient masterClient(
            ClusterConfiguration.DiscoveryProperties discovery,
            GrpcChannels channels,
            ClusterStateWatcher watcher,
            @Nullable FrontClient front) {
        MasterAddresses masters = MasterAddresses.of(discovery.masters());
        if (front == null) {
            MasterVersions.requireSupported(masters.current(), channels::open);
        }
        return new MasterClient(masters, channels::open, watcher);
    }

    @Bean
    StatsCollector statsCollector(
            NodeClient client,
            Registration registration,
            RequestBreaker breaker,
            NodeProcesses processes,
            ScriptThreads threads) {
        return new StatsCollector(
                client, registration.id(), new OwnStats(processes, breaker, threads.scripts())::answer);
    }

    @Bean
    TaskRegistry taskRegistry(Registration registration, @Nullable Worker worker, Ledger ledger) {
        return new TaskRegistry(registration.id(), worker == null ? 0 : worker.number(), ledger);
    }

    @Bean
    SearchTasks searchTasks(TaskRegistry tasks, NodeClient client) {
        return new SearchTasks(tasks, client::concurrentCalls);
    }

    @Bean
    NodeSearches nodeSearches(
            NodeClient client, SearchTasks tasks, Registration registration, NodeProcesses processes) {
        return new NodeSearches(
                client, processes.sum("searches", Long.class, tasks::completed, _ -> true), registration.id());
    }

    @Bean
    IngestPipelines ingestPipelines(
            ClusterStateWatcher watcher,
            ScriptThreads threads,
            Embeddings embeddings,
            Environment environment,
            MeterRegistry meters) {
        IngestPipelines pipelines = new IngestPipelines(
                watcher::current,
                threads.scripts(),
                embeddings,
                Binder.get(environment).bindOrCreate("diagon.ingest", ProcessorFiles.class),
                Runtime.getRuntime().availableProcessors());
        FunctionCounter.builder("diagon.ingest.documents", pipelines.total(), OperationStats::count)
                .description("documents that went through an ingest pipeline")
                .register(meters);
        FunctionCounter.builder("diagon.ingest.failures", pipelines.total(), OperationStats::failed)
                .description("documents that an ingest pipeline rejected")
                .register(meters);
        return pipelines;
    }

    @Bean
    BulkExecutor bulkExecutor(
            ClusterStateWatcher watcher,
            MasterClient master,
            NodeClient client,
            WriteMetrics metrics,
            CrashingRequests crashes,
            RequestBreaker breaker,
            IngestPipelines pipelines,
            Embeddings embeddings,
            Searches searches) {
        return new BulkExecutor(
                watcher, master, client, metrics, crashes, breaker, pipelines, embeddings, searches::lookups);
    }

    @Bean
    IndexCommands indexCommands(ClusterStateWatcher watcher, MasterClient master) {
        return new IndexCommands(watcher, master);
    }
}
