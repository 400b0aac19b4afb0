package io.diagon.sql.run;

import io.diagon.sql.spill.StateTable;
import io.diagon.sql.spill.Workspace;
import java.util.function.Predicate;

/** Passes each distinct row once, as soon as it has come from each of some inputs in turn. */
final class DistinctRows extends StateTable<int[]> {
    /** An input whose rows never pass. It comes before the others. */
    static final int EXCLUDED = -1;

    private final int inputs;
    private final Predicate<Object[]> sink;

    DistinctRows(Workspace workspace, int inputs, Predicate<Object[]> sink) {
        super(workspace);
        this.inputs = inputs;
        this.sink = sink;
    }

    /** @param input counts from 0 */
    boolean addFrom(int input, Object[] row) {
        return add(row, new Object[] {input});
    }

    /** The number of the input that must have the row next. */
    @Override
    protected int[] newState() {
        return new int[1];
    }

    @Override
    protected boolean update(int[] awaited, Object[] row, Object[] origin) {
        int input = (Integer) origin[0];
        if (input == EXCLUDED) {
            awaited[0] = inputs;
        }
        return input != awaited[0] || ++awaited[0] < inputs || sink.test(row);
    }
}
