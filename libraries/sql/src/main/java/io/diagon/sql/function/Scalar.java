package io.diagon.sql.function;

import io.diagon.error.SearchException;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.DateTimeException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.calcite.plan.Strong;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.ReturnTypes;
import org.jspecify.annotations.Nullable;

/**
 * A function of one row.
 *
 * @param result gets the types of the arguments
 * @param takesNulls false: the result is null if an argument is
 * @param takesArrays false: the body gets each argument {@linkplain Values#unwrap unwrapped}
 */
public record Scalar(
        String name,
        int minArguments,
        int maxArguments,
        Function<List<Type>, Type> result,
        boolean takesNulls,
        boolean takesArrays,
        Body body) {
    public interface Body {
        @Nullable
        Object apply(Arguments arguments);
    }

    /** A function that the planner makes and calls itself. Its result is null if an argument is. */
    public static Scalar internal(String name, Type result, Body body) {
        return new Scalar(name, 0, Integer.MAX_VALUE, _ -> result, false, false, body);
    }

    /** The same function with another type of its result. */
    public Scalar returning(Type type) {
        return new Scalar(name, minArguments, maxArguments, _ -> type, takesNulls, takesArrays, body);
    }

    /** Returns a value of this type in the form in which {@link #call} takes it. */
    public @Nullable Object argument(@Nullable Object value, Type type) {
        return Values.printable(takesArrays ? value : Values.unwrap(value), type);
    }

    /** A number that is not finite, and a date that does not exist, are null, as in OpenSearch. */
    public @Nullable Object call(@Nullable Object[] arguments, Type type, Runnable step) {
        for (Object argument : arguments) {
            if (argument == null && !takesNulls) {
                return null;
            }
        }
        try {
            Object value = body.apply(new Arguments(arguments, step));
            return value instanceof Double number && !Double.isFinite(number) ? null : Values.convert(value, type);
        } catch (ArithmeticException overflow) {
            throw SearchException.invalid("the result of [" + name + "] is out of range");
        } catch (DateTimeException | NumberFormatException noSuchValue) {
            return null;
        }
    }

    /**
     * Calcite treats the call as opaque. So it never rewrites a comparison in a way that is wrong for a field with
     * several values.
     */
    public RexNode of(List<RexNode> arguments) {
        RelDataType type = RelTypes.of(
                result.apply(arguments.stream().map(RelTypes::typeOf).toList()));
        return RelTypes.REX.makeCall(type, new Operator(this, type), arguments);
    }

    /** Returns null unless the expression is a call of such a function. */
    public static @Nullable Scalar of(RexNode expression) {
        return expression instanceof RexCall call && call.getOperator() instanceof Operator operator
                ? operator.function
                : null;
    }

    private static final class Operator extends SqlFunction {
        private final Scalar function;

        Operator(Scalar function, RelDataType type) {
            super(
                    function.name,
                    SqlKind.OTHER_FUNCTION,
                    ReturnTypes.explicit(type),
                    null,
                    null,
                    SqlFunctionCategory.USER_DEFINED_FUNCTION);
            this.function = function;
        }

        @Override
        public boolean isDeterministic() {
            return !function.name.equals("rand");
        }

        @Override
        public Supplier<Strong.Policy> getStrongPolicyInference() {
            return () -> Strong.Policy.AS_IS;
        }
    }
}
