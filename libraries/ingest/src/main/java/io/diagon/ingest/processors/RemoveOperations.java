package io.diagon.ingest.processors;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.pipeline.FieldName;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The processors that remove fields by name or by pattern. */
final class RemoveOperations {
    private static final Set<Character> FORBIDDEN = Set.of('\\', '/', '"', '<', '>', '|', '?', ' ', ',');

    private RemoveOperations() {}

    static Operation remove(ProcessorOptions options) {
        List<String> fields = textOrList(options, "field");
        List<String> kept = textOrList(options, "exclude_field");
        if ((fields == null) == (kept == null)) {
            throw options.error("field", "either field or exclude_field must be set");
        }
        boolean ignoresMissing = options.flag("ignore_missing", false);
        if (fields != null) {
            List<FieldName> names = fields.stream().map(options::template).toList();
            return document -> names.forEach(name -> remove(document, name.render(document), ignoresMissing));
        }
        List<FieldName> names = (kept == null ? List.<String>of() : kept)
                .stream().map(options::template).toList();
        return document -> {
            Set<String> exceptions = names.stream()
                    .map(name -> name.render(document))
                    .filter(name -> !name.isEmpty())
                    .collect(Collectors.toSet());
            if (!exceptions.isEmpty()) {
                removeIf(document, name -> !exceptions.contains(name));
            }
        };
    }

    private static @Nullable List<String> textOrList(ProcessorOptions options, String name) {
        return switch (options.optional(name)) {
            case null -> null;
            case List<?> list ->
                JsonMaps.cast(list).stream().map(String::valueOf).toList();
            case Object one -> List.of(one.toString());
        };
    }

    private static void remove(IngestDocument document, String name, boolean ignoresMissing) {
        FieldPath path = name.isEmpty() ? null : FieldPath.parse(name);
        if (path == null || !document.has(path)) {
            if (ignoresMissing) {
                return;
            }
            throw invalid(path == null ? "field path cannot be null nor empty" : "field [" + name + "] doesn't exist");
        }
        if (Set.of(Metadata.INDEX, Metadata.VERSION, Metadata.VERSION_TYPE).contains(name)) {
            throw invalid("cannot remove metadata field [" + name + "]");
        }
        Object versionType = document.fields().get(Metadata.VERSION_TYPE);
        if (name.equals(Metadata.ID) && versionType != null && !versionType.equals("internal")) {
            throw invalid(
                    "cannot remove metadata field [_id] when specifying external version for the document, version: "
                            + document.fields().get(Metadata.VERSION) + ", version_type: " + versionType);
        }
        document.remove(path);
    }

    private static void removeIf(IngestDocument document, Predicate<String> condition) {
        document.fields().keySet().removeIf(name -> !Metadata.contains(name) && condition.test(name));
    }

    static Operation removeByPattern(ProcessorOptions options) {
        List<String> removed = textOrList(options, "field_pattern");
        List<String> kept = textOrList(options, "exclude_field_pattern");
        if ((removed == null) == (kept == null)) {
            throw options.error("field_pattern", "either field_pattern or exclude_field_pattern must be set");
        }
        boolean removes = removed != null;
        List<String> patterns = removed != null ? removed : kept != null ? kept : List.of();
        requireValid(patterns, removes ? "field_pattern" : "exclude_field_pattern", options);
        return document -> {
            if (!patterns.isEmpty()) {
                removeIf(document, name -> removes == Wildcards.matchesAny(patterns, name));
            }
        };
    }

    private static void requireValid(List<String> patterns, String option, ProcessorOptions options) {
        List<String> problems = new ArrayList<>();
        for (String pattern : patterns) {
            String subject = option + " [" + pattern + "] must not ";
            if (pattern.contains("#")) {
                problems.add(subject + "contain a '#'");
            }
            if (pattern.contains(":")) {
                problems.add(subject + "contain a ':'");
            }
            if (pattern.startsWith("_")) {
                problems.add(subject + "start with '_'");
            }
            if (pattern.chars().anyMatch(c -> FORBIDDEN.contains((char) c))) {
                problems.add(subject + "contain the following characters [ , \", *, \\, <, |, ,, >, /, ?]");
            }
        }
        if (!problems.isEmpty()) {
            throw options.error(
                    option, SearchException.validation(problems).toFailure().getReason());
        }
    }
}
