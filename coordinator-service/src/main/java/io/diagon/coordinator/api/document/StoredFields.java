package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.dsl.format.FieldValueWriter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.search.FetchedDocument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Writes the values of fields with {@code store: true} for a get. */
final class StoredFields {
    private StoredFields() {}

    /** @param fetched an encoded {@link FetchedDocument} */
    static void write(ByteString fetched, JsonGenerator json) {
        new FieldValueWriter(json).write(new EncodedDocument(fetched).get().getFieldsList());
    }

    /** For a data node of version 1.0, which sends only the source. */
    static void writeAsSent(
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
