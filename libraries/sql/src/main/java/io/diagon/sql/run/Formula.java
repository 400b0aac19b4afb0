package io.diagon.sql.run;

import io.diagon.error.SearchException;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Values;
import java.util.List;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/**
 * An expression that is ready to run. It is a tree of closures: no code is generated from the text of a user. Not
 * thread-safe.
 */
public interface Formula {
    @Nullable
    Object evaluate(@Nullable Object[] row);

    /** See {@link Values#unwrap}. */
    default @Nullable Object unwrapped(@Nullable Object[] row) {
        return Values.unwrap(evaluate(row));
    }

    default boolean holds(@Nullable Object[] row) {
        return Boolean.TRUE.equals(unwrapped(row));
    }

    static Formula of(RexNode expression, Execution execution) {
        return switch (expression) {
            case RexInputRef column -> row -> row[column.getIndex()];
            case RexLiteral literal -> {
                Object value = RelTypes.valueOf(literal);
                yield _ -> value;
            }
            case RexCall call
            when call.isA(SqlKind.SEARCH) -> of(RexUtil.expandSearch(RelTypes.REX, null, call), execution);
            case RexCall call -> new Calls(call, all(call.getOperands(), execution), execution).compile();
            default -> throw SearchException.invalid("this use of a column of an outer query is not supported");
        };
    }

    static Formula[] all(List<RexNode> expressions, Execution execution) {
        return expressions.stream().map(each -> of(each, execution)).toArray(Formula[]::new);
    }

    static Object[] evaluateAll(Formula[] formulas, @Nullable Object[] row) {
        Object[] values = new Object[formulas.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = formulas[i].evaluate(row);
        }
        return values;
    }
}
