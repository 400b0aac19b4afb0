package io.diagon.sql.search;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.DocumentJson;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * Reads the sources of one index as maps and lists. A dotted key becomes a member of its object, a scalar gets the type
 * of its field, and a nested field is always a list. Arrays and unmapped values stay as they were sent. Immutable.
 */
final class SourceReader {
    private static final LoadingCache<IndexMapping, SourceReader> READERS = CacheBuilder.newBuilder()
            .weakKeys()
            .maximumWeight(IndexTable.MAX_CACHED_FIELDS)
            .<IndexMapping, SourceReader>weigher((_, reader) -> reader.types.size() + 1)
            .build(CacheLoader.from(SourceReader::new));

    private static final SourceType UNMAPPED = new SourceType(FieldMapping.getDefaultInstance(), Type.STRUCT);

    /** Dotted keys at deeper levels of a disabled object stay as they were sent. */
    private static final int MAX_EXPANDED_LEVELS = 20;

    private final Map<String, SourceType> types = new HashMap<>();
    private final List<String> disabledObjects = new ArrayList<>();

    /** An object with a longer path has no mapped member. */
    private final int longestPath;

    private SourceReader(IndexMapping mapping) {
        FieldCatalog.forEachField(mapping, (name, field) -> {
            types.put(name, new SourceType(field, Field.typeOf(field)));
            if (field.hasEnabled() && !field.getEnabled()) {
                disabledObjects.add(name);
            }
        });
        longestPath = types.keySet().stream().mapToInt(String::length).max().orElse(0);
    }

    static SourceReader of(IndexMapping mapping) {
        return READERS.getUnchecked(mapping);
    }

    SourceType typeOf(String path) {
        return types.getOrDefault(path, UNMAPPED);
    }

    /** The path of the values of an alias or a multi-field, which may be another one in each index. */
    String resolve(String path) {
        FieldMapping field = typeOf(path).mapping();
        String parent = path.substring(0, Math.max(0, path.lastIndexOf('.')));
        return field.getType() == FieldType.ALIAS
                ? resolve(field.getAliasPath())
                : typeOf(parent).mapping().getFieldsList().contains(field) ? parent : path;
    }

    /** The part of a path before its first dot. */
    static String root(String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? path : path.substring(0, dot);
    }

    /** @param roots skips the keys with any other {@link #root} */
    Map<String, @Nullable Object> read(ByteString source, Set<String> roots) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        try (JsonParser json = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), source.toByteArray())) {
            json.nextToken();
            for (String key = json.nextName(); key != null; key = json.nextName()) {
                json.nextToken();
                if (roots.contains(root(key))) {
                    readMember(json, "", key, document);
                } else {
                    json.skipChildren();
                }
            }
        }
        disabledObjects.forEach(path -> expandKeys(JsonValues.at(document, path), MAX_EXPANDED_LEVELS));
        return document;
    }

    /** No mapping has checked these keys. So {@code a..b} stays, and so does {@code a.b} beside a scalar {@code a}. */
    private static void expandKeys(@Nullable Object value, int levels) {
        if (levels > 0 && value instanceof List<?> array) {
            array.forEach(each -> expandKeys(each, levels - 1));
        } else if (levels > 0 && value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> object = JsonMaps.cast(map);
            for (String key : List.copyOf(object.keySet())) {
                boolean isPath = key.indexOf('.') > 0 && !key.endsWith(".") && !key.contains("..");
                if (isPath
                        && object.computeIfAbsent(root(key), _ -> new LinkedHashMap<>()) instanceof Map<?, ?> inner) {
                    add(JsonMaps.cast(inner), key.substring(key.indexOf('.') + 1), object.remove(key));
                }
            }
            object.values().forEach(each -> expandKeys(each, levels - 1));
        }
    }

    /** @param prefix the path of the object, with a dot at its end */
    private void readMember(JsonParser json, String prefix, String key, Map<String, @Nullable Object> object) {
        String name = key.indexOf('.') >= 0 && typeOf(prefix + root(key)).isObject() ? root(key) : key;
        String path = prefix.isEmpty() ? name : prefix + name;
        SourceType type = typeOf(path);
        Object value;
        if (name.length() < key.length()) {
            Map<String, @Nullable Object> inner = new LinkedHashMap<>();
            readMember(json, path + ".", key.substring(name.length() + 1), inner);
            value = inner;
        } else if (json.isExpectedStartObjectToken() && type.type() != Type.STRUCT) {
            // With disable_objects, "a" and "a.b" are both fields.
            readObject(json, path).forEach((inner, member) -> add(object, name + "." + inner, member));
            return;
        } else {
            value = readValue(json, path, type);
        }
        add(object, name, value instanceof Map && type.mapping().getType() == FieldType.NESTED ? asList(value) : value);
    }

    private Map<String, @Nullable Object> readObject(JsonParser json, String path) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        String prefix = path + ".";
        for (String key = json.nextName(); key != null; key = json.nextName()) {
            json.nextToken();
            readMember(json, prefix, key, object);
        }
        return object;
    }

    private @Nullable Object readValue(JsonParser json, String path, SourceType type) {
        if (json.isExpectedStartArrayToken()) {
            List<@Nullable Object> array = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                array.add(readValue(json, path, type));
            }
            return type.ofArray(array);
        } else if (json.isExpectedStartObjectToken() && type.type() != Type.STRUCT) {
            json.skipChildren();
            return null;
        } else if (json.isExpectedStartObjectToken() && path.length() <= longestPath) {
            return readObject(json, path);
        }
        return type.type() == Type.STRUCT || json.hasToken(JsonToken.VALUE_NULL)
                ? JsonMaps.readStored(json, SourceReader::number)
                : type.read(json.getString());
    }

    private static Number number(JsonParser json) {
        Number number = json.getNumberValue();
        return number instanceof Integer
                ? (Number) number.longValue()
                : Values.isExact(number) ? number : (Number) number.doubleValue();
    }

    /** Dotted keys can name a field twice. Two objects then become one, and other values an array. */
    private static void add(Map<String, @Nullable Object> object, String name, @Nullable Object value) {
        Object earlier = object.putIfAbsent(name, value);
        if (earlier instanceof Map<?, ?> first && value instanceof Map<?, ?> second) {
            JsonMaps.cast(second).forEach((key, member) -> add(JsonMaps.cast(first), key, member));
        } else if (earlier != null && value != null) {
            List<@Nullable Object> both = asList(earlier);
            both.addAll(asList(value));
            object.put(name, both);
        }
    }

    private static List<@Nullable Object> asList(Object value) {
        return value instanceof List<?> array ? JsonMaps.cast(array) : new ArrayList<@Nullable Object>(List.of(value));
    }
}
