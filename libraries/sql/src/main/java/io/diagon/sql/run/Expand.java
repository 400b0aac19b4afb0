package io.diagon.sql.run;

import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Makes a row for each value of a column. A row without a value is left out. */
public record Expand(Operator input, int column) implements Operator.Unary {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        input.run(
                execution,
                row -> row[column] instanceof List<?> several
                        ? Values.each(several).allMatch(value -> {
                            execution.nextRow();
                            Object[] copy = row.clone();
                            copy[column] = value;
                            return sink.test(copy);
                        })
                        : row[column] == null || sink.test(row));
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("column", column);
    }
}
