package io.diagon.sql.plan;

import io.diagon.sql.syntax.Expr;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rex.RexNode;

/** The calls that have a meaning of their own in one language. */
public interface Dialect {
    Dialect SQL = (_, _) -> Optional.empty();

    /** Returns empty for a call with the usual meaning. */
    Optional<RexNode> plan(ExpressionPlanner planner, Expr.Call call);

    /** The functions that only this language has, for the hints in errors. */
    default Set<String> names() {
        return Set.of();
    }
}
