package io.diagon.sql.run;

import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.sql.function.Accumulator;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.WindowFunction;
import io.diagon.sql.spill.Reservation;
import io.diagon.sql.spill.RowBuffer;
import io.diagon.sql.value.RelTypes;
import java.util.Comparator;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexWindow;
import org.jspecify.annotations.Nullable;

/**
 * Collects the sorted entries of a {@link Window} one partition at a time, and computes the function for them. A method
 * that returns false needs no more entries.
 */
final class WindowPartition implements AutoCloseable {
    private final RexOver call;
    private final RexWindow window;
    private final @Nullable WindowFunction function;
    private final Comparator<Object[]> byPartition;
    private final Comparator<Object[]> byOrder;
    private final Execution execution;
    private final Sink sink;

    /** The position of the first argument in an entry. */
    private final int argument;

    private final RowBuffer entries;
    private final Reservation stateMemory;
    private final DeferredValues deferred;
    private Object[] lastEntry = {};

    interface Sink {
        boolean accept(Object[] entry, @Nullable Object value);
    }

    WindowPartition(
            RexOver call,
            Comparator<Object[]> byPartition,
            Comparator<Object[]> byOrder,
            Execution execution,
            Sink sink) {
        this.call = call;
        this.byPartition = byPartition;
        this.byOrder = byOrder;
        this.execution = execution;
        this.sink = sink;
        window = call.getWindow();
        function = WindowFunction.find(call.getOperator().getName()).orElse(null);
        argument = window.partitionKeys.size() + window.orderKeys.size();
        entries = new RowBuffer(execution.workspace());
        stateMemory = new Reservation(execution.workspace());
        deferred = new DeferredValues(execution.workspace(), stateMemory);
    }

    boolean add(Object[] entry) {
        boolean continues = entries.size() == 0 || byPartition.compare(lastEntry, entry) == 0;
        lastEntry = entry;
        return (continues || finish()) && entries.add(entry);
    }

    /** Ends the current partition. */
    boolean finish() {
        long size = entries.size();
        RowBuffer.Cursor current = entries.cursor();
        RowBuffer.Cursor peers = entries.cursor();
        RowBuffer.Cursor others = entries.cursor();
        Frames frames = new Frames(others);
        long lower = Window.distance(window.getLowerBound());
        long upper = Window.distance(window.getUpperBound());
        long denseRank = 0;
        long firstPeer = 0;
        long endOfPeers = 0;
        for (long i = 0; i < size; i++) {
            execution.step();
            Object[] entry = current.get(i);
            if (i == endOfPeers) {
                firstPeer = i;
                denseRank++;
                do {
                    endOfPeers++;
                } while (endOfPeers < size && byOrder.compare(entry, peers.get(endOfPeers)) == 0);
            }
            long from = window.isRows() ? Math.clamp(i + lower, 0, size) : 0;
            long to = window.isRows() ? Math.clamp(i + upper + 1, from, size) : endOfPeers;
            Object value =
                    switch (function) {
                        case ROW_NUMBER -> i + 1;
                        case RANK -> firstPeer + 1;
                        case DENSE_RANK -> denseRank;
                        case NTILE -> tile(i, size, entry[argument]);
                        case FIRST_VALUE -> from < to ? others.get(from)[argument] : null;
                        case LAST_VALUE -> from < to ? others.get(to - 1)[argument] : null;
                        case LAG, LEAD -> {
                            long rows = entry[argument + 1] instanceof Long distance ? distance : 0;
                            long other = function == WindowFunction.LAG ? i - rows : i + rows;
                            yield other >= 0 && other < size ? others.get(other)[argument] : entry[argument + 2];
                        }
                        case null -> frames.aggregate(from, to);
                    };
            if (!sink.accept(entry, value)) {
                return false;
            }
        }
        entries.clear();
        stateMemory.clear();
        return true;
    }

    /** The first tiles have one row more. */
    private static long tile(long position, long rows, @Nullable Object count) {
        if (!(count instanceof Long tiles) || tiles < 1) {
            throw SearchException.invalid("[ntile] needs a whole number above 0");
        }
        long size = rows / tiles;
        long inLarger = rows % tiles * (size + 1);
        return 1 + (position < inLarger ? position / (size + 1) : rows % tiles + (position - inLarger) / size);
    }

    /** A frame that only grows adds its new rows. A frame that moves is computed again. */
    private final class Frames {
        private final RowBuffer.Cursor cursor;
        private @Nullable Accumulator state;
        private @Nullable Object result;
        private long first;
        private long end;

        Frames(RowBuffer.Cursor cursor) {
            this.cursor = cursor;
        }

        @Nullable
        Object aggregate(long from, long to) {
            if (state != null && from == first && to == end) {
                return result;
            }
            if (state == null || from != first) {
                stateMemory.clear();
                state = new Accumulator(Aggregate.valueOf(call.getOperator().getName()), call.isDistinct());
                first = from;
                end = from;
            }
            // Only a frame that cannot grow again may defer its values.
            MemoryAccount memory = to == entries.size() ? deferred : stateMemory;
            int arguments = call.getOperands().size();
            for (; end < to; end++) {
                execution.step();
                Object[] entry = cursor.get(end);
                state.add(arguments == 0 ? true : entry[argument], arguments > 1 ? entry[argument + 1] : null, memory);
            }
            deferred.finish();
            result = state.result(RelTypes.typeOf(call));
            return result;
        }
    }

    @Override
    public void close() {
        entries.close();
        deferred.close();
        stateMemory.close();
    }
}
