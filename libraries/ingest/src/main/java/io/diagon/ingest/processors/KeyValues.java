package io.diagon.ingest.processors;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.FieldName;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The {@code kv} processor: reads fields from a text such as {@code ip=1.2.3.4 status=404}. */
final class KeyValues implements Operation {
    private static final String BRACKETS = "(^[\\(\\[<\"'])|([\\]\\)>\"']$)";

    private final FieldName field;
    private final @Nullable FieldName target;
    private final String prefix;
    private final Regex fieldSplit;
    private final Regex valueSplit;
    private final String valueSeparator;
    private final @Nullable Regex keyTrim;
    private final @Nullable Regex valueTrim;
    private final @Nullable Regex brackets;
    private final Predicate<String> filter;
    private final boolean ignoresMissing;

    KeyValues(ProcessorOptions options) {
        field = options.field("field");
        String targetField = options.text("target_field", "");
        target = targetField.isEmpty() ? null : options.template(targetField);
        fieldSplit = new Regex("field_split", options.text("field_split"), options);
        valueSeparator = options.text("value_split");
        valueSplit = new Regex("value_split", valueSeparator, options);
        keyTrim = trim("trim_key", options);
        valueTrim = trim("trim_value", options);
        prefix = options.text("prefix", "");
        brackets = options.flag("strip_brackets", false) ? new Regex("strip_brackets", BRACKETS, options) : null;
        List<String> included = options.optionalTexts("include_keys");
        Set<String> excluded = Set.copyOf(options.texts("exclude_keys", List.of()));
        filter = key -> (included == null || included.contains(key)) && !excluded.contains(key);
        ignoresMissing = options.flag("ignore_missing", false);
    }

    private static @Nullable Regex trim(String option, ProcessorOptions options) {
        String characters = options.optionalText(option);
        return characters == null
                ? null
                : new Regex(option, "(^([" + characters + "]+))|([" + characters + "]+$)", options);
    }

    @Override
    public void apply(IngestDocument document) {
        String parent = target == null ? "" : target.render(document);
        String start = (parent.isEmpty() ? "" : parent + ".") + prefix;
        FieldPath path = FieldOperations.existing(field.render(document), "field", ignoresMissing, document);
        if (path == null) {
            return;
        }
        String text = new Field(path.text(), path, ignoresMissing).text(document, "cannot extract key-value pairs. ");
        if (text == null) {
            return;
        }
        for (String part : fieldSplit.split(text, 0)) {
            String[] pair = valueSplit.split(part, 2);
            if (pair.length != 2) {
                throw SearchException.invalid(
                        "field [" + path.text() + "] does not contain value_split [" + valueSeparator + "]");
            }
            String key = strip(keyTrim, pair[0]);
            if (filter.test(key)) {
                String value = strip(valueTrim, strip(brackets, pair[1]));
                add(FieldPath.parse(start + key), value, document);
            }
        }
    }

    private static String strip(@Nullable Regex removed, String text) {
        return removed == null ? text : removed.replaceAll(text, "");
    }

    private static void add(FieldPath path, String value, IngestDocument document) {
        if (document.has(path)) {
            document.append(path, value, true);
        } else {
            document.set(path, value);
        }
    }
}
