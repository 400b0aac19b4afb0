package io.diagon.sql.run;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.sql.SqlKind;

/** {@code UNION}, {@code INTERSECT} and {@code EXCEPT}. Only a union may keep duplicates. */
public record SetOperation(SqlKind kind, boolean keepsDuplicates, List<Operator> inputs) implements Operator {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        int count = inputs.size();
        try (DistinctRows distinct =
                new DistinctRows(execution.workspace(), kind == SqlKind.INTERSECT ? count : 1, sink)) {
            boolean[] goesOn = {true};
            for (int i = 0; goesOn[0] && i < count; i++) {
                int number = kind == SqlKind.INTERSECT
                        ? i
                        : kind == SqlKind.EXCEPT && i < count - 1 ? DistinctRows.EXCLUDED : 0;
                // The rows of the first input are the result of INTERSECT and EXCEPT, so it comes last.
                inputs.get(kind == SqlKind.UNION ? i : count - 1 - i)
                        .run(
                                execution,
                                row -> goesOn[0] = keepsDuplicates ? sink.test(row) : distinct.addFrom(number, row));
            }
            if (goesOn[0]) {
                distinct.finish();
            }
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("type", kind.lowerName + (keepsDuplicates ? " all" : ""));
    }
}
