package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/** Draws random parts of documents and searches. */
abstract class RandomParts {
    final RandomSource random;

    RandomParts(RandomSource random) {
        this.random = random;
    }

    record Parameter(String name, Supplier<Object> value) {}

    static Parameter p(String name, Supplier<Object> value) {
        return new Parameter(name, value);
    }

    /** Returns the given members and, with a probability of one in {@code oneOf}, each of the parameters. */
    final Map<String, Object> some(int oneOf, Map<String, ?> given, Parameter... parameters) {
        Map<String, Object> all = new HashMap<>(given);
        for (Parameter parameter : parameters) {
            if (random.nextInt(oneOf) == 0) {
                all.put(parameter.name, parameter.value.get());
            }
        }
        return all;
    }

    static Map<String, Object> field(String kind, String field, Map<String, Object> parameters) {
        return Map.of(kind, Map.of(field, parameters));
    }

    final <T> T one(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Draws one of all values, or only one of the equal ones if the difference is avoided. */
    final <T> T oneAvoiding(String difference, List<T> equal, List<T> differing) {
        List<T> values = new ArrayList<>(equal);
        if (!random.avoids(difference)) {
            values.addAll(differing);
        }
        return one(values);
    }

    final String json(Object value) {
        return JsonMapper.shared().writeValueAsString(ordered(value));
    }

    /**
     * Gives the members of objects an order that depends only on the seed. The order of {@code Map.of} changes with
     * each start of the JVM.
     */
    private Object ordered(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(this::ordered).toList();
        }
        if (!(value instanceof Map<?, ?> members)) {
            return value;
        }
        List<Object> names = new ArrayList<>(members.keySet());
        if (!(members instanceof LinkedHashMap)) {
            names.sort(Comparator.comparing(Object::toString));
            Collections.shuffle(names, random);
        }
        Map<Object, Object> ordered = new LinkedHashMap<>();
        names.forEach(name -> ordered.put(name, ordered(members.get(name))));
        return ordered;
    }
}
