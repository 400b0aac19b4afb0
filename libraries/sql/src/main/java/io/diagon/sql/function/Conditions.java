package io.diagon.sql.function;

import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Comparisons and the functions about null. A field with several values fulfills a comparison if one of them does, as
 * in a search.
 */
final class Conditions {
    private Conditions() {}

    static void define(Functions table) {
        Map.<String, IntPredicate>of(
                        "=",
                        sign -> sign == 0,
                        "<",
                        sign -> sign < 0,
                        "<=",
                        sign -> sign <= 0,
                        ">",
                        sign -> sign > 0,
                        ">=",
                        sign -> sign >= 0)
                .forEach((name, holds) -> table.add(
                        name,
                        2,
                        2,
                        Type.BOOLEAN,
                        call -> any(call, value -> holds.test(Values.compare(value, call.get(1))))));
        table.add(
                "between",
                3,
                3,
                Type.BOOLEAN,
                call -> any(
                        call,
                        value -> Values.compare(value, call.get(1)) >= 0 && Values.compare(value, call.get(2)) <= 0));
        table.add("in", 2, Functions.ANY_NUMBER, _ -> Type.BOOLEAN, true, Conditions::in);
        table.add(
                "like",
                2,
                2,
                Type.BOOLEAN,
                call -> any(call, value -> Patterns.like(Values.toText(value), call.text(1))));
        table.add(
                "like with case",
                2,
                2,
                Type.BOOLEAN,
                call -> any(call, value -> Patterns.likeWithCase(Values.toText(value), call.text(1))));
        table.add(
                "regexp_match, regex_match",
                2,
                2,
                Type.BOOLEAN,
                call -> any(
                        call,
                        value -> Patterns.matcher(call.text(1), Values.toText(value))
                                .find()));
        table.add(
                "isblank",
                1,
                1,
                _ -> Type.BOOLEAN,
                true,
                call -> call.list(0).stream()
                        .allMatch(value -> value == null || value.toString().isBlank()));
        table.add(
                "isempty",
                1,
                1,
                _ -> Type.BOOLEAN,
                true,
                call -> call.list(0).stream().allMatch(value -> value == null || value.equals("")));
        table.add(
                "regexp",
                2,
                2,
                Type.INTEGER,
                call -> any(
                        call,
                        value -> Patterns.matcher(call.text(1), Values.toText(value))
                                .matches()));
        table.add(
                "xor",
                2,
                Functions.ANY_NUMBER,
                Type.BOOLEAN,
                call -> call.from(0).filter(Values::toBoolean).count() % 2 == 1);
        table.add(
                "coalesce, ifnull",
                1,
                Functions.ANY_NUMBER,
                Type::widest,
                true,
                call -> call.from(0).findFirst().orElse(null));
        table.add(
                "nullif",
                2,
                2,
                List::getFirst,
                true,
                call -> call.from(0).count() == 2 && Values.compare(call.get(0), call.get(1)) == 0
                        ? null
                        : call.orNull(0));
        table.add(
                "greatest",
                1,
                Functions.ANY_NUMBER,
                Type::widest,
                false,
                call -> call.from(0).max(Values::compare).orElseThrow());
        table.add(
                "least",
                1,
                Functions.ANY_NUMBER,
                Type::widest,
                false,
                call -> call.from(0).min(Values::compare).orElseThrow());
        table.add("member of", 2, 2, Type.STRUCT, call -> JsonValues.at(call.get(0), call.text(1)));
    }

    static boolean any(Arguments call, Predicate<Object> holds) {
        return call.get(0) instanceof List<?> several
                ? several.stream().filter(Objects::nonNull).anyMatch(value -> {
                    call.step.run();
                    return holds.test(value);
                })
                : holds.test(call.get(0));
    }

    /** Without a match, a null in the list makes the result unknown. */
    private static @Nullable Object in(Arguments call) {
        if (call.orNull(0) == null) {
            return null;
        }
        if (any(call, value -> call.from(1).anyMatch(each -> Values.compare(value, each) == 0))) {
            return true;
        }
        return call.from(1).count() == call.size() - 1 ? false : null;
    }
}
