package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The settings {@code search_backpressure.*} whose values OpenSearch checks in a special way. They have no effect, like
 * the rest of them in {@link OtherSettings}.
 */
public final class BackpressureSettings {
    private static final String PREFIX = "search_backpressure.";

    /** The statistics of nodes repeat it. */
    public static final Setting<String> MODE = Setting.dynamic(
            PREFIX + "mode",
            "monitor_only",
            ValueType.oneOf("Invalid SearchBackpressureMode: %s", Set.of("disabled", "monitor_only", "enforced")));

    private BackpressureSettings() {}

    static List<Setting<?>> all() {
        List<Setting<?>> all = new ArrayList<>(List.of(MODE));
        for (String task : List.of("search_task", "search_shard_task")) {
            all.add(Setting.dynamic(PREFIX + task + ".cancellation_ratio", "0.1", BackpressureSettings::positiveShare));
            all.add(Setting.dynamic(PREFIX + task + ".cancellation_rate", "0.003", BackpressureSettings::positive));
        }
        return all;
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
