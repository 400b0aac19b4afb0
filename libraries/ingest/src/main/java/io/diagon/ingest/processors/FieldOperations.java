package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.FieldName;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.pipeline.ValueTemplate;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The processors that set, add, rename and copy fields. */
final class FieldOperations {
    private FieldOperations() {}

    static Operation set(ProcessorOptions options) {
        FieldName field = options.field("field");
        ValueTemplate value = ValueTemplate.of(options.required("value"));
        boolean overrides = options.flag("override", true);
        boolean ignoresEmpty = options.flag("ignore_empty_value", false) && value instanceof ValueTemplate.TextTemplate;
        return document -> {
            FieldPath path = field.path(document);
            if (overrides || !document.hasValue(path)) {
                Object rendered = value.render(document);
                if (!ignoresEmpty || !"".equals(rendered)) {
                    document.set(path, rendered);
                }
            }
        };
    }

    static Operation append(ProcessorOptions options) {
        FieldName field = options.field("field");
        ValueTemplate value = ValueTemplate.of(options.required("value"));
        boolean allowsDuplicates = options.flag("allow_duplicates", true);
        return document -> document.append(field.path(document), value.render(document), allowsDuplicates);
    }

    static Operation rename(ProcessorOptions options) {
        FieldName field = options.field("field");
        FieldName target = options.field("target_field");
        boolean ignoresMissing = options.flag("ignore_missing", false);
        boolean overrides = options.flag("override_target", false);
        return document -> {
            FieldPath from = existing(field.render(document), "field", ignoresMissing, document);
            if (from == null) {
                return;
            }
            FieldPath to = target.path(document);
            if (document.has(to, true) && !overrides) {
                throw invalid("field [" + to.text() + "] already exists");
            }
            Object value = document.get(from);
            document.remove(from);
            try {
                document.set(to, value);
            } catch (SearchException invalid) {
                document.set(from, value);
                throw invalid;
            }
        };
    }

    static Operation copy(ProcessorOptions options) {
        FieldName source = options.field("source_field");
        FieldName target = options.field("target_field");
        boolean ignoresMissing = options.flag("ignore_missing", false);
        boolean removes = options.flag("remove_source", false);
        boolean overrides = options.flag("override_target", false);
        return document -> {
            FieldPath from = existing(source.render(document), "source field", ignoresMissing, document);
            if (from == null) {
                return;
            }
            String name = target.render(document);
            if (name.isEmpty()) {
                throw invalid("target field path cannot be null nor empty");
            }
            if (name.equals(from.text())) {
                throw invalid("source field path and target field path cannot be same");
            }
            FieldPath to = FieldPath.parse(name);
            if (!overrides && document.has(to, true) && document.get(to) != null) {
                throw invalid("target field [" + name + "] already exists");
            }
            Object value = document.get(from);
            document.set(to, Values.copy(value));
            if (removes) {
                document.remove(from);
            }
        };
    }

    /** Returns the path of a field that has to exist; null if it may be missing and is. */
    static @Nullable FieldPath existing(String name, String noun, boolean ignoresMissing, IngestDocument document) {
        FieldPath path = name.isEmpty() ? null : FieldPath.parse(name);
        if (path != null && document.has(path, true)) {
            return path;
        }
        if (ignoresMissing) {
            return null;
        }
        throw invalid(path == null ? noun + " path cannot be null nor empty" : noun + " [" + name + "] doesn't exist");
    }

    static Operation expandDots(ProcessorOptions options) {
        String field = options.text("field");
        if (!field.contains(".")) {
            throw options.error("field", "field does not contain a dot");
        }
        if (field.startsWith(".") || field.endsWith(".")) {
            throw options.error("field", "Field can't start or end with a dot");
        }
        if (field.contains("..")) {
            throw options.error("field", "No space between dots");
        }
        String path = options.optionalText("path");
        FieldPath parent = path == null ? null : FieldPath.parse(path);
        FieldPath expanded = FieldPath.parse(path == null ? field : path + "." + field);
        return document -> expandDots(document, parent, field, expanded);
    }

    private static void expandDots(
            IngestDocument document, @Nullable FieldPath parent, String field, FieldPath expanded) {
        Object object = parent == null ? document.fields() : document.get(parent);
        if (!(object instanceof Map<?, ?> map)) {
            String type = object == null ? "null" : Values.typeName(object);
            throw invalid("field [" + (parent == null ? "" : parent.text()) + "] of type [" + type
                    + "] cannot be cast to [java.util.Map]");
        }
        if (!map.containsKey(field)) {
            return;
        }
        if (document.has(expanded)) {
            document.append(expanded, map.remove(field), true);
            return;
        }
        String name = expanded.text();
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            FieldPath outer = FieldPath.parse(name.substring(0, dot));
            if (!document.has(outer)) {
                break;
            }
            if (!(document.get(outer) instanceof Map)) {
                throw invalid("cannot expend [" + name + "], because [" + outer.text()
                        + "] is not an object field, but a value field");
            }
        }
        document.set(expanded, map.remove(field));
    }
}
