package io.diagon.coordinator.config;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.insights.SlowSearches;
import io.diagon.coordinator.api.insights.TopQueries;
import io.diagon.coordinator.api.search.JsonSearch;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeCallMetrics;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.coordinator.core.cluster.ReplicaSelector;
import io.diagon.coordinator.core.cluster.ReplicaSelector.LocalHost;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.remote.RemoteLogin;
import io.diagon.coordinator.core.search.ClusterParts;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.PointsInTime;
import io.diagon.coordinator.core.search.SearchContexts;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.Hedging;
import io.diagon.coordinator.core.search.fanout.SearchMetrics;
import io.diagon.coordinator.core.search.model.ClientSearch;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.coordinator.core.search.phase.SearchPlanner;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.kubernetes.DynamicSettings;
import io.diagon.memory.RequestScope;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.settings.ClusterSettings;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** The components of searches and their dynamic settings. */
@Configuration(proxyBeanMethods = false)
@Import({SearchMetrics.class, SearchPipelines.class, ClusterParts.class, CrossClusterSearches.class})
@EnableConfigurationProperties(SearchProperties.class)
class SearchConfiguration {

    @Bean
    CrashingRequests crashingRequests() {
        return new CrashingRequests();
    }

    @Bean
    NodeLoad nodeLoad() {
        return new NodeLoad();
    }

    @Bean
    NodeClient nodeClient(
            NodeConnections connections,
            SearchProperties properties,
            NodeLoad load,
            MeterRegistry meters,
            ClusterStateWatcher watcher) {
        NodeClient client = new NodeClient(connections, properties.node(), load, new NodeCallMetrics(meters));
        watcher.onChange(client::retain);
        return client;
    }

    @Bean
    ReplicaSelector replicaSelector(NodeLoad load, ClusterStateWatcher watcher) {
        LocalHost localHost = new LocalHost();
        watcher.onChange(state -> localHost.retain(state.nodes().values()));
        return new ReplicaSelector(load, localHost);
    }

    @Bean
    BucketLimit bucketLimit(ClusterStateWatcher watcher, SearchProperties properties) {
        return new BucketLimit(watcher::current, properties.maxBuckets());
    }

    @Bean
    SearchPlanner searchPlanner(ReplicaSelector selector, ClusterStateWatcher watcher, BucketLimit maxBuckets) {
        return new SearchPlanner(selector, watcher::current, watcher::refresh, maxBuckets);
    }

    @Bean
    Hedging hedging(NodeLoad load, SearchMetrics metrics, SearchProperties properties) {
        return new Hedging(load, metrics, properties.hedgedShare());
    }

    @Bean
    ScriptThreads scriptThreads(ClusterStateWatcher watcher) {
        return new ScriptThreads(
                "script",
                Runtime.getRuntime().availableProcessors(),
                Duration.ofSeconds(30),
                new Scripts(_ -> watcher.current()));
    }

    @Bean
    SearchPhases searchPhases(
            ScriptThreads scripts,
            ClusterStateWatcher watcher,
            SearchPlanner planner,
            NodeClient client,
            SearchMetrics metrics,
            Hedging hedging,
            CrashingRequests crashes,
            SearchProperties properties) {
        return new SearchPhases(
                watcher::current, planner, client, hedging, metrics, crashes, scripts, properties.timeout());
    }

    @Bean
    InitializingBean readerRenewal(Jobs jobs, SearchPhases phases) {
        return () -> jobs.scheduleLocally("readers", Duration.ZERO, phases.renewal()::renew);
    }

    @Bean
    PointsInTime pointsInTime(
            ClusterStateWatcher watcher, SearchPlanner planner, NodeClient client, SearchProperties properties) {
        return new PointsInTime(watcher::current, planner, client, properties.maxKeepAlive());
    }

    @Bean
    DynamicSettings<SearchProperties> dynamicSearch(
            SearchPhases phases,
            PointsInTime pointsInTime,
            BucketLimit maxBuckets,
            Hedging hedging,
            NodeClient client) {
        return new DynamicSettings<>("diagon.search", SearchProperties.class, SearchProperties.KEYS, next -> {
            phases.setDefaultTimeout(next.timeout());
            pointsInTime.setMaxKeepAlive(next.maxKeepAlive());
            maxBuckets.setDefault(next.maxBuckets());
            hedging.setShare(next.hedgedShare());
            client.setLimits(next.node());
        });
    }

    @Bean
    SearchContexts searchContexts(ClusterStateWatcher watcher, @Nullable SecuritySource security) {
        // Data nodes know the secret in the cluster state, and everybody did before security was enabled.
        return new SearchContexts(() -> security == null
                ? watcher.current().secret()
                : security.current().sign("search contexts"));
    }

    @Bean
    TopQueries topQueries(ClusterStateWatcher watcher, NodeProcesses processes) {
        TopQueries queries = new TopQueries(processes);
        watcher.onChange(state -> queries.configure(state.settings()));
        queries.configure(watcher.current().settings());
        return queries;
    }

    @Bean
    ChangeFeed changeFeed(NodeClient client) {
        return new ChangeFeed(client);
    }

    @Bean
    Searches searches(
            ClusterStateWatcher watcher,
            DocumentReader reader,
            SearchPipelines pipelines,
            Embeddings embeddings,
            SearchPhases phases,
            PointsInTime pointsInTime,
            SearchContexts contexts,
            SearchTasks tasks,
            TopQueries topQueries) {
        Searches.Listener listener = (search, response) -> {
            if (!RequestScope.current().hasMoved()) {
                topQueries.onEnd(search, response);
                SlowSearches.onEnd(search, response, watcher.current().settings());
            }
        };
        return new Searches(
                watcher::current, reader, pipelines, embeddings, phases, pointsInTime, contexts, tasks, listener);
    }

    @Bean
    RemoteClusters remoteClusters(ClusterStateWatcher watcher, Environment environment) {
        Map<String, RemoteLogin> logins = Binder.get(environment)
                .bind("diagon.remote-clusters", Bindable.mapOf(String.class, RemoteLogin.class))
                .orElseGet(Map::of);
        RemoteClusters remotes = new RemoteClusters(watcher::current, logins.values());
        watcher.onChange(state -> remotes.retain(state.settings()));
        return remotes;
    }

    @Bean
    ClientSearch.Reader clientSearchReader() {
        return JsonSearch::of;
    }

    @Bean
    DocumentReader documentReader(
            ClusterStateWatcher watcher, NodeClient client, ReplicaSelector selector, CrashingRequests crashes) {
        return new DocumentReader(watcher, client, selector, crashes, Duration.ofSeconds(5));
    }

    /**
     * The maximum number of aggregation buckets in a response: the cluster setting {@code search.max_buckets}, or the
     * coordinator's own setting if it is not set.
     */
    static final class BucketLimit implements IntSupplier {
        private final Supplier<ClusterState> state;
        private volatile int defaultLimit;

        public BucketLimit(Supplier<ClusterState> state, int defaultLimit) {
            this.state = state;
            this.defaultLimit = defaultLimit;
        }

        /** @param next the limit if the cluster setting is not set */
        public void setDefault(int next) {
            defaultLimit = next;
        }

        @Override
        public int getAsInt() {
            Map<String, String> settings = state.get().settings();
            return settings.containsKey(ClusterSettings.MAX_BUCKETS.name())
                    ? ClusterSettings.MAX_BUCKETS.in(settings)
                    : defaultLimit;
        }
    }
}
