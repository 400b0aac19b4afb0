package io.diagon.settings;

import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** The {@link ClusterSettings} that limit the shards of all indices, or give them defaults. */
public final class ShardRuleSettings {
    static final SettingCatalogue ALL = new SettingCatalogue();

    public static final Setting<Integer> PRIMARIES_PER_NODE = ALL.dynamic(
            "cluster.routing.allocation.total_primary_shards_per_node",
            "-1",
            ValueType.integer(-1),
            "the primaries that one node may hold; `-1`: no limit");
    public static final Setting<Boolean> SAME_HOST = ALL.dynamic(
            "cluster.routing.allocation.same_shard.host",
            "false",
            ValueType.bool(),
            "whether the copies of a shard need different hosts");
    public static final Setting<Boolean> AWARENESS_BALANCE = ALL.dynamic(
            "cluster.routing.allocation.awareness.balance",
            "false",
            ValueType.bool(),
            "whether a new number of copies must be a multiple of the number of forced awareness values");
    public static final Setting<Duration> NODE_LEFT_DELAY = ALL.dynamic(
            "cluster.routing.allocation.unassigned.node_left.delayed_timeout",
            "1m",
            ValueType.duration("0"),
            "of indices without `index.unassigned.node_left.delayed_timeout`");
    public static final Setting<Integer> MAX_SHARDS = ALL.dynamic(
            "cluster.routing.allocation.total_shards_limit",
            "-1",
            ValueType.integer(-1),
            "the copies of all open indices; `-1`: no limit");
    public static final Setting<Boolean> IGNORES_DOT_INDICES = ALL.dynamic(
            "cluster.ignore_dot_indexes",
            "false",
            ValueType.bool(),
            "indices that begin with a dot may exceed the limits of open copies, but data streams may not");
    public static final Setting<Duration> DEFAULT_REFRESH = ALL.dynamic(
            "cluster.default.index.refresh_interval",
            "1s",
            ValueType.duration("-1"),
            "of indices without `index.refresh_interval`");
    public static final Setting<Duration> MIN_REFRESH = ALL.dynamic(
            "cluster.minimum.index.refresh_interval",
            "0ms",
            ValueType.duration("0"),
            "the lowest new value of `index.refresh_interval`, apart from `-1`");

    private ShardRuleSettings() {}

    /** How long the replicas of this index wait for a lost node. */
    public static long nodeLeftDelayMillis(IndexMetadata index, Map<String, String> cluster) {
        return IndexSettings.NODE_LEFT_DELAY
                .in(index.getSettingsMap(), NODE_LEFT_DELAY.in(cluster))
                .toMillis();
    }

    static void checkTogether(Set<String> changed, Map<String, String> all) {
        Duration refresh = DEFAULT_REFRESH.in(all);
        if ((changed.contains(DEFAULT_REFRESH.name()) || changed.contains(MIN_REFRESH.name()))
                && !refresh.isNegative()
                && refresh.compareTo(MIN_REFRESH.in(all)) < 0) {
            throw SearchException.invalid(
                    "[" + MIN_REFRESH.name() + "] must not exceed [" + DEFAULT_REFRESH.name() + "]");
        }
    }
}
