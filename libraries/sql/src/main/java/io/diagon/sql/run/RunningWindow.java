package io.diagon.sql.run;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.spill.InputOrder;
import io.diagon.sql.spill.StateTable;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexWindow;
import org.jspecify.annotations.Nullable;

/**
 * Appends the value of a window function that looks only back, in the order of the input. It keeps a state for each
 * partition, and no rows until these states spill.
 */
public record RunningWindow(Operator input, RexOver call) implements Operator.Unary {
    private static final int BYTES_OF_A_PARTITION = 140 + Accumulator.BYTES;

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
        try (InputOrder late = new InputOrder(execution.workspace());
                States states = new States(execution, late, sink)) {
            long[] count = {0};
            input.run(execution, row -> {
                Object[] key = new Object[keys.length];
                for (int i = 0; i < keys.length; i++) {
                    key[i] = keys[i].unwrapped(row);
                }
                Object[] numbered = Arrays.copyOf(row, row.length + 1);
                numbered[row.length] = count[0]++;
                return states.add(key, numbered);
            });
            states.finish();
            late.drain(sink);
        }
    }

    /** Replaces the number in the last column of each row with the value of the function. */
    private final class States extends StateTable<Partition> {
        private final @Nullable Aggregate function =
                Aggregate.find(call.getOperator().getName()).orElse(null);
        private final Type type = RelTypes.typeOf(call);
        private final Execution execution;
        private final InputOrder late;
        private final Predicate<Object[]> sink;
        private final Formula[] order;
        private final Formula[] arguments;

        States(Execution execution, InputOrder late, Predicate<Object[]> sink) {
            super(execution.workspace());
            this.execution = execution;
            this.late = late;
            this.sink = sink;
            order = Formula.all(
                    call.getWindow().orderKeys.stream().map(key -> key.left).toList(), execution);
            arguments = Formula.all(call.getOperands(), execution);
        }

        @Override
        protected Partition newState() {
            memory.add(BYTES_OF_A_PARTITION, "window");
            return new Partition();
        }

        @Override
        protected boolean update(Partition partition, Object[] key, Object[] row) {
            long number = (Long) row[row.length - 1];
            long position = order.length > 0 && order[0].evaluate(row) instanceof Long own ? own : ++partition.rows;
            if (function == null) {
                row[row.length - 1] = position;
            } else {
                Entry current = new Entry(position, Arrays.asList(Formula.evaluateAll(arguments, row)));
                row[row.length - 1] =
                        partition.advance(function, current, execution, memory).result(type);
            }
            return hasSpilled() ? late.add(number, row) : sink.test(row);
        }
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
        Accumulator advance(Aggregate function, Entry current, Execution execution, MemoryAccount memory) {
            boolean grows = call.getWindow().getLowerBound().isUnbounded();
            long first = current.position + Window.distance(call.getWindow().getLowerBound());
            long last = current.position + Window.distance(call.getWindow().getUpperBound());
            freed -= Values.bytes(current.arguments);
            memory.add(Math.max(0, -freed), "window");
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
                            grows ? memory : (_, _) -> {});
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
