package io.diagon.sql.spill;

import java.util.Comparator;
import java.util.function.Predicate;

/** Restores the order of the input for an operator that makes its rows in another one. */
public final class InputOrder implements AutoCloseable {
    private final SortedRows rows;

    public InputOrder(Workspace workspace) {
        rows = new SortedRows(workspace, Comparator.comparingLong(entry -> (Long) entry[0]));
    }

    /** See {@link SortedRows#add}. */
    public boolean add(long position, Object[] row) {
        return rows.add(new Object[] {position, row});
    }

    /** Gives the rows to a sink by their positions. */
    public void drain(Predicate<Object[]> sink) {
        rows.drain(entry -> sink.test((Object[]) entry[1]));
    }

    @Override
    public void close() {
        rows.close();
    }
}
