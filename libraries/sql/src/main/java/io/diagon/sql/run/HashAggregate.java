package io.diagon.sql.run;

import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.spill.RowBuffer;
import io.diagon.sql.spill.SortedRows;
import io.diagon.sql.spill.StateTable;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.sql.SqlKind;

/**
 * Groups in a {@link StateTable}. A row belongs to the group of each of the values of its keys, as in an aggregation
 * of a search.
 *
 * @param keys columns of the input. They are the first columns of the result
 */
public record HashAggregate(Operator input, List<Integer> keys, List<AggregateCall> calls) implements Operator.Unary {

    /** Up to this many groups are sorted by their keys, as in OpenSearch. A larger result is not worth the sort. */
    public static final int MAX_SORTED_GROUPS = 10_000;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        try (Groups groups = new Groups(execution, sink)) {
            input.run(execution, row -> {
                groups.addToEach(row, new Object[keys.size()], 0);
                return true;
            });
            if (groups.finish()) {
                groups.emitSorted();
            }
        }
    }

    /** Calcite's {@code LITERAL_AGG} is a constant for each group. */
    private static boolean isConstant(AggregateCall call) {
        return call.getAggregation().getKind() == SqlKind.LITERAL_AGG;
    }

    private Object[] result(List<Object> key, Accumulator[] states) {
        Object[] row = Arrays.copyOf(key.toArray(), keys.size() + calls.size());
        for (int i = 0; i < states.length; i++) {
            AggregateCall call = calls.get(i);
            row[keys.size() + i] = isConstant(call)
                    ? RelTypes.valueOf((RexLiteral) call.rexList.getFirst())
                    : states[i].result(RelTypes.typeOf(call.getType()));
        }
        return row;
    }

    private final class Groups extends StateTable<Accumulator[]> {
        private final Execution execution;
        private final List<Aggregate> functions = calls.stream()
                .map(call -> isConstant(call)
                        ? Aggregate.COUNT
                        : Aggregate.valueOf(call.getAggregation().getName()))
                .toList();

        private final Predicate<Object[]> sink;
        private final DeferredValues values;

        /** The results, while they may still be sorted. */
        private final RowBuffer first;

        private boolean isSortable = true;

        Groups(Execution execution, Predicate<Object[]> sink) {
            super(execution.workspace());
            this.execution = execution;
            this.sink = sink;
            values = new DeferredValues(execution.workspace(), memory);
            first = new RowBuffer(execution.workspace());
        }

        /** Fills the key from a position on, with each combination of the values of the row. */
        void addToEach(Object[] row, Object[] key, int position) {
            for (int i = position; i < key.length; i++) {
                if (Values.unwrap(row[keys.get(i)]) instanceof List<?> several) {
                    for (Object each : new LinkedHashSet<>(several)) {
                        execution.step();
                        key[i] = Values.asKey(each);
                        addToEach(row, key, i + 1);
                    }
                    return;
                }
                key[i] = Values.asKey(row[keys.get(i)]);
            }
            add(key, row);
        }

        @Override
        protected boolean update(Accumulator[] states, Object[] key, Object[] row) {
            for (int i = 0; i < states.length; i++) {
                AggregateCall call = calls.get(i);
                List<Integer> arguments = call.getArgList();
                if (!call.hasFilter() || Boolean.TRUE.equals(row[call.filterArg])) {
                    states[i].add(
                            arguments.isEmpty() ? true : row[arguments.getFirst()],
                            arguments.size() > 1 ? row[arguments.get(1)] : null,
                            values);
                }
            }
            return true;
        }

        @Override
        protected Accumulator[] newState() {
            memory.add((long) Accumulator.BYTES * calls.size(), "groups");
            Accumulator[] states = new Accumulator[calls.size()];
            Arrays.setAll(
                    states, i -> new Accumulator(functions.get(i), calls.get(i).isDistinct()));
            return states;
        }

        @Override
        protected boolean endPass(Map<List<Object>, Accumulator[]> groups) {
            values.finish();
            if (keys.isEmpty() && groups.isEmpty()) {
                first.add(result(List.of(), newState()));
            }
            isSortable = isSortable
                    && first.size() + groups.size() <= MAX_SORTED_GROUPS
                    && groups.keySet().stream().flatMap(List::stream).noneMatch(Map.class::isInstance);
            Stream<Object[]> rows = groups.entrySet().stream().map(group -> {
                execution.step();
                return result(group.getKey(), group.getValue());
            });
            return isSortable ? rows.allMatch(first::add) : first.drain(sink) && rows.allMatch(sink);
        }

        void emitSorted() {
            var order = Sort.order(
                    IntStream.range(0, keys.size()).mapToObj(Sort::ascending).toList(), execution);
            try (SortedRows rows = new SortedRows(execution.workspace(), order)) {
                first.drain(rows::add);
                rows.drain(sink);
            }
        }

        @Override
        public void close() {
            values.close();
            first.close();
            super.close();
        }
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        return column < keys.size() ? new HashAggregate(input.narrowedTo(keys.get(column), values), keys, calls) : this;
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("keys", keys.toString(), "aggregates", calls.toString());
    }
}
