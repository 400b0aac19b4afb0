package io.diagon.settings;

import io.diagon.error.SearchException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Finds settings by name. Includes groups such as allocation filters, whose names end with a user-defined part. Only
 * the initializer of one class adds settings, so it is thread-safe.
 */
public final class SettingCatalogue {
    private static final Pattern IP_FILTER = Pattern.compile("[0-9a-fA-F.:*,/ ]*");

    private final SortedMap<String, Setting<?>> settings = new TreeMap<>();
    private final SortedMap<String, String> descriptions = new TreeMap<>();
    private final Map<Pattern, Function<String, Setting<?>>> groups;

    /**
     * @param others the resource with the {@link OtherSettings}
     * @param groups creates a setting for every name that the pattern matches
     */
    SettingCatalogue(String others, Map<Pattern, Function<String, Setting<?>>> groups) {
        OtherSettings.read(others).forEach(setting -> this.settings.put(setting.name(), setting));

        this.groups = new LinkedHashMap<>(groups);
    }

    /** A part, for {@link #addAll}. */
    SettingCatalogue() {
        this.groups = Map.of();
    }

    void addAll(SettingCatalogue part) {
        part.descriptions.forEach((name, description) -> add(part.find(name).orElseThrow(), description));
    }

    <T> Setting<T> dynamic(String name, String defaultText, ValueType<T> type, String description) {
        return add(Setting.dynamic(name, defaultText, type), description);
    }

    <T> Setting<T> fixed(String name, String defaultText, ValueType<T> type, String description) {
        return add(Setting.fixed(name, defaultText, type), description);
    }

    /** @param description its cell in the reference, in Markdown */
    <T> Setting<T> add(Setting<T> setting, String description) {
        assert !descriptions.containsKey(setting.name()) : setting.name();
        descriptions.put(setting.name(), description);
        settings.put(setting.name(), setting);
        return setting;
    }

    /** By name, without the groups and the {@link OtherSettings}. */
    public SortedMap<String, String> descriptions() {
        return Collections.unmodifiableSortedMap(descriptions);
    }

    /** Allocation filters by node name, id, address or attribute. */
    static Map<Pattern, Function<String, Setting<?>>> nodeFilters(String prefix) {
        return Map.of(
                Pattern.compile(Pattern.quote(prefix) + "(require|include|exclude)\\..+"),
                name -> Setting.dynamic(name, "", name.endsWith("_ip") ? SettingCatalogue::address : ValueType.text()));
    }

    private static String address(String text, String setting) {
        if (!IP_FILTER.matcher(text).matches()) {
            throw SearchException.invalid("invalid IP address [" + text + "] for [" + setting + "]");
        }
        return text;
    }

    /** Tries the exact name and then the groups; empty for an unknown setting. */
    public Optional<Setting<?>> find(String name) {
        Setting<?> setting = settings.get(name);
        if (setting != null) {
            return Optional.of(setting);
        }
        return groups.entrySet().stream()
                .filter(group -> group.getKey().matcher(name).matches())
                .<Setting<?>>map(group -> group.getValue().apply(name))
                .findFirst();
    }

    /** All settings without the groups, sorted by name. */
    public List<Setting<?>> all() {
        return List.copyOf(settings.values());
    }

    /** The default values that the settings APIs return with {@code include_defaults}. */
    public SortedMap<String, String> defaults() {
        SortedMap<String, String> defaults = new TreeMap<>();
        settings.values().stream()
                .filter(setting -> !setting.defaultText().isEmpty())
                .forEach(setting -> defaults.put(setting.name(), setting.defaultText()));
        return defaults;
    }
}
