package io.diagon.sql.run;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/** Computes the columns of each row. */
public record Project(Operator input, List<RexNode> columns) implements Operator.Unary {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        Formula[] formulas = Formula.all(columns, execution);
        input.run(execution, row -> sink.test(Formula.evaluateAll(formulas, row)));
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        return columns.get(column) instanceof RexInputRef source
                ? new Project(input.narrowedTo(source.getIndex(), values), columns)
                : this;
    }

    @Override
    public Operator limitedTo(List<RelFieldCollation> order, int rows) {
        List<RelFieldCollation> ofInput = new ArrayList<>();
        for (RelFieldCollation key : order) {
            if (!(columns.get(key.getFieldIndex()) instanceof RexInputRef source)) {
                return this;
            }
            ofInput.add(key.withFieldIndex(source.getIndex()));
        }
        return new Project(input.limitedTo(ofInput, rows), columns);
    }

    @Override
    public boolean isPageable() {
        return input.isPageable();
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("columns", columns.toString());
    }
}
