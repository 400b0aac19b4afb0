package io.diagon.sql.spill;

import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/** An external merge sort. Equal rows keep their order. */
public final class SortedRows implements AutoCloseable {
    private static final int SPARE_ROWS = 1000;

    private final Workspace workspace;
    private final Comparator<Object[]> order;
    private final long limit;
    private final Reservation memory;
    private final List<RowBuffer> runs = new ArrayList<>();
    private List<Object[]> rows = new ArrayList<>();
    private long largestRow;

    public SortedRows(Workspace workspace, Comparator<Object[]> order) {
        this(workspace, order, Integer.MAX_VALUE);
    }

    /** @param limit the caller reads only so many first rows, so any later one may be missing */
    public SortedRows(Workspace workspace, Comparator<Object[]> order, int limit) {
        this.workspace = workspace;
        this.order = order;
        this.limit = limit;
        this.memory = new Reservation(workspace);
    }

    /** Returns true, like a sink that wants all rows. */
    public boolean add(Object[] row) {
        long bytes = Values.bytes(row);
        largestRow = Math.max(largestRow, bytes);
        memory.add(bytes, "sort");
        rows.add(row);
        if (rows.size() > 2 * limit + (memory.isFull() ? 0 : SPARE_ROWS)) {
            sort();
        } else if (memory.isFull()) {
            writeRun();
        }
        return true;
    }

    private void sort() {
        rows.sort(order);
        while (rows.size() > limit) {
            memory.release(Values.bytes(rows.removeLast()));
        }
    }

    private void writeRun() {
        sort();
        RowBuffer run = new RowBuffer(workspace);
        runs.add(run);
        rows.forEach(run::write);
        run.seal();
        rows = new ArrayList<>();
        memory.clear();
    }

    /** Gives the rows to a sink while it wants them. Removes all, and returns whether it wants more. */
    public boolean drain(Predicate<Object[]> sink) {
        try (this) {
            if (runs.isEmpty()) {
                sort();
                return rows.stream().allMatch(row -> {
                    workspace.step().run();
                    return sink.test(row);
                });
            }
            writeRun();
            reduceRuns(workspace.fanOut(largestRow));
            return merge(runs, sink);
        }
    }

    /** Only neighbours merge, which keeps the order of equal rows. */
    private void reduceRuns(int width) {
        for (int first = 0; runs.size() > width; first++) {
            int count = Math.min(width, runs.size() - width + 1);
            first = first + count > runs.size() ? 0 : first;
            RowBuffer merged = new RowBuffer(workspace);
            runs.add(first + count, merged);
            merge(runs.subList(first, first + count), row -> {
                merged.write(row);
                return true;
            });
            merged.seal();
        }
    }

    /** The row with this number is the first of its run that is not merged yet. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Head(Object[] row, int run, long number) {}

    /** Removes the runs from their list, unless the sink ends the merge. */
    private boolean merge(List<RowBuffer> some, Predicate<Object[]> sink) {
        memory.add(largestRow * some.size(), "sort");
        List<RowBuffer.Cursor> cursors = some.stream().map(RowBuffer::cursor).toList();
        PriorityQueue<Head> heads =
                new PriorityQueue<>(Comparator.comparing(Head::row, order).thenComparingInt(Head::run));
        for (int run = 0; run < some.size(); run++) {
            if (some.get(run).size() > 0) {
                heads.add(new Head(cursors.get(run).get(0), run, 0));
            }
        }
        for (Head head = heads.poll(); head != null; head = heads.poll()) {
            workspace.step().run();
            if (!sink.test(head.row)) {
                return false;
            }
            long next = head.number + 1;
            if (next < some.get(head.run).size()) {
                heads.add(new Head(cursors.get(head.run).get(next), head.run, next));
            }
        }
        some.forEach(RowBuffer::close);
        some.clear();
        memory.clear();
        return true;
    }

    @Override
    public void close() {
        runs.forEach(RowBuffer::close);
        runs.clear();
        rows = new ArrayList<>();
        memory.clear();
    }
}
