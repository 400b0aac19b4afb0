package io.diagon.ingest.document;

import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Operations on the values of documents: maps, lists, strings, numbers, booleans and null. */
public final class Values {
    private Values() {}

    /** The class that OpenSearch names in error messages for a value. */
    public static String typeName(Object value) {
        return switch (value) {
            case Map<?, ?> _ -> "java.util.HashMap";
            case List<?> _ -> "java.util.ArrayList";
            default -> value.getClass().getName();
        };
    }

    /** Copies maps and lists at every level, and shares all other values. */
    public static @Nullable Object copy(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> copy(JsonMaps.cast(map));
            case List<?> list -> {
                List<@Nullable Object> copy = new ArrayList<>(list.size());
                list.forEach(element -> copy.add(copy(element)));
                yield copy;
            }
            case null, default -> value;
        };
    }

    /** Returns a mutable deep copy with the same order of keys. */
    public static Map<String, @Nullable Object> copy(Map<String, @Nullable Object> map) {
        Map<String, @Nullable Object> copy = LinkedHashMap.newLinkedHashMap(map.size());
        map.forEach((name, value) -> copy.put(name, copy(value)));
        return copy;
    }
}
