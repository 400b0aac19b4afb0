package io.diagon.coordinator.api.document;

import io.diagon.dsl.json.Json;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A field, and the places of its values in a document.
 *
 * @param path of its own values. A multi-field has that of its parent
 * @param paths that one, and those of the fields that name it in {@code copy_to}
 * @param isOutside whether only nested documents index it, or none at all
 */
record DocumentField(FieldMapping mapping, String path, Set<String> paths, boolean isOutside) {
    /** Returns the fields by their full names. */
    static Map<String, DocumentField> of(IndexMapping mapping) {
        Collector collector = new Collector();
        collector.addProperties("", mapping.getPropertiesList(), false, true);
        return collector.fields;
    }

    private static final class Collector {
        private final Map<String, DocumentField> fields = new HashMap<>();
        private final Map<String, Set<String>> pathsByTarget = new HashMap<>();

        private void addProperties(String prefix, List<FieldMapping> properties, boolean isNested, boolean isEnabled) {
            for (FieldMapping field : properties) {
                String path = prefix + field.getName();
                if (!FieldTypes.isObject(field.getType())) {
                    addField(path, field, path, isNested || !isEnabled);
                    if (isEnabled) {
                        field.getCopyToList().forEach(target -> pathsOf(target).add(path));
                    }
                } else {
                    boolean isApart = field.getType() == FieldType.NESTED && !field.getIncludeInParent();
                    addProperties(
                            path + '.',
                            field.getPropertiesList(),
                            (isNested || isApart) && !field.getIncludeInRoot(),
                            isEnabled && (!field.hasEnabled() || field.getEnabled()));
                }
            }
        }

        private void addField(String name, FieldMapping field, String path, boolean isOutside) {
            fields.put(name, new DocumentField(field, path, pathsOf(path), isOutside));
            field.getFieldsList().forEach(sub -> addField(name + '.' + sub.getName(), sub, path, isOutside));
        }

        private Set<String> pathsOf(String target) {
            return pathsByTarget.computeIfAbsent(target, _ -> new HashSet<>(Set.of(target)));
        }
    }

    /** The values that the field indexes for the document itself, in the order of the document. */
    List<Json> indexedValues(Json document) {
        List<Json> values = new ArrayList<>();
        if (!isOutside) {
            collect(document, "", values);
        }
        return values;
    }

    private void collect(Json value, String at, List<Json> values) {
        if (value.isArray()) {
            value.elements().forEach(element -> collect(element, at, values));
        } else if (paths.contains(at)) {
            add(value, values);
        } else if (value.isObject() && paths.stream().anyMatch(each -> each.startsWith(at))) {
            value.members().forEach((name, member) -> collect(member, at.isEmpty() ? name : at + '.' + name, values));
        }
    }

    private void add(Json value, List<Json> values) {
        if (value.isNull() && !mapping.getNullValue().hasStringValue()) {
            return;
        }
        boolean isString = mapping.getType() == FieldType.KEYWORD || FieldTypes.isFullText(mapping.getType());
        String text = value.isNull() ? mapping.getNullValue().getStringValue() : value.asTextOrJson();
        if (mapping.getIgnoreAbove() == 0 || text.codePointCount(0, text.length()) <= mapping.getIgnoreAbove()) {
            values.add(isString || value.isNull() ? Json.scalar(Json.Kind.STRING, text) : value);
        }
    }
}
