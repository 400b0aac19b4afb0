package io.diagon.ingest.processors;

import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The option {@code field_map}. It may be nested like the document, and a target is beside its source. */
final class FieldMap {

    /** @param path of the source field */
    private record Target(List<String> path, String name) {}

    /** A source field in one object of a document. The object may lack it. */
    record Match(Map<String, @Nullable Object> object, String name, String target) {
        @Nullable
        Object value() {
            return object.get(name);
        }

        void setTarget(Object value) {
            object.put(target, value);
        }
    }

    private final List<Target> targets = new ArrayList<>();

    FieldMap(ProcessorOptions options) {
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

    List<Match> find(IngestDocument document) {
        List<Match> matches = new ArrayList<>();
        for (Target target : targets) {

            find(document.fields(), target.path, target.name, matches);
        }
        return matches;
    }

    private static void find(@Nullable Object value, List<String> path, String target, List<Match> matches) {
        if (value instanceof List<?> objects) {
            objects.forEach(object -> find(object, path, target, matches));
        } else if (value instanceof Map<?, ?> object) {
            String name = String.join(".", path);
            if (path.size() == 1 || object.containsKey(name)) {
                matches.add(new Match(JsonMaps.cast(object), name, target));
            } else {
                find(object.get(path.getFirst()), path.subList(1, path.size()), target, matches);
            }
        }
    }
}
