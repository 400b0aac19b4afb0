package io.diagon.coordinator.core.index;

import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Parses settings, which can be nested or have names with dots, into flat settings. */
public final class SettingsParser {
    private static final String PREFIX = "index.";
    private static final String ANALYSIS = "index.analysis.";
    /** The name of an object is repeated for each setting in it, here and in each response with these settings. */
    private static final int MAX_NAME_LENGTH = 512;

    private SettingsParser() {}

    /**
     * Parsed index settings. Their names start with {@code index.}.
     *
     * @param values the settings except those of {@code index.analysis}
     * @param removed the settings that were set to null, which restores their default
     */
    public record Parsed(SortedMap<String, String> values, TreeSet<String> removed, AnalysisSettings analysis) {}

    /** Validates index settings, and adds a missing {@code index.} prefix. A null value removes a setting. */
    public static Parsed parse(Json settings) {
        if (!settings.isObject()) {
            throw settings.malformed("key [settings] must be an object");
        }
        SortedMap<String, Json> flat = new TreeMap<>();
        flatten("", settings, flat);
        SortedMap<String, String> values = new TreeMap<>();
        TreeSet<String> removed = new TreeSet<>();
        SortedMap<String, Json> analysis = new TreeMap<>();
        flat.forEach((key, value) -> {
            String name = key.startsWith(PREFIX) ? key : PREFIX + key;
            if (name.startsWith(ANALYSIS)) {
                analysis.put(name.substring(ANALYSIS.length()), value);
            } else if (value.isNull()) {
                removed.add(name);
            } else {
                values.put(name, text(value));
            }
        });
        Map<String, String> checked = new TreeMap<>(values);
        checked.keySet().removeAll(IndexSettings.PRIVATE); // the master refuses to change them
        IndexSettingRules.checkNew(checked);
        return new Parsed(values, removed, AnalysisParser.parse(analysis));
    }

    /** Parses cluster settings. Their names have no prefix, and null values are kept. */
    public static SortedMap<String, Json> parseClusterSettings(Json settings) {
        SortedMap<String, Json> flat = new TreeMap<>();
        flatten("", settings, flat);
        return flat;
    }

    /** Joins the elements of an array with commas; returns a scalar as text. */
    public static String text(Json value) {
        return String.join(",", value.asTexts());
    }

    private static void flatten(String prefix, Json value, Map<String, Json> flat) {
        value.members().forEach((name, member) -> {
            String path = prefix + name;
            if (path.length() > MAX_NAME_LENGTH) {
                throw member.invalid("the name of a setting has more than [" + MAX_NAME_LENGTH + "] characters");
            }
            if (member.isObject()) {
                flatten(path + '.', member, flat);
            } else if (flat.put(path, member) != null) {
                throw SearchException.invalid("duplicate settings key [" + path + "] found");
            }
        });
    }
}
