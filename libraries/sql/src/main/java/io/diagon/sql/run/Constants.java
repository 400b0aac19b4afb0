package io.diagon.sql.run;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Rows that are in the plan. */
public record Constants(List<Object[]> rows) implements Operator {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        Operator.emit(execution, rows, sink);
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("rows", rows.size());
    }
}
