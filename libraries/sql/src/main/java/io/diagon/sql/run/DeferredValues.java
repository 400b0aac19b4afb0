package io.diagon.sql.run;

import io.diagon.sql.function.Accumulator;
import io.diagon.sql.spill.Reservation;
import io.diagon.sql.spill.SortedRows;
import io.diagon.sql.spill.Workspace;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values of distinct aggregates and of percentiles that do not fit into the heap of their accumulators. */
final class DeferredValues implements Accumulator.Overflow, AutoCloseable {
    private static final int BYTES_OF_AN_OWNER = 48;
    private static final Comparator<Object[]> BY_VALUE = Comparator.<Object[]>comparingInt(entry -> (Integer) entry[0])
            .thenComparing(entry -> entry[1], Values::compare);

    private final Workspace workspace;
    private final Reservation memory;

    /** An entry has the number of its owner, and a value. */
    private final List<Accumulator> owners = new ArrayList<>();

    private final Map<Accumulator, Integer> numbers = new HashMap<>();
    private final SortedRows sorted;
    private @Nullable DistinctRows distinct;

    /** @param memory of the accumulators */
    DeferredValues(Workspace workspace, Reservation memory) {
        this.workspace = workspace;
        this.memory = memory;
        this.sorted = new SortedRows(workspace, BY_VALUE);
    }

    @Override
    public void add(long bytes, String label) {
        memory.add(bytes, label);
    }

    @Override
    public boolean isFull() {
        return memory.isFull();
    }

    @Override
    public void deferDistinct(Accumulator owner, Object value) {
        if (distinct == null) {
            distinct = new DistinctRows(workspace, 1, entry -> {
                owners.get((Integer) entry[0]).addDistinct(entry[1], this);
                return true;
            });
        }
        distinct.addFrom(0, entry(owner, value));
    }

    @Override
    public void deferSorted(Accumulator owner, Object value) {
        sorted.add(entry(owner, value));
    }

    private Object[] entry(Accumulator owner, Object value) {
        Integer number = numbers.computeIfAbsent(owner, _ -> {
            memory.add(BYTES_OF_AN_OWNER, "groups");
            owners.add(owner);
            return owners.size() - 1;
        });
        return new Object[] {number, value};
    }

    /** Returns all values to their accumulators, which take no more rows then. Other accumulators may follow. */
    void finish() {
        if (owners.isEmpty()) {
            return;
        }
        if (distinct != null) {
            distinct.finish();
            distinct = null;
        }
        sorted.drain(entry -> {
            owners.get((Integer) entry[0]).addSorted(entry[1], this);
            return true;
        });
        owners.clear();
        numbers.clear();
    }

    @Override
    public void close() {
        if (distinct != null) {
            distinct.close();
        }
        sorted.close();
    }
}
