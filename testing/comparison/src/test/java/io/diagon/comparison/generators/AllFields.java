package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * One mapping with the fields of {@link RandomDocuments} and {@link RandomFieldTypes}, and with fields that lack
 * values, terms or doc values.
 */
final class AllFields {
    private static final String MORE = """
        {"properties": {"object": {"properties": {"tag": {"type": "keyword"}, "number": {"type": "long"}}},
          "other": {"type": "alias", "path": "tag"}, "other_text": {"type": "alias", "path": "title"},
          "many": {"type": "keyword", "fields": {"words": {"type": "text", "analyzer": "english"}}},
          "unused": {"type": "keyword"}, "unused_text": {"type": "text"},
          "hidden": {"type": "keyword", "index": false}, "plain": {"type": "keyword", "doc_values": false}}}""";

    static final Map<String, Object> MAPPING = Map.of("properties", properties());

    /** The full names of all fields, and some that are not mapped. */
    static final List<String> NAMES = Stream.concat(names("", MAPPING).stream(), Stream.of("missing", "new", "new.raw"))
            .toList();

    private AllFields() {}

    private static Map<Object, Object> properties() {
        Map<Object, Object> properties = new LinkedHashMap<>();
        for (String mapping : List.of(RandomDocuments.MAPPING, RandomFieldTypes.MAPPING, MORE)) {
            properties.putAll((Map<?, ?>)
                    JsonMapper.shared().readValue(mapping, Map.class).get("properties"));
        }
        return properties;
    }

    private static List<String> names(String prefix, Map<?, ?> parent) {
        List<String> names = new ArrayList<>();
        if (parent.get(parent.containsKey("fields") ? "fields" : "properties") instanceof Map<?, ?> fields) {
            fields.forEach((name, field) -> {
                names.add(prefix + name);
                names.addAll(names(prefix + name + ".", (Map<?, ?>) field));
            });
        }
        return names;
    }
}
