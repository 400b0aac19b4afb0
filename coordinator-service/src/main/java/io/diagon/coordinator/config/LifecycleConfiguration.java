package io.diagon.coordinator.config;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.api.lifecycle.IndexAction;
import io.diagon.coordinator.api.lifecycle.ManagedIndices;
import io.diagon.coordinator.api.lifecycle.Policies;
import io.diagon.coordinator.api.lifecycle.PolicyHistory;
import io.diagon.coordinator.api.lifecycle.PolicyJobs;
import io.diagon.coordinator.api.lifecycle.Rollovers;
import io.diagon.coordinator.api.lifecycle.SnapshotPolicy;
import io.diagon.coordinator.api.snapshot.RepositoryClient;
import io.diagon.coordinator.api.snapshot.Restores;
import io.diagon.coordinator.api.snapshot.SnapshotCommands;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.coordinator.core.worker.FrontClient;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.snapshot.Repository;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;

/** The components of snapshots, rollovers and policies. */
@Configuration(proxyBeanMethods = false)
@Import({
    RepositoryClient.class,
    SnapshotCommands.class,
    Rollovers.class,
    Policies.class,
    IndexAction.Clients.class,
    PolicyHistory.class,
    ManagedIndices.class,
    PolicyJobs.class
})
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
    InstantSource clock() {
        return InstantSource.system();
    }

    @Bean
    AutoCloseable jobTimer(Jobs jobs) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofVirtual().name("jobs").factory());
        var _ = timer.scheduleWithFixedDelay(jobs::tick, 1, 1, TimeUnit.SECONDS);
        return () -> {
            jobs.stop();
            timer.shutdownNow();
        };
    }

    /** A worker starts only local jobs. */
    @Bean
    @Profile(FrontClient.IN_WORKER)
    Jobs workerJobs(ClusterStateWatcher watcher, InstantSource clock) {
        return new Jobs(watcher::current, "", clock, Thread::startVirtualThread);
    }

    /** Invalid properties stop the start. */
    @Bean
    @Profile(FrontClient.IN_FRONT)
    Jobs jobs(
            IndexAction.Clients cluster,
            PolicyJobs policyJobs,
            Policies policies,
            Registration registration,
            SnapshotProperties properties,
            MeterRegistry meters) {
        String name = properties.name();
        Optional<Repository> repository = json(properties.repository()).map(body -> RepositoryClient.parse(name, body));
        Optional<Json> policy = json(properties.policy());
        policy.ifPresent(body -> SnapshotPolicy.parse(name, body));
        Jobs jobs = new Jobs(cluster.commands()::state, registration.id(), cluster.clock(), Thread::startVirtualThread);
        policyJobs.schedule(jobs, meters);
        AtomicBoolean isConfigured = new AtomicBoolean();
        jobs.scheduleLocally("configuration", Duration.ofSeconds(5), state -> {
            if (isConfigured.get() || state.oldestNode(NodeRole.DATA).isEmpty()) {
                return;
            }
            policy.ifPresent(
                    body -> { // first, so that a repository which never works raises the alert about old snapshots
                        Policy known = cluster.commands().state().policy(Policy.Kind.SNAPSHOT, name);
                        Json wanted = known == null ? body : SnapshotPolicy.keepingStop(body, known);
                        if (known == null || !known.getDefinition().equals(wanted.toBytes())) {
                            policies.put(Policy.Kind.SNAPSHOT, name, wanted, known == null ? -1 : known.getSeqNo());
                        }
                    });
            repository.ifPresent(definition -> cluster.repositories().put(definition, true, Duration.ofSeconds(30)));
            isConfigured.set(true);
        });
        return jobs;
    }

    private static Optional<Json> json(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(Json.parseDefinition(ByteString.copyFromUtf8(text)));
    }
}
