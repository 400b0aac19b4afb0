package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The table of all scalar functions. */
public final class Functions {
    static final int ANY_NUMBER = Integer.MAX_VALUE;

    private static final Functions TABLE = new Functions();

    private final Map<String, Scalar> byName = new HashMap<>();

    private Functions() {
        Conditions.define(this);
        MathFunctions.define(this);
        TextFunctions.define(this);
        DateFunctions.define(this);
        ArrayFunctions.define(this);
        JsonFunctions.define(this);
        Conversions.define(this);
        Buckets.define(this);
        Extractions.define(this);
        Addresses.define(this);
        for (Type type : Type.values()) {
            add(
                    "to " + type,
                    1,
                    1,
                    type,
                    call -> type == Type.INTEGER
                            ? Buckets.each(call, value -> Math.toIntExact(Values.toLong(value)))
                            : call.get(0));
        }
    }

    public static Optional<Scalar> find(String name) {
        return Optional.ofNullable(TABLE.byName.get(name));
    }

    public static Scalar get(String name) {
        return find(name).orElseThrow();
    }

    public static Set<String> names() {
        return Collections.unmodifiableSet(TABLE.byName.keySet());
    }

    /** @param names with commas between them. Plans use the first */
    void add(String names, int min, int max, Type result, Scalar.Body body) {
        add(names, min, max, _ -> result, false, body);
    }

    void add(String names, int min, int max, Function<List<Type>, Type> result, boolean takesNulls, Scalar.Body body) {
        List<String> all = List.of(names.split(", ", -1));
        Scalar function = new Scalar(all.getFirst(), min, max, result, takesNulls, body);
        all.forEach(name -> byName.put(name, function));
    }
}
