package io.diagon.coordinator.http;

import com.google.common.base.Suppliers;
import io.diagon.cluster.BreakerLimit;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.tracing.Tracing;
import io.diagon.worker.Supervisor;
import io.diagon.worker.Worker;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.util.unit.DataSize;
import reactor.netty.NettyPipeline;
import reactor.netty.resources.LoopResources;

/** Creates the REST API's server. Without security, it shares its port with Spring Boot's management endpoints. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(Cors.class)
class RestConfiguration {
    /** The share of the heap that request bodies may use. */
    private static final double BODY_SHARE = 0.4;
    /** Large bodies flow through a front. Its small heap also needs room for the cluster state and its changes. */
    private static final double BODY_SHARE_OF_FRONT = 0.25;

    @Bean
    RestRoutes restRoutes(List<RestEndpoint> endpoints) {
        RestRoutes routes = new RestRoutes();
        endpoints.forEach(endpoint -> endpoint.register(routes));
        return routes;
    }

    /** Endpoints use it, so it gets their routes later. */
    @Bean
    LocalRequests localRequests(ObjectProvider<RestRoutes> routes, ClusterStateWatcher watcher) {
        return new LocalRequests(Suppliers.memoize(routes::getObject), watcher::current);
    }

    @Bean
    RestDispatcher restDispatcher(
            RestRoutes routes, MeterRegistry meters, Cors cors, Tracing tracing, @Nullable WorkerRequests worker) {
        return new RestDispatcher(routes, new RestMetrics(meters), cors, tracing, worker);
    }

    @Bean
    RequestBodies requestBodies(
            MeterRegistry meters,
            RequestBreaker breaker,
            Ledger ledger,
            @Nullable Supervisor workers,
            @Value("${diagon.http.max-content-length:100MB}") DataSize maxContentLength) {

        long limit = (long) (Runtime.getRuntime().maxMemory() * (workers == null ? BODY_SHARE : BODY_SHARE_OF_FRONT));
        RequestBodies bodies = new RequestBodies(
                maxContentLength.toBytes(), ledger.share(Ledger.Item.BODY_BYTES, () -> limit), breaker);
        Gauge.builder("diagon.rest.in.flight.bytes", bodies, RequestBodies::inFlightBytes)
                .description("size of the request bodies in memory")
                .register(meters);
        Gauge.builder("diagon.rest.in.flight.limit.bytes", () -> limit)
                .description("limit for the request bodies in memory")
                .register(meters);
        return bodies;
    }

    @Bean
    @Profile(FrontClient.IN_WORKER)
    Worker.Handler frontRequests(
            RestDispatcher dispatcher,
            NodeProcesses processes,
            TaskRegistry tasks,
            Optional<RestSecurity> security,
            RequestBodies bodies,
            ClusterStateWatcher watcher) {
        return new FrontRequests(
                dispatcher, processes, tasks, security.orElse(new OpenAccess(watcher::current)), bodies, watcher);
    }

    @Bean
    @Profile(FrontClient.IN_FRONT)
    HttpConnections httpConnections(
            RestDispatcher dispatcher,
            Optional<RestSecurity> security,
            RequestBodies bodies,
            Ledger ledger,
            TaskRegistry tasks,
            LoopResources loops,
            ClusterStateWatcher watcher,
            @Value("${management.endpoints.web.base-path:/actuator}") String managementPath,
            ConnectionStats stats,
            @Value("${diagon.http.max-connections:0}") int maxConnections,
            @Value("${diagon.http.idle-timeout:1h}") Duration idle,
            @Value("${diagon.http.read-timeout:20s}") Duration readTimeout) {
        HttpConnections connections = new HttpConnections(
                dispatcher,
                security.orElse(new OpenAccess(watcher::current)),
                ledger,
                bodies,
                stats,
                new HttpConnections.Limits(
                        maxConnections > 0 ? maxConnections : HttpConnections.DEFAULT_LIMIT,
                        RequestHeads.DEFAULT_LIMIT,
                        UnsentResponses.DEFAULT_LIMIT,
                        idle,
                        readTimeout,
                        new FrontBudget(FrontBudget.DEFAULT_LIMIT, watcher::current, System::nanoTime),
                        HeapAlarm.OF_PROCESS::isOn),
                security.isPresent() ? "" : managementPath,
                loops.onServer(LoopResources.DEFAULT_NATIVE));
        tasks.listSmallRequests(() -> connections.requests().flatMap(request -> request.task(tasks).stream()));
        return connections;
    }

    @Bean
    Ledger ledger() {
        return new Ledger();
    }

    @Bean
    RequestBreaker requestBreaker(Ledger ledger, ClusterStateWatcher watcher, MeterRegistry meters) {
        BreakerLimit limit =
                new BreakerLimit(watcher::current, Runtime.getRuntime().maxMemory());
        RequestBreaker breaker = new RequestBreaker(ledger, limit);
        Gauge.builder("diagon.request.breaker.bytes", breaker, RequestBreaker::usedBytes)
                .description("heap memory that requests use")
                .register(meters);
        Gauge.builder("diagon.request.breaker.limit.bytes", breaker, RequestBreaker::limitBytes)
                .description("limit for the heap memory that requests use")
                .register(meters);
        FunctionCounter.builder("diagon.request.breaker.tripped", breaker, RequestBreaker::tripped)
                .description("requests rejected by the circuit breaker")
                .register(meters);
        return breaker;
    }

    /** Adds {@link HttpConnection} to each connection, before Spring Boot's own handlers. */
    @Bean
    @Profile(FrontClient.IN_FRONT)
    WebServerFactoryCustomizer<NettyReactiveWebServerFactory> httpServer(HttpConnections connections) {
        return factory -> factory.addServerCustomizers(
                LimitedHeaders::useIn,
                server -> server.doOnChannelInit((observer, channel, address) -> channel.pipeline()
                        .addAfter(
                                NettyPipeline.HttpCodec,
                                HttpConnection.class.getName(),
                                new HttpConnection(connections))));
    }
}
