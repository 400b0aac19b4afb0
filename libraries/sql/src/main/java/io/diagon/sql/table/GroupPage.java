package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.Table;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The groups in the responses of all shards to one search. Its rows are those of one table after the other, and rows
 * with equal keys are one group.
 */
public final class GroupPage {
    final List<Table> tables;
    final MemoryAccount memory;
    private final List<ShardTables> shards;
    private final MergedColumn[] keys;
    private final RowNumbers groups;

    /** @param shards each has one table, with the keys as its first columns */
    public GroupPage(List<ShardTables> shards, int keyCount, MemoryAccount memory) {
        this.shards = shards;
        this.memory = memory;
        tables = shards.stream().map(shard -> shard.getTables(0)).toList();
        keys = new MergedColumn[keyCount];
        Arrays.setAll(keys, key -> new MergedColumn(tables, key, memory));
        int rows = tables.stream().mapToInt(Table::getRows).sum();
        groups = tables.size() == 1
                ? RowNumbers.ofDistinct(rows, memory)
                : RowNumbers.of(rows, keys, new int[0], memory);
    }

    /** The number of groups, after the rows with equal keys are merged. */
    public int size() {
        return groups.count();
    }

    /** The caller must not change the array. */
    public int[] groupOfEachRow() {
        return groups.ofRow();
    }

    /** A view of one key column, indexed by group. It decodes a value at each read. */
    public GroupColumn key(int position, Encoding encoding) {
        MergedColumn column = keys[position];
        int[] rows = groups.firstRows();
        return new GroupColumn() {
            @Override
            public @Nullable Object get(int group) {
                return column.get(rows[group], encoding);
            }

            @Override
            public boolean isNull(int group) {
                return column.nulls[rows[group]];
            }

            @Override
            public int compare(int one, int other) {
                return Long.compare(column.values[rows[one]], column.values[rows[other]]);
            }
        };
    }

    /** For a column of lists: repeats the group of each row for each of its elements. */
    int[] groupOfEachElement(int column, int[] groupOfRow) {
        IntStream.Builder owners = IntStream.builder();
        int row = 0;
        for (Table table : tables) {
            PackedLongs ends = new PackedLongs(table.getColumns(column).getEnds());
            for (int i = 0; i < table.getRows(); i++, row++) {
                for (int left = ends.start(i + 1) - ends.start(i); left > 0; left--) {
                    owners.accept(groupOfRow[row]);
                }
            }
        }
        return owners.build().toArray();
    }

    /**
     * Whether the groups that shards have omitted can neither change nor join the groups that count at least as much as
     * {@code last}.
     */
    public boolean isCompleteUpTo(int last, GroupColumn counts) {
        long ofAllShards =
                shards.stream().mapToLong(ShardTables::getMaxOmittedCount).sum();
        if (ofAllShards == 0) {
            return true;
        }
        long[] unknown = new long[size()];
        Arrays.fill(unknown, ofAllShards);
        int row = 0;
        for (ShardTables shard : shards) {
            for (int end = row + shard.getTables(0).getRows(); row < end; row++) {
                unknown[groups.ofRow()[row]] -= shard.getMaxOmittedCount();
            }
        }
        IntToLongFunction count = group -> (Long) Objects.requireNonNull(counts.get(group));
        long least = count.applyAsLong(last);
        return ofAllShards < least
                && IntStream.range(0, size())
                        .allMatch(group -> unknown[group] == 0 || count.applyAsLong(group) + unknown[group] < least);
    }
}
