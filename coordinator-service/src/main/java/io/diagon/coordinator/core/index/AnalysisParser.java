package io.diagon.coordinator.core.index;

import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisComponent;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.StringList;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parses {@code index.analysis}. Each analysis component has a name, a type and parameters. */
public final class AnalysisParser {
    private AnalysisParser() {}

    /** @param settings the flat settings, with names such as {@code filter.english_stop.type} */
    static AnalysisSettings parse(SortedMap<String, Json> settings) {
        SortedMap<String, AnalysisComponent.Builder> components = new TreeMap<>();
        settings.forEach((path, value) -> {
            String[] parts = path.split("\\.", 3);
            if (parts.length < 3) {
                throw unknown(path);
            }
            AnalysisComponent.Builder component = components.computeIfAbsent(
                    parts[0] + '.' + parts[1],
                    key -> AnalysisComponent.newBuilder().setName(parts[1]));
            put(component, parts[2], value);
        });
        AnalysisSettings.Builder analysis = AnalysisSettings.newBuilder();
        for (Map.Entry<String, AnalysisComponent.Builder> entry : components.entrySet()) {
            add(analysis, entry.getKey(), entry.getValue());
        }
        return analysis.build();
    }

    private static void add(AnalysisSettings.Builder analysis, String path, AnalysisComponent.Builder component) {
        String kind = path.substring(0, path.indexOf('.'));
        switch (kind) {
            case "analyzer" -> analysis.addAnalyzers(component);
            case "normalizer" -> analysis.addNormalizers(component);
            case "tokenizer" -> analysis.addTokenizers(component);
            case "filter" -> analysis.addTokenFilters(component);
            case "char_filter" -> analysis.addCharFilters(component);
            default -> throw unknown(path);
        }
    }

    /** Parses a component that an {@code _analyze} request defines inline. */
    public static AnalysisComponent parseInline(String name, Json definition) {
        AnalysisComponent.Builder component = AnalysisComponent.newBuilder().setName(name);
        definition.members().forEach((parameter, value) -> put(component, parameter, value));
        if (component.getType().isEmpty()) {
            throw definition.invalid("Missing [type] setting for anonymous component");
        }
        return component.build();
    }

    /** The members of an object, such as a {@code script}, become parameters with dots in their names. */
    private static void put(AnalysisComponent.Builder component, String parameter, Json value) {
        if (parameter.equals("type")) {
            component.setType(value.asText());
        } else if (value.isObject()) {
            value.members().forEach((name, member) -> put(component, parameter + '.' + name, member));
        } else if (!value.isNull()) {
            component.putParameters(
                    parameter,
                    StringList.newBuilder()
                            .addAllValues(value.asTexts())
                            .setIsArray(value.isArray())
                            .build());
        }
    }

    private static SearchException unknown(String path) {
        return SearchException.invalid("unknown setting [index.analysis." + path + "]");
    }
}
