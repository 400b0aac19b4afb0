package io.diagon.sql.plan;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Functions;
import io.diagon.sql.function.Lambda;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/** Builds typed expressions of Calcite. A call with constant arguments becomes a constant. */
public final class Expressions {
    /** A longer text stays a call, so that a plan stays small. */
    private static final int MAX_FOLDED_TEXT = 1000;

    private static final Map<String, String> MIRRORED = Map.of("=", "=", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

    /** Constants are decimal numbers, so 0.06 + 0.01 is 0.07. */
    private static final Map<String, BinaryOperator<BigDecimal>> DECIMAL_ARITHMETIC =
            Map.of("add", BigDecimal::add, "subtract", BigDecimal::subtract, "multiply", BigDecimal::multiply);

    private Expressions() {}

    /** A constant of the narrowest type. Fails with ILLEGAL_ARGUMENT if Calcite has no literal for the value. */
    public static RexNode literal(@Nullable Object value) {
        return RelTypes.literal(value, Type.of(value))
                .orElseThrow(() -> SearchException.invalid("the constant is not valid"));
    }

    /** Folds a call with constant arguments. If its evaluation fails, the call stays and fails at run time. */
    public static RexNode call(Scalar function, List<RexNode> given) {
        List<RexNode> arguments = widenFloats(function, given);
        RexNode call = function.of(arguments);
        if (arguments.stream().allMatch(RexLiteral.class::isInstance)
                && (!arguments.isEmpty() || RexUtil.isDeterministic(call))) {
            try {
                Type type = RelTypes.typeOf(call);
                Object[] values = arguments.stream()
                        .map(each -> function.argument(RelTypes.valueOf((RexLiteral) each), RelTypes.typeOf(each)))
                        .toArray();
                Object value = function.call(values, type, () -> {});
                BinaryOperator<BigDecimal> exact = DECIMAL_ARITHMETIC.get(function.name());
                if (exact != null && value != null && type == Type.DOUBLE) {
                    value = exact.apply(Values.toDecimal(values[0]), Values.toDecimal(values[1]))
                            .doubleValue();
                }
                boolean isArithmetic = value instanceof Long
                        && arguments.stream().allMatch(each -> RelTypes.typeOf(each) == Type.INTEGER);
                return value instanceof String text && text.length() > MAX_FOLDED_TEXT
                        ? call
                        : RelTypes.literal(
                                        value,
                                        isArithmetic && !function.name().startsWith("to ") ? Type.of(value) : type)
                                .orElse(call);
            } catch (SearchException invalid) {
                // The query fails only if a row needs the value.
            }
        }
        return call;
    }

    /** A function of doubles gets a float with its decimal digits, as from a cast. */
    private static List<RexNode> widenFloats(Scalar function, List<RexNode> arguments) {
        List<Type> types = arguments.stream().map(RelTypes::typeOf).toList();
        boolean widens = types.contains(Type.FLOAT)
                && !function.takesArrays()
                && arguments.stream()
                        .map(Scalar::of)
                        .noneMatch(each -> each != null && each.name().equals(Lambda.FUNCTION))
                && (types.contains(Type.DOUBLE) || function.result().apply(types) == Type.DOUBLE);
        return widens
                ? arguments.stream()
                        .map(each -> RelTypes.typeOf(each) == Type.FLOAT ? convert(each, Type.DOUBLE) : each)
                        .toList()
                : arguments;
    }

    /** Applies a cast function, or returns the same node if it has the type already. */
    public static RexNode convert(RexNode value, Type type) {
        return RelTypes.typeOf(value) == type ? value : call(Functions.get("to " + type), List.of(value));
    }

    /** A boolean field is compared with true, because it may have several values. */
    public static RexNode condition(RexNode value) {
        RexNode flag = convert(value, Type.BOOLEAN);
        return flag instanceof RexInputRef ? compare("=", List.of(flag, literal(true))) : flag;
    }

    /** @param operands a value, and what it is compared with */
    public static RexNode compare(String operator, List<RexNode> operands) {
        RexNode first = operands.getFirst();
        RexNode last = operands.getLast();
        String mirrored = MIRRORED.get(operator);
        if (mirrored != null && first instanceof RexLiteral && !(last instanceof RexLiteral)) {
            return compare(mirrored, List.of(last, first));
        }
        if (operator.equals("=") && !(last instanceof RexLiteral)) {
            // Calcite finds the keys of joins in this operator.
            return RelTypes.REX.makeCall(SqlStdOperatorTable.EQUALS, widen(first, last), widen(last, first));
        }
        boolean isEquality = operator.equals("=") || operator.equals("in");
        Stream<RexNode> others = operands.stream()
                .skip(1)
                .map(other -> other instanceof RexLiteral constant
                        ? adapt(constant, RelTypes.typeOf(first), isEquality)
                        : other);
        return call(
                Functions.get(operator), Stream.concat(Stream.of(first), others).toList());
    }

    /** {@code IS NOT DISTINCT FROM}: like {@code =}, but two nulls are equal, and the result is never null. */
    static RexNode notDistinct(RexNode one, RexNode other) {
        if (RexUtil.isNull(one) || RexUtil.isNull(other)) {
            return RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NULL, RexUtil.isNull(one) ? other : one);
        }
        RexNode equal = compare("=", List.of(one, other));
        return equal instanceof RexCall columns && columns.isA(SqlKind.EQUALS)
                ? RelTypes.REX.makeCall(SqlStdOperatorTable.IS_NOT_DISTINCT_FROM, columns.getOperands())
                : RelTypes.REX.makeCall(SqlStdOperatorTable.IS_TRUE, equal);
    }

    /** Beside another type, a text is read as that type. */
    private static Type comparable(Type one, Type other) {
        Type type = one == Type.KEYWORD ? other : other == Type.KEYWORD ? one : one.widest(other);
        return type.isNumeric()
                        && (one == Type.KEYWORD || other == Type.KEYWORD || (type == Type.FLOAT && one != other))
                ? Type.DOUBLE
                : type;
    }

    /**
     * Converts a value to the type in which it is compared with the other one. All whole numbers are longs at run
     * time, so an integer stays a column that a search can filter by.
     */
    static RexNode widen(RexNode value, RexNode other) {
        if (RelTypes.typeOf(value) == Type.FLOAT && RelTypes.typeOf(other).isExact()) {
            return call("to exact double", value);
        }
        Type type = comparable(RelTypes.typeOf(value), RelTypes.typeOf(other));
        return type.isWhole() && RelTypes.typeOf(value).isWhole() ? value : convert(value, type);
    }

    /**
     * Gives a constant the type of the value that it is compared with, unless that would change the result. A float is
     * compared with a float.
     */
    private static RexNode adapt(RexLiteral constant, Type type, boolean isEquality) {
        Object value = RelTypes.typeOf(constant) == Type.FLOAT && !type.isExact()
                ? RelTypes.constant(convert(constant, Type.DOUBLE))
                : RelTypes.valueOf(constant);
        if (value == null || type == Type.STRUCT || type == Type.UNDEFINED) {
            return constant;
        }
        if (type == Type.KEYWORD) {
            return isEquality && value instanceof Long ? literal(value.toString()) : constant;
        }
        if (type.isExact()) {
            Number number = Values.toNumber(value);
            return literal(
                    number instanceof Double real && real == (double) real.intValue()
                            ? (Object) real.longValue()
                            : number);
        }
        if (type == Type.BOOLEAN
                && value instanceof Number number
                && number.doubleValue() != 0
                && number.doubleValue() != 1) {
            return constant;
        }
        Type wanted = type.isTemporal() ? Type.TIMESTAMP : type;
        return RelTypes.literal(Values.convert(value, wanted), wanted).orElse(constant);
    }

    /** @param arguments conditions and results in turn, and then the default */
    public static RexNode choose(List<RexNode> arguments) {
        IntPredicate isResult = i -> i % 2 == 1 || i == arguments.size() - 1;
        Type type = Type.widest(IntStream.range(0, arguments.size())
                .filter(isResult)
                .mapToObj(i -> RelTypes.typeOf(arguments.get(i)))
                .toList());
        return RelTypes.REX.makeCall(
                RelTypes.of(type),
                SqlStdOperatorTable.CASE,
                IntStream.range(0, arguments.size())
                        .mapToObj(i -> isResult.test(i) ? convert(arguments.get(i), type) : condition(arguments.get(i)))
                        .toList());
    }

    /** Like {@link #call(Scalar, List)}, for the name of a built-in function, which must exist. */
    public static RexNode call(String function, RexNode... arguments) {
        return call(Functions.get(function), List.of(arguments));
    }

    /** An expression that reads the value at a dotted path within an object. */
    public static RexNode member(RexNode object, String path) {
        return call("member of", object, literal(path));
    }
}
