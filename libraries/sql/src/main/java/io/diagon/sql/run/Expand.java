package io.diagon.sql.run;

import io.diagon.sql.value.Values;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Makes a row for each value of a column.
 *
 * @param isOuter whether a row without a value stays
 */
public record Expand(Operator input, int column, boolean isOuter) implements Operator.Unary {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        input.run(execution, row -> {
            List<Object> values = Values.each(row[column]).toList();
            for (Object value : values.isEmpty() && isOuter ? Collections.singletonList(null) : values) {
                execution.step();
                Object[] copy = row.clone();
                copy[column] = value;
                if (!sink.test(copy)) {
                    return false;
                }
            }
            return true;
        });
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("column", column);
    }
}
