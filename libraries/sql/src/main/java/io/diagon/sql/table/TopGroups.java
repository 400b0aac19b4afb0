package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Sort;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelFieldCollation;
import org.jspecify.annotations.Nullable;

/** Keeps the first groups of batches that ascend by their keys. Not thread-safe. */
public final class TopGroups {
    private final List<RelFieldCollation> order;
    private final List<RelFieldCollation> totalOrder;
    private final int limit;
    private final Execution execution;
    private final MemoryAccount memory;
    private final List<Object[]> rows = new ArrayList<>();

    /** A later group must come before this row. It loses a tie, because its keys are greater. */
    private Object @Nullable [] bound;

    private int paidRows;

    /** @param totalOrder the order, and then all keys ascending */
    public TopGroups(
            List<RelFieldCollation> order,
            List<RelFieldCollation> totalOrder,
            int limit,
            Execution execution,
            MemoryAccount memory) {
        this.order = order;
        this.totalOrder = totalOrder;
        this.limit = limit;
        this.execution = execution;
        this.memory = memory;
    }

    /** Offers the groups from 0 to before {@code count}. */
    public void add(List<GroupColumn> columns, int count) {
        if (rows.size() >= (bound == null ? limit : 2 * limit)) {
            bound = rows().getLast();
        }
        IntStream candidates = bound == null
                ? IntStream.range(0, count)
                : new GroupOrder(columns, order, execution).before(bound, count);
        for (int group : new GroupOrder(columns, totalOrder, execution).first(limit, candidates)) {
            rows.add(GroupColumn.row(columns, group));
            if (rows.size() > paidRows) {
                paidRows++;
                memory.add(Values.bytes(rows.getLast()), "groups");
            }
        }
    }

    /** Returns the first groups so far, in their order. */
    public List<Object[]> rows() {
        rows.sort(Sort.order(order, execution));
        rows.subList(Math.min(limit, rows.size()), rows.size()).clear();
        return rows;
    }
}
