package io.diagon.sql.table;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Numbers the distinct rows of some columns in ascending order. It packs the columns of a row into one long, and
 * replaces the longs by their ranks whenever they are full. {@link Arrays#sort(long[])} merges sorted runs.
 */
final class RowRanks {
    /** The result of {@link #rank}. */
    final int[] ofRow;

    private final long[] codes;
    private final int rowBits;
    private int codeBits;
    private int count;

    RowRanks(int rows) {
        ofRow = new int[rows];
        codes = new long[rows];
        rowBits = bitsOf(rows);
    }

    private static int bitsOf(long unsigned) {
        return Long.SIZE - Long.numberOfLeadingZeros(unsigned);
    }

    /** Adds the next column, whose nulls come first. It overwrites their values. */
    void add(long[] values, BitSet nulls) {
        if (!nulls.isEmpty()) {
            long any = values[nulls.nextClearBit(0) % values.length];
            nulls.stream().forEach(row -> values[row] = any);
            add(IntStream.range(0, values.length)
                    .mapToLong(row -> nulls.get(row) ? 0 : 1)
                    .toArray());
        }
        add(values);
    }

    private void add(long[] values) {
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (long value : values) {
            min = Math.min(min, value);
            max = Math.max(max, value);
        }
        for (int left = bitsOf(max - min); left > 0 && count < codes.length; ) {
            int taken = Math.min(left, Long.SIZE - 1 - rowBits - codeBits);
            left -= taken;
            codeBits += taken;
            for (int row = 0; row < codes.length; row++) {
                codes[row] = (codes[row] << taken) | (((values[row] - min) >>> left) & ((1L << taken) - 1));
            }
            if (left > 0) {
                codeBits = bitsOf(rank());
                Arrays.setAll(codes, row -> ofRow[row]);
            }
        }
    }

    /** Returns the number of distinct rows. Call it once, after the last column. */
    int rank() {
        if (count == codes.length) {
            return count;
        }
        for (int row = 0; row < codes.length; row++) {
            codes[row] = (codes[row] << rowBits) | row;
        }
        Arrays.sort(codes);
        int rank = -1;
        long previous = -1;
        for (long code : codes) {
            rank += code >>> rowBits == previous ? 0 : 1;
            previous = code >>> rowBits;
            ofRow[(int) code & ((1 << rowBits) - 1)] = rank;
        }
        count = rank + 1;
        return count;
    }
}
