package io.diagon.sql.run;

import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexWindow;
import org.jspecify.annotations.Nullable;

/**
 * Appends the value of a window function that looks only back, in the order of the input. It keeps a state for each
 * partition, and no rows.
 */
public record RunningWindow(Operator input, RexOver call) implements Operator.Unary {
    private static final int BYTES_OF_A_PARTITION = 240 + Accumulator.BYTES;

    /** A range with a distance has a key that grows from row to row. */
    public static boolean supports(RexOver call) {
        RexWindow window = call.getWindow();
        String name = call.getOperator().getName();
        return (name.equals("ROW_NUMBER") || Aggregate.find(name).isPresent())
                && Window.distance(window.getUpperBound()) <= 0
                && (window.isRows()
                        ? window.orderKeys.isEmpty()
                        : !window.getLowerBound().isUnbounded());
    }

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        Formula[] keys = Formula.all(call.getWindow().partitionKeys, execution);
        Formula[] order = Formula.all(
                call.getWindow().orderKeys.stream().map(key -> key.left).toList(), execution);
        Formula[] arguments = Formula.all(call.getOperands(), execution);
        Aggregate function = Aggregate.find(call.getOperator().getName()).orElse(null);
        Type type = RelTypes.typeOf(call);
        Map<List<Object>, Partition> partitions = new HashMap<>();
        input.run(execution, row -> {
            Object[] values = new Object[keys.length];
            for (int i = 0; i < keys.length; i++) {
                values[i] = keys[i].unwrapped(row);
            }
            Partition partition = partitions.computeIfAbsent(Arrays.asList(values), key -> {
                execution.memory().add(BYTES_OF_A_PARTITION + Values.bytes(key), "window");
                return new Partition();
            });
            long position = order.length > 0 && order[0].evaluate(row) instanceof Long key ? key : ++partition.rows;
            Object[] result = Arrays.copyOf(row, row.length + 1);
            result[row.length] = function == null
                    ? (Object) position
                    : partition
                            .advance(
                                    function,
                                    new Entry(position, Arrays.asList(Formula.evaluateAll(arguments, row))),
                                    execution)
                            .result(type);
            return sink.test(result);
        });
    }

    private record Entry(long position, List<Object> arguments) {}

    private final class Partition {
        /** The rows that a later frame needs. */
        private final Deque<Entry> entries = new ArrayDeque<>(1);

        private @Nullable Accumulator total;
        private long rows;
        /** The bytes of removed entries, which pay for new ones. */
        private long freed;

        /**
         * A frame that only grows adds its new rows. A frame that moves is computed again, and its entries pay for its
         * state.
         */
        Accumulator advance(Aggregate function, Entry current, Execution execution) {
            boolean grows = call.getWindow().getLowerBound().isUnbounded();
            long first = current.position + Window.distance(call.getWindow().getLowerBound());
            long last = current.position + Window.distance(call.getWindow().getUpperBound());
            freed -= Values.bytes(current.arguments);
            execution.memory().add(Math.max(0, -freed), "window");
            freed = Math.max(0, freed);
            entries.add(current);
            Accumulator state = total == null ? new Accumulator(function, call.isDistinct()) : total;
            total = grows ? state : null;
            for (Entry entry : entries) {
                execution.step();
                List<Object> values = entry.arguments;
                if (entry.position >= first && entry.position <= last) {
                    state.add(
                            values.isEmpty() ? true : values.getFirst(),
                            values.size() > 1 ? values.get(1) : null,
                            grows ? execution.memory() : (_, _) -> {});
                }
            }
            while (!entries.isEmpty() && entries.getFirst().position <= (grows ? last : first)) {
                freed += Values.bytes(entries.removeFirst().arguments);
            }
            return state;
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("function", call.toString());
    }
}
