package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Arithmetic. Whole numbers stay exact or fail, and their division drops the rest. A division by zero is null. */
final class MathFunctions {
    private static final int MAX_SCALE = 330;

    private MathFunctions() {}

    static void define(Functions table) {
        arithmetic(table, "add", Math::addExact, Double::sum);
        arithmetic(table, "subtract", Math::subtractExact, (a, b) -> a - b);
        arithmetic(table, "multiply", Math::multiplyExact, (a, b) -> a * b);
        arithmetic(table, "divide", (a, b) -> b == 0 ? null : Math.divideExact(a, b), (a, b) -> a / b);
        arithmetic(table, "mod, modulus", (a, b) -> b == 0 ? null : a % b, (a, b) -> a % b);
        table.add(
                "div",
                2,
                2,
                Type.LONG,
                call -> call.real(1) == 0
                        ? null
                        : isWhole(call, 0) && isWhole(call, 1)
                                ? (Object) Math.divideExact(call.whole(0), call.whole(1))
                                : (Object) (call.real(0) / call.real(1)));
        keepingType(table, "negate", 1, call -> Math.negateExact(call.whole(0)), call -> -call.real(0));
        keepingType(table, "abs", 1, call -> Math.absExact(call.whole(0)), call -> Math.abs(call.real(0)));
        Map.of("round", RoundingMode.HALF_UP, "truncate", RoundingMode.DOWN)
                .forEach((name, mode) -> keepingType(
                        table,
                        name,
                        2,
                        call -> rounded(BigDecimal.valueOf(call.whole(0)), call, mode)
                                .longValueExact(),
                        call -> rounded(BigDecimal.valueOf(call.real(0)), call, mode)
                                .doubleValue()));
        table.add("ceil, ceiling", 1, 1, Type.LONG, call -> isWhole(call, 0) ? call.get(0) : Math.ceil(call.real(0)));
        table.add("floor", 1, 1, Type.LONG, call -> isWhole(call, 0) ? call.get(0) : Math.floor(call.real(0)));
        table.add("sign, signum", 1, 1, Type.INTEGER, call -> Math.signum(call.real(0)));
        real(table, "acos", Math::acos);
        real(table, "asin", Math::asin);
        real(table, "cbrt", Math::cbrt);
        real(table, "cos", Math::cos);
        real(table, "cosh", Math::cosh);
        real(table, "cot", x -> 1 / Math.tan(x));
        real(table, "degrees", Math::toDegrees);
        real(table, "exp", Math::exp);
        real(table, "expm1", Math::expm1);
        real(table, "ln", Math::log);
        real(table, "log10", Math::log10);
        real(table, "log2", x -> Math.log(x) / Math.log(2));
        real(table, "radians", Math::toRadians);
        real(table, "rint", Math::rint);
        real(table, "sin", Math::sin);
        real(table, "sinh", Math::sinh);
        real(table, "sqrt", Math::sqrt);
        real(table, "tan", Math::tan);
        real(table, "tanh", Math::tanh);
        table.add(
                "atan, atan2",
                1,
                2,
                Type.DOUBLE,
                call -> call.size() == 1 ? Math.atan(call.real(0)) : Math.atan2(call.real(0), call.real(1)));
        table.add(
                "log",
                1,
                2,
                Type.DOUBLE,
                call -> call.size() == 1 ? Math.log(call.real(0)) : Math.log(call.real(1)) / Math.log(call.real(0)));
        table.add("pow, power", 2, 2, Type.DOUBLE, call -> Math.pow(call.real(0), call.real(1)));
        table.add("e", 0, 0, Type.DOUBLE, _ -> Math.E);
        table.add("pi", 0, 0, Type.DOUBLE, _ -> Math.PI);
        table.add(
                "rand",
                0,
                1,
                Type.FLOAT,
                call -> (call.size() == 0 ? ThreadLocalRandom.current() : new Random(call.whole(0))).nextFloat());
        table.add(
                "conv",
                3,
                3,
                Type.KEYWORD,
                call -> Long.toString(Long.parseLong(call.text(0), call.small(1, 0)), call.small(2, 0)));
    }

    private static boolean isWhole(Arguments call, int position) {
        return call.get(position) instanceof Long || call.get(position) instanceof Boolean;
    }

    /** An integer becomes a long, because the result may not fit. Any type that is no number is read as a double. */
    private static Type numeric(List<Type> types) {
        Type widest = Type.widest(types);
        return widest == Type.FLOAT ? widest : widest.compareTo(Type.LONG) <= 0 ? Type.LONG : Type.DOUBLE;
    }

    private static void arithmetic(
            Functions table, String name, BiFunction<Long, Long, @Nullable Long> whole, DoubleBinaryOperator real) {
        table.add(
                name,
                2,
                2,
                MathFunctions::numeric,
                false,
                call -> isWhole(call, 0) && isWhole(call, 1)
                        ? (Object) whole.apply(call.whole(0), call.whole(1))
                        : (Object) real.applyAsDouble(call.real(0), call.real(1)));
    }

    private static void keepingType(Functions table, String name, int max, Scalar.Body whole, Scalar.Body real) {
        table.add(
                name,
                1,
                max,
                types -> numeric(types.subList(0, 1)),
                false,
                call -> (isWhole(call, 0) ? whole : real).apply(call));
    }

    private static BigDecimal rounded(BigDecimal number, Arguments call, RoundingMode mode) {
        return number.setScale(Math.clamp(call.small(1, 0), -MAX_SCALE, MAX_SCALE), mode);
    }

    private static void real(Functions table, String name, DoubleUnaryOperator function) {
        table.add(name, 1, 1, Type.DOUBLE, call -> function.applyAsDouble(call.real(0)));
    }
}
