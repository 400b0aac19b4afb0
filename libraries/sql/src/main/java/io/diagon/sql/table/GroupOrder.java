package io.diagon.sql.table;

import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Sort;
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

    /** Returns the first {@code limit} of the groups from 0 to before {@code count}, in their order. */
    public int[] first(int limit, int count) {
        if (limit >= count) {
            return sorted(IntStream.range(0, count).boxed());
        }
        PriorityQueue<Integer> kept = new PriorityQueue<>(Collections.reverseOrder(this::compare));
        for (int group = 0; group < count; group++) {
            if (group < limit) {
                kept.add(group);
            } else if (compare(group, kept.element()) < 0) {
                execution.step();
                kept.remove();
                kept.add(group);
            }
        }
        return sorted(kept.stream());
    }

    private int[] sorted(Stream<Integer> groups) {
        return groups.sorted((one, other) -> {
                    execution.step();
                    return compare(one, other);
                })
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private int compare(int one, int other) {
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
