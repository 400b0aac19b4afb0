package io.diagon.sql.table;

import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Sort;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;

/** Sorts the numbers of groups. */
public final class GroupOrder {
    private final GroupColumn[] columns;
    private final RelFieldCollation[] keys;
    private final Execution execution;

    /** @param all the columns that the keys refer to */
    public GroupOrder(List<GroupColumn> all, List<RelFieldCollation> order, Execution execution) {
        this.execution = execution;
        keys = order.toArray(RelFieldCollation[]::new);
        columns = order.stream().map(key -> all.get(key.getFieldIndex())).toArray(GroupColumn[]::new);
    }

    /** Returns the first {@code limit} of the groups, in their order. */
    public int[] first(int limit, IntStream groups) {
        List<Integer> few = new ArrayList<>();
        PriorityQueue<Integer> kept = new PriorityQueue<>(Collections.reverseOrder(this::compare));
        groups.forEach(group -> {
            if (few.size() < limit) {
                few.add(group);
                return;
            }
            if (kept.isEmpty()) {
                kept.addAll(few);
            }
            if (compare(group, kept.element()) < 0) {
                execution.step();
                kept.remove();
                kept.add(group);
            }
        });
        return sorted(kept.isEmpty() ? few.stream() : kept.stream());
    }

    /** Returns the groups below {@code count} that come before a row of {@link GroupColumn#row}. */
    IntStream before(Object[] row, int count) {
        Object least = keys.length > 0 && keys[0].direction.isDescending() ? row[keys[0].getFieldIndex()] : null;
        IntStream.Builder found = IntStream.builder();
        for (int group = 0; group < count; group++) {
            group = least == null ? group : columns[0].skipBelow(group, count, least);
            if (group < count && isBefore(group, row)) {
                found.add(group);
            }
        }
        return found.build();
    }

    private boolean isBefore(int group, Object[] row) {
        for (int i = 0; i < keys.length; i++) {
            Object one = columns[i].get(group);
            Object other = row[keys[i].getFieldIndex()];
            int sign = one == null || other == null
                    ? Sort.compareNulls(keys[i], one == null, other == null)
                    : keys[i].direction.isDescending() ? Values.compare(other, one) : Values.compare(one, other);
            if (sign != 0) {
                return sign < 0;
            }
        }
        return false;
    }

    private int[] sorted(Stream<Integer> groups) {
        return groups.sorted((one, other) -> {
                    execution.step();
                    return compare(one, other);
                })
                .mapToInt(Integer::intValue)
                .toArray();
    }

    int compare(int one, int other) {
        for (int i = 0; i < keys.length; i++) {
            boolean lacksOne = columns[i].isNull(one);
            boolean lacksOther = columns[i].isNull(other);
            int sign = lacksOne || lacksOther
                    ? Sort.compareNulls(keys[i], lacksOne, lacksOther)
                    : keys[i].direction.isDescending()
                            ? columns[i].compare(other, one)
                            : columns[i].compare(one, other);
            if (sign != 0) {
                return sign;
            }
        }
        return 0;
    }
}
