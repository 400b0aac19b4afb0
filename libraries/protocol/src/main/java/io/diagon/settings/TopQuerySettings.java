package io.diagon.settings;

import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The cluster settings {@code search.insights.top_queries.*} of one metric, and those of all. */
public record TopQuerySettings(Setting<Boolean> enabled, Setting<Integer> size, Setting<Duration> window) {
    private static final String PREFIX = "search.insights.top_queries.";

    public static final TopQuerySettings LATENCY = of("latency");
    public static final TopQuerySettings CPU = of("cpu");
    public static final TopQuerySettings MEMORY = of("memory");
    public static final Setting<String> GROUP_BY =
            Setting.dynamic(PREFIX + "grouping.group_by", "none", ValueType.choice("none", "similarity"));
    public static final Setting<Integer> OTHER_GROUPS =
            Setting.dynamic(PREFIX + "grouping.max_groups_excluding_topn", "100", ValueType.integer(0, 1000));
    public static final Setting<List<String>> EXCLUDED_INDICES =
            Setting.dynamic(PREFIX + "excluded_indices", "", ValueType.list());
    /** In bytes. */
    public static final Setting<Integer> MAX_SOURCE =
            Setting.dynamic(PREFIX + "max_source_length", "8192", ValueType.integer(0, 8192));

    private static TopQuerySettings of(String metric) {
        return new TopQuerySettings(
                Setting.dynamic(PREFIX + metric + ".enabled", "true", ValueType.bool()),
                Setting.dynamic(PREFIX + metric + ".top_n_size", "10", ValueType.integer(1, 100)),
                Setting.dynamic(PREFIX + metric + ".window_size", "5m", TopQuerySettings::parseWindow));
    }

    private static Duration parseWindow(String text, String setting) {
        Duration window = ValueType.duration("1m").parse(text, setting);
        boolean isHours = window.equals(Duration.ofHours(window.toHours())) && window.toHours() <= 24;
        if (!isHours && Stream.of(1, 5, 10, 30).map(Duration::ofMinutes).noneMatch(window::equals)) {
            throw SearchException.invalid(
                    "[" + setting + "] must be 1m, 5m, 10m, 30m or whole hours up to 24h, not [" + text + "]");
        }
        return window;
    }

    static Stream<Setting<?>> all() {
        return Stream.concat(
                Stream.of(
                        GROUP_BY,
                        OTHER_GROUPS,
                        EXCLUDED_INDICES,
                        MAX_SOURCE,
                        Setting.dynamic(PREFIX + "exporter.type", "none", ValueType.choice("none"))),
                Stream.of(LATENCY, CPU, MEMORY)
                        .flatMap(metric -> Stream.of(metric.enabled, metric.size, metric.window)));
    }
}
