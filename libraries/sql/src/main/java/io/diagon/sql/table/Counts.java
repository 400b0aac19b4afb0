package io.diagon.sql.table;

import com.google.protobuf.ByteString;
import io.diagon.memory.MemoryAccount;
import java.util.Arrays;
import java.util.BitSet;

/** Counts of rows, or of distinct values. Two pages have no distinct value of a group in common. */
public final class Counts extends Totals {
    /** A power of two. Of four million texts, one that repeats brings two others through the filter. */
    private static final int FILTER_BITS = 1 << 21;

    private long[] counts = {};

    @Override
    void resize(int groups) {
        counts = Arrays.copyOf(counts, groups);
    }

    @Override
    public void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory) {
        if (!batch.page.column(column).hasLists) {
            batch.addCells(column, groups, counts);
            return;
        }
        addAll(new DistinctValues(batch, column, groups, counts.length), (group, _) -> counts[group]--);
    }

    /**
     * Merges lists of the hashes of texts. A hash that is once in its group is one text. One that repeats may be one
     * text or several, so the caller has to merge the texts themselves for the filter that this returns.
     *
     * @return a {@code Measure.hash_filter} for exactly the texts that are not counted; empty if all are
     */
    public ByteString mergeHashes(GroupBatch batch, int column, int[] groups) {
        DistinctValues hashes = new DistinctValues(batch, column, groups, counts.length);
        BitSet filter = new BitSet();
        addAll(hashes, (_, hash) -> filter.set((int) hash & (FILTER_BITS - 1)));
        if (filter.isEmpty()) {
            return ByteString.EMPTY;
        }
        for (int group = 0; group < counts.length; group++) {
            counts[group] -= hashes.count(group, hash -> filter.get((int) hash & (FILTER_BITS - 1)));
        }
        return ByteString.copyFrom(Arrays.copyOf(filter.toByteArray(), FILTER_BITS / Byte.SIZE));
    }

    /** Counts the repetitions too, and passes them. */
    private void addAll(DistinctValues values, GroupBatch.Cell repeated) {
        for (int group = 0; group < counts.length; group++) {
            counts[group] += values.size(group);
            values.forEachRepetition(group, repeated);
        }
    }

    @Override
    public Object get(int group) {
        return counts[group];
    }

    @Override
    public int skipBelow(int from, int to, Object bound) {
        long least = (Long) bound;
        int group = from;
        while (group < to && counts[group] < least) {
            group++;
        }
        return group;
    }

    @Override
    public boolean isNull(int group) {
        return false;
    }

    @Override
    public int compare(int one, int other) {
        return Long.compare(counts[one], counts[other]);
    }
}
