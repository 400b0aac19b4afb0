package io.diagon.datanode.api.write;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Describes the change of a document as a JSON Patch (RFC 6902). It replaces a changed array as a whole, because the
 * libraries take quadratic time and memory for arrays. A removal has the old value.
 */
final class DocumentDiff {
    private static final JsonMerge PARSER = new JsonMerge();

    private final List<Map<String, @Nullable Object>> steps = new ArrayList<>();
    private final StringBuilder path = new StringBuilder();
    /** Each step repeats the names of its parents, so the paths could be much longer than the documents. */
    private long charactersLeft;

    private DocumentDiff(int maxBytes) {
        this.charactersLeft = maxBytes;
    }

    /** A missing document has no bytes. The result is empty if a document is malformed or too large for the memory. */
    static Optional<String> of(
            ByteString before, ByteString after, int maxBytes, MemoryAccount trees, MemoryAccount response) {
        try {
            trees.add(JsonMerge.heapBytes(before) + JsonMerge.heapBytes(after), "<diff>");
            DocumentDiff diff = new DocumentDiff(maxBytes);
            diff.compare(
                    before.isEmpty() ? Map.of() : PARSER.object(before),
                    after.isEmpty() ? Map.of() : PARSER.object(after));
            ByteString json = JsonMaps.write(diff.steps);
            int bytes = Math.min(json.size(), maxBytes);
            response.add(4L * bytes, "<diff>");
            return Optional.of(json.substring(0, bytes).toStringUtf8());
        } catch (JacksonException | SearchException unreadable) {
            return Optional.empty();
        }
    }

    private void compare(Map<?, ?> before, Map<?, ?> after) {
        int parent = path.length();
        for (Object name : Sets.union(before.keySet(), after.keySet())) {
            path.append('/').append(name.toString().replace("~", "~0").replace("/", "~1"));
            if (!after.containsKey(name)) {
                add("remove", before.get(name));
            } else if (!before.containsKey(name)) {
                add("add", after.get(name));
            } else if (before.get(name) instanceof Map<?, ?> old && after.get(name) instanceof Map<?, ?> next) {
                compare(old, next);
            } else if (!Objects.equals(before.get(name), after.get(name))) {
                add("replace", after.get(name));
            }
            path.setLength(parent);
        }
    }

    private void add(String operation, @Nullable Object value) {
        if (charactersLeft > 0) {
            charactersLeft -= operation.length() + path.length();
            Map<String, @Nullable Object> step = new LinkedHashMap<>();
            step.put("op", operation);
            step.put("path", path.toString());
            step.put("value", value);
            steps.add(step);
        }
    }
}
