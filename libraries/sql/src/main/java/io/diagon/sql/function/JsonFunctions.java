package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

import io.diagon.script.runtime.SharedJsonFactory;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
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
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Functions of JSON in texts. A text that is no JSON gives null. */
final class JsonFunctions {

    private static final JsonMapper JSON = JsonMapper.builder(new SharedJsonFactory(JsonFactory.builder()))
            .enable(DeserializationFeature.USE_LONG_FOR_INTS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonFunctions() {}

    static void define(Functions.Chapter table) {
        table.function("json_valid(text)", Type.BOOLEAN)
                .takingNulls()
                .example("json_valid('[1,')", "false")
                .body(call -> call.orNull(0) != null
                        && (parse(call.get(0)) != null || call.text(0).strip().equals("null")));
        table.function("json(text)", Type.KEYWORD)
                .example("json('[1]')", "[1]")
                .body(call -> parse(call.get(0)) == null ? null : call.get(0));
        table.function("json_array(...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_array(1, 'a')", "[1,\"a\"]")
                .body(call -> write(IntStream.range(0, call.size())
                        .mapToObj(i -> plain(call.orNull(i)))
                        .toList()));
        table.function("json_object(...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_object('a', 1)", "{\"a\":1}")
                .body(call -> {
                    Map<String, @Nullable Object> object = new LinkedHashMap<>();
                    forPairs(call, 0, object::put);
                    return write(object);
                });
        table.function("json_array_length(json)", Type.INTEGER)
                .takingArrays()
                .example("json_array_length('[5, 6]')", "2")
                .body(call -> parse(call.get(0)) instanceof List<?> array ? array.size() : null);
        table.function("json elements(json)", Type.STRUCT)
                .takingArrays()
                .body(call -> parse(call.get(0)) instanceof List<?> array ? array : null);
        table.function("json_keys(json)", Type.KEYWORD)
                .example("json_keys('{\"a\": 1}')", "[\"a\"]")
                .body(call -> parse(call.get(0)) instanceof Map<?, ?> object ? write(object.keySet()) : null);
        table.function("json_extract(json, path, ...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_extract('{\"a\": [5, 6]}', 'a{1}')", "6")
                .body(document((root, call) -> {
                    List<?> found = call.from(1)
                            .map(path -> JsonPath.parse(Values.toText(path)).read(root))
                            .toList();
                    return found.size() == 1 ? found.getFirst() : found;
                }));
        table.function("json_delete(json, path, ...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_delete('{\"a\": 1, \"b\": 2}', 'a')", "{\"b\":2}")
                .body(document((root, call) -> {
                    call.from(1)
                            .forEach(path -> JsonPath.parse(Values.toText(path))
                                    .find(root)
                                    .reversed()
                                    .forEach(JsonPath.Place::remove));
                    return root;
                }));
        table.function("json_set(json, path, value, ...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_set('{\"a\": 1}', 'a', 2)", "{\"a\":2}")
                .body(edit(JsonPath.Place::set));
        table.function("json_append(json, path, value, ...)", Type.KEYWORD)
                .takingArrays()
                .takingNulls()
                .example("json_append('{\"a\": [1]}', 'a', 2)", "{\"a\":[1,2]}")
                .body(edit((place, value) -> append(place, Collections.singletonList(value))));
        // OpenSearch reads the numbers of this array as doubles.
        table.function("json_extend(json, path, array, ...)", Type.KEYWORD)
                .takingNulls()
                .example("json_extend('{\"a\": [1]}', 'a', '[true]')", "{\"a\":[1,true]}")
                .body(edit((place, value) -> append(
                        place,
                        value != null && parse(value) instanceof List<?> array
                                ? array.stream()
                                        .map(each -> each instanceof Long number && number == number.intValue()
                                                ? (Object) number.doubleValue()
                                                : each)
                                        .toList()
                                : Collections.singletonList(value))));
        table.function("json_extract_all(json)", Type.STRUCT)
                .takingArrays()
                .example("json_extract_all('{\"a\": {\"b\": 1}}')", "{\"a.b\":\"1\"}")
                .body(call -> {
                    Map<String, List<String>> leaves = new LinkedHashMap<>();
                    addLeaves("", parse(call.get(0)), leaves);
                    Map<String, String> texts = new LinkedHashMap<>();
                    leaves.forEach((path, values) ->
                            texts.put(path, values.size() == 1 ? values.getFirst() : values.toString()));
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

    private static Scalar.Body document(Reader reader) {
        return call -> {
            Object root = call.orNull(0) == null ? null : parse(call.get(0));
            Object result = root == null ? null : reader.read(root, call);
            return result == null || result instanceof String ? result : write(result);
        };
    }

    private static Scalar.Body edit(Setter<JsonPath.Place> change) {
        return document((root, call) -> {
            forPairs(
                    call,
                    1,
                    (path, value) -> JsonPath.parse(path).find(root).forEach(place -> {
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
                throw invalid("a function of JSON needs pairs of a name and a value");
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

    private static void addLeaves(String path, @Nullable Object value, Map<String, List<String>> leaves) {
        if (value instanceof Map<?, ?> object) {
            object.forEach((name, member) -> addLeaves((path.isEmpty() ? "" : path + ".") + name, member, leaves));
        } else if (value instanceof List<?> array) {
            array.forEach(element -> addLeaves(path + "{}", element, leaves));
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
            return JSON.readValue(value instanceof String text ? text : write(value), Object.class);
        } catch (StreamConstraintsException | InputCoercionException tooLarge) {
            throw invalid("the JSON exceeds a limit: " + tooLarge.getOriginalMessage());
        } catch (JacksonException malformed) {
            return null;
        }
    }

    private static String write(Object value) {

        try {
            return JSON.writeValueAsString(value);
        } catch (JacksonException tooLarge) {
            throw invalid("the JSON exceeds a limit: " + tooLarge.getOriginalMessage());
        }
    }
}
