package io.diagon.coordinator.core.admin;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.admin.ClusterHealth.Counts;
import io.diagon.coordinator.core.admin.ClusterHealth.IndexHealth;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.metrics.OpenSearchProcessMetrics;
import io.diagon.metrics.OpenSearchShardMetrics;
import io.diagon.metrics.Samples;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.ShardStats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The cluster's metrics under the names of OpenSearch's Prometheus exporter, for dashboards that were made for
 * OpenSearch.
 */
public final class ClusterMetrics {
    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final Self self;
    private final int maxIndices;

    public record Self(String cluster, String name, String id) {}

    /** @param maxIndices how many indices have time series of their own */
    public ClusterMetrics(ClusterStateWatcher watcher, StatsCollector stats, Self self, int maxIndices) {
        this.watcher = watcher;
        this.stats = stats;
        this.self = self;
        this.maxIndices = maxIndices;
    }

    /** Includes health and index metrics only if a cluster state is known. */
    public MetricSnapshots collect() {
        Samples samples = new Samples("cluster", self.cluster());
        OpenSearchProcessMetrics.add(samples, self.name(), self.id(), NodeRole.COORDINATOR);
        ClusterState state = watcher.current();
        samples.gauge(
                "opensearch_cluster_is_timedout_bool", "1 while no master responds", watcher.isConnected() ? 0 : 1);
        if (state.known()) {
            ClusterHealth health =
                    ClusterHealth.of(state, List.copyOf(state.indices().values()));
            addHealth(samples, health);
            new IndexMetrics(samples, maxIndices)
                    .add(health.indices(), stats.recent(state).byIndex());
        }
        return samples.snapshots();
    }

    private static void addHealth(Samples samples, ClusterHealth health) {
        samples.gauge(
                "opensearch_cluster_status",
                "0 green, 1 yellow, 2 red",
                health.status().number());
        samples.gauge("opensearch_cluster_nodes_number", "nodes", health.nodes());
        samples.gauge("opensearch_cluster_datanodes_number", "data nodes", health.dataNodes());
        samples.gauge(
                "opensearch_cluster_shards_active_percent",
                "copies that are active",
                health.counts().activePercent());
        addShardCounts(samples, "opensearch_cluster_shards_number", health.counts());
        addShardCount(
                samples,
                "opensearch_cluster_shards_number",
                "delayed_unassigned",
                health.counts().delayed());
    }

    /** @param labels in addition to {@code type} */
    private static void addShardCounts(Samples samples, String name, Counts counts, String... labels) {
        addShardCount(samples, name, "active", counts.active(), labels);
        addShardCount(samples, name, "active_primary", counts.activePrimary(), labels);
        addShardCount(samples, name, "initializing", counts.initializing(), labels);
        addShardCount(samples, name, "relocating", counts.relocating(), labels);
        addShardCount(samples, name, "unassigned", counts.unassigned(), labels);
    }

    private static void addShardCount(Samples samples, String name, String type, int count, String... labels) {
        samples.scope("", labels).gauge(name, "shard copies by state", count, "type", type);
    }

    /**
     * Metrics by index. The largest indices have time series of their own, the others are summed up under one name. So
     * sums over all indices are correct, and the number of time series is bounded.
     */
    static final class IndexMetrics {
        private static final String PREFIX = "opensearch_index_";
        private static final String ALL = "_all";
        private static final String OTHERS = "_other";

        private final Samples samples;
        private final int maxIndices;

        IndexMetrics(Samples samples, int maxIndices) {
            this.samples = samples;
            this.maxIndices = maxIndices;
        }

        void add(List<IndexHealth> indices, Map<String, List<ShardStats>> stats) {
            List<IndexHealth> bySize = indices.stream()
                    .sorted(Comparator.comparingLong(
                                    (IndexHealth index) -> StatsCollector.storeBytes(statsOf(index, stats)))
                            .reversed())
                    .toList();
            int separate = Math.min(maxIndices, bySize.size());
            for (IndexHealth index : bySize.subList(0, separate)) {
                add(index.index().getName(), List.of(index), statsOf(index, stats));
            }
            List<IndexHealth> rest = bySize.subList(separate, bySize.size());
            if (!rest.isEmpty() || maxIndices == 0) {
                List<ShardStats> merged = rest.stream()
                        .flatMap(index -> statsOf(index, stats).stream())
                        .toList();
                add(maxIndices == 0 ? ALL : OTHERS, rest, merged);
            }
        }

        private void add(String name, List<IndexHealth> indices, List<ShardStats> shards) {
            String[] index = {"index", name};
            int worst = indices.stream()
                    .mapToInt(one -> one.status().number())
                    .max()
                    .orElse(0);
            samples.gauge(PREFIX + "status", "0 green, 1 yellow, 2 red", worst, index);
            int primaries = indices.stream()
                    .map(IndexHealth::index)
                    .mapToInt(IndexMetadata::getNumberOfShards)
                    .sum();
            addShardCount(samples, PREFIX + "shards_number", "shards", primaries, index);
            addShardCounts(samples, PREFIX + "shards_number", ClusterHealth.Counts.sum(indices), index);
            addContext(name, "total", shards);
            addContext(name, "primaries", StatsCollector.primaries(shards));
        }

        private void addContext(String name, String context, List<ShardStats> shards) {
            String[] labels = {"index", name, "context", context};
            OpenSearchShardMetrics.add(samples, PREFIX, shards, labels);
            OpenSearchShardMetrics.addLogs(samples, PREFIX, shards, labels);
        }

        private static List<ShardStats> statsOf(IndexHealth index, Map<String, List<ShardStats>> stats) {
            return stats.getOrDefault(index.index().getUuid(), List.of());
        }
    }
}
