package io.diagon.sql.value;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.script.runtime.JsonMaps;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/** Reads documents as values. */
public final class JsonValues {
    private JsonValues() {}

    /** Returns maps and lists. A whole number is a long, or a double if it is too large for that. */
    public static @Nullable Object parse(ByteString source) {
        try (JsonParser json = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.toByteArray())) {
            return json.nextToken() == null
                    ? Map.of()
                    : JsonMaps.readStored(
                            json,
                            at -> at.isExpectedNumberIntToken()
                                    ? wholeNumber(at.getNumberValue())
                                    : at.getNumberValue());
        }
    }

    private static Number wholeNumber(Number number) {
        return number instanceof BigInteger ? (Number) number.doubleValue() : (Number) number.longValue();
    }

    /**
     * Returns null, the one value or the list of all values at a path. Names may have dots, and arrays may be at any
     * level.
     */
    public static @Nullable Object at(@Nullable Object document, String path) {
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
