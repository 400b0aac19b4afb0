package io.diagon.sql.function;

import com.google.common.collect.ImmutableList;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlBasicAggFunction;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;

/** The functions of many rows. They skip nulls, and take each of several values of a field. */
public enum Aggregate {
    /** Counts rows, also if the field has several values. With {@code DISTINCT}, it counts values. */
    COUNT,
    SUM,
    AVG,
    MIN,
    MAX,
    VAR_POP("variance"),
    VAR_SAMP,
    STDDEV_POP("stddev", "std"),
    STDDEV_SAMP,
    /** Exact: the value at the rank. Its second argument is the percentage. */
    PERCENTILE("percentile_approx"),
    /** In the order of the input, like {@link #LAST} and {@link #TAKE}. */
    FIRST,
    LAST,
    /** The value of the row with the least second argument. */
    EARLIEST,
    LATEST,
    /** An array of the first values. The second argument is their number. */
    TAKE,
    /** A sorted array of the distinct values. */
    VALUES,
    /** Calcite uses it for a subquery that is a value. */
    SINGLE_VALUE;

    private final ImmutableList<String> otherNames;

    Aggregate(String... otherNames) {
        this.otherNames = ImmutableList.copyOf(otherNames);
    }

    /** Matches a name in any case, or an alias in lower case; empty if the function is no aggregate. */
    public static Optional<Aggregate> find(String name) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name) || each.otherNames.contains(name))
                .findFirst();
    }

    /** The number of arguments of a call: 1 or 2. {@link #COUNT} may also have none. */
    public int arguments() {
        return this == PERCENTILE || this == EARLIEST || this == LATEST || this == TAKE ? 2 : 1;
    }

    /** The result type for the type of the first argument. For an array, it is the type of the elements. */
    public Type result(Type argument) {
        return switch (this) {
            case COUNT -> Type.LONG;
            case SUM -> argument.isWhole() || argument == Type.BOOLEAN ? Type.LONG : Type.DOUBLE;
            case MIN, MAX, PERCENTILE, FIRST, LAST, EARLIEST, LATEST, TAKE, VALUES, SINGLE_VALUE -> argument;
            default -> Type.DOUBLE;
        };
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
