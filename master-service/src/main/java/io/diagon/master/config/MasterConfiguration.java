package io.diagon.master.config;

import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.kubernetes.DynamicSettings;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.FloodStage;
import io.diagon.master.discovery.Adoption;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.discovery.Upgrade;
import io.diagon.master.leader.LeaderDuties;
import io.diagon.master.rpc.ClientConnections;
import io.diagon.master.rpc.DefinitionChecks;
import io.diagon.master.rpc.MasterGrpcService;
import io.diagon.master.rpc.PublishedStates;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.RaftNode;
import io.diagon.master.state.RaftPeers;
import io.diagon.membership.MasterVersions;
import io.diagon.memory.HeapGuard;
import io.diagon.memory.LargeRequests;
import io.diagon.memory.RequestBreaker;
import io.diagon.metrics.HotThreads;
import io.diagon.metrics.ProcessCounters;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.settings.ClusterSettings;
import io.diagon.tls.CertificateRoles;
import io.diagon.tls.Certificates;
import io.diagon.tls.NodeChannels;
import io.grpc.BindableService;
import io.grpc.ServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** Creates the parts of the master. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(MasterProperties.class)
public class MasterConfiguration {
    private static final Duration LEADER_DUTIES_INTERVAL = Duration.ofMillis(500);

    @Bean
    RaftPeers raftPeers(MasterProperties properties) {
        return RaftPeers.of(
                new RaftPeers.Peer(
                        properties.node().name(),
                        properties.node().host(),
                        properties.raft().port(),
                        properties.grpc().port()),
                properties.raft().peers());
    }

    @Bean(destroyMethod = "close")
    RaftNode raftNode(
            MasterProperties properties,
            RaftPeers peers,
            GrpcChannelFactory channels,
            @Value("${diagon.network.host:127.0.0.1}") String host,
            @Nullable Certificates certificates)
            throws IOException, GeneralSecurityException {
        GrpcTlsConfig tls = certificates == null
                ? null
                : new GrpcTlsConfig(
                        certificates.keys(),
                        certificates.trust(
                                (peer, _) -> CertificateRoles.of(peer).contains(NodeRole.MASTER)),
                        true);
        MasterVersions.requireSupported(
                peers.peers().stream()
                        .filter(peer -> !peer.equals(peers.self()))
                        .map(RaftPeers.Peer::grpcAddress)
                        .toList(),
                address -> NodeChannels.open(channels, NodeRole.MASTER, address));
        Files.createDirectories(properties.raft().directory());
        RaftNode node = new RaftNode(
                peers,
                new RaftNode.Network(host, tls),
                properties.raft().directory().toFile(),
                properties.raft().electionTimeout());
        node.stateMachine().setAdoptedUuid(properties.cluster().adopt());
        node.start();
        return node;
    }

    /**
     * Transfers leadership before the web server and the gRPC server stop, so that clients still learn the new leader
     * from this master. Then ends the long polls, for which a graceful shutdown would wait.
     */
    @Bean
    ApplicationListener<ContextClosedEvent> leadershipTransfer(RaftNode raft) {
        return event -> {
            raft.transferLeadership();
            raft.stateMachine().stopWaiting();
        };
    }

    @Bean(destroyMethod = "close")
    CommandQueue commandQueue(RaftNode raft, MeterRegistry meters) {
        return new CommandQueue(raft, meters);
    }

    @Bean
    NodeRegistry nodeRegistry() {
        return new NodeRegistry(System::nanoTime);
    }

    @Bean
    Allocator allocator(MasterProperties properties) {
        properties.settings().forEach(ClusterSettings::check);
        return new Allocator(properties.settings());
    }

    @Bean
    FloodStage floodStage(Allocator allocator) {
        return new FloodStage(allocator::configured);
    }

    @Bean
    DynamicSettings<MasterProperties> dynamicMaster(Allocator allocator, LeaderDuties duties, Upgrade upgrade) {
        return new DynamicSettings<>(
                "diagon",
                MasterProperties.class,
                List.of("diagon.settings", "diagon.failure-detector", "diagon.cluster.feature-level"),
                next -> {
                    next.settings().forEach(ClusterSettings::check);
                    allocator.configure(next.settings());
                    upgrade.configure(next.cluster().featureLevel());
                    duties.setTimeouts(next.failureDetector().timeouts());
                });
    }

    @Bean(destroyMethod = "close")
    LeaderDuties leaderDuties(
            MasterProperties properties,
            RaftNode raft,
            CommandQueue commands,
            NodeRegistry registry,
            Allocator allocator,
            FloodStage floodStage,
            Upgrade upgrade,
            MeterRegistry meters,
            @Value("${server.port}") int httpPort) {
        Node self = Node.newBuilder()
                .setId(properties.node().name())
                .setName(properties.node().name())
                .setEphemeralId(UUID.randomUUID().toString())
                .setHost(properties.node().host())
                .setGrpcPort(properties.grpc().port())
                .setHttpPort(httpPort)
                .addRoles(NodeRole.MASTER)
                .build();
        LeaderDuties duties = new LeaderDuties(
                raft,
                commands,
                registry,
                allocator,
                floodStage,
                upgrade,
                self,
                properties.cluster().name(),
                properties.failureDetector().timeouts(),
                System::currentTimeMillis,
                meters);
        properties.remoteStore().repository().ifPresent(duties::setDefaultRepository);
        duties.start(LEADER_DUTIES_INTERVAL);
        return duties;
    }

    @Bean(destroyMethod = "close")
    DefinitionChecks definitionChecks(GrpcChannelFactory channels) {
        return new DefinitionChecks(
                node -> NodeChannels.open(channels, NodeRole.DATA, node.getHost() + ':' + node.getGrpcPort()));
    }

    @Bean
    MasterVersions masterVersions(GrpcChannelFactory channels) {
        return new MasterVersions(address -> NodeChannels.open(channels, NodeRole.MASTER, address));
    }

    @Bean
    Upgrade upgrade(MasterProperties properties, RaftNode raft, MasterVersions masters) {
        Upgrade upgrade = new Upgrade(raft, masters);
        upgrade.configure(properties.cluster().featureLevel());
        return upgrade;
    }

    @Bean
    PublishedStates publishedStates() {
        return new PublishedStates();
    }

    @Bean
    BindableService masterService(
            MasterProperties properties,
            RaftNode raft,
            CommandQueue commands,
            NodeRegistry registry,
            LeaderDuties duties,
            Allocator allocator,
            DefinitionChecks checks,
            Upgrade upgrade,
            PublishedStates published) {
        Adoption adoption = new Adoption(
                properties.cluster().adopt(),
                properties.cluster().adoptWait(),
                commands::execute,
                System::currentTimeMillis);
        if (raft.isSecure()) {
            HeapGuard.enable(); // for the decisions of users
        }
        var service = new MasterGrpcService(
                raft,
                commands,
                registry,
                adoption,
                upgrade,
                duties,
                allocator,
                checks,
                published,
                System::currentTimeMillis);
        RequestBreaker parsing = new RequestBreaker(() -> Runtime.getRuntime().maxMemory() / 6);
        return LargeRequests.charged(service, MasterServiceGrpc.getExecuteMethod(), parsing);
    }

    /** Tells coordinators the statistics of this process. Data nodes have the other methods of the service. */
    @Bean
    BindableService statisticsService(PublishedStates published) {
        return new ShardAdminServiceGrpc.ShardAdminServiceImplBase() {
            @Override
            public void stats(NodeStatsRequest request, StreamObserver<NodeStats> observer) {
                String hotThreads;
                try {
                    hotThreads = request.hasHotThreads() ? HotThreads.describe(request.getHotThreads()) : "";
                } catch (SearchException refused) {
                    observer.onError(GrpcFailures.toStatus(refused));
                    return;
                }
                observer.onNext(NodeStats.newBuilder()
                        .setHotThreads(hotThreads)
                        .setHost(ProcessCounters.read()
                                .setPublishedStates(published.whole())
                                .setPublishedDiffs(published.diffs()))
                        .build());
                observer.onCompleted();
            }
        };
    }

    /** Adds what cannot be set in master.yaml. */
    @Bean
    <B extends ServerBuilder<B>> ServerBuilderCustomizer<B> serverSettings() {
        ClientConnections connections = new ClientConnections();
        return builder -> builder.executor(Executors.newVirtualThreadPerTaskExecutor())
                .addTransportFilter(connections)
                .intercept(connections);
    }

    /** The master is ready when it knows a leader, which may be another master. */
    @Bean
    HealthIndicator raftHealthIndicator(RaftNode raft) {
        return () -> raft.leader()
                .map(leader -> Health.up()
                        .withDetail("leader", leader.id())
                        .withDetail("role", raft.role())
                        .build())
                .orElseGet(() -> Health.down().withDetail("role", raft.role()).build());
    }
}
