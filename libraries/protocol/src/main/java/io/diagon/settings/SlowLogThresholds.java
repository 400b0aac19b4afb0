package io.diagon.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The durations from which an operation is logged.
 *
 * @param nanos one for each of the levels warn, info, debug and trace; negative: never
 */
public record SlowLogThresholds(List<Long> nanos) {
    private static final List<String> LEVELS = List.of("warn", "info", "debug", "trace");

    public static final List<Setting<Duration>> QUERY = settings("index.search.slowlog.threshold.query.");
    public static final List<Setting<Duration>> FETCH = settings("index.search.slowlog.threshold.fetch.");
    public static final List<Setting<Duration>> INDEX = settings("index.indexing.slowlog.threshold.index.");

    /** Of whole searches. These are cluster settings. */
    public static final List<Setting<Duration>> REQUEST = settings("cluster.search.request.slowlog.threshold.");

    private static List<Setting<Duration>> settings(String prefix) {
        return LEVELS.stream()
                .map(level -> Setting.dynamic(prefix + level, "-1", ValueType.duration("-1")))
                .toList();
    }

    /** @param operation {@link #QUERY}, {@link #FETCH}, {@link #INDEX} or {@link #REQUEST} */
    public static SlowLogThresholds of(List<Setting<Duration>> operation, Map<String, String> settings) {
        List<Long> nanos = new ArrayList<>(operation.size());
        for (Setting<Duration> setting : operation) {
            nanos.add(TimeUnit.NANOSECONDS.convert(setting.in(settings)));
        }
        return new SlowLogThresholds(nanos);
    }

    /** The highest level whose threshold the duration exceeds. */
    public Optional<String> level(long tookNanos) {
        for (int i = 0; i < nanos.size(); i++) {
            if (nanos.get(i) >= 0 && tookNanos > nanos.get(i)) {
                return Optional.of(LEVELS.get(i));
            }
        }
        return Optional.empty();
    }
}
