package io.diagon.sql.run;

import io.diagon.error.SearchException;
import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.WindowFunction;
import io.diagon.sql.value.RelTypes;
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
import org.jspecify.annotations.Nullable;

/**
 * Appends the value of a window function to each row. It keeps all rows in memory, and returns them in the order of the
 * window if it has one.
 */
public record Window(Operator input, RexOver call) implements Operator.Unary {

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        // An entry has the keys of the partition, those of the order, the arguments, and then the row.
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
        List<Object[]> entries = new ArrayList<>();
        input.run(execution, row -> {
            Object[] entry = Arrays.copyOf(Formula.evaluateAll(formulas, row), formulas.length + 1);
            entry[formulas.length] = Arrays.copyOf(row, row.length + 1);
            return entries.add(execution.keep(entry, "window"));
        });
        Comparator<Object[]> order = byPartition.thenComparing(Sort.order(orderKeys, execution));
        List<Object[]> result = window.orderKeys.isEmpty() ? List.copyOf(entries) : entries;
        entries.sort(order);
        for (int start = 0; start < entries.size(); ) {
            int end = endOfEqual(entries, start, byPartition);
            fill(entries.subList(start, end), keys.size() + orderKeys.size(), order, execution);
            start = end;
        }
        Operator.emit(execution, result, entry -> sink.test((Object[]) entry[formulas.length]));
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

    private static int endOfEqual(List<Object[]> entries, int start, Comparator<Object[]> order) {
        int end = start + 1;
        while (end < entries.size() && order.compare(entries.get(start), entries.get(end)) == 0) {
            end++;
        }
        return end;
    }

    /** @param argument the position of the first argument in an entry */
    private void fill(List<Object[]> partition, int argument, Comparator<Object[]> order, Execution execution) {
        RexWindow window = call.getWindow();
        WindowFunction function =
                WindowFunction.find(call.getOperator().getName()).orElse(null);
        Frames frames = new Frames(partition, argument, execution);
        long denseRank = 0;
        int firstPeer = 0;
        int endOfPeers = 0;
        for (int i = 0; i < partition.size(); i++) {
            if (i == endOfPeers) {
                firstPeer = i;
                endOfPeers = endOfEqual(partition, i, order);
                denseRank++;
            }
            int from = window.isRows() ? Math.clamp(i + distance(window.getLowerBound()), 0, partition.size()) : 0;
            int to = window.isRows()
                    ? Math.clamp(i + distance(window.getUpperBound()) + 1, from, partition.size())
                    : endOfPeers;
            Object[] entry = partition.get(i);
            Object[] row = (Object[]) entry[entry.length - 1];
            row[row.length - 1] = switch (function) {
                case ROW_NUMBER -> i + 1L;
                case RANK -> firstPeer + 1L;
                case DENSE_RANK -> denseRank;
                case NTILE -> tile(i, partition.size(), entry[argument]);
                case FIRST_VALUE -> from < to ? partition.get(from)[argument] : null;
                case LAST_VALUE -> from < to ? partition.get(to - 1)[argument] : null;
                case LAG, LEAD -> {
                    long other = i
                            + (function == WindowFunction.LAG ? -1 : 1)
                                    * (entry[argument + 1] instanceof Long rows ? rows : 0);
                    yield other >= 0 && other < partition.size()
                            ? partition.get((int) other)[argument]
                            : entry[argument + 2];
                }
                case null -> frames.aggregate(from, to);
            };
        }
    }

    /** The first tiles have one row more. */
    private static long tile(int position, int rows, @Nullable Object count) {
        if (!(count instanceof Long tiles) || tiles < 1) {
            throw SearchException.invalid("[ntile] needs a whole number above 0");
        }
        long size = rows / tiles;
        long inLarger = rows % tiles * (size + 1);
        return 1 + (position < inLarger ? position / (size + 1) : rows % tiles + (position - inLarger) / size);
    }

    static long distance(RexWindowBound bound) {
        long rows = bound.isCurrentRow()
                ? 0
                : bound.isUnbounded()
                        ? Integer.MAX_VALUE
                        : RexLiteral.intValue(Objects.requireNonNull(bound.getOffset()));
        return bound.isPreceding() ? -rows : rows;
    }

    /** A frame that only grows adds its new rows. A frame that moves is computed again. */
    private final class Frames {
        private final List<Object[]> partition;
        private final int argument;
        private final Execution execution;
        private @Nullable Accumulator state;
        private @Nullable Object result;
        private int first;
        private int end;

        Frames(List<Object[]> partition, int argument, Execution execution) {
            this.partition = partition;
            this.argument = argument;
            this.execution = execution;
        }

        @Nullable
        Object aggregate(int from, int to) {
            if (state != null && from == first && to == end) {
                return result;
            }
            Aggregate function = Aggregate.valueOf(call.getOperator().getName());
            if (state == null || from != first) {
                state = new Accumulator(function, call.isDistinct());
                first = from;
                end = from;
            }
            int arguments = call.getOperands().size();
            for (; end < to; end++) {
                execution.step();
                Object[] entry = partition.get(end);
                state.add(
                        arguments == 0 ? true : entry[argument],
                        arguments > 1 ? entry[argument + 1] : null,
                        execution.memory());
            }
            result = state.result(RelTypes.typeOf(call));
            execution.memory().add(Values.bytes(result), "window");
            return result;
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("function", call.toString());
    }
}
