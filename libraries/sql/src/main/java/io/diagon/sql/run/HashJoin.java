package io.diagon.sql.run;

import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestMemory;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the right input in a hash table, and streams the left one past it. Without keys, it compares all pairs. If
 * unmatched left rows are not needed, the keys of a small right input become a filter of the left search.
 *
 * @param rest the other part of the condition, over the columns of both inputs
 */
public record HashJoin(
        Operator left, Operator right, int leftWidth, int rightWidth, JoinRelType type, List<Key> keys, RexNode rest)
        implements Operator {
    private static final int MAX_FILTER_VALUES = 10_000;
    private static final int BYTES_OF_AN_ENTRY = 32;
    private static final int BYTES_OF_A_KEY = 48;

    /** Two expressions, each over the columns of its input, that are equal in a match. */
    public record Key(RexNode left, RexNode right, boolean matchesNull) {}

    /** A right row, and the next one with the same key. */
    private static final class Entry {
        final Object[] row;

        @Nullable
        Entry next;

        boolean isMatched;

        Entry(Object[] row) {
            this.row = row;
        }
    }

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        try (RequestMemory part = execution.cluster().memory().part()) {
            MemoryAccount memory = part.inSteps();
            List<Entry> entries = new ArrayList<>();
            right.run(execution, row -> {
                memory.add(BYTES_OF_AN_ENTRY + Values.bytes(row), "join");
                return entries.add(new Entry(row));
            });
            if (probe(table(entries, execution, memory), execution, sink) && type.generatesNullsOnLeft()) {
                Operator.emit(
                        execution,
                        entries.stream()
                                .filter(entry -> !entry.isMatched)
                                .map(entry -> entry.row)
                                .toList(),
                        row -> sink.test(concat(new Object[leftWidth], row)));
            }
        }
    }

    /** Returns the first entry of each key. */
    private Map<Object, Entry> table(List<Entry> entries, Execution execution, MemoryAccount memory) {
        Formula[] rightKeys = Formula.all(keys.stream().map(Key::right).toList(), execution);
        Map<Object, Entry> table = new HashMap<>();
        for (Entry entry : entries.reversed()) {
            execution.nextRow();
            Object key = key(rightKeys, entry.row);
            if (key != null && (entry.next = table.put(key, entry)) == null) {
                memory.add(BYTES_OF_A_KEY + Values.bytes(key), "join");
            }
        }
        return table;
    }

    /** Returns whether the sink wants more rows. */
    private boolean probe(Map<Object, Entry> table, Execution execution, Predicate<Object[]> sink) {
        Formula[] leftKeys = Formula.all(keys.stream().map(Key::left).toList(), execution);
        Formula condition = Formula.of(rest, execution);
        boolean[] goesOn = {true};
        narrowedLeft(table.keySet()).run(execution, row -> {
            boolean hasMatch = false;
            for (Entry other = table.get(key(leftKeys, row)); other != null; other = other.next) {
                execution.nextRow();
                Object[] both = concat(row, other.row);
                if (condition.holds(both)) {
                    hasMatch = true;
                    other.isMatched = true;
                    goesOn[0] = !type.projectsRight() || sink.test(both);
                    if (!type.projectsRight() || !goesOn[0]) {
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
        return goesOn[0];
    }

    /** Returns null for a row that cannot match, the value of an only key, and else a list. */
    private @Nullable Object key(Formula[] formulas, Object[] row) {
        Object[] values = Formula.evaluateAll(formulas, row);
        for (int i = 0; i < values.length; i++) {
            values[i] = Values.asKey(values[i]);
            if (values[i] == null && !keys.get(i).matchesNull) {
                return null;
            }
        }
        return values.length == 1 && values[0] != null ? values[0] : Arrays.asList(values);
    }

    private Operator narrowedLeft(Set<Object> rightKeys) {
        Operator narrowed = left;
        if (rightKeys.size() <= MAX_FILTER_VALUES && !type.generatesNullsOnRight() && type != JoinRelType.ANTI) {
            for (int i = 0; i < keys.size(); i++) {
                int position = i;
                if (keys.get(i).left instanceof RexInputRef column && !keys.get(i).matchesNull) {
                    narrowed = narrowed.narrowedTo(
                            column.getIndex(),
                            rightKeys.stream()
                                    .<Object>map(key -> key instanceof List<?> several ? several.get(position) : key)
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
