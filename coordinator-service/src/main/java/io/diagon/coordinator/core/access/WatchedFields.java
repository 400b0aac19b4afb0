package io.diagon.coordinator.core.access;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.index.Wildcards;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/** Collects the watched fields of one read. Their names and their values each have a limit. Not thread-safe. */
public final class WatchedFields {
    /** A longer path is cut, because it is matched for each of its values. */
    private static final int MAX_PATH = 1024;

    private final List<String> patterns;
    private final Map<String, List<String>> values = new TreeMap<>();
    private int nameCharacters;
    private int valueCharacters;

    WatchedFields(List<String> patterns) {
        this.patterns = patterns;
    }

    Map<String, List<String>> values() {
        return values;
    }

    /** Adds a field without its values. */
    public void addName(String field) {
        if (nameCharacters < ComplianceLog.MAX_BODY
                && !values.containsKey(field)
                && Wildcards.matchesAny(patterns, field)) {
            values.put(field, new ArrayList<>());
            nameCharacters += field.length();
        }
    }

    /**
     * Adds the fields of a JSON object with their values.
     *
     * @param root the path of the object; empty: it is the document
     */
    public WatchedFields addSource(String root, ByteString source) {
        Deque<String> objects = new ArrayDeque<>();
        String path = root;
        try (JsonParser json = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.newInput())) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                switch (token) {
                    case START_OBJECT -> objects.push(path);
                    case END_OBJECT -> path = objects.pop();
                    case PROPERTY_NAME -> {
                        String prefix = objects.element().isEmpty() ? "" : objects.element() + '.';
                        path = Ascii.truncate(prefix + json.currentName(), MAX_PATH, "");
                    }
                    case START_ARRAY, END_ARRAY -> {}
                    default -> addValue(path, json);
                }
            }
        }
        return this;
    }

    private void addValue(String field, JsonParser json) {
        addName(field);
        List<String> ofField = values.get(field);
        if (ofField != null && valueCharacters < ComplianceLog.MAX_BODY) {
            ofField.add(Ascii.truncate(json.getString(), ComplianceLog.MAX_BODY - valueCharacters, ""));
            valueCharacters += ofField.getLast().length() + 1;
        }
    }
}
