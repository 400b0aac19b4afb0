package io.diagon.sql.run;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Keeps the right input in a hash table, and streams the left one past it. Without keys, it compares all pairs. If
 * unmatched left rows are not needed, the keys of a small right input become a filter of the left search. A
 * right input that does not fit makes it a {@link PartitionedJoin}.
 *
 * @param rest the other part of the condition, over the columns of both inputs
 * @param keepsOrder whether the rows need the order of the left input even if the join spills
 */
public record HashJoin(
        Operator left,
        Operator right,
        int leftWidth,
        int rightWidth,
        JoinRelType type,
        List<Key> keys,
        RexNode rest,
        boolean keepsOrder)
        implements Operator {
    private static final int MAX_FILTER_VALUES = 10_000;

    /** Two expressions, each over the columns of its input, that are equal in a match. */
    public record Key(RexNode left, RexNode right, boolean matchesNull) {}

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        try (JoinTable table = new JoinTable(this, execution);
                PartitionedJoin spilled = new PartitionedJoin(this, table, execution, sink)) {
            right.run(execution, row -> table.isFull() || spilled.hasRows() ? spilled.addRight(row) : table.add(row));
            if (spilled.hasRows()) {
                spilled.run();
                return;
            }
            boolean[] goesOn = {true};
            narrowedLeft(table.keys()).run(execution, row -> {
                JoinTable.Probe probe = table.probe(row, sink);
                goesOn[0] =
                        probe != JoinTable.Probe.STOPPED && table.endLeft(row, probe == JoinTable.Probe.MATCHED, sink);
                return goesOn[0];
            });
            if (goesOn[0]) {
                table.endRight(sink);
            }
        }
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
            return with(left.narrowedTo(column, values), right);
        }
        return type == JoinRelType.INNER ? with(left, right.narrowedTo(column - leftWidth, values)) : this;
    }

    private HashJoin with(Operator newLeft, Operator newRight) {
        return new HashJoin(newLeft, newRight, leftWidth, rightWidth, type, keys, rest, keepsOrder);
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
