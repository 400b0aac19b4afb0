package io.diagon.master.allocation;

import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.ShardRuleSettings;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Asks all allocation deciders. One NO makes the result NO; otherwise one THROTTLE makes it THROTTLE. The deciders that
 * look at a single setting or state are nested here.
 */
final class AllocationDeciders {
    private static final List<AllocationDecider> ALL = List.of(
            new MaxRetryDecider(),
            new EnableDecider(),
            new NodeShutdownDecider(),
            new SameShardDecider(),
            new SearchReplicaDecider(),
            new ResizeDecider(),
            new FilterDecider(),
            new AwarenessDecider(),
            new ShardsLimitDecider(),
            new PrimariesLimitDecider(),
            new DiskThresholdDecider(),
            new ThrottlingDecider(),
            new RebalanceDecider());

    private AllocationDeciders() {}

    static Verdict canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return verdict(decider -> decider.canAllocate(round, index, copy, node));
    }

    static Verdict canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return verdict(decider -> decider.canRemain(round, index, copy, node));
    }

    static Verdict canRebalance(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        return verdict(decider -> decider.canRebalance(round, index, copy));
    }

    /** The nodes for which the limits of concurrent recoveries allow the copy now. */
    static Stream<Node> unthrottledNodes(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        if (ThrottlingDecider.isExempt(copy)) {
            return round.nodes().stream();
        }
        int limit = round.settings().get(ClusterSettings.CONCURRENT_RECOVERIES);
        return round.counts().outgoingRecoveries(index.primary(copy.getShard()).getNodeId()) >= limit
                ? Stream.empty()
                : round.nodes().stream().filter(node -> round.counts().incomingRecoveries(node.getId()) < limit);
    }

    private static Verdict verdict(Function<AllocationDecider, AllocationDecision> question) {
        Verdict worst = Verdict.YES;
        for (AllocationDecider decider : ALL) {
            switch (question.apply(decider).getVerdict()) {
                case NO -> {
                    return Verdict.NO;
                }
                case THROTTLE -> worst = Verdict.THROTTLE;
                case YES, UNRECOGNIZED -> {}
            }
        }
        return worst;
    }

    /** The decision of every decider, for the allocation explain and reroute APIs. */
    static List<AllocationDecision> explainAllocate(
            AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return ALL.stream()
                .map(decider -> decider.canAllocate(round, index, copy, node))
                .toList();
    }

    static Verdict worst(List<AllocationDecision> decisions) {
        if (decisions.stream().anyMatch(decision -> decision.getVerdict() == Verdict.NO)) {
            return Verdict.NO;
        }
        return decisions.stream().anyMatch(decision -> decision.getVerdict() == Verdict.THROTTLE)
                ? Verdict.THROTTLE
                : Verdict.YES;
    }

    /**
     * Retries a failed allocation after a growing delay. After {@code index.allocation.max_retries}, a primary waits
     * for an operator. An unassigned replica is tried again every few minutes: that costs a recovery, but the shard
     * does not stay without it after a full disk or a network fault.
     */
    private static final class MaxRetryDecider extends AllocationDecider {
        private static final IntervalFunction BACKOFF =
                IntervalFunction.ofExponentialBackoff(Duration.ofMillis(250), 2, Duration.ofSeconds(256));

        MaxRetryDecider() {
            super("max_retry");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            return retry(round, index, copy);
        }

        @Override
        AllocationDecision canRebalance(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
            return retry(round, index, copy);
        }

        private AllocationDecision retry(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
            int failures = copy.getFailedAllocations();
            if (failures == 0) {
                return yes();
            }
            int maxRetries = IndexSettings.MAX_RETRIES.in(index.metadata().getSettingsMap());
            long backoffMillis = BACKOFF.apply(failures + 1);
            boolean isDue = round.nowMillis() >= copy.getUnassignedMillis() + backoffMillis;
            if (failures >= maxRetries
                    && isDue
                    && (!copy.getPrimary()
                            // Memory and workers come back by themselves.
                            || copy.getUnassignedDetails().startsWith(ErrorCode.CIRCUIT_BREAKING.type())
                            || Uploads.isIdle(index.metadata(), copy.getShard())
                            || (index.isNewPrimary(copy) && !index.metadata().hasRecoverySource()))
                    && copy.getState() == ShardRouting.State.UNASSIGNED) {
                return yes("copy has waited after [" + failures + "] failed allocation attempts");
            }
            if (failures >= maxRetries) {
                return no("shard has exceeded the maximum number of retries [" + maxRetries
                        + "] on failed allocation attempts - manually call "
                        + "[/_cluster/reroute?retry_failed=true] to retry, ["
                        + copy.getUnassignedDetails() + "]");
            }
            return !isDue
                    ? throttle("waits before the next attempt after [" + failures + "] failed attempts")
                    : yes("shard has no more than [" + maxRetries + "] failed allocation attempts");
        }
    }

    /** Restricts allocation to some copies: {@code all}, {@code primaries}, {@code new_primaries} or {@code none}. */
    static final class EnableDecider extends AllocationDecider {
        EnableDecider() {
            super("enable");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            String enabled = round.settings()
                    .get(index.metadata(), IndexSettings.ALLOCATION_ENABLE, ClusterSettings.ALLOCATION_ENABLE);
            boolean allowed =
                    switch (enabled) {
                        case "none" -> false;
                        case "new_primaries" -> index.isNewPrimary(copy);
                        case "primaries" -> copy.getPrimary();
                        default -> true;
                    };
            return allowed ? yes() : no("allocations are restricted to [" + enabled + "]");
        }
    }

    /** A node that is shutting down gets no new copies. A node that is being drained loses the copies that it has. */
    private static final class NodeShutdownDecider extends AllocationDecider {
        NodeShutdownDecider() {
            super("node_shutdown");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            return node.getLeaving() ? no("node [" + node.getName() + "] is shutting down") : notDraining(node);
        }

        @Override
        AllocationDecision canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            return notDraining(node);
        }

        private AllocationDecision notDraining(Node node) {
            return node.getDraining() ? no("node [" + node.getName() + "] is being drained") : yes();
        }
    }

    /** Never places two copies of a shard on one node: they would be lost together. */
    private static final class SameShardDecider extends AllocationDecider {
        SameShardDecider() {
            super("same_shard");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            if (index.copies(copy.getShard())
                    .anyMatch(other -> other.getNodeId().equals(node.getId()))) {
                return no("a copy of this shard is already allocated to this node");
            }
            boolean sharesHost = round.settings().get(ShardRuleSettings.SAME_HOST)
                    && index.copies(copy.getShard())
                            .filter(other -> !other.equals(copy))
                            .map(other -> round.state().node(other.getNodeId()))
                            .anyMatch(other -> other != null && other.getHost().equals(node.getHost()));
            return sharesHost
                    ? no("a copy of this shard is already allocated to the host [" + node.getHost()
                            + "], cluster setting [" + ShardRuleSettings.SAME_HOST.name() + "=true]")
                    : yes();
        }
    }

    /** Places search replicas on search nodes, and all other copies elsewhere. */
    private static final class SearchReplicaDecider extends AllocationDecider {
        SearchReplicaDecider() {
            super("search_replica_allocation");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            return copy.getSearchOnly() == node.getSearchOnly()
                    ? yes()
                    : no("nodes with the role [search] have all search replicas, and no other copies");
        }
    }

    /** Limits the number of copies on a node, in total and for each index. */
    private static final class ShardsLimitDecider extends AllocationDecider {
        ShardsLimitDecider() {
            super("shards_limit");
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            int limit = round.settings().get(ClusterSettings.SHARDS_PER_NODE);
            int count = round.counts().onNode(node.getId());
            if (limit > 0 && count >= limit) {
                return no("too many shards [" + count + "] allocated to this node, cluster setting ["
                        + ClusterSettings.SHARDS_PER_NODE.name() + "=" + limit + "]");
            }
            int indexLimit = IndexSettings.SHARDS_PER_NODE.in(index.metadata().getSettingsMap());
            int indexCount = round.counts().onNode(node.getId(), index.uuid());
            if (indexLimit > 0 && indexCount >= indexLimit) {
                return no("too many shards [" + indexCount + "] allocated to this node for index ["
                        + index.metadata().getName() + "], index setting [" + IndexSettings.SHARDS_PER_NODE.name() + "="
                        + indexLimit + "]");
            }
            return yes();
        }
    }

    /**
     * Limits the concurrent recoveries to and from a node. Unassigned primaries and search replicas take little or
     * nothing from other nodes, and are not limited.
     *
     * <p>Each recovery makes new versions of its index, and a request that waits keeps the version of its start. So
     * recoveries also pause while the old versions of their owner take much heap on a node. Indices without an
     * owner belong to a trusted user.
     */
    private static final class ThrottlingDecider extends AllocationDecider {
        private static final long MAX_OLD_BYTES = 32 << 20;

        ThrottlingDecider() {
            super("throttling");
        }

        static boolean isExempt(ShardRouting copy) {
            return copy.getSearchOnly() || (copy.getPrimary() && copy.getState() == ShardRouting.State.UNASSIGNED);
        }

        @Override
        AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
            if (isExempt(copy)) {
                return yes();
            }
            String owner = index.metadata().getOwner();
            if (!owner.isEmpty() && round.reports().oldDefinitionBytes().getOrDefault(owner, 0L) > MAX_OLD_BYTES) {
                return throttle("running requests keep too many old versions of the indices of this owner");
            }
            int limit = round.settings().get(ClusterSettings.CONCURRENT_RECOVERIES);
            if (round.counts().incomingRecoveries(node.getId()) >= limit) {
                return throttle("reached the limit of incoming shard recoveries [" + limit + "], cluster setting ["
                        + ClusterSettings.CONCURRENT_RECOVERIES.name() + "]");
            }
            String source = index.primary(copy.getShard()).getNodeId();
            if (round.counts().outgoingRecoveries(source) >= limit) {
                return throttle("reached the limit of outgoing shard recoveries [" + limit + "] on the node [" + source
                        + "] which holds the primary, cluster setting [" + ClusterSettings.CONCURRENT_RECOVERIES.name()
                        + "]");
            }
            return yes();
        }
    }

    /** Decides when copies may be moved for balance: which copies, in which cluster state, and how many at a time. */
    private static final class RebalanceDecider extends AllocationDecider {
        RebalanceDecider() {
            super("rebalance");
        }

        @Override
        AllocationDecision canRebalance(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
            String enabled = round.settings()
                    .get(index.metadata(), IndexSettings.REBALANCE_ENABLE, ClusterSettings.REBALANCE_ENABLE);
            boolean allowed =
                    switch (enabled) {
                        case "none" -> false;
                        case "primaries" -> copy.getPrimary();
                        case "replicas" -> !copy.getPrimary();
                        default -> true;
                    };
            if (!allowed) {
                return no("rebalancing is restricted to [" + enabled + "]");
            }
            String when = round.settings().get(ClusterSettings.ALLOW_REBALANCE);
            boolean ready =
                    switch (when) {
                        case "always" -> true;
                        case "indices_primaries_active" -> round.counts().inactivePrimaries() == 0;
                        default -> round.counts().inactiveCopies() == 0;
                    };
            if (!ready) {
                return no("rebalancing is not allowed until all copies are active, cluster setting ["
                        + ClusterSettings.ALLOW_REBALANCE.name() + "=" + when + "]");
            }
            int limit = round.settings().get(ClusterSettings.CONCURRENT_REBALANCE);
            return limit >= 0 && round.counts().relocations() >= limit
                    ? throttle("reached the limit of concurrently rebalancing shards [" + limit + "], cluster setting ["
                            + ClusterSettings.CONCURRENT_REBALANCE.name() + "]")
                    : yes();
        }
    }
}
