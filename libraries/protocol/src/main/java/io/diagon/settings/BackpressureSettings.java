package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cluster settings {@code search_backpressure.*}.
 *
 * @param cancellationRatio how many searches may be cancelled for each one that completes
 * @param cancellationRate how many searches may be cancelled in each millisecond
 * @param cancellationBurst how many searches may be cancelled at once
 * @param heapPercent a search is expensive if it uses more than this share of the heap, and
 * @param heapVariance this many times the average of earlier searches
 * @param heapWindow the number of searches that the average is taken of
 * @param totalHeapPercent the heap does not count if all searches together use less than this share
 */
public record BackpressureSettings(
        Setting<Double> cancellationRatio,
        Setting<Double> cancellationRate,
        Setting<Double> cancellationBurst,
        Setting<Long> cpuMillis,
        Setting<Long> elapsedMillis,
        Setting<Double> heapPercent,
        Setting<Double> heapVariance,
        Setting<Integer> heapWindow,
        Setting<Double> totalHeapPercent) {
    private static final String PREFIX = "search_backpressure.";

    /** {@code monitor_only} finds expensive searches but cancels none. */
    public static final Setting<String> MODE = Setting.dynamic(
            PREFIX + "mode",
            "monitor_only",
            ValueType.oneOf("Invalid SearchBackpressureMode: %s", Set.of("disabled", "monitor_only", "enforced")));

    public static final Setting<Integer> SUCCESSIVE_BREACHES =
            Setting.dynamic(PREFIX + "node_duress.num_successive_breaches", "3", ValueType.integer(1));
    public static final Setting<Double> CPU_THRESHOLD = share(PREFIX + "node_duress.cpu_threshold", "0.9");
    public static final Setting<Double> HEAP_THRESHOLD = share(PREFIX + "node_duress.heap_threshold", "0.7");

    /** For searches on coordinators. */
    public static final BackpressureSettings SEARCH_TASK = of("search_task.", "5.0", "30000", "45000", "0.02");

    /** For searches of shards on data nodes. */
    public static final BackpressureSettings SEARCH_SHARD_TASK =
            of("search_shard_task.", "10.0", "15000", "30000", "0.005");

    private static BackpressureSettings of(
            String type, String burst, String cpuMillis, String elapsedMillis, String heapPercent) {
        String prefix = PREFIX + type;
        return new BackpressureSettings(
                Setting.dynamic(prefix + "cancellation_ratio", "0.1", BackpressureSettings::positiveShare),
                Setting.dynamic(prefix + "cancellation_rate", "0.003", BackpressureSettings::positive),
                number(prefix + "cancellation_burst", burst, 1),
                millis(prefix + "cpu_time_millis_threshold", cpuMillis),
                millis(prefix + "elapsed_time_millis_threshold", elapsedMillis),
                share(prefix + "heap_percent_threshold", heapPercent),
                number(prefix + "heap_variance", "2.0", 0),
                Setting.dynamic(prefix + "heap_moving_average_window_size", "100", ValueType.integer(0)),
                share(prefix + "total_heap_percent_threshold", "0.05"));
    }

    static List<Setting<?>> all() {
        return Stream.concat(
                        Stream.of(MODE, SUCCESSIVE_BREACHES, CPU_THRESHOLD, HEAP_THRESHOLD),
                        Stream.of(SEARCH_TASK, SEARCH_SHARD_TASK).flatMap(BackpressureSettings::settings))
                .toList();
    }

    private Stream<Setting<?>> settings() {
        return Stream.of(
                cancellationRatio,
                cancellationRate,
                cancellationBurst,
                cpuMillis,
                elapsedMillis,
                heapPercent,
                heapVariance,
                heapWindow,
                totalHeapPercent);
    }

    private static Setting<Double> share(String name, String defaultText) {
        return Setting.dynamic(name, defaultText, ValueType.number(0, 1));
    }

    private static Setting<Double> number(String name, String defaultText, double min) {
        return Setting.dynamic(name, defaultText, ValueType.number(min, Double.MAX_VALUE));
    }

    private static Setting<Long> millis(String name, String defaultText) {
        return Setting.dynamic(name, defaultText, (text, setting) ->
                (long) ValueType.integer(0).parse(text, setting));
    }

    private static double positive(String text, String setting) {
        double value = ValueType.number(0, Double.MAX_VALUE).parse(text, setting);
        if (value == 0) {
            throw invalid(setting + " must be > 0");
        }
        return value;
    }

    private static double positiveShare(String text, String setting) {
        if (positive(text, setting) > 1) {
            throw invalid(setting + " must be <= 1.0");
        }
        return positive(text, setting);
    }
}
