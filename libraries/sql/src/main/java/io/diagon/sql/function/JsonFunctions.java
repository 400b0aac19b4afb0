package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Functions of JSON in texts. A text that is no JSON gives null. */
final class JsonFunctions {
    /** Each path may visit the whole document. */
    private static final int MAX_ARGUMENTS = 65;

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_LONG_FOR_INTS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonFunctions() {}

    static void define(Functions table) {
        table.add(
                "json_valid",
                1,
                1,
                _ -> Type.BOOLEAN,
                true,
                call -> call.orNull(0) != null
                        && (parse(call.get(0)) != null || call.text(0).strip().equals("null")));
        table.add("json", 1, 1, Type.KEYWORD, call -> parse(call.get(0)) == null ? null : call.get(0));
        table.add(
                "json_array",
                0,
                Functions.ANY_NUMBER,
                _ -> Type.KEYWORD,
                true,
                call -> write(IntStream.range(0, call.size())
                        .mapToObj(i -> plain(call.orNull(i)))
                        .toList()));
        table.add("json_object", 0, Functions.ANY_NUMBER, _ -> Type.KEYWORD, true, call -> {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            forPairs(call, 0, object::put);
            return write(object);
        });
        table.add(
                "json_array_length",
                1,
                1,
                Type.INTEGER,
                call -> parse(call.get(0)) instanceof List<?> array ? array.size() : null);
        table.add(
                "json elements", 1, 1, Type.STRUCT, call -> parse(call.get(0)) instanceof List<?> array ? array : null);
        table.add(
                "json_keys",
                1,
                1,
                Type.KEYWORD,
                call -> parse(call.get(0)) instanceof Map<?, ?> object ? write(object.keySet()) : null);
        document(table, "json_extract", (root, call) -> {
            List<?> found = call.from(1)
                    .map(path -> JsonPath.parse(Values.toText(path)).read(root))
                    .toList();
            return found.size() == 1 ? found.getFirst() : found;
        });
        document(table, "json_delete", (root, call) -> {
            call.from(1)
                    .forEach(path -> JsonPath.parse(Values.toText(path))
                            .find(root)
                            .reversed()
                            .forEach(JsonPath.Place::remove));
            return root;
        });
        edit(table, "json_set", JsonPath.Place::set);
        edit(table, "json_append", (place, value) -> append(place, Collections.singletonList(value)));
        // OpenSearch reads the numbers of this array as doubles.
        edit(
                table,
                "json_extend",
                (place, value) -> append(
                        place,
                        value != null && parse(value) instanceof List<?> array
                                ? array.stream()
                                        .map(each -> each instanceof Long number && number == number.intValue()
                                                ? (Object) number.doubleValue()
                                                : each)
                                        .toList()
                                : Collections.singletonList(value)));
        table.add("json_extract_all", 1, 1, Type.STRUCT, call -> {
            Map<String, List<String>> leaves = new LinkedHashMap<>();
            addLeaves("", parse(call.get(0)), leaves, new long[1]);
            Map<String, String> texts = new LinkedHashMap<>();
            leaves.forEach(
                    (path, values) -> texts.put(path, values.size() == 1 ? values.getFirst() : values.toString()));
            return texts;
        });
    }

    private interface Reader {
        @Nullable
        Object read(Object root, Arguments call);
    }

    private interface Setter<T> {
        void set(T target, @Nullable Object value);
    }

    private static void document(Functions table, String name, Reader reader) {
        table.add(name, 2, MAX_ARGUMENTS, _ -> Type.KEYWORD, true, call -> {
            Object root = call.orNull(0) == null ? null : parse(call.get(0));
            Object result = root == null ? null : reader.read(root, call);
            return result == null || result instanceof String ? result : write(result);
        });
    }

    private static void edit(Functions table, String name, Setter<JsonPath.Place> change) {
        document(table, name, (root, call) -> {
            long[] added = {0};
            forPairs(
                    call,
                    1,
                    (path, value) -> JsonPath.parse(path).find(root).forEach(place -> {
                        TextFunctions.checkLength(added[0] += Values.bytes(value) / 2);
                        change.set(
                                place,
                                value instanceof List || value instanceof Map
                                        ? parse(value)
                                        : value); // a later path may change the copy
                    }));
            return root;
        });
    }

    private static void forPairs(Arguments call, int first, Setter<String> pair) {
        for (int i = first; i < call.size(); i += 2) {
            if (i + 1 == call.size() || call.orNull(i) == null) {
                throw Values.invalid("a function of JSON needs pairs of a name and a value");
            }
            pair.set(call.text(i), plain(call.orNull(i + 1)));
        }
    }

    private static void append(JsonPath.Place place, List<?> values) {
        if (place.get() instanceof List<?> array) {
            place.set(new ArrayList<>(
                    Stream.concat(array.stream(), values.stream()).toList()));
        }
    }

    private static void addLeaves(
            String path, @Nullable Object value, Map<String, List<String>> leaves, long[] length) {
        TextFunctions.checkLength(length[0] += path.length());
        if (value instanceof Map<?, ?> object) {
            object.forEach(
                    (name, member) -> addLeaves((path.isEmpty() ? "" : path + ".") + name, member, leaves, length));
        } else if (value instanceof List<?> array) {
            array.forEach(element -> addLeaves(path + "{}", element, leaves, length));
        } else if (!path.isEmpty()) {
            leaves.computeIfAbsent(path, _ -> new ArrayList<>()).add(String.valueOf(value));
        }
    }

    private static @Nullable Object plain(@Nullable Object value) {
        return value != null && Type.of(value).isTemporal() ? Values.toText(value) : value;
    }

    /** Returns new maps and lists. */
    private static @Nullable Object parse(Object value) {
        try {
            return JSON.readValue(
                    value instanceof String text ? TextFunctions.checked(text) : write(value), Object.class);
        } catch (StreamConstraintsException | InputCoercionException tooLarge) {
            throw Values.invalid("the JSON exceeds a limit: " + tooLarge.getOriginalMessage());
        } catch (JacksonException malformed) {
            return null;
        }
    }

    private static String write(Object value) {
        StringWriter text = new StringWriter() {
            @Override
            public void write(char[] part, int start, int length) {
                TextFunctions.checkLength((long) getBuffer().length() + length);
                super.write(part, start, length);
            }
        };
        try {
            JSON.writeValue(text, value);
        } catch (JacksonException tooLarge) {
            throw Values.invalid("the JSON exceeds a limit: " + tooLarge.getOriginalMessage());
        }
        return text.toString();
    }
}
