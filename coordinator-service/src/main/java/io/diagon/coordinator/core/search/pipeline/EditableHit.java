package io.diagon.coordinator.core.search.pipeline;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.SourceFiltering;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.dsl.format.FieldValueWriter;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.script.runtime.JsonMaps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A hit whose source and fields are maps, as the client would get them. They are parsed when a processor first asks for
 * them.
 */
final class EditableHit {

    private final SearchHit hit;
    private final SearchRequest request;
    private @Nullable Map<String, @Nullable Object> source;
    private @Nullable Map<String, @Nullable Object> fields;

    EditableHit(SearchHit hit, SearchRequest request) {
        this.hit = hit;
        this.request = request;
    }

    String id() {
        return hit.document().getId();
    }

    Map<String, @Nullable Object> source() {
        if (source == null) {
            ByteString json = hit.document().getSource();
            source = json.isEmpty()
                    ? new HashMap<>()
                    : JsonMaps.readObject(
                            request.body().hasSource()
                                    ? new SourceFiltering(request.body().getSource()).apply(json)
                                    : json);
        }
        return source;
    }

    /** Each value is a list. */
    Map<String, @Nullable Object> fields() {
        if (fields == null) {
            byte[] written = RawJson.bytes(json -> {
                new FieldValueWriter(json.writeStartObject())
                        .write(hit.document().getFieldsList());
                json.writeEndObject();
            });
            fields = JsonMaps.readObject(ByteString.copyFrom(written)).get("fields") instanceof Map<?, ?> map
                    ? JsonMaps.cast(map)
                    : new HashMap<>();
        }
        return fields;
    }

    SearchHit toHit() {
        if (source == null && fields == null) {
            return hit;
        }
        FetchedDocument.Builder document = hit.document().toBuilder().clearFields();
        if (!document.getSource().isEmpty()) {
            document.setSource(JsonMaps.write(source()));
        }
        fields().forEach((name, values) -> document.addFieldsBuilder()
                .setField(name)
                .addAllObjects(((List<?>) Objects.requireNonNull(values))
                        .stream().map(JsonMaps::write).toList()));
        return hit.edited(document.build());
    }
}
