package io.diagon.settings;

import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import java.util.Map;

/**
 * A setting with its default and its type. The type validates a value before it is stored and parses it later.
 *
 * @param defaultText the default value
 * @param defaultValue the parsed default, because searches read settings of thousands of indices
 * @param dynamic whether the setting can be changed on an existing index or a running cluster
 */
public record Setting<T>(String name, String defaultText, boolean dynamic, ValueType<T> type, T defaultValue) {
    /** A shorter value costs no more than the part of the request that reads it. */
    private static final int SHORT_LENGTH = 64;

    static <T> Setting<T> dynamic(String name, String defaultText, ValueType<T> type) {
        return new Setting<>(name, defaultText, true, type, type.parse(defaultText, name));
    }

    static <T> Setting<T> fixed(String name, String defaultText, ValueType<T> type) {
        return new Setting<>(name, defaultText, false, type, type.parse(defaultText, name));
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if the value is invalid */
    public T parse(String text) {
        return type.parse(text, name);
    }

    /** Like {@link #in(Map)}, but with another value for settings that lack this one. */
    public T in(Map<String, String> settings, T fallback) {
        return settings.containsKey(name) ? in(settings) : fallback;
    }

    /**
     * The value of this setting in the given settings, or the default.
     *
     * <p>An invalid stored value is ignored. An older version may have accepted it, and it must not keep an index from
     * being opened or allocated.
     */
    public T in(Map<String, String> settings) {
        String text = settings.get(name);
        if (text != null) {
            if (text.length() > SHORT_LENGTH) {
                RequestScope.current().read(text.length());
            }
            try {
                return parse(text);
            } catch (SearchException invalid) {
                return defaultValue;
            }
        }
        return defaultValue;
    }

    /** The length of all names with this prefix, and of their values. */
    public static long characters(Map<String, String> settings, String prefix) {
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().startsWith(prefix))
                .mapToLong(setting ->
                        (long) setting.getKey().length() + setting.getValue().length())
                .sum();
    }
}
