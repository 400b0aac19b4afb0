package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.aggregation.TableAggregationOrBuilder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The groups in the responses of all shards to one search. It merges sorted tables as a stream of batches that ascend
 * by their keys. So the tables stay packed, and the arrays of a batch fit into the processor's cache. Not thread-safe.
 */
public final class GroupPage {
    static final int ROWS_OF_A_BATCH = 16_384;

    /** Each batch looks at all tables. */
    private static final int MIN_ROWS_OF_A_TABLE = 256;

    final List<ShardTables> shards;
    final MergedColumn[] keys;
    final boolean isSorted;
    final RowRanks ranks;
    private final Map<Integer, MergedColumn> columns = new HashMap<>();
    private final MemoryAccount memory;
    private final int[] sizes;

    /** A batch reuses the memory that earlier ones have paid for. */
    private long paidBytes;

    /** @param shards each has one table, with the keys as its first columns */
    public GroupPage(List<ShardTables> shards, TableAggregationOrBuilder request, MemoryAccount memory) {
        this.shards = shards;
        this.memory = memory;
        isSorted = request.getIsSorted();
        ranks = new RowRanks(memory);
        sizes = shards.stream().mapToInt(shard -> shard.getTables(0).getRows()).toArray();
        keys = IntStream.range(0, request.getKeysCount()).mapToObj(this::column).toArray(MergedColumn[]::new);
    }

    MergedColumn column(int position) {
        return columns.computeIfAbsent(
                position,
                _ -> new MergedColumn(
                        shards.stream()
                                .map(shard -> shard.getTables(0).getColumns(position))
                                .toList(),
                        memory));
    }

    /** Returns all groups as one batch. The tables may have any order. */
    public GroupBatch whole() {
        return batch(new int[sizes.length], sizes);
    }

    /** Passes at least one batch, and only one unless the tables are sorted. Returns false as soon as the sink does. */
    public boolean forEachBatch(Predicate<GroupBatch> sink) {
        int[] from = new int[sizes.length];
        do {
            int[] to = isSorted ? endsOfBatch(from) : sizes;
            if (!sink.test(batch(from, to))) {
                return false;
            }
            from = to;
        } while (!Arrays.equals(from, sizes));
        return true;
    }

    private GroupBatch batch(int[] from, int[] to) {
        long[] used = {0};
        return new GroupBatch(this, from, to, (bytes, label) -> {
            used[0] += bytes;
            memory.add(Math.max(0, used[0] - paidBytes), label);
            paidBytes = Math.max(paidBytes, used[0]);
        });
    }

    /** The most rows that a batch takes from each of so many sorted inputs. */
    static int offer(int inputs) {
        return Math.max(MIN_ROWS_OF_A_TABLE, ROWS_OF_A_BATCH / Math.max(1, inputs));
    }

    /** Each table offers the same number of rows. The batch ends before the least key that follows an offer. */
    private int[] endsOfBatch(int[] from) {
        int offer = offer(sizes.length);
        int least = -1;
        for (int table = 0; table < sizes.length; table++) {
            if (from[table] + offer < sizes[table]
                    && (least < 0 || isBefore(table, from[table] + offer, least, from[least] + offer))) {
                least = table;
            }
        }
        if (least < 0) {
            return sizes;
        }
        int[] to = from.clone();
        for (int table = 0; table < sizes.length; table++) {
            for (int high = Math.min(sizes[table], from[table] + offer); to[table] < high; ) {
                int middle = (to[table] + high) >>> 1;
                if (isBefore(table, middle, least, from[least] + offer)) {
                    to[table] = middle + 1;
                } else {
                    high = middle;
                }
            }
        }
        assert to[least] == from[least] + offer : "a table is not sorted";
        return to;
    }

    private boolean isBefore(int table, int row, int otherTable, int otherRow) {
        for (MergedColumn key : keys) {
            MergedColumn.Part one = key.of(table);
            MergedColumn.Part other = key.of(otherTable);
            int sign = one.isNull(row) || other.isNull(otherRow)
                    ? Boolean.compare(other.isNull(otherRow), one.isNull(row))
                    : Long.compare(one.value(row), other.value(otherRow));
            if (sign != 0) {
                return sign < 0;
            }
        }
        return false;
    }
}
