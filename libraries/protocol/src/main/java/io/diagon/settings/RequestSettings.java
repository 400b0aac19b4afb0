package io.diagon.settings;

import java.time.Duration;

/** The {@link ClusterSettings} that limit requests, or give them defaults. */
public final class RequestSettings {
    static final SettingCatalogue ALL = new SettingCatalogue();

    public static final Setting<Integer> MAX_CLAUSES = ALL.dynamic(
            "indices.query.bool.max_clause_count",
            "1024",
            ValueType.integer(1),
            "clauses of one query, and never more than 65,535. Queries in aliases, roles and percolator "
                    + "fields keep the default");
    public static final Setting<Boolean> ID_FIELDDATA = ALL.dynamic(
            "indices.id_field_data.enabled",
            "true",
            ValueType.bool(),
            "whether sorts, aggregations and scripts may read `_id`");
    public static final Setting<Integer> MAX_QUERY_STRING = ALL.dynamic(
            "search.query.max_query_string_length",
            "32000",
            ValueType.integer(1),
            "characters of a `query_string`. Stored queries keep the default");
    public static final Setting<Boolean> ONLY_LOGS_LONG_QUERY_STRINGS = ALL.dynamic(
            "search.query.max_query_string_length_monitor_only",
            "false",
            ValueType.bool(),
            "a longer query string is logged instead of refused");
    public static final Setting<Integer> MAX_SCRIPT_SIZE = ALL.dynamic(
            "script.max_size_in_bytes",
            "65535",
            ValueType.integer(0),
            "characters of an inline script, and of a script that is being stored");
    public static final Setting<Integer> MAX_SCROLLS = ALL.dynamic(
            "search.max_open_scroll_context",
            "500",
            ValueType.integer(0),
            "shard readers of scrolls on one data node. If it is not set, the node's configuration applies");
    public static final Setting<Integer> MAX_POINTS_IN_TIME = ALL.dynamic(
            "search.max_open_pit_context",
            "300",
            ValueType.integer(0),
            "shard readers of points in time on one data node. If it is not set, the node's configuration applies");
    public static final Setting<Boolean> PARTIAL_RESULTS = ALL.dynamic(
            "search.default_allow_partial_results",
            "true",
            ValueType.bool(),
            "of searches without `allow_partial_search_results`");
    public static final Setting<Duration> CANCEL_AFTER = ALL.dynamic(
            "search.cancel_after_time_interval",
            "-1",
            ValueType.duration("-1"),
            "of searches without `cancel_after_time_interval`; `-1`: never");
    public static final Setting<Integer> CAT_INDICES = ALL.dynamic(
            "cat.indices.response.limit.number_of_indices",
            "-1",
            ValueType.integer(-1),
            "`_cat/indices` refuses more indices; `-1`: no limit");
    public static final Setting<Integer> CAT_SEGMENTS = ALL.dynamic(
            "cat.segments.response.limit.number_of_indices",
            "-1",
            ValueType.integer(-1),
            "`_cat/segments` refuses more indices; `-1`: no limit");
    public static final Setting<Integer> CAT_SHARDS = ALL.dynamic(
            "cat.shards.response.limit.number_of_shards",
            "-1",
            ValueType.integer(-1),
            "`_cat/shards` refuses more copies; `-1`: no limit");

    static {
        SlowLogThresholds.REQUEST.forEach(
                setting -> ALL.add(setting, "the coordinator logs a slower search as a warning"));
    }

    private RequestSettings() {}
}
