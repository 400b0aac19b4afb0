package io.diagon.sql.search;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Formula;
import io.diagon.sql.table.GroupBatch;
import io.diagon.sql.table.GroupColumn;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Makes the groups of a query from the finer groups of the engine. Its expressions are over the keys of the engine.
 *
 * @param condition a finer group counts only if this holds
 */
record Regrouping(List<RexNode> keys, RexNode condition) {
    private static final int BYTES_OF_A_GROUP = 100;

    /** Keeps the keys. It merges the groups of several pages. */
    static Regrouping ofSameKeys(GroupRequest request) {
        return new Regrouping(
                IntStream.range(0, request.keys().size())
                        .<RexNode>mapToObj(i -> new RexInputRef(
                                i, RelTypes.of(request.keys().get(i).encoding().type())))
                        .toList(),
                RelTypes.REX.makeLiteral(true));
    }

    /** Numbers the groups of one query. Not thread-safe. */
    final class Groups {
        private final Map<List<Object>, Integer> numbers = new HashMap<>();
        private final List<Object[]> byNumber = new ArrayList<>();
        private final Execution execution;
        private final MemoryAccount memory;

        Groups(Execution execution, MemoryAccount memory) {
            this.memory = memory;
            this.execution = execution;
            if (keys.isEmpty()) {
                numberOf(new Object[0]);
            }
        }

        int size() {
            return byNumber.size();
        }

        List<GroupColumn> columns() {
            return IntStream.range(0, keys.size())
                    .<GroupColumn>mapToObj(key -> group -> byNumber.get(group)[key])
                    .toList();
        }

        /** Returns the group of each row of the batch, or -1. */
        int[] add(GroupBatch batch, List<GroupColumn> parts) {
            Formula[] formulas = Formula.all(keys, execution);
            Formula counts = Formula.of(condition, execution);
            int[] ofFinerGroup = new int[batch.size()];
            for (int finer = 0; finer < ofFinerGroup.length; finer++) {
                execution.step();
                Object[] row = GroupColumn.row(parts, finer);
                ofFinerGroup[finer] = counts.holds(row) ? numberOf(Formula.evaluateAll(formulas, row)) : -1;
            }
            return IntStream.of(batch.groupOfEachRow())
                    .map(finer -> ofFinerGroup[finer])
                    .toArray();
        }

        private int numberOf(Object[] key) {
            for (int i = 0; i < key.length; i++) {
                if (key[i] instanceof List) {
                    throw Pushdown.refusal("a key has several values");
                }
                key[i] = Values.asKey(key[i]);
            }
            return numbers.computeIfAbsent(Arrays.asList(key), _ -> {
                memory.add(BYTES_OF_A_GROUP + Values.bytes(key), "groups");
                byNumber.add(key);
                return byNumber.size() - 1;
            });
        }
    }
}
