package io.diagon.sql.run;

import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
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
 * Groups in memory. A row belongs to the group of each of the values of its keys, as in an aggregation of a search.
 *
 * @param keys columns of the input. They are the first columns of the result
 */
public record HashAggregate(Operator input, List<Integer> keys, List<AggregateCall> calls) implements Operator.Unary {
    private static final int BYTES_OF_A_GROUP = 100;

    /** Up to this many groups are sorted by their keys, as in OpenSearch. A larger result is not worth the sort. */
    public static final int MAX_SORTED_GROUPS = 10_000;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        Groups groups = new Groups(execution);
        if (keys.isEmpty()) {
            groups.find(new Object[0]);
        }
        input.run(execution, row -> {
            groups.add(row, new Object[keys.size()], 0);
            return true;
        });
        Stream<Object[]> rows = groups.all.entrySet().stream().map(group -> result(group.getKey(), group.getValue()));
        if (groups.all.size() <= MAX_SORTED_GROUPS && groups.isComparable) {
            rows = rows.sorted(Sort.order(
                    IntStream.range(0, keys.size()).mapToObj(Sort::ascending).toList(), execution));
        }
        boolean _ = rows.allMatch(row -> {
            execution.nextRow();
            return sink.test(row);
        });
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

    private final class Groups {
        final Map<List<Object>, Accumulator[]> all = new LinkedHashMap<>();
        boolean isComparable = true;
        private final Execution execution;
        private final List<Aggregate> functions = calls.stream()
                .map(call -> isConstant(call)
                        ? Aggregate.COUNT
                        : Aggregate.valueOf(call.getAggregation().getName()))
                .toList();

        Groups(Execution execution) {
            this.execution = execution;
        }

        /** Fills the key from a position on, with each combination of the values of the row. */
        void add(Object[] row, Object[] key, int position) {
            for (int i = position; i < key.length; i++) {
                if (Values.unwrap(row[keys.get(i)]) instanceof List<?> several) {
                    for (Object each : new LinkedHashSet<>(several)) {
                        execution.step();
                        key[i] = Values.asKey(each);
                        add(row, key, i + 1);
                    }
                    return;
                }
                key[i] = Values.asKey(row[keys.get(i)]);
            }
            Accumulator[] states = find(key);
            for (int i = 0; i < states.length; i++) {
                AggregateCall call = calls.get(i);
                List<Integer> arguments = call.getArgList();
                if (!call.hasFilter() || Boolean.TRUE.equals(row[call.filterArg])) {
                    states[i].add(
                            arguments.isEmpty() ? true : row[arguments.getFirst()],
                            arguments.size() > 1 ? row[arguments.get(1)] : null,
                            execution.memory());
                }
            }
        }

        Accumulator[] find(Object[] key) {
            Accumulator[] states = all.get(Arrays.asList(key));
            if (states == null) {
                execution
                        .memory()
                        .add(BYTES_OF_A_GROUP + Values.bytes(key) + (long) Accumulator.BYTES * calls.size(), "groups");
                states = new Accumulator[calls.size()];
                Arrays.setAll(
                        states,
                        i -> new Accumulator(functions.get(i), calls.get(i).isDistinct()));
                all.put(Arrays.asList(key.clone()), states);
                isComparable &= all.size() > MAX_SORTED_GROUPS || Stream.of(key).noneMatch(Map.class::isInstance);
            }
            return states;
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
