package io.diagon.coordinator.core.index;

import io.diagon.cluster.Snapshots;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Writes settings in nested or flat form. A value is a text or a list of texts. */
public final class SettingsWriter {
    /**
     * A value that the user wrote as an array. It stays one even with a single text, because analyzers split other
     * texts at their commas.
     */
    public static final class ArrayValue extends ArrayList<String> {
        public ArrayValue(List<String> values) {
            super(values);
        }
    }

    /** A setting that a template sets to null. */
    private static final class NullValue extends ArrayList<String> {}

    /** The version that the descriptions of indices and snapshots name, and its number. */
    public static final String API_VERSION = "3.8.0";

    public static final String CREATED_VERSION = "137297827";

    /** Settings whose values are stored with commas between them. */
    private static final Set<String> LISTS = Stream.concat(
                    Stream.of(
                                    IndexSettings.DEFAULT_FIELDS,
                                    IndexSettings.SORT_FIELD,
                                    IndexSettings.SORT_ORDER,
                                    IndexSettings.SORT_MISSING,
                                    IndexSettings.SORT_MODE)
                            .map(Setting::name),
                    Stream.of(
                            "index.store.preload",
                            "index.store.hybrid.nio.extensions",
                            "index.composite_index.star_tree.field.default.date_intervals",
                            "index.composite_index.star_tree.field.default.metrics"))
            .collect(Collectors.toUnmodifiableSet());

    private SettingsWriter() {}

    /** The flat settings by name, including the analysis and the settings that are explicitly null. */
    public static SortedMap<String, List<String>> of(IndexDefinition definition) {
        SortedMap<String, List<String>> settings = of(definition.getSettingsMap(), definition.getAnalysis());
        definition.getNullSettingsList().forEach(name -> settings.putIfAbsent(name, new NullValue()));
        return settings;
    }

    /** Returns all settings of an index, including those that the cluster assigned, such as its uuid. */
    public static SortedMap<String, List<String>> of(IndexMetadata index) {
        SortedMap<String, List<String>> settings = of(index.getSettingsMap(), index.getAnalysis());
        settings.put(IndexSettings.SHARDS.name(), List.of(Integer.toString(index.getNumberOfShards())));
        settings.put(IndexSettings.REPLICAS.name(), List.of(Integer.toString(index.getNumberOfReplicas())));
        settings.put("index.creation_date", List.of(Long.toString(index.getCreationMillis())));
        settings.put("index.uuid", List.of(index.getUuid()));
        settings.put(
                "index.provided_name",
                List.of(index.getProvidedName().isEmpty() ? index.getName() : index.getProvidedName()));
        if (Snapshots.isRemote(index)) {
            settings.put("index.store.type", List.of("remote_snapshot"));
        }
        settings.putIfAbsent("index.replication.type", List.of("SEGMENT"));
        settings.put("index.version.created", List.of(CREATED_VERSION));
        if (index.getState() == IndexMetadata.State.CLOSED) {
            settings.put("index.verified_before_close", List.of("true"));
        }
        return settings;
    }

    /** The defaults of the settings that an index does not have. */
    public static SortedMap<String, List<String>> defaults(SortedMap<String, List<String>> settings) {
        SortedMap<String, List<String>> others =
                of(IndexSettings.catalogue().defaults(), AnalysisSettings.getDefaultInstance());
        LISTS.forEach(name -> others.put(name, new ArrayValue(others.getOrDefault(name, List.of()))));
        others.put("index.store.type", List.of("")); // clients require it beside the other settings of the store
        others.keySet().removeAll(settings.keySet());
        return others;
    }

    private static SortedMap<String, List<String>> of(Map<String, String> values, AnalysisSettings analysis) {
        SortedMap<String, List<String>> settings = new TreeMap<>();
        values.forEach((name, value) ->
                settings.put(name, LISTS.contains(name) ? List.of(value.split(",", -1)) : List.of(value)));
        put(settings, "analyzer", analysis.getAnalyzersList());
        put(settings, "normalizer", analysis.getNormalizersList());
        put(settings, "tokenizer", analysis.getTokenizersList());
        put(settings, "filter", analysis.getTokenFiltersList());
        put(settings, "char_filter", analysis.getCharFiltersList());
        return settings;
    }

    private static void put(SortedMap<String, List<String>> settings, String kind, List<AnalysisComponent> components) {
        for (AnalysisComponent component : components) {
            String prefix = "index.analysis." + kind + '.' + component.getName() + '.';
            RequestScope.current().spend((long) Character.BYTES * prefix.length() * component.getParametersCount());
            if (!component.getType().isEmpty()) {
                settings.put(prefix + "type", List.of(component.getType()));
            }
            component
                    .getParametersMap()
                    .forEach((name, value) -> settings.put(
                            prefix + name,
                            value.getIsArray() ? new ArrayValue(value.getValuesList()) : value.getValuesList()));
        }
    }

    /** Returns the settings whose names match one of the patterns, or all settings if there are no patterns. */
    public static SortedMap<String, List<String>> select(
            SortedMap<String, List<String>> settings, List<String> patterns) {
        if (patterns.isEmpty() || patterns.contains("_all") || patterns.contains("*")) {
            return settings;
        }
        SortedMap<String, List<String>> selected = new TreeMap<>();
        settings.forEach((name, values) -> {
            if (Wildcards.matchesAny(patterns, name)) {
                selected.put(name, values);
            }
        });
        return selected;
    }

    /** Writes the settings as an object. */
    public static void write(SortedMap<String, List<String>> settings, boolean flat, JsonGenerator json) {
        json.writeStartObject();
        if (flat) {
            settings.forEach((name, values) -> writeSetting(name, values, json));
        } else {
            nested(settings, "", json);
        }
        json.writeEndObject();
    }

    private static void nested(SortedMap<String, List<String>> settings, String prefix, JsonGenerator json) {
        String written = "";
        for (Map.Entry<String, List<String>> setting : settings.entrySet()) {
            String rest = setting.getKey().substring(prefix.length());
            int dot = rest.indexOf('.');
            String head = dot < 0 ? rest : rest.substring(0, dot);
            if (head.equals(written)) {
                continue;
            }
            String path = prefix + head;
            SortedMap<String, List<String>> below = settings.subMap(path + '.', path + '/');
            if (dot < 0) {
                writeSetting(head, setting.getValue(), json);
                below.forEach((name, values) -> writeSetting(name.substring(prefix.length()), values, json));
            } else {
                JsonMembers.writeObject(json, head, () -> nested(below, path + '.', json));
            }
            written = head;
        }
    }

    private static void writeSetting(String name, List<String> values, JsonGenerator json) {
        if (values instanceof NullValue) {
            json.writeNullProperty(name);
        } else if (values.size() != 1 || values instanceof ArrayValue) {
            JsonMembers.writeTexts(json, name, values);
        } else {
            json.writeStringProperty(name, values.getFirst());
        }
    }
}
