package io.diagon.sql.run;

import com.google.common.collect.ObjectArrays;
import io.diagon.sql.spill.InputOrder;
import io.diagon.sql.spill.Partitions;
import io.diagon.sql.spill.Reservation;
import io.diagon.sql.spill.RowBuffer;
import io.diagon.sql.spill.Workspace;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A Grace hash join: it divides both inputs by their keys, and joins each pair of partitions. A partition that does not
 * fit is divided again. If one key has most of its rows, it is read in chunks, and each chunk meets all left rows.
 *
 * <p>A method that returns false needs no more rows.
 */
final class PartitionedJoin implements AutoCloseable {
    private static final int MAX_FILTER_BYTES = 4 << 20;

    /** So many reads of the left rows cost about as much as another division. */
    private static final int CHEAP_CHUNKS = 3;

    private final HashJoin join;
    private final JoinTable table;
    private final Execution execution;
    private final Workspace workspace;
    private final Predicate<Object[]> sink;
    private final Partitions rights;
    private final InputOrder ordered;
    private final Reservation memory;

    /** A Bloom filter of the right keys with one hash. Most left rows without a match are never written. */
    private BitSet filter = new BitSet();

    PartitionedJoin(HashJoin join, JoinTable table, Execution execution, Predicate<Object[]> sink) {
        this.join = join;
        this.table = table;
        this.execution = execution;
        this.sink = sink;
        workspace = execution.workspace();
        rights = new Partitions(workspace, 0);
        ordered = new InputOrder(workspace);
        memory = new Reservation(workspace);
    }

    boolean hasRows() {
        return !rights.isEmpty();
    }

    /** The first call also takes the rows of the table. */
    boolean addRight(Object[] row) {
        if (!hasRows()) {
            int bytes = (int) Math.min(MAX_FILTER_BYTES, workspace.minShare());
            memory.add(bytes, "join");
            filter = new BitSet(bytes * Byte.SIZE);
            table.drainUnmatched(this::writeRight);
        }
        return writeRight(row);
    }

    private boolean writeRight(Object[] row) {
        Object key = table.rightKey(row);
        filter.set(bitOf(key));
        return !table.needsRight(key) || rights.add(key, row);
    }

    private int bitOf(@Nullable Object key) {
        return Partitions.numberOf(key, 0, filter.size());
    }

    /** Reads the left input, after all right rows. */
    void run() {
        rights.seal();
        try (Partitions lefts = rights.matching()) {
            long[] count = {0};
            boolean[] goesOn = {true};
            join.left().run(execution, plain -> {
                Object[] row = join.keepsOrder() ? ObjectArrays.concat(plain, (Object) count[0]++) : plain;
                Object key = table.leftKey(row);
                goesOn[0] = key != null && filter.get(bitOf(key))
                        ? lefts.add(key, row)
                        : table.endLeft(row, false, sinkOf(row));
                return goesOn[0];
            });
            if (goesOn[0] && joinAll(lefts.seal(), rights.seal(), 1)) {
                ordered.drain(sink);
            }
        }
    }

    /** If the join keeps the order, a left row ends with its number. */
    private Predicate<Object[]> sinkOf(Object[] left) {
        return join.keepsOrder() ? row -> ordered.add((Long) left[left.length - 1], row) : sink;
    }

    private boolean joinAll(List<RowBuffer> leftParts, List<RowBuffer> rightParts, int level) {
        long rows = rightParts.stream().mapToLong(RowBuffer::size).sum();
        return IntStream.range(0, leftParts.size()).allMatch(i -> {
            try (RowBuffer left = leftParts.get(i);
                    RowBuffer right = rightParts.get(i)) {
                if (left.size() == 0 && !join.type().generatesNullsOnLeft()) {
                    return true;
                }
                RowBuffer.Cursor cursor = right.cursor();
                long loaded = load(cursor, 0, right.size());
                boolean isSkewed = right.size() > rows * 9 / 10;
                return isSkewed || right.size() <= CHEAP_CHUNKS * loaded
                        ? joinChunks(left, cursor, loaded, right.size())
                        : divide(left, right, level);
            }
        });
    }

    /** Replaces the rows of the table with as many as fit. Returns the number of the next row. */
    private long load(RowBuffer.Cursor right, long from, long end) {
        table.clear();
        long next = from;
        while (next < end && !table.isFull()) {
            execution.step();
            table.add(right.get(next++));
        }
        return next;
    }

    private boolean divide(RowBuffer left, RowBuffer right, int level) {
        table.clear();
        try (Partitions leftParts = new Partitions(workspace, level);
                Partitions rightParts = leftParts.matching()) {
            left.drain(row -> leftParts.add(table.leftKey(row), row));
            right.drain(row -> rightParts.add(table.rightKey(row), row));
            return joinAll(leftParts.seal(), rightParts.seal(), level + 1);
        }
    }

    /** @param firstChunk the number of the right rows that the table has already */
    private boolean joinChunks(RowBuffer left, RowBuffer.Cursor right, long firstChunk, long rightRows) {
        try (Reservation flags = new Reservation(workspace)) {
            flags.add(left.size() / Byte.SIZE, "join");
            long[] matched = new long[(int) Math.ceilDiv(left.size(), Long.SIZE)];
            RowBuffer.Cursor cursor = left.cursor();
            for (long loaded = firstChunk; ; loaded = load(right, loaded, rightRows)) {
                boolean isLast = loaded == rightRows;
                for (long i = 0; i < left.size(); i++) {
                    execution.step();
                    Object[] row = cursor.get(i);
                    JoinTable.Probe probe = table.probe(row, sinkOf(row));
                    int word = (int) (i / Long.SIZE);
                    matched[word] |= probe == JoinTable.Probe.MATCHED ? 1L << i : 0;
                    if (probe == JoinTable.Probe.STOPPED
                            || (isLast && !table.endLeft(row, (matched[word] & 1L << i) != 0, sinkOf(row)))) {
                        return false;
                    }
                }
                boolean goesOn = table.endRight(sinkOf(new Object[] {Long.MAX_VALUE}));
                if (isLast || !goesOn) {
                    return goesOn;
                }
            }
        }
    }

    @Override
    public void close() {
        rights.close();
        ordered.close();
        memory.close();
    }
}
