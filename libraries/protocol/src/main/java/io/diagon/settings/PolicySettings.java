package io.diagon.settings;

import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The settings of index policies, for the cluster and for an index. */
public final class PolicySettings {
    static final SettingCatalogue OF_CLUSTER = new SettingCatalogue();
    static final SettingCatalogue OF_INDEX = new SettingCatalogue();
    private static final String PREFIX = "plugins.index_state_management.";

    public static final Renamed<Boolean> ENABLED = cluster(
            "enabled", "true", ValueType.bool(), "whether [index policies](../guides/lifecycle.md#policies) run");
    public static final Renamed<Duration> INTERVAL = cluster(
            "job_interval",
            "5",
            (text, setting) -> ValueType.duration("1s").parse(text.matches("\\d+") ? text + "m" : text, setting),
            "how often the conditions of index policies are checked. A number without a unit is in minutes");
    public static final Setting<Double> JITTER = OF_CLUSTER.dynamic(
            PREFIX + "jitter",
            "0",
            ValueType.number(0, 1),
            "spreads the runs of the indices over this share of `job_interval`");
    public static final Renamed<List<String>> ALLOWED_ACTIONS =
            cluster("allow_list", "*", ValueType.list(), "the actions that policies may have and run");
    public static final Renamed<List<String>> DENIED_REPOSITORIES = cluster(
            "snapshot.deny_list",
            "",
            ValueType.list(),
            "patterns of the repositories that the action `snapshot` must not use");
    public static final Renamed<String> RESTRICTED_INDICES = cluster(
            "restricted_index_pattern",
            "\\.(kibana|opensearch_dashboards).*",
            PolicySettings::regex,
            "a regular expression for the indices on which no policy acts");
    public static final Setting<Boolean> RUNS_ON_RED = OF_CLUSTER.dynamic(
            PREFIX + "allow_running_on_red_cluster",
            "true",
            ValueType.bool(),
            "whether index policies begin a run while the cluster is red");
    public static final Renamed<Boolean> HISTORY = cluster(
            "history.enabled",
            "false",
            ValueType.bool(),
            "whether the steps of policies are [recorded](../guides/lifecycle.md#the-steps-of-policies)");
    public static final Renamed<Long> HISTORY_MAX_DOCS =
            cluster("history.max_docs", "2500000", ValueType.whole(0), "the history rolls over at so many steps");
    public static final Renamed<Duration> HISTORY_MAX_AGE =
            cluster("history.max_age", "24h", ValueType.duration("0s"), "the history rolls over at this age");
    public static final Renamed<Duration> HISTORY_CHECK_PERIOD = cluster(
            "history.rollover_check_period",
            "8h",
            ValueType.duration("0s"),
            "how often the limits of the history are checked");
    public static final Renamed<Duration> HISTORY_RETENTION = cluster(
            "history.rollover_retention_period",
            "30d",
            ValueType.duration("0s"),
            "how long an index of the history stays after its rollover");
    public static final Renamed<Integer> HISTORY_SHARDS =
            cluster("history.number_of_shards", "1", ValueType.integer(1), "of a new index of the history");
    public static final Renamed<Integer> HISTORY_REPLICAS = cluster(
            "history.number_of_replicas",
            "1",
            ValueType.integer(0),
            "of a new index of the history, if there are enough nodes");

    public static final Renamed<String> ROLLOVER_ALIAS = index(
            "rollover_alias",
            "",
            ValueType.text(),
            "the alias that the `rollover` action of a [policy](../guides/lifecycle.md#policies) rolls over");
    public static final Renamed<Boolean> ROLLOVER_SKIP =
            index("rollover_skip", "false", ValueType.bool(), "whether a policy skips its `rollover` action");
    public static final Renamed<Boolean> AUTO_MANAGE =
            index("auto_manage", "true", ValueType.bool(), "whether an `ism_template` may give the new index a policy");

    /** A setting that also has a name from Open Distro. */
    public record Renamed<T>(Setting<T> current, Setting<T> former) {
        /** The current name wins if both have a value. */
        public T in(Map<String, String> settings) {
            return current.in(settings, former.in(settings));
        }
    }

    private PolicySettings() {}

    private static String regex(String text, String setting) {
        try {
            return Pattern.compile(text).pattern();
        } catch (PatternSyntaxException malformed) {
            throw SearchException.invalid("[" + setting + "] is no regular expression [" + text + "]", malformed);
        }
    }

    private static <T> Renamed<T> cluster(String name, String defaultText, ValueType<T> type, String description) {
        return renamed(OF_CLUSTER, OF_CLUSTER.dynamic(PREFIX + name, defaultText, type, description));
    }

    private static <T> Renamed<T> index(String name, String defaultText, ValueType<T> type, String description) {
        return renamed(OF_INDEX, OF_INDEX.dynamic("index." + PREFIX + name, defaultText, type, description));
    }

    private static <T> Renamed<T> renamed(SettingCatalogue catalogue, Setting<T> current) {
        return new Renamed<>(
                current,
                catalogue.dynamic(
                        current.name().replace("plugins.", "opendistro."),
                        current.defaultText(),
                        current.type(),
                        "the older name of the setting with `plugins`"));
    }

    /** Those that version 1.0 lacks. */
    static List<Setting<?>> ofVersion11() {
        List<Setting<?>> settings = new ArrayList<>(OF_CLUSTER.all());
        settings.addAll(OF_INDEX.all());
        settings.removeAll(List.of(ENABLED.current, INTERVAL.current, ROLLOVER_ALIAS.current, ROLLOVER_SKIP.current));
        return settings;
    }
}
