package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cluster settings that Diagon acts on. The rest of those of OpenSearch are {@link OtherSettings}. Unknown settings
 * are rejected.
 */
public final class ClusterSettings {
    private static final String ALLOCATION = "cluster.routing.allocation.";
    private static final String FORCED_AWARENESS = ALLOCATION + "awareness.force.";
    private static final SettingCatalogue ALL = new SettingCatalogue("cluster-settings.tsv", groups());

    public static final Setting<String> ALLOCATION_ENABLE = ALL.dynamic(
            ALLOCATION + "enable",
            "all",
            ValueType.oneOf(
                    "Illegal allocation.enable value [%S]", Set.of("all", "primaries", "new_primaries", "none")),
            "the copies that get a node: `all`, `primaries`, `new_primaries` or `none`");
    public static final Setting<String> REBALANCE_ENABLE = ALL.dynamic(
            "cluster.routing.rebalance.enable",
            "all",
            ValueType.oneOf("Illegal rebalance.enable value [%S]", Set.of("all", "primaries", "replicas", "none")),
            "the copies that move for balance: `all`, `primaries`, `replicas` or `none`");
    public static final Setting<String> ALLOW_REBALANCE = ALL.dynamic(
            ALLOCATION + "allow_rebalance",
            "indices_all_active",
            ValueType.choice("always", "indices_primaries_active", "indices_all_active"),
            "when balancing begins: `always`, `indices_primaries_active` or `indices_all_active`");
    public static final Setting<Integer> CONCURRENT_REBALANCE = ALL.dynamic(
            ALLOCATION + "cluster_concurrent_rebalance",
            "2",
            ValueType.integer(-1),
            "moves for balance at a time; `-1`: no limit");
    public static final Setting<Integer> CONCURRENT_RECOVERIES = ALL.dynamic(
            ALLOCATION + "node_concurrent_recoveries", "2", ValueType.integer(0), "recoveries of one node at a time");
    public static final Setting<Integer> SHARDS_PER_NODE = ALL.dynamic(
            ALLOCATION + "total_shards_per_node",
            "-1",
            ValueType.integer(-1),
            "the copies that one node may hold; `-1`: no limit");
    public static final Setting<List<String>> AWARENESS = ALL.dynamic(
            ALLOCATION + "awareness.attributes",
            "",
            ValueType.list(),
            "attributes of nodes, such as `zone`, over whose values the copies of a shard spread");
    public static final Setting<Boolean> DISK_ENABLED = ALL.dynamic(
            ALLOCATION + "disk.threshold_enabled", "true", ValueType.bool(), "whether the watermarks apply");
    public static final Setting<DiskWatermark> DISK_LOW = ALL.dynamic(
            ALLOCATION + "disk.watermark.low", "85%", DiskWatermark::parse, "above it, a node gets no new copies");
    public static final Setting<DiskWatermark> DISK_HIGH = ALL.dynamic(
            ALLOCATION + "disk.watermark.high", "90%", DiskWatermark::parse, "above it, copies move to other nodes");
    public static final Setting<DiskWatermark> DISK_FLOOD = ALL.dynamic(
            ALLOCATION + "disk.watermark.flood_stage",
            "95%",
            DiskWatermark::parse,
            "above it, the indices on the node refuse writes");
    public static final Setting<Float> BALANCE_SHARD =
            weight("balance.shard", "0.45", "the weight of all copies on a node");
    public static final Setting<Float> BALANCE_INDEX =
            weight("balance.index", "0.55", "the weight of the copies of one index on a node");
    public static final Setting<Float> BALANCE_LOAD = weight("balance.load", "1.0", "the weight of the load of a node");
    public static final Setting<Float> BALANCE_THRESHOLD =
            weight("balance.threshold", "1.0", "the imbalance above which a copy moves");
    public static final Setting<AutoCreateIndex> AUTO_CREATE_INDEX = ALL.dynamic(
            "action.auto_create_index",
            "true",
            AutoCreateIndex::parse,
            "whether a write creates its index: `true`, `false`, or patterns with `+` and `-`");
    public static final Setting<Integer> MAX_BUCKETS = ALL.dynamic(
            "search.max_buckets",
            "65535",
            ValueType.integer(0),
            "buckets per response. If it is not set, the coordinator's configuration applies");
    public static final Setting<Duration> DEFAULT_KEEP_ALIVE = ALL.dynamic(
            "search.default_keep_alive", "5m", ValueType.duration("0"), "must not exceed `search.max_keep_alive`");
    public static final Setting<Duration> MAX_KEEP_ALIVE = ALL.dynamic(
            "search.max_keep_alive",
            "1d",
            ValueType.duration("0"),
            "of a scroll. If it is not set, the coordinator's configuration applies");
    public static final Setting<Duration> POINT_IN_TIME_MAX_KEEP_ALIVE = ALL.dynamic(
            "point_in_time.max_keep_alive",
            "1d",
            ValueType.duration("0"),
            "of a point in time. If it is not set, the coordinator's configuration applies");
    public static final Setting<Boolean> ALLOW_EXPENSIVE_QUERIES = ALL.dynamic(
            "search.allow_expensive_queries",
            "true",
            ValueType.bool(),
            "whether searches may use queries that are slow by their kind");
    public static final Setting<Boolean> PHASE_TOOK = ALL.dynamic(
            "search.phase_took_enabled", "false", ValueType.bool(), "the default of the URL parameter `phase_took`");
    public static final Setting<Boolean> DERIVED_FIELDS = ALL.dynamic(
            "search.derived_field.enabled",
            "true",
            ValueType.bool(),
            "whether searches have [derived fields](../guides/scripts.md#derived-fields)");
    public static final Setting<Integer> MAX_INGEST_PROCESSORS = ALL.dynamic(
            "cluster.ingest.max_number_processors",
            Integer.toString(Integer.MAX_VALUE),
            ValueType.integer(1),
            "how many processors a new ingest pipeline may have");
    public static final Setting<Long> RECOVERY_BYTES_PER_SECOND = ALL.dynamic(
            "indices.recovery.max_bytes_per_sec",
            "40mb",
            ValueType.size("-1"),
            "what one node sends to recovering copies; `0` and `-1`: no limit");
    public static final Setting<HeapLimit> REQUEST_MEMORY = ALL.dynamic(
            "indices.breaker.request.limit",
            "60%",
            HeapLimit::parse,
            "limit of the request breaker: the heap of all requests on a coordinator, and of all "
                    + "responses on a data node");
    public static final Setting<Duration> REQUEST_TIMEOUT = ALL.dynamic(
            "cluster.request.timeout",
            "10m",
            ValueType.duration("1s"),
            "the deadline of a request from its first byte, and of each batch of an export or a reindex");
    public static final Setting<Integer> MAX_SHARDS_PER_NODE = ALL.dynamic(
            "cluster.max_shards_per_node",
            "1000",
            ValueType.integer(1),
            "the copies of open indices, assigned or not, may be this many times the data nodes");
    public static final Setting<HeapLimit> MAX_SHARD_MEMORY = ALL.dynamic(
            "cluster.max_shard_memory_per_node",
            "50%",
            HeapLimit::parse,
            "the memory for the mappings of all copies, and for closed indices; at least 256 MB. A percentage refers "
                    + "to `diagon.native-memory.limit-bytes`");
    public static final Setting<HeapLimit> MAX_STATE_SIZE = ALL.dynamic(
            "cluster.max_state_size",
            "25%",
            HeapLimit::parse,
            "the heap that the cluster state may take on each node. A percentage refers to the heap of the master");

    /** A master as {@code id@host:raftPort:grpcPort}. */
    public static final Pattern MASTER = Pattern.compile("([^@\\s]+)@([^:\\s]+):(\\d{1,5}):(\\d{1,5})");

    public static final Setting<List<String>> MASTERS = ALL.dynamic(
            "cluster.masters",
            "",
            ClusterSettings::masters,
            "the leader adds and removes masters until the Raft group has these; empty: the group stays as it is");
    public static final Setting<Boolean> DESTRUCTIVE_REQUIRES_NAME = ALL.dynamic(
            "action.destructive_requires_name",
            "false",
            ValueType.bool(),
            "whether indices can be deleted and closed only by their names, and not by patterns");
    public static final Setting<Long> MAX_SEARCHED_SHARDS = ALL.dynamic(
            "action.search.shard_count.limit", Long.toString(Long.MAX_VALUE), ValueType.whole(1), "shards per search");
    public static final Setting<Boolean> CREATE_INDEX_BLOCK =
            ALL.dynamic("cluster.blocks.create_index", "false", ValueType.bool(), "refuses new indices");
    public static final Setting<Boolean> READ_ONLY_BLOCK = ALL.dynamic(
            "cluster.blocks.read_only", "false", ValueType.bool(), "refuses writes and changes of metadata");
    public static final Setting<Boolean> READ_ONLY_ALLOW_DELETE_BLOCK = ALL.dynamic(
            "cluster.blocks.read_only_allow_delete",
            "false",
            ValueType.bool(),
            "like `read_only`, but an index can be deleted");
    public static final Setting<Integer> DEFAULT_REPLICAS = ALL.dynamic(
            "cluster.default_number_of_replicas",
            "1",
            ValueType.integer(0, IndexSettings.MAX_REPLICAS),
            "of new indices");
    public static final Setting<String> DEFAULT_REPOSITORY = ALL.dynamic(
            "cluster.remote_store.repository",
            "",
            ValueType.text(),
            "new indices get it as `index.remote_store.repository`");
    public static final Setting<String> WORKLOAD_MODE = ALL.dynamic(
            "wlm.workload_group.mode",
            "enabled",
            ValueType.choice("enabled", "monitor_only", "disabled"),
            "the shares of [workload groups](../guides/workload-groups.md) apply only with `enabled`");
    public static final Setting<Duration> SWEEP_INTERVAL = ALL.dynamic(
            "cluster.remote_store.sweep_interval",
            "1h",
            ValueType.duration("1s"),
            "the time between two [sweeps](../guides/object-storage.md#snapshots-and-the-sweep)");
    public static final Setting<Duration> SWEEP_GRACE_PERIOD = ALL.dynamic(
            "cluster.remote_store.sweep_grace_period",
            "6h",
            ValueType.duration("0s"),
            "how long garbage stays in a repository. A longer time costs space, and leaves more time to "
                    + "notice an accident");
    public static final Setting<Duration> SCRUB_INTERVAL = ALL.dynamic(
            "cluster.scrub.interval",
            "7d",
            ValueType.duration("-1"),
            "the time between two scrubs of a copy; -1: none");
    public static final Setting<Integer> SCRUB_REQUESTS = ALL.dynamic(
            "cluster.scrub.max_requests_per_sec",
            "10",
            ValueType.integer(1),
            "the requests of one node's scrubs to repositories");
    public static final Setting<Long> SCRUB_BYTES = ALL.dynamic(
            "cluster.scrub.max_bytes_per_sec",
            "20mb",
            ValueType.size("1mb"),
            "the reads of one node's scrubs, from all sources. The default covers 12 TB a week");
    public static final Setting<Boolean> STRICT_SEARCH_REPLICAS = ALL.dynamic(
            "cluster.routing.search_replica.strict",
            "true",
            ValueType.bool(),
            "whether the searches of an index with search replicas fail rather than go to its other copies");
    public static final Setting<Boolean> CLOSE_ENABLED =
            ALL.dynamic("cluster.indices.close.enable", "true", ValueType.bool(), "whether indices can be closed");
    public static final Setting<Duration> SEARCH_TIMEOUT = ALL.dynamic(
            "search.default_search_timeout",
            "-1",
            ValueType.duration("-1"),
            "of searches without `timeout`; `-1`: none");
    public static final Setting<String> REPORTED_VERSION = ALL.dynamic(
            "compatibility.reported_version",
            "3.8.0",
            (text, setting) -> {
                if (!text.matches("\\d{1,2}\\.\\d{1,2}\\.\\d{1,2}")) {
                    throw invalid("[" + setting + "] must be a version such as 2.19.0, not [" + text + "]");
                }
                return text;
            },
            "the version of OpenSearch that clients are told. OpenSearch Dashboards needs its own major version");
    public static final Setting<Boolean> OVERRIDE_MAIN_VERSION = ALL.dynamic(
            "compatibility.override_main_response_version",
            "false",
            ValueType.bool(),
            "whether `GET /` reports Elasticsearch 7.10.2, which old Beats and Logstash need");

    static {
        ALL.addAll(RequestSettings.ALL);
        ALL.addAll(ShardRuleSettings.ALL);
        BackpressureSettings.all()
                .forEach(setting ->
                        ALL.add(setting, "no effect; see [overload](failure-behaviour.md#a-node-is-overloaded)"));
        TopQuerySettings.all().forEach(setting -> ALL.add(setting, "see [top queries](../guides/insights.md)"));
        ALL.addAll(QuerySettings.ALL);
        ALL.addAll(AlertingSettings.ALL);
        ALL.addAll(PolicySettings.OF_CLUSTER);
    }

    private ClusterSettings() {}

    private static Setting<Float> weight(String name, String defaultText, String description) {
        return ALL.dynamic(ALLOCATION + name, defaultText, ValueType.decimal(0, Float.MAX_VALUE), description);
    }

    private static Map<Pattern, Function<String, Setting<?>>> groups() {
        Map<Pattern, Function<String, Setting<?>>> groups =
                new LinkedHashMap<>(SettingCatalogue.nodeFilters(ALLOCATION));
        groups.put(
                Pattern.compile(Pattern.quote(FORCED_AWARENESS) + ".+\\.values"),
                name -> Setting.dynamic(name, "", ValueType.list()));
        groups.put(RemoteClusterSettings.NAMES, RemoteClusterSettings::setting);
        // Without effect: notes of the operator, and loggers, thread pools and caches of OpenSearch.
        groups.put(
                Pattern.compile("(cluster\\.(metadata|thread_pool)|logger|script\\.context|"
                        + "cluster_manager\\.throttling\\.thresholds)\\..+"),
                name -> Setting.dynamic(name, "", ValueType.text()));
        return groups;
    }

    /** Values of an awareness attribute that count even if no node has them. */
    public static Setting<List<String>> forcedAwareness(String attribute) {
        return Setting.dynamic(FORCED_AWARENESS + attribute + ".values", "", ValueType.list());
    }

    private static List<String> masters(String text, String setting) {
        List<String> masters = ValueType.list().parse(text, setting);
        if (!masters.stream().allMatch(ClusterSettings::isMaster)
                || masters.stream()
                                .map(master -> master.substring(0, master.indexOf('@')))
                                .distinct()
                                .count()
                        < masters.size()) {
            throw invalid(
                    "[" + setting + "] must name each master once, as id@host:raftPort:grpcPort, not [" + text + "]");
        }
        return masters;
    }

    private static boolean isMaster(String text) {
        Matcher master = MASTER.matcher(text);
        return master.matches()
                && Math.max(Integer.parseInt(master.group(3)), Integer.parseInt(master.group(4))) <= 0xFFFF;
    }

    /** The settings that another cluster may take over. It has other masters. */
    public static Map<String, String> portable(Map<String, String> settings) {
        Map<String, String> portable = new HashMap<>(settings);
        portable.remove(MASTERS.name());
        portable.remove(DEFAULT_REPOSITORY.name());
        return portable;
    }

    /** All accepted cluster settings, including the {@link OtherSettings}. */
    public static SettingCatalogue catalogue() {
        return ALL;
    }

    /** @throws SearchException SETTINGS if the setting does not exist, ILLEGAL_ARGUMENT if the value is invalid */
    public static void check(String name, String value) {
        ALL.find(name)
                .orElseThrow(() -> new SearchException(ErrorCode.SETTINGS, "setting [" + name + "], not recognized"))
                .parse(value);
    }

    /**
     * Validates settings that depend on each other.
     *
     * @param changed the names of the changed settings. Dependencies between other settings are not checked, so that
     *     invalid stored values do not block the change.
     * @param all all settings after the change
     */
    public static void checkTogether(Set<String> changed, Map<String, String> all) {
        if (Stream.of(DISK_LOW, DISK_HIGH, DISK_FLOOD).anyMatch(setting -> changed.contains(setting.name()))) {
            DiskWatermark.requireAscending(DISK_LOW.in(all), DISK_HIGH.in(all), DISK_FLOOD.in(all));
        }
        RemoteClusterSettings.checkTogether(changed, all);
        ShardRuleSettings.checkTogether(changed, all);
        Duration defaultKeepAlive = DEFAULT_KEEP_ALIVE.in(all);
        Duration maxKeepAlive = MAX_KEEP_ALIVE.in(all);
        if ((changed.contains(DEFAULT_KEEP_ALIVE.name()) || changed.contains(MAX_KEEP_ALIVE.name()))
                && defaultKeepAlive.compareTo(maxKeepAlive) > 0) {
            throw invalid("Default keep alive setting for request [" + DEFAULT_KEEP_ALIVE.name()
                    + "] should be smaller than max keep alive [" + MAX_KEEP_ALIVE.name() + "], was ("
                    + defaultKeepAlive.toMillis() + "ms > " + maxKeepAlive.toMillis() + "ms)");
        }
    }
}
