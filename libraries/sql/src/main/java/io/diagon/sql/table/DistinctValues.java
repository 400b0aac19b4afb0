package io.diagon.sql.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;

/**
 * Compares the lists of distinct values that the shards have for each group. It reads long sorted lists in ascending
 * ranges of values, so that its hash table fits into the processor's cache. Not thread-safe.
 */
final class DistinctValues {
    /** A probe that meets another value costs a mispredicted branch, so a small table stays mostly empty. */
    private static final int SPARSE_SLOTS = 4;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Random, so that no chosen values collide. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private final GroupBatch batch;
    private final MergedColumn column;
    private final GroupLists lists;

    /** Begins with the values of the current range. */
    private long[] values = {};

    /** The position of a value plus 1, or 0. */
    private int[] slots = {};

    /** The elements of a sorted list from {@code from} to before {@code to}. */
    private record Slice(MergedColumn.Part part, int from, int to) {
        Slice upTo(long bound) {
            int low = from;
            for (int high = to; low < high; ) {
                int middle = (low + high) >>> 1;
                if (part.value(middle) <= bound) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return new Slice(part, from, low);
        }
    }

    /** @param owners the group of each row; -1: the row is left out */
    DistinctValues(GroupBatch batch, int position, int[] owners, int groups) {
        this.batch = batch;
        column = batch.page.column(position);
        lists = new GroupLists(batch, column, owners, groups);
    }

    /** The elements of all lists of the group. */
    int size(int group) {
        return lists.size(group);
    }

    /** Counts the elements that pass the test. */
    int count(int group, LongPredicate test) {
        int[] count = {0};
        forEachRange(group, size -> {
            for (int i = 0; i < size; i++) {
                count[0] += test.test(values[i]) ? 1 : 0;
            }
        });
        return count[0];
    }

    /** Passes each element that equals an earlier one of its group. */
    void forEachRepetition(int group, GroupBatch.Cell repeated) {
        if (size(group) > 1) {
            forEachRange(group, size -> findRepetitions(group, size, repeated));
        }
    }

    /** Reads each range into {@link #values}, and passes its size. Equal values are in the same range. */
    private void forEachRange(int group, IntConsumer sink) {
        if (!batch.page.isSorted || size(group) <= GroupPage.ROWS_OF_A_BATCH) {
            makeRoom(size(group));
            lists.forEach(group, (table, from, to, offset) -> column.of(table).read(from, to, values, offset));
            sink.accept(size(group));
            return;
        }
        List<Slice> unread = new ArrayList<>();
        lists.forEach(group, (table, from, to, _) -> unread.add(new Slice(column.of(table), from, to)));
        for (int size = readRange(unread); size > 0; size = readRange(unread)) {
            sink.accept(size);
        }
    }

    /** Each list offers the same number of values. The range ends with the offer that ends first. */
    private int readRange(List<Slice> unread) {
        int offer = GroupPage.offer(unread.size());
        long bound = unread.stream()
                .filter(list -> list.to - list.from > offer)
                .mapToLong(list -> list.part.value(list.from + offer - 1))
                .reduce(Long.MAX_VALUE, Math::min);
        List<Slice> range = unread.stream().map(list -> list.upTo(bound)).toList();
        makeRoom(range.stream().mapToInt(list -> list.to - list.from).sum());
        int size = 0;
        for (int i = 0; i < range.size(); i++) {
            Slice list = range.get(i);
            list.part.read(list.from, list.to, values, size);
            size += list.to - list.from;
            unread.set(i, new Slice(list.part, list.to, unread.get(i).to));
        }
        return size;
    }

    private static int slotsFor(int size) {
        return Math.max(2 * size, SPARSE_SLOTS * Math.min(size, GroupPage.ROWS_OF_A_BATCH));
    }

    private void makeRoom(int size) {
        if (size > values.length) {
            long bytes =
                    (long) Long.BYTES * (size - values.length) + (long) Integer.BYTES * (slotsFor(size) - slots.length);
            batch.memory().add(bytes, "distinct values");
            values = new long[size];
            slots = new int[slotsFor(size)];
        }
    }

    private void findRepetitions(int group, int size, GroupBatch.Cell repeated) {
        int capacity = slotsFor(size);
        Arrays.fill(slots, 0, capacity, 0);
        for (int i = 0; i < size; i++) {
            int slot = (int) ((hash(values[i]) * capacity) >>> Integer.SIZE);
            while (slots[slot] != 0 && values[slots[slot] - 1] != values[i]) {
                slot = slot + 1 == capacity ? 0 : slot + 1;
            }
            if (slots[slot] != 0) {
                repeated.accept(group, values[i]);
            }
            slots[slot] = i + 1;
        }
    }

    /** Has 32 bits. */
    private long hash(long value) {
        long mixed = (value + seed) * GOLDEN_RATIO;
        return ((mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO) >>> Integer.SIZE;
    }
}
