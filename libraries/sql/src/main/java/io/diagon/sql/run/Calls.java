package io.diagon.sql.run;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Lambda;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.jspecify.annotations.Nullable;

/** Compiles a call of a {@link Scalar}, or of one of the few operators that Calcite itself needs. */
@SuppressWarnings("ArrayRecordComponent")
record Calls(RexCall call, Formula[] operands, Execution execution) {
    Formula compile() {
        Type type = RelTypes.typeOf(call);
        Scalar function = Scalar.of(call);
        if (function != null && function.name().equals(Lambda.VARIABLE)) {
            return row -> execution.variables.get(operands[0].evaluate(row));
        }
        if (function != null && function.name().equals(Lambda.FUNCTION)) {
            return this::lambda;
        }
        if (function != null) {
            Runnable step = execution::step;
            Type[] types = call.getOperands().stream().map(RelTypes::typeOf).toArray(Type[]::new);
            return row -> {
                execution.step();
                Object[] arguments = new Object[operands.length];
                for (int i = 0; i < arguments.length; i++) {
                    arguments[i] = function.argument(operands[i].evaluate(row), types[i]);
                }
                return function.call(arguments, type, step);
            };
        }
        Formula first = operands[0];
        return switch (call.getKind()) {
            case AND -> row -> connect(false, row);
            case OR -> row -> connect(true, row);
            case NOT -> row -> first.unwrapped(row) instanceof Boolean value ? !value : null;
            case IS_NULL -> row -> first.unwrapped(row) == null;
            case IS_NOT_NULL -> row -> first.unwrapped(row) != null;
            case IS_TRUE -> first::holds;
            case IS_NOT_TRUE -> row -> !first.holds(row);
            case IS_FALSE -> row -> Boolean.FALSE.equals(first.unwrapped(row));
            case IS_NOT_FALSE -> row -> !Boolean.FALSE.equals(first.unwrapped(row));
            case IS_NOT_DISTINCT_FROM -> this::isSame;
            case IS_DISTINCT_FROM -> row -> !isSame(row);
            case EQUALS -> comparison(sign -> sign == 0);
            case NOT_EQUALS -> comparison(sign -> sign != 0);
            case LESS_THAN -> comparison(sign -> sign < 0);
            case LESS_THAN_OR_EQUAL -> comparison(sign -> sign <= 0);
            case GREATER_THAN -> comparison(sign -> sign > 0);
            case GREATER_THAN_OR_EQUAL -> comparison(sign -> sign >= 0);
            // Calcite adds the offset and the limit of a subquery.
            case PLUS ->
                row -> Values.toLong(Objects.requireNonNull(first.evaluate(row)))
                        + Values.toLong(Objects.requireNonNull(operands[1].evaluate(row)));
            case CAST -> row -> Values.convert(first.evaluate(row), type);
            case CASE -> this::choose;
            case COALESCE ->
                row -> Stream.of(operands)
                        .map(each -> each.evaluate(row))
                        .filter(value -> Values.unwrap(value) != null)
                        .findFirst()
                        .orElse(null);
            default ->
                throw SearchException.invalid(
                        "the plan needs an operator that is not supported [" + call.getOperator() + "]");
        };
    }

    private boolean isSame(@Nullable Object[] row) {
        return Objects.equals(Values.asKey(operands[0].evaluate(row)), Values.asKey(operands[1].evaluate(row)));
    }

    private Lambda lambda(@Nullable Object[] row) {
        return (first, second) -> {
            execution.step();
            for (int i = 1; i < operands.length; i++) {
                execution.variables.put(operands[i].evaluate(row), i == 1 ? first : second);
            }
            return operands[0].evaluate(row);
        };
    }

    /** @param decisive the value of an operand that decides the result */
    private @Nullable Object connect(boolean decisive, @Nullable Object[] row) {
        boolean isUnknown = false;
        for (Formula operand : operands) {
            if (!(operand.unwrapped(row) instanceof Boolean value)) {
                isUnknown = true;
            } else if (value == decisive) {
                return decisive;
            }
        }
        return isUnknown ? null : !decisive;
    }

    private Formula comparison(IntPredicate holds) {
        return row -> {
            Object left = operands[0].unwrapped(row);
            Object right = operands[1].unwrapped(row);
            return left == null || right == null ? null : holds.test(Values.compare(left, right));
        };
    }

    private @Nullable Object choose(@Nullable Object[] row) {
        for (int i = 0; i + 1 < operands.length; i += 2) {
            if (operands[i].holds(row)) {
                return operands[i + 1].evaluate(row);
            }
        }
        return operands[operands.length - 1].evaluate(row);
    }
}
