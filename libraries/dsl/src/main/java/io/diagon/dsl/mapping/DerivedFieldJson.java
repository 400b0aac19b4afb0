package io.diagon.dsl.mapping;

import static io.diagon.dsl.json.JsonMembers.writeIfAny;

import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.DerivedField;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import io.diagon.text.UpperCase;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import tools.jackson.core.JsonGenerator;

/** Parses and writes {@code derived}, in mappings and in searches. */
public final class DerivedFieldJson {
    private static final Set<String> TYPES =
            Set.of("boolean", "date", "geo_point", "ip", "keyword", "text", "long", "double", "float", "object");

    private DerivedFieldJson() {}

    /** Returns the fields by name. */
    public static Map<String, DerivedField> parse(Json fields, BiFunction<Json, Script.Context, Script> scripts) {
        if (!fields.isObject()) {
            throw FieldParser.failure("[derived] must be an object");
        }
        Map<String, DerivedField> parsed = new TreeMap<>();
        fields.members().forEach((name, definition) -> parsed.put(name, parse(name, definition, scripts)));
        return parsed;
    }

    private static DerivedField parse(String name, Json definition, BiFunction<Json, Script.Context, Script> scripts) {
        if (name.isBlank() || name.contains(".") || name.contains("*")) {
            throw FieldParser.failure("[" + name + "] is not a valid name of a derived field");
        }
        DerivedField.Builder field = DerivedField.newBuilder().setType(type(definition));
        definition.members().forEach((key, value) -> {
            switch (key) {
                case "type" -> {}
                case "script" -> field.setScript(scripts.apply(value, Script.Context.DERIVED_FIELD));
                case "properties" -> value.members().forEach((path, inner) -> field.putProperties(path, type(inner)));
                case "prefilter_field" -> field.setPrefilterField(value.asText());
                case "format" -> {
                    ValueFormatter.checkPattern(value.asText(), true);
                    field.setFormat(value.asText());
                }
                case "ignore_malformed" -> field.setIgnoreMalformed(value.asBoolean());
                default ->
                    throw FieldParser.failure("unknown parameter [" + key + "] on mapper [" + name + "] of type ["
                            + FieldTypes.name(field.getType()) + "]");
            }
        });
        if (!field.hasScript()) {
            throw FieldParser.failure("the derived field [" + name + "] needs a [script]");
        }
        return field.build();
    }

    /** @param definition an object with a type, or the name of a type */
    private static FieldType type(Json definition) {
        Json type = definition.isObject() ? definition.members().get("type") : definition;
        String name = type == null ? "" : type.asText();
        if (!TYPES.contains(name)) {
            throw SearchException.invalid("Type [" + name + "] isn't supported in Derived field context.");
        }
        return FieldType.valueOf(UpperCase.of(name));
    }

    /** Writes the definition of one field, without its name. */
    public static void write(DerivedField field, JsonGenerator json) {
        json.writeStartObject().writeStringProperty("type", FieldTypes.name(field.getType()));
        Script script = field.getScript();
        json.writeObjectPropertyStart("script");
        if (script.hasId()) {
            json.writeStringProperty("id", script.getId());
        } else {
            json.writeStringProperty("source", script.getSource()).writeStringProperty("lang", script.getLang());
        }
        if (!script.getParams().isEmpty()) {
            RawJson.write(json.writeName("params"), script.getParams());
        }
        json.writeEndObject();
        if (field.getPropertiesCount() > 0) {
            json.writeObjectPropertyStart("properties");
            field.getPropertiesMap().forEach((path, type) -> json.writeStringProperty(path, FieldTypes.name(type)));
            json.writeEndObject();
        }
        writeIfAny(json, "prefilter_field", field.getPrefilterField());
        writeIfAny(json, "format", field.getFormat());
        if (field.getIgnoreMalformed()) {
            json.writeBooleanProperty("ignore_malformed", true);
        }
        json.writeEndObject();
    }
}
