package io.diagon.sql.function;

import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlBasicAggFunction;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;

/** The functions of many rows. They skip nulls, and take each of several values of a field. */
@SuppressWarnings("ImmutableEnumChecker") // only the constructor changes the declaration
public enum Aggregate {
    /** Counts rows, also if the field has several values. With {@code DISTINCT}, it counts values. */
    COUNT("count(value?)", _ -> Type.LONG, "count(DISTINCT n)", "3"),
    SUM("sum(number)", type -> type.isWhole() || type == Type.BOOLEAN ? Type.LONG : Type.DOUBLE, "sum(n)", "12"),
    AVG("avg(number)", _ -> Type.DOUBLE, "avg(n)", "3.0"),
    MIN("min(value)", type -> type, "min(n)", "1"),
    MAX("max(value)", type -> type, "max(n)", "7"),
    VAR_POP("var_pop, variance(number)", _ -> Type.DOUBLE, "round(var_pop(n), 2)", "5.5"),
    VAR_SAMP("var_samp(number)", _ -> Type.DOUBLE, "round(var_samp(n), 2)", "7.33"),
    STDDEV_POP("stddev_pop, stddev, std(number)", _ -> Type.DOUBLE, "round(stddev_pop(n), 2)", "2.35"),
    STDDEV_SAMP("stddev_samp(number)", _ -> Type.DOUBLE, "round(stddev_samp(n), 2)", "2.71"),
    /** Exact: the value at the rank. */
    PERCENTILE("percentile, percentile_approx(value, percent)", type -> type, "percentile(n, 50)", "2"),
    /** In the order of the input, like {@link #LAST} and {@link #TAKE}. */
    FIRST("first(value)", type -> type, "first(n)", "1"),
    LAST("last(value)", type -> type, "last(n)", "7"),
    EARLIEST("earliest(value, time)", type -> type, "earliest(n, 10 - n)", "7"),
    LATEST("latest(value, time)", type -> type, "latest(n, 10 - n)", "1"),
    TAKE("take(value, count)", type -> type, "take(n, 3)", "[1,2,2]"),
    VALUES("values(value, limit?)", type -> type, "values(n)", "[1,2,7]"),
    /** Calcite uses it for a subquery that is a value. */
    SINGLE_VALUE("single_value(value)", type -> type);

    private final FunctionDeclaration declaration;

    Aggregate(String signature, UnaryOperator<Type> result) {
        declaration = new FunctionDeclaration(signature, types -> result.apply(types.getFirst()));
    }

    /** @param example over four rows, whose {@code n} is 1, 2, 2 and 7 */
    Aggregate(String signature, UnaryOperator<Type> result, String example, String value) {
        this(signature, result);
        declaration.example(example, value);
    }

    /** Matches a name in any case; empty if the function is no aggregate. */
    public static Optional<Aggregate> find(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return Stream.of(values())
                .filter(each -> each.declaration.names().contains(lower))
                .findFirst();
    }

    /** It has no body: {@link Accumulator} computes the result. */
    public FunctionDeclaration declaration() {
        return declaration;
    }

    /** The result type for the type of the first argument. For an array, it is the type of the elements. */
    public Type result(Type argument) {
        return declaration.result(List.of(argument));
    }

    /** Calcite knows {@code COUNT}, because it must keep its 0 when it turns a subquery into a join. */
    public SqlAggFunction operator(Type argument) {
        return this == COUNT ? SqlStdOperatorTable.COUNT : operator(name(), result(argument));
    }

    /** Declares a Calcite aggregate with any operands and a nullable result. It has no implementation. */
    public static SqlAggFunction operator(String name, Type result) {
        return SqlBasicAggFunction.create(
                name, SqlKind.OTHER_FUNCTION, ReturnTypes.explicit(RelTypes.of(result)), OperandTypes.VARIADIC);
    }
}
