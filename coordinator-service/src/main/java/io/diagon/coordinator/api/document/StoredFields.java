package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Writes the values of fields with {@code store: true}, which a get reads from the source. */
final class StoredFields {
    private StoredFields() {}

    static void write(
            List<String> names, IndexMapping mapping, ByteString source, MemoryAccount memory, JsonGenerator json) {
        Map<String, List<Json>> fields = new LinkedHashMap<>();
        Json document = Json.parse(source, memory);
        for (String name : names) {
            List<Json> values = isStored(mapping.getPropertiesList(), name) ? document.valuesAt(name) : List.of();
            if (!values.isEmpty()) {
                fields.put(name, values);
            }
        }
        if (fields.isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart("fields");
        fields.forEach((name, values) -> {
            JsonMembers.writeArray(json, name, values, value -> RawJson.write(json, value.toBytes()));
        });
        json.writeEndObject();
    }

    private static boolean isStored(List<FieldMapping> fields, String path) {
        return fields.stream()
                .anyMatch(field -> field.getName().equals(path)
                        ? field.getStore()
                        : path.startsWith(field.getName() + ".")
                                && isStored(
                                        field.getPropertiesList(),
                                        path.substring(field.getName().length() + 1)));
    }
}
