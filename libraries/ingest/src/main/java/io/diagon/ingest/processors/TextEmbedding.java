package io.diagon.ingest.processors;

import com.google.common.primitives.Floats;
import io.diagon.error.SearchException;
import io.diagon.index.SemanticFields;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.memory.RequestScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The processor {@code text_embedding}. A list of texts becomes a list of objects with the member {@code knn}. */
final class TextEmbedding implements Operation {

    private final TextEmbedder embeddings;
    private final String model;
    private final FieldMap fields;

    TextEmbedding(ProcessorOptions options, TextEmbedder embeddings) {
        this.embeddings = embeddings;
        model = options.text("model_id", SemanticFields.BUILT_IN_MODEL);
        embeddings.require(model);
        var _ = options.number("batch_size", 1); // a batch has the chunks of one text
        fields = new FieldMap(options);
    }

    @Override
    public void apply(IngestDocument document) {
        for (FieldMap.Match field : fields.find(document)) {
            if (field.value() instanceof List<?> texts) {
                field.setTarget(new ArrayList<>(texts.stream()
                        .map(text -> new HashMap<>(Map.of("knn", embed(text, field.name()))))
                        .toList()));
            } else if (field.value() != null) {
                field.setTarget(embed(field.value(), field.name()));
            }
        }
    }

    private List<Float> embed(@Nullable Object value, String field) {
        if (!(value instanceof String text) || text.isBlank()) {
            throw SearchException.invalid(
                    "field [" + field + "] has a value that is not a string or is empty, cannot process it");
        }
        RequestScope.current().checkCancelled();
        return new ArrayList<>(Floats.asList(embeddings.ofText(model, text)));
    }
}
