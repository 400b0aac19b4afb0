package io.diagon.master.config;

import com.google.common.collect.Comparators;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.protocol.snapshot.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The configuration of a master.
 *
 * @param cluster the same on every node
 * @param failureDetector when a node is removed from the cluster
 * @param settings defaults of cluster settings, with their names in brackets:
 *     {@code diagon.settings.[cluster.routing.allocation.enable]}
 */
@ConfigurationProperties("diagon")
public record MasterProperties(
        @DefaultValue NodeProperties node,
        @DefaultValue ClusterProperties cluster,
        @DefaultValue RaftProperties raft,
        @DefaultValue FailureDetectorProperties failureDetector,
        @DefaultValue GrpcProperties grpc,
        @DefaultValue RemoteStoreProperties remoteStore,
        @DefaultValue Map<String, String> settings) {

    /**
     * A repository that the leader registers, and that new indices upload to.
     *
     * @param type empty: there is none
     */
    public record RemoteStoreProperties(
            @DefaultValue("remote-store") String name,
            @DefaultValue("") String type,
            @DefaultValue Map<String, String> settings) {
        Optional<Repository> repository() {
            return type.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Repository.newBuilder()
                            .setName(name)
                            .setType(type)
                            .putAllSettings(settings)
                            .build());
        }
    }

    /**
     * @param name also the id of the Raft peer
     * @param host the address that other nodes connect to
     */
    public record NodeProperties(
            @DefaultValue("master-0") String name,
            @DefaultValue("127.0.0.1") String host) {}

    /**
     * @param adopt the uuid of a cluster that has lost its masters; its nodes may join, and bring their indices
     * @param adoptWait how long the adoption waits for a data node of that cluster
     * @param featureLevel the leader raises the level of the cluster to this one, when all nodes support it
     */
    public record ClusterProperties(
            @DefaultValue("diagon") String name,
            @DefaultValue("") String adopt,
            @DefaultValue("2m") Duration adoptWait,
            @DefaultValue("0") int featureLevel) {}

    /**
     * @param peers every master as {@code id@host:raftPort:grpcPort}; empty if this is the only master. A master that
     *     is not among them waits until it is added.
     */
    public record RaftProperties(
            @DefaultValue("9302") int port,
            @DefaultValue({}) List<String> peers,
            @DefaultValue("data/master") Path directory,
            @DefaultValue("1s") Duration electionTimeout) {}

    /**
     * @param interval the expected interval between heartbeats
     * @param misses how many missed heartbeats remove a node whose connection has closed
     * @param timeout how long a node with an open connection may send no heartbeat
     */
    public record FailureDetectorProperties(
            @DefaultValue("1s") Duration interval,
            @DefaultValue("3") int misses,
            @DefaultValue("30s") Duration timeout) {

        public FailureDetectorProperties {
            if (!interval.isPositive()) {
                throw new IllegalArgumentException(
                        "diagon.failure-detector.interval must be positive, not [" + interval + "]");
            }
            if (misses < 1) {
                throw new IllegalArgumentException(
                        "diagon.failure-detector.misses must be at least 1, not [" + misses + "]");
            }
        }

        NodeRegistry.Timeouts timeouts() {
            Duration missed = interval.multipliedBy(misses);
            return new NodeRegistry.Timeouts(missed, Comparators.max(timeout, missed));
        }
    }

    public record GrpcProperties(@DefaultValue("9301") int port) {}
}
