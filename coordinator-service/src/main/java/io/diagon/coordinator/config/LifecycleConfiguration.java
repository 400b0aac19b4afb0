package io.diagon.coordinator.config;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.api.lifecycle.IndexAction;
import io.diagon.coordinator.api.lifecycle.ManagedIndices;
import io.diagon.coordinator.api.lifecycle.Policies;
import io.diagon.coordinator.api.lifecycle.PolicyScheduler;
import io.diagon.coordinator.api.lifecycle.Rollovers;
import io.diagon.coordinator.api.lifecycle.SnapshotPolicy;
import io.diagon.coordinator.api.snapshot.RepositoryClient;
import io.diagon.coordinator.api.snapshot.Restores;
import io.diagon.coordinator.api.snapshot.SnapshotCommands;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.snapshot.Repository;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The components of snapshots, rollovers and policies. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(LifecycleConfiguration.SnapshotProperties.class)
class LifecycleConfiguration {
    /**
     * A repository and a policy that a coordinator stores when it starts.
     *
     * @param name of both
     * @param repository the JSON body of the repository; empty: none
     * @param policy the JSON body of the policy; empty: none
     */
    @ConfigurationProperties("diagon.snapshots")
    record SnapshotProperties(
            @DefaultValue("backup") String name,
            @DefaultValue("") String repository,
            @DefaultValue("") String policy) {}

    @Bean
    RepositoryClient repositoryClient(IndexCommands commands, NodeClient client) {
        return new RepositoryClient(commands, client);
    }

    @Bean
    SnapshotCommands snapshotCommands(
            IndexCommands commands, RepositoryClient repositories, @Nullable SecurityStore security) {
        return new SnapshotCommands(commands, repositories, security);
    }

    @Bean
    Restores restores(
            IndexCommands commands,
            RepositoryClient repositories,
            @Nullable SecurityStore security,
            ObjectProvider<ResourceType.Owner> owners) {
        return new Restores(
                commands,
                repositories,
                security,
                () -> owners.stream().flatMap(owner -> owner.resourceTypes().stream()));
    }

    @Bean
    Rollovers rollovers(IndexCommands commands, StatsCollector stats) {
        return new Rollovers(commands, stats);
    }

    @Bean
    Policies policies(IndexCommands commands) {
        return new Policies(commands);
    }

    @Bean
    IndexAction.Clients policyClients(
            IndexCommands commands,
            StatsCollector stats,
            ShardBroadcast broadcast,
            Rollovers rollovers,
            RepositoryClient repositories,
            SnapshotCommands snapshots) {
        return new IndexAction.Clients(commands, stats, broadcast, rollovers, repositories, snapshots);
    }

    @Bean
    ManagedIndices managedIndices(IndexAction.Clients cluster) {
        return new ManagedIndices(cluster);
    }

    /** Invalid properties stop the start. */
    @Bean
    PolicyScheduler policyScheduler(
            IndexAction.Clients cluster,
            ManagedIndices indices,
            Policies policies,
            Registration registration,
            SnapshotProperties properties,
            MeterRegistry meters) {
        String name = properties.name();
        Optional<Repository> repository = json(properties.repository()).map(body -> RepositoryClient.parse(name, body));
        Optional<Json> policy = json(properties.policy());
        policy.ifPresent(body -> SnapshotPolicy.parse(name, body));
        PolicyScheduler scheduler = new PolicyScheduler(cluster, indices, registration.id(), meters);
        scheduler.start(() -> {
            policy.ifPresent(
                    body -> { // first, so that a repository which never works raises the alert about old snapshots
                        Policy known = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
                        Json wanted = known == null ? body : SnapshotPolicy.keepingStop(body, known);
                        if (known == null || !known.getDefinition().equals(wanted.toBytes())) {
                            policies.put(Policy.Kind.SNAPSHOT, name, wanted, known == null ? -1 : known.getSeqNo());
                        }
                    });
            repository.ifPresent(definition -> cluster.repositories().put(definition, true, Duration.ofSeconds(30)));
        });
        return scheduler;
    }

    private static Optional<Json> json(String text) {
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(Json.parse(ByteString.copyFromUtf8(text), MemoryAccount.ofDefinition()));
    }
}
