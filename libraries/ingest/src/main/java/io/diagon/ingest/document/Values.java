package io.diagon.ingest.document;

import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Operations on the values of documents: maps, lists, strings, numbers, booleans and null. */
public final class Values {
    /** The heap of a list, or of an entry of a map, without its values. */
    private static final int CONTAINER_BYTES = 48;

    private Values() {}

    /** The class that OpenSearch names in error messages for a value. */
    public static String typeName(Object value) {
        return switch (value) {
            case Map<?, ?> _ -> "java.util.HashMap";
            case List<?> _ -> "java.util.ArrayList";
            default -> value.getClass().getName();
        };
    }

    /** The approximate number of characters of the value as JSON. */
    public static long length(@Nullable Object value) {
        long length = 8;
        switch (value) {
            case String text -> length += text.length();
            case Map<?, ?> map -> {
                length += CONTAINER_BYTES * (map.size() + 2L);
                for (Map.Entry<?, ?> member : map.entrySet()) {
                    length += length(member.getKey()) + length(member.getValue());
                }
            }
            case List<?> list -> {
                length += CONTAINER_BYTES;
                for (Object element : list) {
                    length += length(element);
                }
            }
            case null, default -> {}
        }
        return length;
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
