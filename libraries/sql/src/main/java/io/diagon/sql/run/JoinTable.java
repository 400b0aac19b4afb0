package io.diagon.sql.run;

import io.diagon.sql.spill.Reservation;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexInputRef;
import org.jspecify.annotations.Nullable;

/** Right rows of a join in the heap, by their keys. A method with a sink returns whether the sink wants more rows. */
final class JoinTable implements AutoCloseable {
    private static final int BYTES_OF_AN_ENTRY = 36;
    private static final int BYTES_OF_A_KEY = 48;

    private final HashJoin join;
    private final Execution execution;
    private final Formula[] leftKeys;
    private final Formula[] rightKeys;
    private final Formula condition;
    private final Reservation memory;

    /** An only key that is a column is the same object as the value in its row. */
    private final boolean sharesKeys;

    private List<Entry> entries = new ArrayList<>();
    private Map<Object, Entry> firstByKey = new HashMap<>();

    enum Probe {
        MATCHED,
        UNMATCHED,
        /** The sink needs no more rows. */
        STOPPED
    }

    /** A right row, and the next one with the same key. The first one of a key also knows the last one. */
    private static final class Entry {
        final Object[] row;

        @Nullable
        Entry next;

        Entry last = this;
        boolean isMatched;

        Entry(Object[] row) {
            this.row = row;
        }
    }

    JoinTable(HashJoin join, Execution execution) {
        this.join = join;
        this.execution = execution;
        leftKeys = Formula.all(join.keys().stream().map(HashJoin.Key::left).toList(), execution);
        rightKeys = Formula.all(join.keys().stream().map(HashJoin.Key::right).toList(), execution);
        condition = Formula.of(join.rest(), execution);
        memory = new Reservation(execution.workspace());
        sharesKeys = rightKeys.length == 1 && join.keys().getFirst().right() instanceof RexInputRef;
    }

    @Nullable
    Object leftKey(Object[] row) {
        return key(leftKeys, row);
    }

    @Nullable
    Object rightKey(Object[] row) {
        return key(rightKeys, row);
    }

    /** Returns null for a row that cannot match, the value of an only key, and else a list. */
    private @Nullable Object key(Formula[] formulas, Object[] row) {
        Object[] values = Formula.evaluateAll(formulas, row);
        for (int i = 0; i < values.length; i++) {
            values[i] = Values.asKey(values[i]);
            if (values[i] == null && !join.keys().get(i).matchesNull()) {
                return null;
            }
        }
        return values.length == 1 && values[0] != null ? values[0] : Arrays.asList(values);
    }

    /** Returns true, like a sink that wants all rows. */
    boolean add(Object[] row) {
        Object key = rightKey(row);
        if (!needsRight(key)) {
            return true;
        }
        memory.add(BYTES_OF_AN_ENTRY + Values.bytes(row), "join");
        Entry entry = new Entry(row);

        Entry first = key == null ? null : firstByKey.putIfAbsent(key, entry);
        if (first == null) {
            memory.add(BYTES_OF_A_KEY + (sharesKeys ? 0 : Values.bytes(key)), "join");
        } else {
            first.last.next = entry;
            first.last = entry;
        }
        return entries.add(entry);
    }

    /** Only an outer join needs a row that cannot match. */
    boolean needsRight(@Nullable Object key) {
        return key != null || join.type().generatesNullsOnLeft();
    }

    boolean isFull() {
        return memory.isFull();
    }

    Set<Object> keys() {
        return firstByKey.keySet();
    }

    /** Emits the pairs of a left row. */
    Probe probe(Object[] row, Predicate<Object[]> sink) {
        Probe result = Probe.UNMATCHED;
        for (Entry other = firstByKey.get(leftKey(row)); other != null; other = other.next) {
            execution.step();
            Object[] both = pair(row, other.row);
            if (condition.holds(both)) {
                result = Probe.MATCHED;
                other.isMatched = true;
                if (!join.type().projectsRight()) {
                    break;
                } else if (!sink.test(both)) {
                    return Probe.STOPPED;
                }
            }
        }
        return result;
    }

    /** Emits a left row alone if the type of the join asks for it. The row has met all right rows. */
    boolean endLeft(Object[] row, boolean hasMatch, Predicate<Object[]> sink) {
        if (join.type() == (hasMatch ? JoinRelType.SEMI : JoinRelType.ANTI)) {
            return sink.test(Arrays.copyOf(row, join.leftWidth()));
        }
        return hasMatch || !join.type().generatesNullsOnRight() || sink.test(pair(row, new Object[join.rightWidth()]));
    }

    /** Emits the unmatched rows if the type of the join asks for them. They have met all left rows. */
    boolean endRight(Predicate<Object[]> sink) {
        return !join.type().generatesNullsOnLeft() || drainUnmatched(row -> sink.test(pair(new Object[0], row)));
    }

    /** Clears the table. */
    boolean drainUnmatched(Predicate<Object[]> sink) {
        boolean goesOn = entries.stream().allMatch(entry -> {
            execution.step();
            return entry.isMatched || sink.test(entry.row);
        });
        clear();
        return goesOn;
    }

    private Object[] pair(Object[] left, Object[] right) {
        Object[] both = Arrays.copyOf(left, join.leftWidth() + right.length);
        System.arraycopy(right, 0, both, join.leftWidth(), right.length);
        return both;
    }

    void clear() {
        entries = new ArrayList<>();
        firstByKey = new HashMap<>();
        memory.clear();
    }

    @Override
    public void close() {
        memory.close();
    }
}
