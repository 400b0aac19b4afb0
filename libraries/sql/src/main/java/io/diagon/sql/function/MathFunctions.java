package io.diagon.sql.function;

import com.google.common.math.DoubleMath;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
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

    static void define(Functions.Chapter table) {
        table.function("add(a, b)", MathFunctions::exact)
                .example("2 + 3", "5")
                .body(arithmetic(Math::addExact, BigInteger::add, Double::sum));
        table.function("subtract(a, b)", MathFunctions::exact)
                .example("2 - 3", "-1")
                .body(arithmetic(Math::subtractExact, BigInteger::subtract, (a, b) -> a - b));
        table.function("multiply(a, b)", MathFunctions::exact)
                .example("2 * 3", "6")
                .body(arithmetic(Math::multiplyExact, BigInteger::multiply, (a, b) -> a * b));
        table.function("divide(a, b)", MathFunctions::exact)
                .example("7 / 2", "3")
                .body(division((a, b) -> a / b));
        table.function("mod, modulus(a, b)", MathFunctions::exact)
                .example("7 % 4", "3")
                .body(arithmetic(
                        (a, b) -> b == 0 ? null : a % b,
                        (a, b) -> b.signum() == 0 ? null : a.remainder(b),
                        (a, b) -> a % b));
        table.function("decimal mod(a, b)", MathFunctions::numeric)
                .body(call -> call.real(1) == 0
                        ? null
                        : Values.toDecimal(call.get(0)).remainder(Values.toDecimal(call.get(1))));
        table.function("div(a, b)", MathFunctions::whole)
                .example("7.5 DIV 2", "3")
                .body(division(
                        (a, b) -> b == 0 ? Double.NaN : (double) DoubleMath.roundToLong(a / b, RoundingMode.DOWN)));
        table.function("negate(number)", MathFunctions::numeric)
                .example("-(1 + 1)", "-2")
                .body(byType(call -> Math.negateExact(call.whole(0)), call -> -call.real(0)));
        table.function("abs(number)", MathFunctions::numeric)
                .example("abs(-2)", "2")
                .body(byType(call -> Math.absExact(call.whole(0)), call -> Math.abs(call.real(0))));
        table.function("round(number, digits?)", MathFunctions::likeFirst)
                .example("round(2.345, 2)", "2.35")
                .body(rounding(RoundingMode.HALF_UP));
        table.function("truncate(number, digits?)", MathFunctions::likeFirst)
                .example("truncate(199, -2)", "100")
                .body(rounding(RoundingMode.DOWN));
        table.function("ceil, ceiling(number)", MathFunctions::whole)
                .example("ceil(1.2)", "2")
                .body(call -> Values.isExact(call.get(0)) ? call.get(0) : Math.ceil(call.real(0)));
        table.function("floor(number)", MathFunctions::whole)
                .example("floor(-1.2)", "-2")
                .body(call -> Values.isExact(call.get(0)) ? call.get(0) : Math.floor(call.real(0)));
        table.function("sign, signum(number)", Type.INTEGER)
                .example("sign(-7)", "-1")
                .body(call -> Math.signum(call.real(0)));
        table.function("acos(number)", Type.DOUBLE).example("acos(1)", "0.0").body(real(Math::acos));
        table.function("asin(number)", Type.DOUBLE)
                .example("asin(1)", "1.5707963267948966")
                .body(real(Math::asin));
        table.function("cbrt(number)", Type.DOUBLE).example("cbrt(27)", "3.0").body(real(Math::cbrt));
        table.function("cos(radians)", Type.DOUBLE).example("cos(pi())", "-1.0").body(real(Math::cos));
        table.function("cosh(number)", Type.DOUBLE).example("cosh(0)", "1.0").body(real(Math::cosh));
        table.function("cot(radians)", Type.DOUBLE)
                .example("round(cot(1), 3)", "0.642")
                .body(real(x -> 1 / Math.tan(x)));
        table.function("degrees(radians)", Type.DOUBLE)
                .example("degrees(pi())", "180.0")
                .body(real(Math::toDegrees));
        table.function("exp(number)", Type.DOUBLE)
                .example("round(exp(2), 3)", "7.389")
                .body(real(Math::exp));
        table.function("expm1(number)", Type.DOUBLE)
                .example("round(expm1(1), 3)", "1.718")
                .body(real(Math::expm1));
        table.function("ln(number)", Type.DOUBLE).example("ln(e())", "1.0").body(real(Math::log));
        table.function("log10(number)", Type.DOUBLE)
                .example("log10(1000)", "3.0")
                .body(real(Math::log10));
        table.function("log2(number)", Type.DOUBLE)
                .example("log2(8)", "3.0")
                .body(real(x -> Math.log(x) / Math.log(2)));
        table.function("radians(degrees)", Type.DOUBLE)
                .example("radians(180)", "3.141592653589793")
                .body(real(Math::toRadians));
        table.function("rint(number)", Type.DOUBLE).example("rint(2.5)", "2.0").body(real(Math::rint));
        table.function("sin(radians)", Type.DOUBLE)
                .example("sin(pi() / 2)", "1.0")
                .body(real(Math::sin));
        table.function("sinh(number)", Type.DOUBLE)
                .example("round(sinh(1), 3)", "1.175")
                .body(real(Math::sinh));
        table.function("sqrt(number)", Type.DOUBLE).example("sqrt(9)", "3.0").body(real(Math::sqrt));
        table.function("tan(radians)", Type.DOUBLE)
                .example("round(tan(1), 3)", "1.557")
                .body(real(Math::tan));
        table.function("tanh(number)", Type.DOUBLE)
                .example("round(tanh(1), 3)", "0.762")
                .body(real(Math::tanh));
        table.function("atan, atan2(y, x?)", Type.DOUBLE)
                .example("degrees(atan(1, -1))", "135.0")
                .body(call -> call.size() == 1 ? Math.atan(call.real(0)) : Math.atan2(call.real(0), call.real(1)));
        table.function("log(base?, number)", Type.DOUBLE)
                .example("log(2, 8)", "3.0")
                .body(call ->
                        call.size() == 1 ? Math.log(call.real(0)) : Math.log(call.real(1)) / Math.log(call.real(0)));
        table.function("pow, power(base, exponent)", Type.DOUBLE)
                .example("pow(2, 10)", "1024.0")
                .body(call -> Math.pow(call.real(0), call.real(1)));
        table.function("e()", Type.DOUBLE).example("e()", "2.718281828459045").body(_ -> Math.E);
        table.function("pi()", Type.DOUBLE).example("pi()", "3.141592653589793").body(_ -> Math.PI);
        table.function("rand(seed?)", Type.FLOAT)
                .example("rand(3)", "0.73105735")
                .body(call -> (call.size() == 0 ? ThreadLocalRandom.current() : new Random(call.whole(0))).nextFloat());
        table.function("conv(digits, from_base, to_base)", Type.KEYWORD)
                .example("conv('ff', 16, 2)", "11111111")
                .body(call -> Long.toString(Long.parseLong(call.text(0), call.small(1, 0)), call.small(2, 0)));
    }

    private static boolean isWhole(Arguments call, int position) {
        return call.get(position) instanceof Long || call.get(position) instanceof Boolean;
    }

    /** An integer becomes a long, because the result may not fit. Any type that is no number is read as a double. */
    private static Type numeric(List<Type> types) {
        Type widest = Type.widest(types);
        return widest == Type.FLOAT ? widest : widest.compareTo(Type.LONG) <= 0 ? Type.LONG : Type.DOUBLE;
    }

    private static Type exact(List<Type> types) {
        return Type.widest(types) == Type.UNSIGNED_LONG ? Type.UNSIGNED_LONG : numeric(types);
    }

    private static Type whole(List<Type> types) {
        return Type.widest(types) == Type.UNSIGNED_LONG ? Type.UNSIGNED_LONG : Type.LONG;
    }

    private static Type likeFirst(List<Type> types) {
        return numeric(types.subList(0, 1));
    }

    private static Scalar.Body arithmetic(
            BiFunction<Long, Long, @Nullable Long> whole,
            BiFunction<BigInteger, BigInteger, @Nullable BigInteger> unsigned,
            DoubleBinaryOperator real) {
        return call -> {
            if (isWhole(call, 0) && isWhole(call, 1)) {
                return whole.apply(call.whole(0), call.whole(1));
            } else if (!Values.isExact(call.get(0)) || !Values.isExact(call.get(1))) {
                return real.applyAsDouble(call.real(0), call.real(1));
            }
            BigInteger result = unsigned.apply(new BigInteger(call.text(0)), new BigInteger(call.text(1)));
            if (result != null && result.bitLength() > Long.SIZE) {
                throw new ArithmeticException();
            }
            return result;
        };
    }

    private static Scalar.Body division(DoubleBinaryOperator real) {
        return arithmetic(
                (a, b) -> b == 0 ? null : Math.divideExact(a, b), (a, b) -> b.signum() == 0 ? null : a.divide(b), real);
    }

    private static Scalar.Body byType(Scalar.Body whole, Scalar.Body real) {
        return call -> (isWhole(call, 0) ? whole : real).apply(call);
    }

    private static Scalar.Body rounding(RoundingMode mode) {
        return byType(
                call -> rounded(BigDecimal.valueOf(call.whole(0)), call, mode).longValueExact(),
                call -> rounded(Values.toDecimal(call.get(0)), call, mode).doubleValue());
    }

    private static BigDecimal rounded(BigDecimal number, Arguments call, RoundingMode mode) {
        return number.setScale(Math.clamp(call.small(1, 0), -MAX_SCALE, MAX_SCALE), mode);
    }

    private static Scalar.Body real(DoubleUnaryOperator function) {
        return call -> function.applyAsDouble(call.real(0));
    }
}
