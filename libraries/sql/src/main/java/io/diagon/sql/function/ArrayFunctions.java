package io.diagon.sql.function;

import com.google.common.base.Splitter;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Functions of arrays. An array is like a field with several values: it has the type of its elements, and one level.
 * Positions begin at 0.
 */
public final class ArrayFunctions {
    private static final int MAX_BYTES = 8 << 20;
    private static final Set<String> MAKE_ARRAYS = Set.of(
            "array", "mvappend", "split", "mvdedup", "mvzip", "filter", "transform", "all groups", "TAKE", "VALUES");

    private ArrayFunctions() {}

    /** Whether a response calls the type of the expression {@code array}. */
    public static boolean isArray(RexNode value) {
        return value instanceof RexCall call
                && (MAKE_ARRAYS.contains(call.getOperator().getName())
                        || (call.getOperator().getName().equals("mvindex")
                                && call.getOperands().size() == 3));
    }

    static void define(Functions table) {
        table.add(
                "array",
                0,
                Functions.ANY_NUMBER,
                types -> types.isEmpty() ? Type.KEYWORD : Type.widest(types),
                true,
                call -> collect(IntStream.range(0, call.size()).mapToObj(call::orNull)));
        table.add("mvappend", 1, Functions.ANY_NUMBER, ArrayFunctions::mixed, true, call -> {
            List<?> values =
                    collect(call.from(0)).stream().filter(Objects::nonNull).toList();
            return values.isEmpty() ? null : values;
        });
        table.add(
                "array_length, mvcount",
                1,
                1,
                Type.INTEGER,
                call -> call.list(0).size());
        table.add("mvjoin", 2, 2, Type.KEYWORD, call -> TextFunctions.join(call.text(1), present(call)));
        table.add(
                "mvdedup",
                1,
                1,
                List::getFirst,
                false,
                call -> present(call).distinct().toList());
        table.add(
                "split",
                2,
                2,
                Type.KEYWORD,
                call -> collect(
                        call.text(1).isEmpty()
                                ? call.text(0).codePoints().mapToObj(Character::toString)
                                : Splitter.on(Patterns.checked(call.text(1))).splitToStream(call.text(0))));
        table.add(
                "mvfind",
                2,
                2,
                Type.INTEGER,
                call -> positions(call)
                        .filter(i -> holds(call, i))
                        .boxed()
                        .findFirst()
                        .orElse(null));
        table.add("mvindex", 2, 3, List::getFirst, false, ArrayFunctions::slice);
        table.add(
                "mvzip",
                2,
                3,
                Type.KEYWORD,
                call -> collect(positions(call)
                        .limit(call.list(1).size())
                        .mapToObj(i -> TextFunctions.join(
                                call.size() > 2 ? call.text(2) : ",",
                                Stream.<Object>of(
                                                call.list(0).get(i),
                                                call.list(1).get(i))
                                        .filter(Objects::nonNull)))));
        table.add("forall", 2, 2, Type.BOOLEAN, call -> positions(call).allMatch(i -> holds(call, i)));
        table.add("exists", 2, 2, Type.BOOLEAN, call -> positions(call).anyMatch(i -> holds(call, i)));
        table.add(
                "filter",
                2,
                2,
                List::getFirst,
                false,
                call -> positions(call)
                        .filter(i -> holds(call, i))
                        .mapToObj(call.list(0)::get)
                        .toList());
        table.add(
                "transform",
                2,
                2,
                List::getLast,
                false,
                call -> collect(positions(call)
                        .mapToObj(i -> call.lambda(1).apply(call.list(0).get(i), (long) i))));
        table.add("reduce", 3, 4, List::getLast, true, call -> {
            Object result = call.orNull(1);
            for (Object value : call.list(0)) {
                result = call.lambda(2).apply(result, value);
            }
            return call.orNull(0) == null
                    ? null
                    : call.size() > 3 ? call.lambda(3).apply(result, null) : result;
        });
        table.add(
                "weighted average",
                1,
                1,
                Type.DOUBLE,
                call -> positions(call)
                                .mapToDouble(i ->
                                        (i + 1) * Values.toDouble(call.list(0).get(i)))
                                .sum()
                        / positions(call).mapToDouble(i -> i + 1).sum());
        // Any text is above any number.
        Comparator<Object> order =
                Comparator.comparing(String.class::isInstance).thenComparing(Values::compare);
        table.add(
                "max of",
                1,
                Functions.ANY_NUMBER,
                ArrayFunctions::mixed,
                true,
                call -> call.from(0).max(order).orElse(null));
        table.add(
                "min of",
                1,
                Functions.ANY_NUMBER,
                ArrayFunctions::mixed,
                true,
                call -> call.from(0).min(order).orElse(null));
    }

    /** Numbers stay numbers beside texts. */
    private static Type mixed(List<Type> types) {
        return types.contains(Type.KEYWORD) && types.stream().anyMatch(Type::isNumeric)
                ? Type.STRUCT
                : Type.widest(types);
    }

    private static Stream<Object> present(Arguments call) {
        return call.list(0).stream().filter(Objects::nonNull).map(Object.class::cast);
    }

    private static IntStream positions(Arguments call) {
        return IntStream.range(0, call.list(0).size());
    }

    private static boolean holds(Arguments call, int position) {
        Object result = call.lambda(1).apply(call.list(0).get(position), (long) position);
        return result != null && Values.toBoolean(result);
    }

    /** A negative position counts from the end, and the last one is included. */
    private static @Nullable Object slice(Arguments call) {
        List<?> values = call.list(0);
        IntUnaryOperator position =
                argument -> call.small(argument, 0) + (call.whole(argument) < 0 ? values.size() : 0);
        int first = position.applyAsInt(1);
        if (call.size() == 2) {
            return first >= 0 && first < values.size() ? values.get(first) : null;
        }
        int from = Math.clamp(first, 0, values.size());
        return new ArrayList<>(values.subList(from, Math.clamp(position.applyAsInt(2) + 1L, from, values.size())));
    }

    /** Makes an array of values and of the elements of arrays. */
    static List<@Nullable Object> collect(Stream<?> values) {
        List<@Nullable Object> array = new ArrayList<>();
        long[] bytes = {0};
        values.forEach(value -> {
            bytes[0] += Values.bytes(value);
            if (bytes[0] > MAX_BYTES) {
                throw Values.invalid("a function makes an array of at most [" + MAX_BYTES + "] bytes");
            }
            array.addAll(value instanceof List<?> several ? several : Collections.singleton(value));
        });
        return array;
    }
}
