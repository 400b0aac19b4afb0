package io.diagon.dsl.format;

import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FieldValues;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Writes the values of fields, docvalue_fields, stored_fields and script_fields. */
public final class FieldValueWriter {
    private final JsonGenerator json;

    public FieldValueWriter(JsonGenerator json) {
        this.json = json;
    }

    /** Writes the member {@code fields} with one array for each field name, or nothing for an empty list. */
    public void write(List<FieldValues> fields) {
        if (fields.isEmpty()) {
            return;
        }
        // A request can ask for a field several times, in different formats.
        Map<String, List<FieldValues>> byName = LinkedHashMap.newLinkedHashMap(fields.size());
        for (FieldValues field : fields) {
            byName.computeIfAbsent(field.getField(), _ -> new ArrayList<>(1)).add(field);
        }
        json.writeObjectPropertyStart("fields");
        byName.forEach((name, requested) -> {
            json.writeArrayPropertyStart(name);
            for (FieldValues field : requested) {
                ValueFormatter text = new ValueFormatter(field.getFormat());
                if (text.kind() == ValueFormat.Kind.GEO_POINT
                        && field.getValuesList().stream().allMatch(SortValue::hasLongValue)) {
                    writePoints(field, text);
                } else {
                    for (SortValue value : field.getValuesList()) {
                        write(value, text, !field.getFormat().getPattern().isEmpty());
                    }
                }
                for (FieldValues.Range range : field.getRangesList()) {
                    json.writeStartObject();
                    for (int i = 0; i < range.getNamesCount(); i++) {
                        json.writeName(range.getNames(i));
                        write(range.getBounds(i), text, false);
                    }
                    json.writeEndObject();
                }
                field.getObjectsList().forEach(object -> RawJson.write(json, object));
            }
            json.writeEndArray();
        });
        json.writeEndObject();
    }

    /** As in OpenSearch, the points of a document are in the order of their texts. */
    private void writePoints(FieldValues field, ValueFormatter text) {
        field.getValuesList().stream()
                .map(value -> text.text(value.getLongValue()))
                .sorted()
                .forEach(json::writeString);
    }

    private void write(SortValue value, ValueFormatter text, boolean pattern) {
        switch (value.getKindCase()) {
            case LONG_VALUE -> {
                switch (text.kind()) {
                    case BOOLEAN -> json.writeBoolean(value.getLongValue() != 0);
                    case DATE, DATE_NANOS -> json.writeString(text.text(value.getLongValue()));
                    default -> {
                        if (pattern) {
                            json.writeString(text.text(value.getLongValue()));
                        } else {
                            json.writeNumber(value.getLongValue());
                        }
                    }
                }
            }
            case DOUBLE_VALUE -> {
                if (pattern) {
                    json.writeString(text.text(value.getDoubleValue()));
                } else {
                    json.writeNumber(value.getDoubleValue());
                }
            }
            case STRING_VALUE ->
                json.writeString(text.text(value.getStringValue().toByteArray()));
            case UNSIGNED_LONG_VALUE -> json.writeNumber(Long.toUnsignedString(value.getUnsignedLongValue()));
            case SCORE -> json.writeNumber(value.getScore());
            case NULL_VALUE, KIND_NOT_SET -> json.writeNull();
        }
    }
}
