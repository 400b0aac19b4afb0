package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Numbers the distinct rows of some columns from 0.
 *
 * @param ofRow the number of each row
 * @param firstRows by number: a row that has it. The array may be longer than {@code count}
 */
@SuppressWarnings("ArrayRecordComponent")
record RowNumbers(int[] ofRow, int[] firstRows, int count) {
    private static final int BYTES_OF_A_ROW = 20;

    /** The hash table of one partition then fits into the first-level cache. */
    private static final int ROWS_OF_A_PARTITION = 2048;

    /** For rows that are known to differ. */
    static RowNumbers ofDistinct(int rows, MemoryAccount memory) {
        memory.add((long) Integer.BYTES * rows, "groups");
        int[] all = IntStream.range(0, rows).toArray();
        return new RowNumbers(all, all, rows);
    }

    /**
     * Partitions the rows by their hashes first, as a radix join does. That is one more pass, but one large table would
     * miss the cache for each row.
     *
     * @param owners one more column; empty: none
     */
    static RowNumbers of(int rows, MergedColumn[] columns, int[] owners, MemoryAccount memory) {
        memory.add((long) BYTES_OF_A_ROW * rows, "groups");
        int[] numbers = hashes(rows, columns, owners);
        int[] ends = new int[1 + rows / ROWS_OF_A_PARTITION];
        long[] entries = partition(numbers, ends);
        Arrays.setAll(numbers, row -> row);
        for (int i = 0; i < ends.length; i++) {
            linkToFirst(entries, i == 0 ? 0 : ends[i - 1], ends[i], columns, owners, numbers);
        }
        int[] firstRows = new int[rows];
        int count = 0;
        for (int row = 0; row < rows; row++) {
            firstRows[count] = row;
            numbers[row] = numbers[row] == row ? count++ : numbers[numbers[row]];
        }
        return new RowNumbers(numbers, firstRows, count);
    }

    /** The multiplier is random, so no documents can be made to collide. */
    private static int[] hashes(int rows, MergedColumn[] columns, int[] owners) {
        int[] hashes = Arrays.copyOf(owners, rows);
        for (MergedColumn column : columns) {
            long multiplier = ThreadLocalRandom.current().nextLong() | 1;
            for (int row = 0; row < rows; row++) {
                long mixed = column.values[row] * multiplier + 2L * hashes[row] + (column.nulls[row] ? 1 : 0);
                hashes[row] = (int) ((mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L >>> 32);
            }
        }
        return hashes;
    }

    /** Returns the hash and the row of each row, partition by partition. Writes where each partition ends. */
    private static long[] partition(int[] hashes, int[] ends) {
        for (int hash : hashes) {
            ends[partitionOf(hash, ends.length)]++;
        }
        for (int i = 0, start = 0; i < ends.length; i++) {
            start += ends[i];
            ends[i] = start - ends[i];
        }
        long[] entries = new long[hashes.length];
        for (int row = 0; row < hashes.length; row++) {
            entries[ends[partitionOf(hashes[row], ends.length)]++] = (long) hashes[row] << 32 | row;
        }
        return entries;
    }

    private static int partitionOf(int hash, int partitions) {
        return (int) (Integer.toUnsignedLong(hash) * partitions >>> 32);
    }

    /** Gives each row of a partition that repeats an earlier one the position of that row. */
    private static void linkToFirst(
            long[] entries, int from, int to, MergedColumn[] columns, int[] owners, int[] links) {
        int[] slots = new int[4 * Integer.highestOneBit(to - from + 1)]; // the position of an entry + 1, or 0
        for (int i = from; i < to; i++) {
            for (int at = (int) (entries[i] >>> 32) & (slots.length - 1); ; at = (at + 1) & (slots.length - 1)) {
                if (slots[at] == 0) {
                    slots[at] = i + 1;
                    break;
                }
                long other = entries[slots[at] - 1];
                if ((other ^ entries[i]) >>> 32 == 0 && areEqual((int) other, (int) entries[i], columns, owners)) {
                    links[(int) entries[i]] = (int) other;
                    break;
                }
            }
        }
    }

    private static boolean areEqual(int one, int other, MergedColumn[] columns, int[] owners) {
        for (MergedColumn column : columns) {
            if (column.values[one] != column.values[other] || column.nulls[one] != column.nulls[other]) {
                return false;
            }
        }
        return owners.length == 0 || owners[one] == owners[other];
    }
}
