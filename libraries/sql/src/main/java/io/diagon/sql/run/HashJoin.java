package io.diagon.sql.run;

import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the right input in a hash table, and streams the left one past it. Without keys, it compares all pairs. If unmatched left rows are not needed,
 * the keys of a small right input become a filter of the left search.
 *
 * @param rest the other part of the condition, over the columns of both inputs
 */
public record HashJoin(
        Operator left, Operator right, int leftWidth, int rightWidth, JoinRelType type, List<Key> keys, RexNode rest)
        implements Operator {
    private static final int MAX_FILTER_VALUES = 10_000;
    private static final int BYTES_OF_AN_ENTRY = 160;

    /** Two expressions, each over the columns of its input, that are equal in a match. */
    public record Key(RexNode left, RexNode right, boolean matchesNull) {}

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        List<Object[]> rightRows = right.collect(execution, "join");
        Formula[] rightKeys = Formula.all(keys.stream().map(Key::right).toList(), execution);
        Map<List<Object>, List<Object[]>> table = new HashMap<>();
        for (Object[] row : rightRows) {
            execution.nextRow();
            List<Object> key = key(rightKeys, row);
            if (key != null) {
                execution.memory().add(BYTES_OF_AN_ENTRY + Values.bytes(key), "join");
                table.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
            }
        }
        Formula[] leftKeys = Formula.all(keys.stream().map(Key::left).toList(), execution);
        Formula condition = Formula.of(rest, execution);
        Set<Object[]> matched = Collections.newSetFromMap(new IdentityHashMap<>());
        boolean[] goesOn = {true};
        narrowedLeft(table.keySet()).run(execution, row -> {
            boolean hasMatch = false;
            for (Object[] other : table.getOrDefault(key(leftKeys, row), List.of())) {
                execution.nextRow();
                Object[] both = concat(row, other);
                if (condition.holds(both)) {
                    hasMatch = true;
                    if (type.generatesNullsOnLeft()) {
                        matched.add(other);
                    }
                    if (!type.projectsRight() || !(goesOn[0] = sink.test(both))) {
                        break;
                    }
                }
            }
            if (type == (hasMatch ? JoinRelType.SEMI : JoinRelType.ANTI)) {
                goesOn[0] = sink.test(row);
            } else if (!hasMatch && type.generatesNullsOnRight()) {
                goesOn[0] = sink.test(concat(row, new Object[rightWidth]));
            }
            return goesOn[0];
        });
        if (goesOn[0] && type.generatesNullsOnLeft()) {
            Operator.emit(
                    execution,
                    rightRows,
                    row -> matched.contains(row) || sink.test(concat(new Object[leftWidth], row)));
        }
    }

    /** Returns null for a row that cannot match. */
    private @Nullable List<Object> key(Formula[] formulas, Object[] row) {
        Object[] values = Formula.evaluateAll(formulas, row);
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null && !keys.get(i).matchesNull) {
                return null;
            }
            values[i] = Values.asKey(values[i]);
        }
        return Arrays.asList(values);
    }

    private Operator narrowedLeft(Set<List<Object>> rightKeys) {
        Operator narrowed = left;
        if (rightKeys.size() <= MAX_FILTER_VALUES && !type.generatesNullsOnRight() && type != JoinRelType.ANTI) {
            for (int i = 0; i < keys.size(); i++) {
                int position = i;
                if (keys.get(i).left instanceof RexInputRef column && !keys.get(i).matchesNull) {
                    narrowed = narrowed.narrowedTo(
                            column.getIndex(),
                            rightKeys.stream()
                                    .map(key -> key.get(position))
                                    .distinct()
                                    .toList());
                }
            }
        }
        return narrowed;
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        if (column < leftWidth && !type.generatesNullsOnLeft()) {
            return new HashJoin(left.narrowedTo(column, values), right, leftWidth, rightWidth, type, keys, rest);
        }
        return type == JoinRelType.INNER
                ? new HashJoin(
                        left, right.narrowedTo(column - leftWidth, values), leftWidth, rightWidth, type, keys, rest)
                : this;
    }

    private static Object[] concat(Object[] first, Object[] second) {
        Object[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of(
                "type", type.lowerName,
                "keys", keys.stream().map(key -> key.left + " = " + key.right).toList(),
                "condition", rest.toString());
    }

    @Override
    public List<Operator> inputs() {
        return List.of(left, right);
    }
}
