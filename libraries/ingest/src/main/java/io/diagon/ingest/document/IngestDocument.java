package io.diagon.ingest.document;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.script.runtime.JsonMaps;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A document on its way through pipelines. Used by one thread. */
public final class IngestDocument {

    private final Map<String, @Nullable Object> fields;
    private final Map<String, @Nullable Object> ingest;
    private final List<String> pipelines = new ArrayList<>();

    private boolean isDropped;

    private IngestDocument(Map<String, @Nullable Object> fields, Map<String, @Nullable Object> ingest) {
        this.fields = fields;
        this.ingest = ingest;
    }

    /** @param fields the source and the {@link Metadata}; the pipelines change this map */
    public static IngestDocument of(Map<String, @Nullable Object> fields) {
        Map<String, @Nullable Object> ingest = new HashMap<>();
        ingest.put("timestamp", ZonedDateTime.now(ZoneOffset.UTC));
        return new IngestDocument(fields, ingest);
    }

    /** Deeply copies the fields and the ingest metadata, but not the drop flag or the pipelines. */
    public IngestDocument copy() {
        return new IngestDocument(Values.copy(fields), Values.copy(ingest));
    }

    /** The source and the metadata, as scripts see them. */
    public Map<String, @Nullable Object> fields() {
        return fields;
    }

    /** What is below {@code _ingest}. */
    public Map<String, @Nullable Object> ingest() {
        return ingest;
    }

    /** What templates see: the fields, and the roots {@code _source} and {@code _ingest}. */
    public @Nullable Object find(String name) {
        return switch (name) {
            case "_ingest" -> ingest;
            case "_source" -> fields;
            default -> fields.get(name);
        };
    }

    /** The ids of the pipelines that are running, the outermost first. */
    public List<String> pipelines() {
        return pipelines;
    }

    /** Marks the document so that no further processor runs and it is not indexed. */
    public void drop() {
        isDropped = true;
    }

    /** Whether the document is not to be indexed. No further processor runs. */
    public boolean isDropped() {
        return isDropped;
    }

    /** The value of a field. Fails if the field does not exist. */
    public @Nullable Object get(FieldPath path) {
        Object value = root(path);
        for (String element : path.elements()) {
            value = step(path, element, value);
        }
        return value;
    }

    /** Returns null for a missing field too. An invalid path fails with ILLEGAL_ARGUMENT. */
    public @Nullable Object valueOrNull(String field) {
        FieldPath path = FieldPath.parse(field);
        return has(path) ? get(path) : null;
    }

    /** Whether the field exists and is not null. */
    public boolean hasValue(FieldPath path) {
        return has(path) && get(path) != null;
    }

    /** True also for a field whose value is null. False for a position outside of a list. */
    public boolean has(FieldPath path) {
        return has(path, false);
    }

    /** @param requiresBounds whether a position outside of a list is an error */
    public boolean has(FieldPath path, boolean requiresBounds) {
        Object context = root(path);
        for (String element : path.elements()) {
            if (context instanceof Map<?, ?> map && map.containsKey(element)) {
                context = map.get(element);
            } else if (context instanceof List<?> list && isNumber(element)) {
                int index = Integer.parseInt(element);
                if (index < 0 || index >= list.size()) {
                    if (requiresBounds) {
                        throw path.outOfBounds(index, list);
                    }
                    return false;
                }
                context = list.get(index);
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean isNumber(String text) {
        try {
            var _ = Integer.parseInt(text);
            return true;
        } catch (NumberFormatException name) {
            return false;
        }
    }

    private Map<String, @Nullable Object> root(FieldPath path) {
        return path.isOfIngest() ? ingest : fields;
    }

    private static @Nullable Object step(FieldPath path, String element, @Nullable Object context) {
        return switch (context) {
            case Map<?, ?> map -> {
                Object value = map.get(element);
                if (value == null && !map.containsKey(element)) {
                    throw missing(path, element);
                }
                yield value;
            }
            case List<?> list -> list.get(path.position(element, list));
            case null -> throw failed("cannot resolve", path, element, "from null");
            default -> throw failed("cannot resolve", path, element, "from object of type", context);
        };
    }

    /** The value that contains the last element of the path. */
    private @Nullable Object parent(FieldPath path, boolean createsObjects) {
        Object context = root(path);
        List<String> elements = path.elements();
        for (int i = 0; i < elements.size() - 1; i++) {
            String element = elements.get(i);
            if (createsObjects && context instanceof Map<?, ?> map && !map.containsKey(element)) {
                Map<String, @Nullable Object> created = new LinkedHashMap<>();
                JsonMaps.cast(map).put(element, created);
                context = created;
            } else {
                context = step(path, element, context);
            }
        }
        return context;
    }

    /** Sets a field, and creates the objects around it. */
    public void set(FieldPath path, @Nullable Object value) {
        String name = path.last();
        Object parent = parent(path, true);
        switch (parent) {
            case Map<?, ?> map -> JsonMaps.cast(map).put(name, value);
            case List<?> list -> JsonMaps.cast(list).set(path.position(name, list), value);
            case null -> throw failed("cannot set", path, name, "with null parent");
            default -> throw failed("cannot set", path, name, "with parent object of type", parent);
        }
    }

    /** Adds a value, or the elements of a list, to the list of a field. A field that is no list becomes one. */
    public void append(FieldPath path, @Nullable Object value, boolean allowsDuplicates) {
        List<@Nullable Object> list = new ArrayList<>();
        boolean exists = has(path);
        if (exists) {
            Object old = get(path);
            if (old instanceof List<?> values) {
                list = JsonMaps.cast(values);
            } else {
                list.add(old);
            }
        }
        int size = list.size();
        for (Object added : value instanceof List<?> values ? values : Collections.singletonList(value)) {
            if (allowsDuplicates || !exists || !list.contains(added)) {
                list.add(added);
            }
        }
        if (!exists || allowsDuplicates || list.size() > size) {
            set(path, list);
        }
    }

    /** Removes a map entry or a list element. Fails with ILLEGAL_ARGUMENT if it does not exist. */
    public void remove(FieldPath path) {
        String name = path.last();
        Object parent = parent(path, false);
        switch (parent) {
            case Map<?, ?> map -> {
                if (!map.containsKey(name)) {
                    throw missing(path, name);
                }
                map.remove(name);
            }
            case List<?> list -> list.remove(path.position(name, list));
            case null -> throw failed("cannot remove", path, name, "from null");
            default -> throw failed("cannot remove", path, name, "from object of type", parent);
        }
    }

    private static SearchException missing(FieldPath path, String element) {
        return invalid("field [" + element + "] not present as part of path [" + path.text() + "]");
    }

    private static SearchException failed(String what, FieldPath path, String element, String why, Object context) {
        return failed(what, path, element, why + " [" + Values.typeName(context) + "]");
    }

    private static SearchException failed(String what, FieldPath path, String element, String why) {
        return invalid(what + " [" + element + "] " + why + " as part of path [" + path.text() + "]");
    }
}
