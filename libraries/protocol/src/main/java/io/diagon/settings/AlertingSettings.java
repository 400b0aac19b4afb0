package io.diagon.settings;

import java.time.Duration;
import java.util.List;

/** The cluster settings of monitors, channels and asynchronous searches. */
public final class AlertingSettings {
    static final SettingCatalogue ALL = new SettingCatalogue();

    /** In {@link #DENIED_HOSTS}: the addresses of the cluster's nodes, apart from loopback. */
    public static final String NODES = "_nodes_";

    /** One page of a search holds all monitors. */
    public static final int MOST_MONITORS = 10_000;

    public static final Setting<Boolean> JOBS_ENABLED = ALL.dynamic(
            "plugins.scheduled_jobs.enabled",
            "true",
            ValueType.bool(),
            "whether [monitors](../guides/alerting.md), transforms and rollups run");
    public static final Setting<Integer> MAX_MONITORS = ALL.dynamic(
            "plugins.alerting.monitor.max_monitors",
            Integer.toString(MOST_MONITORS),
            ValueType.integer(0, MOST_MONITORS),
            "the most monitors of the cluster");
    public static final Setting<Duration> HISTORY_RETENTION = ALL.dynamic(
            "plugins.alerting.alert_history_retention_period",
            "60d",
            ValueType.duration("0s"),
            "how long an alert stays after its end");
    public static final Setting<Duration> FINDING_RETENTION = ALL.dynamic(
            "plugins.alerting.finding_history_retention_period",
            "60d",
            ValueType.duration("0s"),
            "how long a finding of a document monitor stays");
    public static final Setting<Boolean> FILTERS_MONITORS = ALL.dynamic(
            "plugins.alerting.filter_by_backend_roles",
            "false",
            ValueType.bool(),
            "whether users see only the monitors and alerts with which they share a backend role");
    public static final Setting<Boolean> FILTERS_CHANNELS = ALL.dynamic(
            "opensearch.notifications.general.filter_by_backend_roles",
            "false",
            ValueType.bool(),
            "the same for channels");
    public static final Setting<List<String>> DENIED_HOSTS = ALL.dynamic(
            "opensearch.notifications.core.http.host_deny_list",
            "127.0.0.0/8,::1/128,169.254.0.0/16,fe80::/10,fd00:ec2::254/128,100.100.100.200/32," + NODES,
            ValueType.list(),
            "the networks and host names that [channels](../guides/notifications.md#addresses) must not call");

    public static final Setting<Duration> MAX_KEEP_ALIVE = ALL.dynamic(
            "plugins.asynchronous_search.max_keep_alive",
            "5d",
            ValueType.duration("1m"),
            "the longest `keep_alive` of an [asynchronous search](../guides/asynchronous-search.md)");
    public static final Setting<Duration> MAX_WAIT = ALL.dynamic(
            "plugins.asynchronous_search.max_wait_for_completion_timeout",
            "1m",
            ValueType.duration("0s"),
            "its longest `wait_for_completion_timeout`");
    public static final Setting<Duration> MAX_RUNNING_TIME = ALL.dynamic(
            "plugins.asynchronous_search.max_search_running_time",
            "12h",
            ValueType.duration("1s"),
            "it is cancelled after this time, or after a day");

    private AlertingSettings() {}
}
