package io.diagon.coordinator.core.admin;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StateSize;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.WorkloadGroup;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.dsl.json.Json;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.Ledger;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.Sender;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.WorkloadUsage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

/** Collects the ledgers of the nodes, as the JSON of {@code _wlm/stats}. Thread-safe. */
public final class WorkloadStats {
    private final NodeLedger ledger;
    private final StatsCollector stats;
    private final CoordinatorClient peers;

    public WorkloadStats(NodeLedger ledger, StatsCollector stats, CoordinatorClient peers) {
        this.ledger = ledger;
        this.stats = stats;
        this.peers = peers;
    }

    /** The entries of this coordinator. Blocks. */
    public List<WorkloadUsage> own() {
        return ledger.usage();
    }

    /** @param groups by the id of each node that has answered, and then by the id of the group */
    public record Collected(int askedNodes, SortedMap<String, Map<String, Json>> groups) {}

    /**
     * Asks the nodes, and waits for them. The leading master stands for the cluster state.
     *
     * @param nodes expressions as in {@code _nodes}; empty: all
     * @param groups ids; empty: all
     * @param onlyBreaches whether to leave out the groups that are within their limits
     * @param memory pays for the answers of other coordinators
     */
    public Collected collect(
            ClusterState state,
            List<String> nodes,
            List<String> groups,
            boolean onlyBreaches,
            boolean withUsers,
            MemoryAccount memory) {
        Collection<Node> asked = NodeResolver.resolve(state, nodes.isEmpty() ? List.of("_all") : nodes, stats.ownId());
        SortedMap<String, Map<String, Json>> found = new ConcurrentSkipListMap<>();
        try (ExecutorService threads = CurrentUser.threadPerTask()) {
            for (Node node : asked) {
                if (node.getId().equals(stats.ownId())) {
                    found.put(node.getId(), byGroup(state, own(), withUsers));
                } else if (node.getRolesList().contains(NodeRole.COORDINATOR)) {
                    threads.execute(() ->
                            ofPeer(node, withUsers, memory).ifPresent(all -> found.put(node.getId(), all.members())));
                } else if (node.getRolesList().contains(NodeRole.MASTER)) {
                    boolean leads = node.getId().equals(state.masterNodeId());
                    found.put(node.getId(), byGroup(state, leads ? StateSize.usage(state) : List.of(), withUsers));
                }
            }
            stats.workloads(state.nodesWith(NodeRole.DATA).stream()
                            .filter(asked::contains)
                            .toList())
                    .nodes()
                    .forEach((node, own) -> found.put(node.getId(), byGroup(state, own.getWorkloadsList(), withUsers)));
        }
        found.replaceAll((_, all) -> Maps.filterEntries(
                all,
                group -> (groups.isEmpty() || groups.contains("_all") || groups.contains(group.getKey()))
                        && (!onlyBreaches || isAboveLimit(state, group.getKey(), group.getValue()))));
        return new Collected(asked.size(), found);
    }

    private Optional<Json> ofPeer(Node node, boolean withUsers, MemoryAccount memory) {
        return Optional.ofNullable(peers.ask(node, "GET", "/_wlm/_local/stats?users=" + withUsers, memory))
                .flatMap(answer -> answer.find(node.getId()))
                .flatMap(entry -> entry.find(WorkloadGroup.KIND));
    }

    private static boolean isAboveLimit(ClusterState state, String name, Json usage) {
        return WorkloadGroup.find(state, name).stream()
                .flatMap(group -> group.limits().entrySet().stream())
                .anyMatch(limit -> usage.at(limit.getKey(), "current_usage").asDouble() > limit.getValue());
    }

    private static Map<String, Json> byGroup(ClusterState state, List<WorkloadUsage> entries, boolean withUsers) {
        SortedMap<String, List<WorkloadUsage>> groups = Ledger.byGroup(entries);
        // A deleted group stays only while it holds something.
        groups.entrySet()
                .removeIf(group -> !group.getKey().equals(Sender.DEFAULT_GROUP)
                        && WorkloadGroup.find(state, group.getKey()).isEmpty()
                        && Ledger.sum(group.getValue()).getHeldCount() == 0);
        WorkloadGroup.all(state).forEach(group -> groups.putIfAbsent(group.name(), List.of()));
        return new TreeMap<>(Maps.transformValues(
                groups, own -> toJson(own).with("users", withUsers ? byUser(own) : null)));
    }

    private static Json byUser(List<WorkloadUsage> entries) {
        Map<String, List<WorkloadUsage>> users = entries.stream()
                .filter(usage -> !usage.getUser().isEmpty())
                .collect(Collectors.groupingBy(usage -> usage.getUser().replace('\n', '/')));
        return Json.object(new TreeMap<>(Maps.transformValues(users, WorkloadStats::toJson)));
    }

    private static Json toJson(List<WorkloadUsage> entries) {
        WorkloadUsage sum = Ledger.sum(entries);
        return Json.EMPTY_OBJECT
                .with("total_completions", Json.of(sum.getCompletions()))
                .with("total_rejections", Json.of(sum.getRejections()))
                .with("total_cancellations", Json.of(sum.getCancellations()))
                .with("cpu", resource(sum.getCpu(), 0).with("time_in_nanos", Json.of(sum.getCpuNanos())))
                .with("memory", resource(sum.getMemory(), sum.getMemoryRejections()))
                .with("held", ResourceKind.toJson(new TreeMap<>(sum.getHeldMap())));
    }

    /** A share delays or rejects a request, and cancels none. */
    private static Json resource(double usage, long rejections) {
        return ResourceKind.toJson(Math.round(usage * 1e6) / 1e6)
                .under("current_usage")
                .with("cancellations", Json.of(0))
                .with("rejections", Json.of(rejections));
    }
}
