package io.diagon.settings;

import java.time.Duration;
import java.util.List;

/** The cluster settings of SQL and PPL. */
public final class QuerySettings {
    static final SettingCatalogue ALL = new SettingCatalogue();

    public static final Setting<Boolean> SQL_ENABLED =
            ALL.dynamic("plugins.sql.enabled", "true", ValueType.bool(), "whether SQL is answered");
    public static final Setting<Boolean> PPL_ENABLED =
            ALL.dynamic("plugins.ppl.enabled", "true", ValueType.bool(), "whether PPL is answered");
    public static final Setting<Integer> SIZE_LIMIT =
            ALL.dynamic("plugins.query.size_limit", "10000", ValueType.integer(0), "rows per response of SQL and PPL");
    public static final Setting<Boolean> PUSHDOWN = ALL.dynamic(
            "plugins.calcite.pushdown.enabled",
            "true",
            ValueType.bool(),
            "whether the engine runs parts of SQL and PPL");
    public static final Setting<HeapLimit> MEMORY_LIMIT = ALL.dynamic(
            "plugins.query.memory_limit",
            "85%",
            HeapLimit::parse,
            "the heap of one query of SQL or PPL. `indices.breaker.request.limit` applies too");
    public static final Setting<HeapLimit> SPILL_LIMIT = ALL.dynamic(
            "plugins.query.spill_limit",
            "100%",
            HeapLimit::parse,
            "the disk space of one query of SQL or PPL, as a size or a share of `diagon.sql.spill.limit`");
    public static final Setting<Integer> SLOW_SECONDS = ALL.dynamic(
            "plugins.sql.slowlog",
            "2",
            ValueType.integer(0),
            "the coordinator logs a query of SQL or PPL that takes so many seconds");
    public static final Setting<Duration> CURSOR_KEEP_ALIVE = ALL.dynamic(
            "plugins.sql.cursor.keep_alive",
            "1m",
            ValueType.duration("1ms"),
            "how long a cursor waits for its next request");
    public static final Setting<Duration> PPL_TIMEOUT = ALL.dynamic(
            "plugins.ppl.query.timeout",
            "-1",
            ValueType.duration("-1"),
            "a query of PPL is cancelled after this time; `-1`: never");
    public static final Setting<Boolean> LEGACY_SYNTAX = ALL.dynamic(
            "plugins.ppl.syntax.legacy.preferred",
            "true",
            ValueType.bool(),
            "`false`: `/` keeps the fraction, `like` respects case, `join` has `max=1`, and nulls make no group");
    public static final Setting<Integer> REX_MATCHES = ALL.dynamic(
            "plugins.ppl.rex.max_match.limit", "10", ValueType.integer(1), "the matches of `rex max_match=0`");
    public static final Setting<String> PATTERN_METHOD = ALL.dynamic(
            "plugins.ppl.pattern.method",
            "simple_pattern",
            ValueType.choice("simple_pattern", "brain"),
            "a default of `patterns`");
    public static final Setting<String> PATTERN_MODE = ALL.dynamic(
            "plugins.ppl.pattern.mode", "label", ValueType.choice("label", "aggregation"), "a default of `patterns`");
    public static final Setting<Integer> PATTERN_SAMPLES =
            ALL.dynamic("plugins.ppl.pattern.max.sample.count", "10", ValueType.integer(0), "a default of `patterns`");
    public static final Setting<Boolean> PATTERN_NUMBERS = ALL.dynamic(
            "plugins.ppl.pattern.show.numbered.token", "false", ValueType.bool(), "a default of `patterns`");

    public static final Setting<Integer> MAX_VALUES = ALL.dynamic(
            "plugins.ppl.values.max.limit", "0", ValueType.integer(0), "the results of `values`; `0`: no limit");
    public static final Setting<Integer> MAX_DEPTH = ALL.dynamic(
            "plugins.query.max_expression_depth",
            "1000",
            ValueType.integer(0),
            "the levels of a query, and never more than 128; `0`: 128");
    public static final Setting<Boolean> RETURNS_ARRAYS = ALL.dynamic(
            "plugins.query.field_type_tolerance",
            "true",
            ValueType.bool(),
            "`false`: a response has only the first value of a field");
    public static final Setting<Integer> STATS_SECONDS = ALL.dynamic(
            "plugins.query.metrics.rolling_interval",
            "60",
            ValueType.integer(1),
            "the seconds that a count of `_plugins/_sql/stats` covers");

    private QuerySettings() {}

    /** Whether the name belongs to SQL or PPL. The setting need not exist. */
    public static boolean covers(String name) {
        return name.matches("plugins\\.(sql|ppl|query|calcite)\\..+");
    }

    /** Those that version 1.0 lacks. */
    static List<Setting<?>> ofVersion11() {
        return ALL.all().stream()
                .filter(setting -> !setting.equals(SIZE_LIMIT) && !setting.equals(PUSHDOWN))
                .toList();
    }
}
