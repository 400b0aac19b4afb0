package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.ShardTables;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Some groups of a {@link GroupPage}. Its rows are a range of each table, and rows with equal keys are one group. */
public final class GroupBatch {
    final GroupPage page;

    /** By row. */
    final int[] tables;

    /** By table: the position of a row there, minus the row. */
    private final int[] offsets;

    private final int[] from;
    private final int[] to;
    private final MemoryAccount memory;
    private final int[] groups;

    /** By group: one of its rows. */
    private final int[] keyRows;

    GroupBatch(GroupPage page, int[] from, int[] to, MemoryAccount memory) {
        this.page = page;
        this.from = from;
        this.to = to;
        this.memory = memory;
        int rows = IntStream.of(to).sum() - IntStream.of(from).sum();
        boolean areDistinct = from.length == 1 && from[0] == 0;
        memory.add(rows * (areDistinct ? 2L : 4L) * Integer.BYTES, "groups");
        tables = new int[rows];
        offsets = new int[from.length];
        groups = new int[rows];
        for (int table = 0, row = 0; table < from.length; row += rowsOf(table++)) {
            Arrays.fill(tables, row, row + rowsOf(table), table);
            offsets[table] = from[table] - row;
        }
        if (areDistinct) {
            Arrays.setAll(groups, row -> row);
            keyRows = groups;
            return;
        }
        page.ranks.begin(groups);
        for (MergedColumn key : page.keys) {
            page.ranks.add(values -> read(key, values), nullsOf(key));
        }
        keyRows = new int[page.ranks.rank()];
        for (int row = 0; row < rows; row++) {
            keyRows[groups[row]] = row;
        }
    }

    /** The position of a row in its table. */
    int position(int row) {
        return row + offsets[tables[row]];
    }

    private int rowsOf(int table) {
        return to[table] - from[table];
    }

    private void read(MergedColumn column, long[] values) {
        for (int table = 0, row = 0; table < from.length; row += rowsOf(table++)) {
            column.of(table).read(from[table], to[table], values, row);
        }
    }

    private BitSet nullsOf(MergedColumn column) {
        BitSet nulls = new BitSet();
        for (int table = 0, row = 0; table < from.length; row += rowsOf(table++)) {
            MergedColumn.Part part = column.of(table);
            for (int i = 0; part.hasNulls() && i < rowsOf(table); i++) {
                if (part.isNull(from[table] + i)) {
                    nulls.set(row + i);
                }
            }
        }
        return nulls;
    }

    /** The number of groups. */
    public int size() {
        return keyRows.length;
    }

    /** Pays for what lives as long as this batch. */
    public MemoryAccount memory() {
        return memory;
    }

    /** The caller must not change the array. */
    public int[] groupOfEachRow() {
        return groups;
    }

    /** A view of one key column, indexed by group. */
    public GroupColumn key(int position, Encoding encoding) {
        return page.keys[position].view(group -> tables[keyRows[group]], group -> position(keyRows[group]), encoding);
    }

    interface Cell {
        void accept(int group, long value);
    }

    /**
     * Passes each value of a column without lists, but no null.
     *
     * @param owners the group of each row; -1: the row is left out
     */
    void forEachCell(int column, int[] owners, Cell cell) {
        for (int table = 0, row = 0; table < from.length; table++) {
            MergedColumn.Part part = page.column(column).of(table);
            for (int position = from[table]; position < to[table]; position++, row++) {
                if (owners[row] >= 0 && !part.isNull(position)) {
                    cell.accept(owners[row], part.value(position));
                }
            }
        }
    }

    /** Like {@link #forEachCell} for a column without nulls, but adds each value to its group without a call. */
    void addCells(int column, int[] owners, long[] sums) {
        for (int table = 0, row = 0; table < from.length; row += rowsOf(table++)) {
            MergedColumn.Part part = page.column(column).of(table);
            for (int i = 0, first = from[table], count = rowsOf(table); i < count; i++) {
                if (owners[row + i] >= 0) {
                    sums[owners[row + i]] += part.value(first + i);
                }
            }
        }
    }

    /** Returns the highest count that a group may have if a shard has omitted it; -1 if no shard omits groups. */
    public long maxIncompleteCount(GroupColumn counts) {
        long[] omitted =
                page.shards.stream().mapToLong(ShardTables::getMaxOmittedCount).toArray();
        long ofAllShards = LongStream.of(omitted).sum();
        if (ofAllShards == 0) {
            return -1;
        }
        long[] unknown = new long[size()];
        Arrays.fill(unknown, ofAllShards);
        for (int row = 0; row < groups.length; row++) {
            unknown[groups[row]] -= omitted[tables[row]];
        }
        return IntStream.range(0, size())
                .filter(group -> unknown[group] > 0)
                .mapToLong(group -> unknown[group] + (Long) Objects.requireNonNull(counts.get(group)))
                .reduce(ofAllShards, Math::max);
    }
}
