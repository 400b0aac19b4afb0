package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.memory.MemoryAccount;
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
        Map<String, DocumentField> mapped = DocumentField.of(mapping);
        for (String name : names) {
            DocumentField field = mapped.get(name);
            List<Json> values = field != null && field.mapping().getStore() ? field.indexedValues(document) : List.of();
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
}
