package io.diagon.sql.run;

import io.diagon.sql.spill.InputOrder;
import io.diagon.sql.spill.SortedRows;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexWindow;
import org.apache.calcite.rex.RexWindowBound;

/**
 * Appends the value of a window function to each row. It sorts all rows, and returns them in the order of the
 * window if it has one.
 */
public record Window(Operator input, RexOver call) implements Operator.Unary {

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        // An entry has the keys of the partition, those of the order, the arguments, the row and its number.
        RexWindow window = call.getWindow();
        List<RexNode> parts = new ArrayList<>(window.partitionKeys);
        List<RelFieldCollation> keys =
                IntStream.range(0, parts.size()).mapToObj(Sort::ascending).toList();
        // A sort sees only the least of several values, and a partition has the rows with the same array.
        Comparator<Object[]> byPartition =
                Sort.order(keys, execution).thenComparing(entry -> arrays(entry, window.partitionKeys.size()));
        List<RelFieldCollation> orderKeys = new ArrayList<>();
        for (RexFieldCollation key : window.orderKeys) {
            orderKeys.add(new RelFieldCollation(parts.size(), key.getDirection(), key.getNullDirection()));
            parts.add(key.left);
        }
        parts.addAll(call.getOperands());
        Formula[] formulas = Formula.all(parts, execution);
        Comparator<Object[]> byOrder = Sort.order(orderKeys, execution);
        boolean restoresOrder = orderKeys.isEmpty() && !keys.isEmpty();
        try (SortedRows entries = new SortedRows(execution.workspace(), byPartition.thenComparing(byOrder));
                InputOrder results = new InputOrder(execution.workspace());
                WindowPartition partition =
                        new WindowPartition(call, byPartition, byOrder, execution, (entry, value) -> {
                            Object[] row = Arrays.copyOfRange(entry, formulas.length, entry.length);
                            row[row.length - 1] = value;
                            return restoresOrder ? results.add((Long) entry[entry.length - 1], row) : sink.test(row);
                        })) {
            long[] count = {0};
            input.run(execution, row -> {
                Object[] entry = Arrays.copyOf(Formula.evaluateAll(formulas, row), formulas.length + row.length + 1);
                System.arraycopy(row, 0, entry, formulas.length, row.length);
                entry[entry.length - 1] = count[0]++;
                return entries.add(entry);
            });
            if (entries.drain(partition::add) && partition.finish()) {
                results.drain(sink);
            }
        }
    }

    private static String arrays(Object[] entry, int keys) {
        String text = "";
        for (int i = 0; i < keys; i++) {
            if (Values.unwrap(entry[i]) instanceof List<?> several) {
                // The lengths tell ["a, b"] from ["a", "b"].
                text += i
                        + several.stream()
                                .map(Object::toString)
                                .map(each -> each.length() + ":" + each)
                                .toList()
                                .toString();
            }
        }
        return text;
    }

    static long distance(RexWindowBound bound) {
        long rows = bound.isCurrentRow()
                ? 0
                : bound.isUnbounded()
                        ? Long.MAX_VALUE / 2
                        : RexLiteral.intValue(Objects.requireNonNull(bound.getOffset()));
        return bound.isPreceding() ? -rows : rows;
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("function", call.toString());
    }
}
