package io.diagon.sql.table;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Finds the lists that the rows of each group have in one column of a batch. */
final class GroupLists {
    private final GroupBatch batch;
    private final MergedColumn column;

    /** By group: its first row. By row: the next one of its group. -1: none. */
    private final int[] first;

    private final int[] next;
    private final int[] sizes;

    /** The elements from {@code from} to before {@code to} of a table follow {@code offset} others of their group. */
    interface Visitor {
        void accept(int table, int from, int to, int offset);
    }

    /** @param owners the group of each row; -1: the row is left out */
    GroupLists(GroupBatch batch, MergedColumn column, int[] owners, int groups) {
        this.batch = batch;
        this.column = column;
        batch.memory().add(Integer.BYTES * (2L * groups + owners.length), "groups");
        first = new int[groups];
        next = new int[owners.length];
        sizes = new int[groups];
        Arrays.fill(first, -1);
        for (int row = owners.length - 1; row >= 0; row--) {
            if (owners[row] >= 0) {
                next[row] = first[owners[row]];
                first[owners[row]] = row;
                sizes[owners[row]] += start(row, 1) - start(row, 0);
            }
        }
    }

    private int start(int row, int ahead) {
        return column.of(batch.tables[row]).start(batch.position(row) + ahead);
    }

    /** The elements of all lists of the group. */
    int size(int group) {
        return sizes[group];
    }

    int maxSize() {
        return IntStream.of(sizes).max().orElse(0);
    }

    void forEach(int group, Visitor visitor) {
        for (int row = first[group], offset = 0; row >= 0; row = next[row]) {
            int from = start(row, 0);
            int to = start(row, 1);
            visitor.accept(batch.tables[row], from, to, offset);
            offset += to - from;
        }
    }
}
