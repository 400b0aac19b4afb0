package io.diagon.kubernetes;

import java.util.List;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Settings of a service that can change while it runs.
 *
 * @param prefix the prefix that the settings are bound under
 * @param type a record with the settings
 * @param keys the keys that can change, including all keys below them
 * @param apply applies the new values to the running service; an exception rejects all of them
 */
public record DynamicSettings<T>(String prefix, Class<T> type, List<String> keys, Consumer<T> apply) {
    static final String LOG_LEVELS = "logging.level";

    /**
     * The dynamic keys of all services. They share one ConfigMap, so each service must know which keys belong to
     * others.
     */
    private static final List<String> ALL_KEYS = List.of(
            LOG_LEVELS,
            "diagon.search.timeout",
            "diagon.search.max-buckets",
            "diagon.search.max-keep-alive",
            "diagon.search.hedged-share",
            "diagon.search.node",
            "diagon.search.request-cache-bytes",
            "diagon.discovery.interval",
            "diagon.settings",
            "diagon.failure-detector",
            "diagon.cluster.feature-level");

    public DynamicSettings {
        keys = List.copyOf(keys);
        keys.forEach(key -> {
            if (!isDynamic(ConfigurationPropertyName.of(key))) {
                throw new IllegalArgumentException("key is not in the list of dynamic keys [" + key + "]");
            }
        });
    }

    boolean covers(ConfigurationPropertyName name) {
        return covers(keys, name);
    }

    /** Whether the setting is dynamic in any service. */
    static boolean isDynamic(ConfigurationPropertyName name) {
        return covers(ALL_KEYS, name);
    }

    private static boolean covers(List<String> keys, ConfigurationPropertyName name) {
        return keys.stream()
                .map(ConfigurationPropertyName::of)
                .anyMatch(key -> key.equals(name) || key.isAncestorOf(name));
    }
}
