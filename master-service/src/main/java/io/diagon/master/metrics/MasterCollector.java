package io.diagon.master.metrics;

import io.diagon.cluster.ClusterState;
import io.diagon.master.allocation.AllocationSettings;
import io.diagon.master.allocation.ClusterReports;
import io.diagon.master.allocation.DiskUsage;
import io.diagon.master.discovery.Membership;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.RaftNode;
import io.diagon.metrics.Samples;
import io.diagon.metrics.ServiceCollector;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.text.LowerCase;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the gauges of the master when Prometheus scrapes it. One scrape reads a single cluster state, so its values are
 * consistent. Every master reports the cluster state; only the leader reports heartbeats and disks.
 */
public final class MasterCollector implements MultiCollector {
    /** Reasons that get a label of their own. All others are counted as {@link #OTHER}. */
    private static final List<String> UNASSIGNED_REASONS = List.of(
            "INDEX_CREATED", "NODE_LEFT", "NODE_RESTARTED", "ALLOCATION_FAILED", "REPLICA_ADDED", "REROUTE_CANCELLED");

    private static final String OTHER = "OTHER";
    /** Several Raft heartbeats. */
    private static final Duration ALIVE_WITHIN = Duration.ofSeconds(3);

    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final double MILLIS_PER_SECOND = TimeUnit.SECONDS.toMillis(1);

    private final ServiceCollector.Labelled self;
    private final RaftNode raft;
    private final CommandQueue commands;
    private final NodeRegistry registry;
    private final Supplier<Map<String, String>> configured;
    private long measuredTerm = -1;
    private long measuredVersion = -1;
    private int stateBytes;

    /** @param configured the current settings of the masters' configuration */
    public MasterCollector(
            ServiceCollector.Labelled self,
            RaftNode raft,
            CommandQueue commands,
            NodeRegistry registry,
            Supplier<Map<String, String>> configured) {
        this.self = self;
        this.raft = raft;
        this.commands = commands;
        this.registry = registry;
        this.configured = configured;
    }

    @Override
    public MetricSnapshots collect() {
        ClusterState state = raft.stateMachine().current();
        Samples samples = self.samples();
        addRaft(samples);
        samples.gauge("diagon_cluster_commands_pending", "cluster commands in the queue", commands.pending());
        samples.gauge("diagon_cluster_state_version", "version of the cluster state", state.version());
        samples.gauge("diagon_cluster_state_bytes", "size of the cluster state", stateBytes(state));
        addNodes(samples, state);
        addShards(samples, state);
        addHealth(samples, state);
        if (raft.leads()) {
            addHeartbeats(samples, state);
            addDisks(samples, state);
        }
        return samples.snapshots();
    }

    private void addRaft(Samples samples) {
        boolean leads = raft.leads();
        samples.gauge("diagon_raft_leader", "1 if this master is the leader", leads ? 1 : 0);
        samples.gauge(
                "diagon_raft_leader_known",
                "1 if this master knows a leader",
                raft.leader().isPresent() ? 1 : 0);
        samples.gauge("diagon_raft_term", "current Raft term", raft.term());
        samples.gauge("diagon_raft_applied_index", "last applied log entry", raft.appliedIndex());
        samples.gauge("diagon_raft_committed_index", "last log entry that a majority has", raft.committedIndex());
        samples.gauge(
                "diagon_raft_peers", "masters in the Raft group", raft.members().size());
        if (leads) {
            samples.gauge(
                    "diagon_raft_peers_alive",
                    "masters that answered recently, including the leader",
                    raft.followers(ALIVE_WITHIN).size() + 1);
        }
        raft.stateMachine().snapshot().ifPresent(snapshot -> {
            samples.gauge(
                    "diagon_raft_snapshot_age_seconds",
                    "age of the last snapshot",
                    (System.currentTimeMillis() - snapshot.millis()) / MILLIS_PER_SECOND);
            samples.gauge("diagon_raft_snapshot_bytes", "size of the last snapshot", snapshot.bytes());
        });
    }

    /** Serializes each state only once, since that is expensive. */
    private synchronized int stateBytes(ClusterState state) {
        if (state.term() != measuredTerm || state.version() != measuredVersion) {
            stateBytes = state.toMessage().getSerializedSize();
            measuredTerm = state.term();
            measuredVersion = state.version();
        }
        return stateBytes;
    }

    private static void addNodes(Samples samples, ClusterState state) {
        for (NodeRole role : List.of(NodeRole.MASTER, NodeRole.DATA, NodeRole.COORDINATOR)) {
            long count = state.nodesWith(role).stream()
                    .filter(node -> !node.getSearchOnly())
                    .count();
            String name = role == NodeRole.DATA ? "data-node" : LowerCase.of(role.name());
            samples.gauge("diagon_cluster_nodes", "registered nodes", count, "role", name);
        }
        // An autoscaler removes search nodes, which must not look like the loss of a data node.
        long searchNodes =
                state.nodes().values().stream().filter(Node::getSearchOnly).count();
        samples.gauge("diagon_cluster_nodes", "registered nodes", searchNodes, "role", "search-node");
        samples.gauge(
                "diagon_cluster_nodes_leaving",
                "nodes that are shutting down",
                state.nodes().values().stream().filter(Node::getLeaving).count());
    }

    private static void addShards(Samples samples, ClusterState state) {
        Map<ShardRouting.State, Integer> states = new EnumMap<>(ShardRouting.State.class);
        Map<String, Integer> reasons = new HashMap<>();
        state.table()
                .routing()
                .values()
                .forEach(index -> index.getShardsList().forEach(copy -> {
                    states.merge(copy.getState(), 1, Integer::sum);
                    if (copy.getState() == ShardRouting.State.UNASSIGNED) {
                        String reason = copy.getUnassignedReason();
                        reasons.merge(UNASSIGNED_REASONS.contains(reason) ? reason : OTHER, 1, Integer::sum);
                    }
                }));
        for (ShardRouting.State one : ShardRouting.State.values()) {
            if (one != ShardRouting.State.UNRECOGNIZED) {
                samples.gauge(
                        "diagon_cluster_shards",
                        "shard copies by state",
                        states.getOrDefault(one, 0),
                        "state",
                        LowerCase.of(one.name()));
            }
        }
        Stream.concat(UNASSIGNED_REASONS.stream(), Stream.of(OTHER))
                .forEach(reason -> samples.gauge(
                        "diagon_cluster_shards_unassigned",
                        "unassigned shard copies by reason",
                        reasons.getOrDefault(reason, 0),
                        "reason",
                        LowerCase.of(reason)));
    }

    private static void addHealth(Samples samples, ClusterState state) {
        ClusterHealth health = ClusterHealth.of(state);
        samples.gauge("diagon_cluster_status", "0 green, 1 yellow, 2 red", health.status());
        samples.gauge("diagon_cluster_indices", "indices", state.indices().size());
        samples.gauge(
                "diagon_cluster_shards_without_primary", "shards without a started primary", health.withoutPrimary());
        samples.gauge(
                "diagon_cluster_shards_under_replicated",
                "shards with fewer in-sync copies than configured",
                health.underReplicated());
        samples.gauge(
                "diagon_cluster_shards_at_risk",
                "shards whose in-sync copies are all on nodes that are shutting down",
                health.atRisk());
    }

    private void addHeartbeats(Samples samples, ClusterState state) {
        List<String> others = state.nodes().values().stream()
                .filter(node -> !Membership.isMaster(node))
                .map(Node::getId)
                .toList();
        samples.gauge(
                "diagon_cluster_heartbeat_age_seconds",
                "age of the oldest last heartbeat",
                registry.oldestHeartbeatNanos(others) / NANOS_PER_SECOND);
    }

    private void addDisks(Samples samples, ClusterState state) {
        ClusterReports reports = registry.reports();
        AllocationSettings settings = AllocationSettings.of(state, configured.get());
        for (Node node : state.nodesWith(NodeRole.DATA)) {
            DiskUsage disk = reports.disks().getOrDefault(node.getId(), DiskUsage.UNKNOWN);
            if (disk.total() > 0) {
                String[] labels = {"data_node", node.getName()};
                samples.gauge("diagon_node_disk_total_bytes", "size of the data node's disk", disk.total(), labels);
                samples.gauge("diagon_node_disk_free_bytes", "free space on the disk", disk.free(), labels);
                samples.gauge(
                        "diagon_node_disk_watermark",
                        "exceeded watermark: 0 none, 1 low, 2 high, 3 flood stage",
                        settings.exceededWatermarks(disk),
                        labels);
            }
        }
    }
}
