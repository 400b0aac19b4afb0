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

    /** Whether the call looks into arrays. A cast, a member and {@code coalesce} only pass them on. */
    public static boolean readsElements(RexCall call) {
        Scalar function = Scalar.of(call);
        return function != null
                && function.takesArrays()
                && !function.name().startsWith("to ")
                && !Set.of("coalesce", "member of").contains(function.name());
    }

    static void define(Functions.Chapter table) {
        table.function("array(...)", types -> types.isEmpty() ? Type.KEYWORD : Type.widest(types))
                .takingNulls()
                .takingArrays()
                .pplExample("array(1, 2)", "[1,2]")
                .body(call -> collect(IntStream.range(0, call.size()).mapToObj(call::orNull)));
        table.function("mvappend(value, ...)", ArrayFunctions::mixed)
                .takingArrays()
                .takingNulls()
                .pplExample("mvappend(array(1, 2), 3)", "[1,2,3]")
                .body(call -> {
                    List<?> values = collect(call.from(0)).stream()
                            .filter(Objects::nonNull)
                            .toList();
                    return values.isEmpty() ? null : values;
                });
        table.function("array_length, mvcount(array)", Type.INTEGER)
                .pplExample("array_length(array(5, 6))", "2")
                .body(call -> call.list(0).size());
        table.function("mvjoin(array, separator)", Type.KEYWORD)
                .pplExample("mvjoin(array('a', 'b'), '-')", "a-b")
                .body(call -> TextFunctions.join(call.text(1), present(call)));
        table.function("mvdedup(array)", List::getFirst)
                .pplExample("mvdedup(array(2, 1, 2))", "[2,1]")
                .body(call -> present(call).distinct().toList());
        table.function("split(text, separator)", Type.KEYWORD)
                .pplExample("split('a-b', '-')", "[\"a\",\"b\"]")
                .body(call -> collect(
                        call.text(1).isEmpty()
                                ? call.text(0).codePoints().mapToObj(Character::toString)
                                : Splitter.on(call.text(1)).splitToStream(call.text(0))));
        table.function("mvfind(array, regex)", Type.INTEGER)
                .pplExample("mvfind(array('ab', 'cd'), 'c.')", "1")
                .body(call -> positions(call)
                        .filter(i -> holds(call, i))
                        .boxed()
                        .findFirst()
                        .orElse(null));
        table.function("mvindex(array, first, last?)", List::getFirst)
                .pplExample("mvindex(array(5, 6, 7), 1, -1)", "[6,7]")
                .body(ArrayFunctions::slice);
        table.function("mvzip(array, other, separator?)", Type.KEYWORD)
                .pplExample("mvzip(array('a'), array('b'), '=')", "[\"a=b\"]")
                .body(call -> collect(positions(call)
                        .limit(call.list(1).size())
                        .mapToObj(i -> TextFunctions.join(
                                call.size() > 2 ? call.text(2) : ",",
                                Stream.<Object>of(
                                                call.list(0).get(i),
                                                call.list(1).get(i))
                                        .filter(Objects::nonNull)))));
        table.function("forall(array, lambda)", Type.BOOLEAN)
                .pplExample("forall(array(1, 2), x -> x > 1)", "false")
                .body(call -> positions(call).allMatch(i -> holds(call, i)));
        table.function("exists(array, lambda)", Type.BOOLEAN)
                .pplExample("exists(array(1, 2), x -> x > 1)", "true")
                .body(call -> positions(call).anyMatch(i -> holds(call, i)));
        table.function("filter(array, lambda)", List::getFirst)
                .pplExample("filter(array(1, 2), x -> x > 1)", "[2]")
                .body(call -> positions(call)
                        .filter(i -> holds(call, i))
                        .mapToObj(call.list(0)::get)
                        .toList());
        table.function("transform(array, lambda)", List::getLast)
                .pplExample("transform(array(1, 2), x -> x * 10)", "[10,20]")
                .body(call -> collect(positions(call)
                        .mapToObj(i -> call.lambda(1).apply(call.list(0).get(i), (long) i))));
        table.function("reduce(array, start, lambda, finish?)", List::getLast)
                .takingNulls()
                .pplExample("reduce(array(1, 2), 10, (total, x) -> total + x)", "13")
                .body(call -> {
                    Object result = call.orNull(1);
                    for (Object value : call.list(0)) {
                        result = call.lambda(2).apply(result, value);
                    }
                    return call.orNull(0) == null
                            ? null
                            : call.size() > 3 ? call.lambda(3).apply(result, null) : result;
                });
        table.function("weighted average(array)", Type.DOUBLE)
                .body(call -> positions(call)
                                .mapToDouble(i ->
                                        (i + 1) * Values.toDouble(call.list(0).get(i)))
                                .sum()
                        / positions(call).mapToDouble(i -> i + 1).sum());
        // Any text is above any number.
        Comparator<Object> order =
                Comparator.comparing(String.class::isInstance).thenComparing(Values::compare);
        table.function("max of(value, ...)", ArrayFunctions::mixed)
                .takingNulls()
                .body(call -> call.from(0).max(order).orElse(null));
        table.function("min of(value, ...)", ArrayFunctions::mixed)
                .takingNulls()
                .body(call -> call.from(0).min(order).orElse(null));
    }

    /** Numbers stay numbers beside texts. */
    private static Type mixed(List<Type> types) {
        return types.contains(Type.KEYWORD) && types.stream().anyMatch(Type::isNumeric)
                ? Type.STRUCT
                : Type.widest(types);
    }

    private static Stream<Object> present(Arguments call) {
        return Values.each(call.orNull(0));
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
        values.forEach(
                value -> array.addAll(value instanceof List<?> several ? several : Collections.singleton(value)));
        return array;
    }
}
