package io.diagon.master.allocation;

import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.settings.ShardRuleSettings;

/**
 * Limits the primaries on a node, in total and for each index. A promotion asks no decider, so a failover may exceed
 * the limits. Primaries then move away.
 */
final class PrimariesLimitDecider extends AllocationDecider {
    PrimariesLimitDecider() {
        super("primary_shards_limit");
    }

    @Override
    AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return copy.getPrimary() ? check(round, index, node.getId(), 1) : yes();
    }

    @Override
    AllocationDecision canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return copy.getPrimary() ? check(round, index, node.getId(), 0) : yes();
    }

    private AllocationDecision check(AllocationRound round, MutableIndexRouting index, String node, int added) {
        int limit = round.settings().get(ShardRuleSettings.PRIMARIES_PER_NODE);
        if (limit > 0 && round.counts().primariesOn(node) + added > limit) {
            return tooMany(ShardRuleSettings.PRIMARIES_PER_NODE, limit);
        }
        int indexLimit = IndexSettings.PRIMARIES_PER_NODE.in(index.metadata().getSettingsMap());
        return indexLimit > 0 && primariesOn(node, index) + added > indexLimit
                ? tooMany(IndexSettings.PRIMARIES_PER_NODE, indexLimit)
                : yes();
    }

    private static long primariesOn(String node, MutableIndexRouting index) {
        return index.shards().stream()
                .filter(copy -> copy.getPrimary() && ShardCounts.finalNode(copy).equals(node))
                .count();
    }

    private AllocationDecision tooMany(Setting<Integer> setting, int limit) {
        return no("too many primary shards allocated to this node, setting [" + setting.name() + "=" + limit + "]");
    }
}
