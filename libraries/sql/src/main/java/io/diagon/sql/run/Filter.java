package io.diagon.sql.run;

import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexNode;

/** Passes the rows for which the condition is true. */
public record Filter(Operator input, RexNode condition) implements Operator.Unary {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        Formula formula = Formula.of(condition, execution);
        input.run(execution, row -> !formula.holds(row) || sink.test(row));
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        return new Filter(input.narrowedTo(column, values), condition);
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("condition", condition.toString());
    }
}
