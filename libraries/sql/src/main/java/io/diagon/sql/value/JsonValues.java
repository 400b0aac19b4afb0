package io.diagon.sql.value;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads documents as values. */
public final class JsonValues {
    private static final JsonMapper JSON = JsonMapper.builder(DocumentJson.FACTORY.copy())
            .enable(DeserializationFeature.USE_LONG_FOR_INTS)
            .build();

    private JsonValues() {}

    /** Returns maps and lists. */
    public static Object parse(ByteString source) {
        return source.isEmpty() ? Map.of() : JSON.readValue(source.newInput(), Object.class);
    }

    /** Returns null, the one value or the list of all values at a path. Names may have dots, and arrays may be at any level. */
    public static @Nullable Object at(Object document, String path) {
        List<Object> found = new ArrayList<>();
        collect(document, path, found);
        return found.isEmpty() ? null : found.size() == 1 ? found.getFirst() : found;
    }

    private static void collect(@Nullable Object value, String path, List<Object> found) {
        if (value instanceof List<?> several) {
            several.forEach(each -> collect(each, path, found));
        } else if (value != null && path.isEmpty()) {
            found.add(value);
        } else if (value instanceof Map<?, ?> object) {
            for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
                collect(object.get(path.substring(0, dot)), path.substring(dot + 1), found);
            }
            collect(object.get(path), "", found);
        }
    }
}
