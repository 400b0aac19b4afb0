package io.diagon.coordinator.core.search.pipeline;

import static io.diagon.error.SearchException.invalid;

import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.processors.Regex;
import io.diagon.script.sandbox.Sandbox;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The response processors. They change the fields of hits and the top-level members of their sources. */
final class ResponseSteps {
    @FunctionalInterface
    interface Step {
        void apply(List<EditableHit> hits, PipelineSearch search);
    }

    static final Map<String, Function<ProcessorOptions, Step>> TYPES = Map.of(
            "truncate_hits",
            ResponseSteps::truncate,
            "rename_field",
            ResponseSteps::rename,
            "collapse",
            ResponseSteps::collapse,
            "sort",
            ResponseSteps::sort,
            "split",
            ResponseSteps::split);

    private ResponseSteps() {}

    private static Step truncate(ProcessorOptions options) {
        int target = options.number("target_size", Integer.MAX_VALUE);
        if (target < 0) {
            throw options.error("target_size", "Value must be >= 0");
        }
        String attribute = PipelineSearch.originalSize(options);
        return (hits, search) -> {
            if (!((target < Integer.MAX_VALUE
                            ? (Object) target
                            : search.attributes().get(attribute))
                    instanceof Integer size)) {
                throw invalid("Must specify target_size unless an earlier processor set " + attribute);
            }
            hits.subList(Math.clamp(size, 0, hits.size()), hits.size()).clear();
        };
    }

    /** As in OpenSearch, only hits before the first one with the field must have it. */
    private static Step rename(ProcessorOptions options) {
        String field = options.text("field");
        String target = options.text("target_field");
        boolean ignoresMissing = options.flag("ignore_missing", false);
        return (hits, _) -> {
            boolean mayLack = ignoresMissing;
            for (EditableHit hit : hits) {
                for (Map<String, @Nullable Object> part : List.of(hit.fields(), hit.source())) {
                    if (part.containsKey(field)) {
                        part.put(target, part.remove(field));
                        mayLack = true;
                    }
                }
                if (!mayLack) {
                    throw invalid("Document with id " + hit.id() + " is missing field " + field);
                }
            }
        };
    }

    private static Step collapse(ProcessorOptions options) {
        String field = options.text("field");
        return (hits, search) -> {
            String collapsed = search.body().getShard().getCollapseField();
            if (!collapsed.isEmpty()) {
                throw invalid("Cannot collapse on " + field + ". Results already collapsed on " + collapsed);
            }
            Set<Optional<String>> seen = new HashSet<>();
            hits.removeIf(hit -> {
                List<?> values = hit.fields().get(field) instanceof List<?> list && !list.isEmpty()
                        ? list
                        : Collections.singletonList(hit.source().get(field));
                if (values.size() > 1) {
                    throw invalid("Failed to collapse " + hit.id() + ": doc has multiple values for field " + field);
                }
                return !seen.add(Optional.ofNullable(values.getFirst()).map(Object::toString));
            });
        };
    }

    private static Step sort(ProcessorOptions options) {
        String field = options.text("field");
        String target = options.text("target_field", field);
        String order = options.text("order", "asc");
        if (!order.equals("asc") && !order.equals("desc")) {
            throw options.error(
                    "order", "Sort direction [" + order + "] not recognized. Valid values are: [asc, desc]");
        }
        return (hits, _) -> hits.forEach(hit -> {
            for (Map<String, @Nullable Object> part : List.of(hit.fields(), hit.source())) {
                if (part.get(field) instanceof List<?> values) {
                    if (!values.stream()
                            .allMatch(value -> value instanceof Comparable
                                    && value.getClass().isInstance(values.getFirst()))) {
                        throw invalid("field [" + field + "] has values that are not comparable");
                    }
                    List<?> sorted = values.stream().sorted().toList();
                    part.put(target, order.equals("asc") ? sorted : sorted.reversed());
                }
            }
        });
    }

    private static Step split(ProcessorOptions options) {
        String field = options.text("field");
        String target = options.text("target_field", field);
        Regex separator = new Regex("separator", options.text("separator"), options);
        int limit = options.flag("preserve_trailing", false) ? -1 : 0;
        return (hits, _) -> hits.forEach(hit -> {
            Sandbox.checkDeadline();
            if (hit.fields().get(field) instanceof List<?> values) {
                if (values.isEmpty() || !(values.getFirst() instanceof String text)) {
                    throw invalid("field [" + field + "] is not a string, cannot split");
                }
                hit.fields().put(target, List.of(separator.split(text, limit)));
            }
            if (hit.source().get(field) instanceof String text) {
                hit.source().put(target, List.of(separator.split(text, limit)));
            }
        });
    }
}
