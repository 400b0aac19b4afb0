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

    /**
     * An operation that gives the value of this field to the action. It skips an ignored missing value.
     *
     * @param purpose the end of the message if the value is null
     */
    Operation onValue(String purpose, BiConsumer<IngestDocument, Object> action) {
        return document -> {
            Object value = find(document);
            if (value == null) {
                requireIgnored(purpose);
            } else {
                action.accept(document, value);
            }
        };
    }

    Operation onText(String purpose, BiConsumer<IngestDocument, String> action) {
        return onValue(purpose, (document, value) -> action.accept(document, cast(value, String.class)));
    }

    Operation onList(String purpose, BiConsumer<IngestDocument, List<?>> action) {
        return onValue(purpose, (document, value) -> action.accept(document, cast(value, List.class)));
    }

    /** The value; null if it is null, or if it is missing and may be. */
    @Nullable
    Object find(IngestDocument document) {
        FieldPath valid = validPath();
        return ignoresMissing && !document.has(valid) ? null : document.get(valid);
    }

    /** Fails with the error of OpenSearch if the value of this field has another class. */
    <T> T cast(Object value, Class<T> expected) {
        if (!expected.isInstance(value)) {
            throw invalid("field [" + name + "] of type [" + Values.typeName(value) + "] cannot be cast to ["
                    + expected.getName() + "]");
        }
        return expected.cast(value);
    }

    @Nullable
    String text(IngestDocument document) {
        Object value = find(document);
        return value == null ? null : cast(value, String.class);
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
    Integer integer(IngestDocument document) {
        Object value = find(document);
        return value == null ? null : cast(value, Integer.class);
    }

    /** Call this for a null value. It fails unless missing values are ignored. */
    private void requireIgnored(String purpose) {
        if (!ignoresMissing) {
            throw invalid("field [" + name + "] is null, " + purpose);
        }
    }
}
