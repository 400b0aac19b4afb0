package io.diagon.dsl.json;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/** Each method writes one whole member of the current object of a response. */
public final class JsonMembers {
    private JsonMembers() {}

    /** @param members writes those of the new object */
    public static void writeObject(JsonGenerator json, String name, Runnable members) {
        json.writeObjectPropertyStart(name);
        members.run();
        json.writeEndObject();
    }

    /** @param element writes one value */
    public static <T> void writeArray(JsonGenerator json, String name, Iterable<T> items, Consumer<T> element) {
        json.writeArrayPropertyStart(name);
        items.forEach(element);
        json.writeEndArray();
    }

    /** An array with an object for each item. */
    public static <T> void writeObjects(JsonGenerator json, String name, Iterable<T> items, Consumer<T> members) {
        writeArray(json, name, items, item -> {
            json.writeStartObject();
            members.accept(item);
            json.writeEndObject();
        });
    }

    /** An array with an object for each entry. */
    public static <K, V> void writeObjects(
            JsonGenerator json, String name, Map<K, V> entries, BiConsumer<K, V> members) {
        writeObjects(json, name, entries.entrySet(), entry -> members.accept(entry.getKey(), entry.getValue()));
    }

    /** An object with an inner object for each item, under the key of the item. */
    public static <T> void writeByKey(
            JsonGenerator json, String name, Iterable<T> items, Function<T, String> key, Consumer<T> members) {
        json.writeObjectPropertyStart(name);
        items.forEach(item -> writeObject(json, key.apply(item), () -> members.accept(item)));
        json.writeEndObject();
    }

    /** An object with an inner object for each entry. */
    public static <T> void writeByKey(JsonGenerator json, String name, Map<String, T> entries, Consumer<T> members) {
        writeByKey(json, name, entries.entrySet(), Map.Entry::getKey, entry -> members.accept(entry.getValue()));
    }

    /** An array of strings. */
    public static void writeTexts(JsonGenerator json, String name, Iterable<String> texts) {
        writeArray(json, name, texts, json::writeString);
    }

    /** Writes nothing for an empty text. */
    public static void writeIfAny(JsonGenerator json, String name, String text) {
        if (!text.isEmpty()) {
            json.writeStringProperty(name, text);
        }
    }
}
