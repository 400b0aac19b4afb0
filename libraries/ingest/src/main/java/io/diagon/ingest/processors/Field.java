package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The field that a processor reads, from the options {@code field} and {@code ignore_missing}.
 *
 * @param path null if it is invalid; then the processor fails for each document, as in OpenSearch
 */
record Field(String name, @Nullable FieldPath path, boolean ignoresMissing) {
    static Field of(ProcessorOptions options) {
        return of(options.text("field"), options.flag("ignore_missing", false));
    }

    static Field of(String name, boolean ignoresMissing) {
        return new Field(name, name.isEmpty() ? null : FieldPath.parse(name), ignoresMissing);
    }

    /** The option {@code target_field}; without it, the field itself. */
    Field target(ProcessorOptions options) {
        String target = options.optionalText("target_field");
        return target == null ? this : new Field(target, FieldPath.parse(target), false);
    }

    FieldPath validPath() {
        return path == null ? FieldPath.parse(name) : path;
    }

    /** An operation that gives the text of this field to the action. It skips an ignored missing value. */
    Operation onText(String purpose, BiConsumer<IngestDocument, String> action) {
        return document -> {
            String text = text(document, purpose);
            if (text != null) {
                action.accept(document, text);
            }
        };
    }

    /** The value; null if it is null, or if it is missing and may be. */
    @Nullable
    Object find(IngestDocument document) {
        FieldPath valid = validPath();
        return ignoresMissing && !document.has(valid) ? null : document.get(valid);
    }

    /** @param expected a class that OpenSearch names in its errors as {@code typeName} */
    private <T> @Nullable T find(IngestDocument document, Class<T> expected, String typeName) {
        Object value = find(document);
        if (value == null || expected.isInstance(value)) {
            return expected.cast(value);
        }
        throw invalid(
                "field [" + name + "] of type [" + Values.typeName(value) + "] cannot be cast to [" + typeName + "]");
    }

    @Nullable
    String text(IngestDocument document) {
        return find(document, String.class, "java.lang.String");
    }

    /**
     * The text; null if the processor has nothing to do.
     *
     * @param purpose the end of the message if the value is null
     */
    @Nullable
    String text(IngestDocument document, String purpose) {
        String value = text(document);
        if (value == null) {
            requireIgnored(purpose);
        }
        return value;
    }

    @Nullable
    List<?> list(IngestDocument document, String purpose) {
        List<?> value = find(document, List.class, "java.util.List");
        if (value == null) {
            requireIgnored(purpose);
        }
        return value;
    }

    @Nullable
    Integer integer(IngestDocument document) {
        return find(document, Integer.class, "java.lang.Integer");
    }

    /** Call this for a null value. It fails unless missing values are ignored. */
    void requireIgnored(String purpose) {
        if (!ignoresMissing) {
            throw invalid("field [" + name + "] is null, " + purpose);
        }
    }
}
