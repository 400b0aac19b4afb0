package io.diagon.sql.function;

import io.diagon.sql.value.JsonValues;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.List;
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

    static void define(Functions.Chapter table) {
        table.function("=(a, b)", Type.BOOLEAN).body(comparison(sign -> sign == 0));
        table.function("<(a, b)", Type.BOOLEAN).body(comparison(sign -> sign < 0));
        table.function("<=(a, b)", Type.BOOLEAN).body(comparison(sign -> sign <= 0));
        table.function(">(a, b)", Type.BOOLEAN).body(comparison(sign -> sign > 0));
        table.function(">=(a, b)", Type.BOOLEAN).body(comparison(sign -> sign >= 0));
        table.function("between(value, low, high)", Type.BOOLEAN)
                .example("2 BETWEEN 1 AND 3", "true")
                .body(call -> any(
                        call,
                        value -> Values.compare(value, call.get(1)) >= 0 && Values.compare(value, call.get(2)) <= 0));
        table.function("in(value, candidate, ...)", Type.BOOLEAN)
                .takingNulls()
                .example("2 IN (1, 2)", "true")
                .body(Conditions::in);
        table.function("like(text, pattern)", Type.BOOLEAN)
                .example("'Oslo' LIKE 'o_l%'", "true")
                .body(call -> any(call, value -> Patterns.like(Values.toText(value), call.text(1))));
        table.function("like with case(text, pattern)", Type.BOOLEAN)
                .body(call -> any(call, value -> Patterns.likeWithCase(Values.toText(value), call.text(1))));
        table.function("pattern with escape(pattern, escape)", Type.KEYWORD)
                .body(call -> Patterns.withBackslashes(call.text(0), call.text(1)));
        table.function("extremes of rows(least, greatest, nulls)", Type.STRUCT)
                .takingNulls()
                .body(Conditions::extremes);
        table.function("compare with any(value, operator, candidates)", Type.BOOLEAN)
                .takingNulls()
                .takingArrays()
                .body(Conditions::compareWithAny);
        table.function("regexp_match, regex_match(text, regex)", Type.BOOLEAN)
                .example("regexp_match('Oslo', 's.o')", "true")
                .body(call -> any(
                        call,
                        value -> Patterns.matcher(call.text(1), Values.toText(value))
                                .find()));
        table.function("isblank(text)", Type.BOOLEAN)
                .takingNulls()
                .example("isblank(' ')", "true")
                .body(call -> call.list(0).stream()
                        .allMatch(value -> value == null || value.toString().isBlank()));
        table.function("isempty(text)", Type.BOOLEAN)
                .takingNulls()
                .example("isempty(' ')", "false")
                .body(call -> call.list(0).stream().allMatch(value -> value == null || value.equals("")));
        table.function("regexp(text, regex)", Type.INTEGER)
                .example("'Oslo' REGEXP 'O.*'", "1")
                .body(call -> any(
                        call,
                        value -> Patterns.matcher(call.text(1), Values.toText(value))
                                .matches()));
        table.function("xor(a, b, ...)", Type.BOOLEAN)
                .example("true XOR true", "false")
                .body(call -> call.from(0).filter(Values::toBoolean).count() % 2 == 1);
        table.function("coalesce, ifnull(value, ...)", Type::widest)
                .takingArrays()
                .takingNulls()
                .example("coalesce(NULL, 2)", "2")
                .body(call -> call.from(0)
                        .filter(value -> Values.unwrap(value) != null)
                        .findFirst()
                        .orElse(null));
        table.function("nullif(a, b)", List::getFirst)
                .takingNulls()
                .example("nullif(2, 2)", "null")
                .body(call -> call.from(0).count() == 2 && Values.compare(call.get(0), call.get(1)) == 0
                        ? null
                        : call.orNull(0));
        table.function("greatest(value, ...)", Type::widest)
                .example("greatest(1, 3, 2)", "3")
                .body(call -> call.from(0).max(Values::compare).orElseThrow());
        table.function("least(value, ...)", Type::widest)
                .example("least(2, 1, 3)", "1")
                .body(call -> call.from(0).min(Values::compare).orElseThrow());
        table.function("member of(object, path)", Type.STRUCT)
                .takingArrays()
                .body(call -> JsonValues.at(call.get(0), call.text(1)));
    }

    private static Scalar.Body comparison(IntPredicate holds) {
        return call -> any(call, value -> holds.test(Values.compare(value, call.get(1))));
    }

    static boolean any(Arguments call, Predicate<Object> holds) {
        return call.get(0) instanceof List<?> several
                ? several.stream().anyMatch(value -> {
                    call.step.run();
                    return holds.test(value);
                })
                : holds.test(call.get(0));
    }

    /** The least and the greatest value, and a null if a row has none. Without rows, the result is null. */
    private static @Nullable Object extremes(Arguments call) {
        return call.orNull(2) == null
                ? null
                : Arrays.asList(call.orNull(0), call.orNull(1), Values.toBoolean(call.get(2)) ? null : call.orNull(0));
    }

    /** Without candidates, the result is false even for a null. */
    private static @Nullable Object compareWithAny(Arguments call) {
        if (!(call.orNull(2) instanceof List<?> candidates)) {
            return false;
        }
        if (Values.unwrap(call.orNull(0)) == null) {
            return null;
        }
        String operator = call.text(1);
        if (any(
                call,
                value -> candidates.stream()
                        .filter(Objects::nonNull)
                        .mapToInt(each -> Values.compare(value, each))
                        .anyMatch(sign -> operator.contains(sign < 0 ? "<" : sign > 0 ? ">" : "=")))) {
            return true;
        }
        return candidates.stream().anyMatch(Objects::isNull) ? null : false;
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
