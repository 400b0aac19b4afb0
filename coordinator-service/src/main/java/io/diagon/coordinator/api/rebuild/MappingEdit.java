package io.diagon.coordinator.api.rebuild;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.index.DefinitionParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.error.SearchException;
import io.diagon.index.SemanticFields;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Applies the {@code mappings} of a request to the present ones. A named field or member replaces its definition, and
 * null removes it. An object keeps the fields and the parameters that the request does not name.
 */
final class MappingEdit {
    private static final String PROPERTIES = "properties";
    private static final Set<String> WITHOUT_RULES = Set.of(PROPERTIES, "_meta");

    private MappingEdit() {}

    static Json toJson(IndexMapping mapping) {
        return Json.parseDefinition(ByteString.copyFrom(RawJson.bytes(json -> MappingWriter.write(mapping, json))));
    }

    /** Fails with status 400 for an invalid mapping, and for the removal of a field that the index lacks. */
    static IndexMapping apply(IndexMapping present, Json edit) {
        IndexDefinition.Builder definition = IndexDefinition.newBuilder();
        DefinitionParser.readMember(
                definition, "mappings", object(toJson(present), edit, !present.getDisableObjects()));
        return definition.getMapping();
    }

    /** False also for an edit that cannot be repeated, because its removed field is gone. */
    static boolean changes(IndexMapping present, Json edit) {
        try {
            return !toJson(apply(present, edit))
                    .toBytes()
                    .equals(toJson(present).toBytes());
        } catch (SearchException invalid) {
            return false;
        }
    }

    private static Json object(Json present, Json edit, boolean dotsArePaths) {
        Json result = present;
        for (Map.Entry<String, Json> member : edit.asObject("mappings").entrySet()) {
            Json value = member.getValue();
            if (member.getKey().equals(PROPERTIES)) {
                Json fields = present.find(PROPERTIES).orElse(Json.EMPTY_OBJECT);
                for (Map.Entry<String, Json> field : value.asObject(PROPERTIES).entrySet()) {
                    if (isSemantic(field.getValue()) && isSemantic(fields.at(field.getKey()))) {
                        fields = fields.with(field.getKey() + SemanticFields.SUFFIX, null); // the new model defines it
                    }
                }
                for (Map.Entry<String, Json> field : value.asObject(PROPERTIES).entrySet()) {
                    fields = withField(fields, field.getKey(), field.getValue(), dotsArePaths);
                }
                value = fields;
            }
            result = result.with(member.getKey(), value.isNull() ? null : value);
        }
        return result;
    }

    private static Json withField(Json fields, String name, Json edit, boolean dotsArePaths) {
        int dot = dotsArePaths ? name.indexOf('.') : -1;
        if (dot > 0 && fields.find(name).isEmpty()) {
            String parent = name.substring(0, dot);
            if (!isObject(fields.find(parent).orElse(Json.EMPTY_OBJECT))) {
                throw edit.invalid(
                        "the field is no object; to change its multi-fields, define it again [" + parent + "]");
            }
            Json inner = edit.under(name.substring(dot + 1)).under(PROPERTIES);
            return withField(fields, parent, inner, true);
        }
        Json present = fields.find(name).orElse(null);
        if (edit.isNull()) {
            if (present == null) {
                throw edit.invalid("the index has no field to remove [" + name + "]");
            }
            return fields.with(name, null);
        }
        if (!edit.isObject() || !isObject(edit)) {
            return fields.with(name, edit);
        }
        return fields.with(
                name, object(present != null && isObject(present) ? present : Json.EMPTY_OBJECT, edit, dotsArePaths));
    }

    private static boolean isSemantic(Json field) {
        return field.isObject() && field.textOr("type", "").equals("semantic");
    }

    private static boolean isObject(Json field) {
        return Set.of("object", "nested").contains(field.textOr("type", "object"));
    }

    /** See {@code Rebuild.changed_fields}. */
    static List<String> changedFields(Json edit) {
        return WITHOUT_RULES.containsAll(edit.members().keySet())
                ? edit.at(PROPERTIES).members().keySet().stream()
                        .map(name -> name.split("\\.", 2)[0])
                        .distinct()
                        .toList()
                : List.of("*");
    }

    /** The paths of the fields that the edit replaces or removes, with their new definitions. */
    static Map<String, Json> leaves(Json edit, String prefix) {
        Map<String, Json> leaves = new TreeMap<>();
        edit.at(PROPERTIES).members().forEach((name, field) -> {
            if (field.isObject() && field.find(PROPERTIES).isPresent()) {
                leaves.putAll(leaves(field, prefix + name + "."));
            } else {
                leaves.put(prefix + name, field);
            }
        });
        return leaves;
    }
}
