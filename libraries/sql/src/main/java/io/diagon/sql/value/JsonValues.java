package io.diagon.sql.value;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Finds and writes values in maps and lists. */
public final class JsonValues {
    private JsonValues() {}

    /**
     * Returns the value at a path as it is, or null. If an array of objects has several, returns one list of all their
     * values. Names may have dots.
     */
    public static @Nullable Object at(@Nullable Object document, String path) {
        List<Object> found = new ArrayList<>();
        collect(document, path, found);
        return found.isEmpty()
                ? null
                : found.size() == 1 ? found.getFirst() : Values.each(found).toList();
    }

    /** @param text for the values that are strings in JSON */
    public static void write(@Nullable Object value, Function<Object, String> text, JsonGenerator json) {
        switch (value) {
            case null -> json.writeNull();
            case Boolean flag -> json.writeBoolean(flag);
            case Long number -> json.writeNumber(number);
            case BigInteger number -> json.writeNumber(number);
            case Float number -> json.writeNumber(number);
            case Number number -> json.writeNumber(number.doubleValue());
            case List<?> several -> {
                json.writeStartArray();
                several.forEach(each -> write(each, text, json));
                json.writeEndArray();
            }
            case Map<?, ?> object -> {
                json.writeStartObject();
                object.forEach((name, member) -> write(member, text, json.writeName(name.toString())));
                json.writeEndObject();
            }
            default -> json.writeString(text.apply(value));
        }
    }

    private static void collect(@Nullable Object value, String path, List<Object> found) {
        if (value != null && path.isEmpty()) {
            found.add(value);
        } else if (value instanceof List<?> several) {
            several.forEach(each -> collect(each, path, found));
        } else if (value instanceof Map<?, ?> object) {
            for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
                collect(object.get(path.substring(0, dot)), path.substring(dot + 1), found);
            }
            collect(object.get(path), "", found);
        }
    }
}
