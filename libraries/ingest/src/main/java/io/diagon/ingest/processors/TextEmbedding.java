package io.diagon.ingest.processors;

import com.google.common.primitives.Floats;
import io.diagon.error.SearchException;
import io.diagon.index.SemanticFields;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The processor {@code text_embedding}. As in OpenSearch, {@code field_map} may be nested like the document, a target
 * is beside its source, and a list of texts becomes a list of objects with the member {@code knn}.
 */
final class TextEmbedding implements Operation {
    /** About the length of one value in JSON. */
    private static final int VALUE_CHARACTERS = 12;

    /** @param path of the source field */
    private record Target(List<String> path, String name) {}

    private final TextEmbedder embeddings;
    private final String model;
    private final List<Target> targets = new ArrayList<>();

    TextEmbedding(ProcessorOptions options, TextEmbedder embeddings) {
        this.embeddings = embeddings;
        model = options.text("model_id", SemanticFields.BUILT_IN_MODEL);
        embeddings.require(model);
        var _ = options.number("batch_size", 1); // a batch has the chunks of one text
        addTargets("", options.map("field_map"), options);
        if (targets.isEmpty()) {
            throw options.error("field_map", "must not be empty");
        }
    }

    private void addTargets(String prefix, Map<String, @Nullable Object> fields, ProcessorOptions options) {
        fields.forEach((source, target) -> {
            switch (target) {
                case Map<?, ?> inner -> addTargets(prefix + source + ".", JsonMaps.cast(inner), options);
                case String name
                when !name.isBlank() ->
                    targets.add(new Target(FieldPath.parse(prefix + source).elements(), name));
                case null, default -> throw options.error("field_map", "has no valid target for [" + source + "]");
            }
        });
    }

    @Override
    public void apply(IngestDocument document) {
        targets.forEach(target -> add(document.fields(), target.path, target.name, document));
    }

    private void add(@Nullable Object value, List<String> path, String target, IngestDocument document) {
        if (value instanceof List<?> objects) {
            objects.forEach(object -> add(object, path, target, document));
        } else if (value instanceof Map<?, ?> object && path.size() > 1) {
            add(object.get(path.getFirst()), path.subList(1, path.size()), target, document);
        } else if (value instanceof Map<?, ?> object && object.get(path.getFirst()) != null) {
            Object source = object.get(path.getFirst());
            JsonMaps.cast(object)
                    .put(
                            target,
                            source instanceof List<?> texts
                                    ? new ArrayList<>(texts.stream()
                                            .map(text -> new HashMap<>(
                                                    Map.of("knn", embed(text, path.getFirst(), document))))
                                            .toList())
                                    : embed(source, path.getFirst(), document));
        }
    }

    private List<Float> embed(@Nullable Object value, String field, IngestDocument document) {
        if (!(value instanceof String text) || text.isBlank()) {
            throw SearchException.invalid(
                    "field [" + field + "] has a value that is not a string or is empty, cannot process it");
        }
        document.requireTime(System.nanoTime());
        List<Float> values = new ArrayList<>(Floats.asList(embeddings.ofText(model, text)));
        document.reserve((long) VALUE_CHARACTERS * values.size());
        return values;
    }
}
