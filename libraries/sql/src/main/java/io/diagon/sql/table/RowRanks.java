package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Numbers the distinct rows of some columns in ascending order. It packs the columns of a row into one long, and
 * replaces the longs by their ranks whenever they are full. All batches of a page reuse its arrays. Not thread-safe.
 */
final class RowRanks {
    private static final int MAX_DIGIT_BITS = 11;

    private final MemoryAccount memory;
    private long[] values = {};
    private long[] codes = {};
    private long[] spare = {};
    private int[] ranks = {};
    private int rowBits;
    private int codeBits;
    private int count;

    RowRanks(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Begins a batch. The array gets the rank of each row. */
    void begin(int[] result) {
        int rows = result.length;
        if (rows > codes.length) {
            memory.add(3L * Long.BYTES * (rows - codes.length), "groups");
            values = new long[rows];
            codes = new long[rows];
            spare = new long[rows];
        }
        Arrays.fill(codes, 0, rows, 0);
        ranks = result;
        rowBits = bitsOf(rows);
        codeBits = count = 0;
    }

    private static int bitsOf(long unsigned) {
        return Long.SIZE - Long.numberOfLeadingZeros(unsigned);
    }

    /** Adds the next column, which writes its values to the front of an array. Its nulls come first. */
    void add(Consumer<long[]> column, BitSet nulls) {
        if (nulls.isEmpty()) {
            column.accept(values);
        } else {
            Arrays.fill(values, 1);
            replace(nulls, 0);
            packValues();
            column.accept(values);
            replace(nulls, values[nulls.nextClearBit(0) % ranks.length]);
        }
        packValues();
    }

    private void replace(BitSet rows, long value) {
        rows.stream().forEach(row -> values[row] = value);
    }

    private void packValues() {
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (int row = 0; row < ranks.length; row++) {
            min = Math.min(min, values[row]);
            max = Math.max(max, values[row]);
        }
        for (int left = bitsOf(max - min); left > 0 && count < ranks.length; ) {
            int taken = Math.min(left, Long.SIZE - 1 - rowBits - codeBits);
            left -= taken;
            codeBits += taken;
            for (int row = 0; row < ranks.length; row++) {
                codes[row] = (codes[row] << taken) | (((values[row] - min) >>> left) & ((1L << taken) - 1));
            }
            if (left > 0) {
                codeBits = bitsOf(rank());
                for (int row = 0; row < ranks.length; row++) {
                    codes[row] = ranks[row];
                }
            }
        }
    }

    /** Returns the number of distinct rows. Call it once, after the last column. */
    int rank() {
        if (count < ranks.length) {
            long words = Math.ceilDiv(1L << codeBits, Long.SIZE);
            count = words <= ranks.length ? rankByBits((int) words) : rankBySort();
        }
        return count;
    }

    /** Dense codes need no sort. In a set of bits, the rank of a code is the number of the bits before it. */
    private int rankByBits(int words) {
        long[] bits = spare;
        Arrays.fill(bits, 0, words, 0);
        for (int row = 0; row < ranks.length; row++) {
            bits[(int) (codes[row] >>> 6)] |= 1L << codes[row];
        }
        int[] before = new int[words];
        int all = 0;
        for (int word = 0; word < words; word++) {
            before[word] = all;
            all += Long.bitCount(bits[word]);
        }
        for (int row = 0; row < ranks.length; row++) {
            int word = (int) (codes[row] >>> 6);
            ranks[row] = before[word] + Long.bitCount(bits[word] & ((1L << codes[row]) - 1));
        }
        return all;
    }

    private int rankBySort() {
        for (int row = 0; row < ranks.length; row++) {
            codes[row] = (codes[row] << rowBits) | row;
        }
        int passes = Math.ceilDiv(codeBits, Math.min(rowBits, MAX_DIGIT_BITS));
        for (int pass = 0; pass < passes; pass++) {
            int bits = Math.ceilDiv(codeBits, passes);
            sortByDigit(rowBits + pass * bits, (1 << bits) - 1);
        }
        int rank = -1;
        long previous = -1;
        for (int i = 0; i < ranks.length; i++) {
            long code = codes[i] >>> rowBits;
            rank += Long.signum(code - previous);
            previous = code;
            ranks[(int) codes[i] & ((1 << rowBits) - 1)] = rank;
        }
        return rank + 1;
    }

    /** A pass of a radix sort. A merge of the tables would mispredict its branches, and grow with their number. */
    private void sortByDigit(int shift, int mask) {
        long[] from = codes;
        long[] to = spare;
        int[] next = new int[mask + 1];
        for (int i = 0; i < ranks.length; i++) {
            next[(int) (from[i] >>> shift) & mask]++;
        }
        for (int digit = mask, end = ranks.length; digit >= 0; digit--) {
            end -= next[digit];
            next[digit] = end;
        }
        for (int i = 0; i < ranks.length; i++) {
            to[next[(int) (from[i] >>> shift) & mask]++] = from[i];
        }
        codes = to;
        spare = from;
    }
}
