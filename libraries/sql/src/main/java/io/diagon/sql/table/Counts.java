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
            batch.forEachCell(column, groups, (group, count) -> counts[group] += count);
            return;
        }
        GroupLists lists = new GroupLists(batch, batch.page.column(column), groups, counts.length);
        Arrays.setAll(counts, group -> counts[group] + lists.size(group));
        forEachRepetition(lists, buffer(batch, lists), (group, _) -> counts[group]--);
    }

    /**
     * Merges lists of the hashes of texts. A hash that is once in its group is one text. One that repeats may be one
     * text or several, so the caller has to merge the texts themselves for the filter that this returns.
     *
     * @return a {@code Measure.hash_filter} for exactly the texts that are not counted; empty if all are
     */
    public ByteString mergeHashes(GroupBatch batch, int column, int[] groups) {
        GroupLists lists = new GroupLists(batch, batch.page.column(column), groups, counts.length);
        long[] hashes = buffer(batch, lists);
        BitSet filter = new BitSet();
        forEachRepetition(lists, hashes, (_, hash) -> filter.set((int) hash & (FILTER_BITS - 1)));
        Arrays.setAll(counts, group -> counts[group] + lists.size(group));
        if (filter.isEmpty()) {
            return ByteString.EMPTY;
        }
        for (int group = 0; group < counts.length; group++) {
            lists.read(group, hashes);
            for (int i = 0; i < lists.size(group); i++) {
                counts[group] -= filter.get((int) hashes[i] & (FILTER_BITS - 1)) ? 1 : 0;
            }
        }
        return ByteString.copyFrom(Arrays.copyOf(filter.toByteArray(), FILTER_BITS / Byte.SIZE));
    }

    /** Pays twice, because the sort merges sorted lists into a second array. */
    private static long[] buffer(GroupBatch batch, GroupLists lists) {
        batch.memory().add(2L * Long.BYTES * lists.maxSize(), "distinct values");
        return new long[lists.maxSize()];
    }

    private void forEachRepetition(GroupLists lists, long[] values, GroupBatch.Cell repeated) {
        for (int group = 0; group < counts.length; group++) {
            lists.read(group, values);
            Arrays.sort(values, 0, lists.size(group));
            for (int i = 1; i < lists.size(group); i++) {
                if (values[i] == values[i - 1]) {
                    repeated.accept(group, values[i]);
                }
            }
        }
    }

    @Override
    public Object get(int group) {
        return counts[group];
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
