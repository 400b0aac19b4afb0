package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.List;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The value of an argument such as {@code x -> x + 1}. In a plan it is a call, so Calcite sees the columns that its
 * body reads.
 */
public interface Lambda {
    /** Its operands are the body and the numbers of the variables. */
    String FUNCTION = "lambda of";

    /** Its operand is a number that no other variable of the query has. */
    String VARIABLE = "variable of";

    @Nullable
    Object apply(@Nullable Object first, @Nullable Object second);

    /** Returns a call of {@link #FUNCTION} or {@link #VARIABLE}. */
    static RexNode call(String name, Type type, List<RexNode> operands) {
        return new Scalar(name, 1, 3, _ -> type, true, true, _ -> {
                    throw new IllegalStateException("only a formula evaluates a lambda");
                })
                .of(operands);
    }
}
