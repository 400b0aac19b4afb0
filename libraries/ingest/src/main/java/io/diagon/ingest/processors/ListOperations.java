package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.PipelineParser;
import io.diagon.ingest.pipeline.ProcessorFailure;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.pipeline.ProcessorStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The processors that make lists, change them, and join them. */
final class ListOperations {
    private ListOperations() {}

    static Operation split(ProcessorOptions options) {
        Field field = Field.of(options);
        int limit = options.flag("preserve_trailing", false) ? -1 : 0;
        Field target = field.target(options);
        Regex separator = separator(options);
        return field.onText("cannot split.", (document, text) -> {
            document.set(target.validPath(), new ArrayList<>(List.of(separator.split(text, limit))));
        });
    }

    static Operation splitToFields(ProcessorOptions options) {
        Field field = Field.of(options);
        Regex separator = separator(options);
        List<FieldPath> targets =
                options.texts("target_fields").stream().map(FieldPath::parse).toList();
        int limit = options.flag("preserve_trailing", false) ? -1 : 0;
        return field.onText("cannot split.", (document, text) -> {
            String[] parts = separator.split(text, limit);
            for (int i = 0; i < Math.min(parts.length, targets.size()); i++) {
                document.set(targets.get(i), parts[i]);
            }
        });
    }

    private static Regex separator(ProcessorOptions options) {
        return new Regex("separator", options.text("separator"), options);
    }

    static Operation join(ProcessorOptions options) {
        Field field = Field.of(options.text("field"), false);
        String separator = options.text("separator");
        Field target = field.target(options);
        return field.onList("cannot join.", (document, list) -> {
            document.set(
                    target.validPath(),
                    list.stream().map(ListOperations::joined).collect(Collectors.joining(separator)));
        });
    }

    private static String joined(@Nullable Object element) {
        if (element == null) {
            throw invalid("cannot join a list with a null");
        }
        return element.toString();
    }

    static Operation sort(ProcessorOptions options) {
        Field field = Field.of(options.text("field"), false);
        Field target = field.target(options);
        String order = options.text("order", "asc");
        if (!order.equals("asc") && !order.equals("desc")) {
            throw options.error(
                    "order", "Sort direction [" + order + "] not recognized. Valid values are: [asc, desc]");
        }
        Comparator<Object> ascending = ListOperations::compare;
        Comparator<Object> comparator = order.equals("asc") ? ascending : ascending.reversed();
        return field.onList("cannot sort.", (document, list) -> {
            List<Object> sorted = new ArrayList<>(list);
            sorted.sort(comparator);
            document.set(target.validPath(), sorted);
        });
    }

    /** Only values of the same class can be compared. */
    @SuppressWarnings("unchecked")
    private static int compare(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null) {
            throw invalid("cannot sort a list with a null");
        }
        if (one.getClass() != other.getClass() || !(one instanceof Comparable<?>)) {
            throw invalid("cannot compare [" + Values.typeName(one) + "] with [" + Values.typeName(other) + "]");
        }
        return ((Comparable<Object>) one).compareTo(other);
    }

    static Operation forEach(ProcessorOptions options, PipelineParser parser) {
        Field field = Field.of(options);
        Map<String, @Nullable Object> processor = options.map("processor");
        if (processor.size() != 1) {
            throw options.error("processor", "Must specify exactly one processor type");
        }
        Map.Entry<String, @Nullable Object> only =
                processor.entrySet().iterator().next();
        ProcessorStep step = parser.step(only.getKey(), only.getValue());
        return field.onList(
                "cannot loop over its elements.",
                (document, list) -> document.set(field.validPath(), forEach(document, step, new ArrayList<>(list))));
    }

    private static List<@Nullable Object> forEach(IngestDocument document, ProcessorStep step, List<?> values) {
        List<@Nullable Object> changed = new ArrayList<>(values.size());
        for (Object value : values) {
            Object outer = document.ingest().put("_value", value);
            try {
                step.run(document, null);
            } catch (ProcessorFailure failure) {
                throw failure.error();
            } finally {
                changed.add(document.ingest().put("_value", outer));
            }
            if (document.isDropped()) {
                break;
            }
        }
        return changed;
    }
}
