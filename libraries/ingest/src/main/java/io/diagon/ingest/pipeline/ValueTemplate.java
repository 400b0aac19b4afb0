package io.diagon.ingest.pipeline;

import io.diagon.dsl.template.Template;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A value in the options of a processor, in which all strings may be templates. */
public sealed interface ValueTemplate {
    /** Returns a new value that belongs to the document. */
    @Nullable
    Object render(IngestDocument document);

    static ValueTemplate of(@Nullable Object value) {
        return switch (value) {
            case String text when text.contains("{{") -> new TextTemplate(Template.parse(text));
            case List<?> list ->
                new ListTemplate(
                        JsonMaps.cast(list).stream().map(ValueTemplate::of).toList());
            case Map<?, ?> map -> {
                Map<ValueTemplate, ValueTemplate> members = new LinkedHashMap<>();
                map.forEach((name, member) -> members.put(of(name), of(member)));
                yield new MapTemplate(members);
            }
            case null, default -> new Constant(value);
        };
    }

    /** A string, number, boolean or null. */
    record Constant(@Nullable Object value) implements ValueTemplate {
        @Override
        public @Nullable Object render(IngestDocument document) {
            return value;
        }
    }

    record TextTemplate(Template template) implements ValueTemplate {
        @Override
        public String render(IngestDocument document) {
            return template.render(document::find);
        }
    }

    record ListTemplate(List<ValueTemplate> elements) implements ValueTemplate {
        @Override
        public Object render(IngestDocument document) {
            List<@Nullable Object> list = new ArrayList<>(elements.size());
            elements.forEach(element -> list.add(element.render(document)));
            return list;
        }
    }

    record MapTemplate(Map<ValueTemplate, ValueTemplate> members) implements ValueTemplate {
        @Override
        public Object render(IngestDocument document) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            members.forEach((name, member) -> map.put(String.valueOf(name.render(document)), member.render(document)));
            return map;
        }
    }
}
