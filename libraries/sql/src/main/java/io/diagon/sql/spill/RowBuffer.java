package io.diagon.sql.spill;

import io.diagon.sql.value.Values;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A list of rows that moves to the spill file when it is too large. All rows are added before the first read. */
public final class RowBuffer implements AutoCloseable {
    private static final int ROWS_PER_OFFSET = 256;
    private static final long[] NO_OFFSETS = {};

    private final Workspace workspace;
    private final Reservation memory;
    private List<Object[]> rows = new ArrayList<>();
    private @Nullable BlockStream stream;
    private long[] offsets = NO_OFFSETS;
    private long size;

    /** Reads rows by their numbers. It is fastest in ascending order. */
    public interface Cursor {
        Object[] get(long number);
    }

    public RowBuffer(Workspace workspace) {
        this.workspace = workspace;
        this.memory = new Reservation(workspace);
    }

    /** Returns true, like a sink that wants all rows. */
    public boolean add(Object[] row) {
        if (stream != null || memory.isFull()) {
            write(row);
        } else {
            memory.add(Values.bytes(row), "rows");
            rows.add(row);
            size++;
        }
        return true;
    }

    /** Appends a row, and keeps none in the heap. */
    void write(Object[] row) {
        if (stream == null) {
            List<Object[]> earlier = rows;
            clear();
            stream = new BlockStream(workspace.file(), memory);
            earlier.forEach(this::write);
        }
        if (size % ROWS_PER_OFFSET == 0) {
            int index = (int) (size / ROWS_PER_OFFSET);
            if (index == offsets.length) {
                memory.add(Long.BYTES * (index + 1L), "rows");
                offsets = Arrays.copyOf(offsets, 2 * index + 1);
            }
            offsets[index] = stream.position();
        }
        RowCodec.writeRow(row, stream);
        size++;
    }

    /** Frees the buffer for writes. */
    void seal() {
        if (stream != null) {
            stream.seal();
        }
    }

    /** The number of rows. */
    public long size() {
        return size;
    }

    /** Its memory counts until {@link #clear}. */
    public Cursor cursor() {
        return stream == null ? number -> rows.get((int) number) : new FileCursor(stream.new Reader());
    }

    /** A view with one {@link Cursor}. */
    public List<Object[]> asList() {
        Cursor cursor = cursor();
        return new AbstractList<>() {
            @Override
            public Object[] get(int index) {
                return cursor.get(index);
            }

            @Override
            public int size() {
                return Math.toIntExact(size);
            }
        };
    }

    /** Gives the rows to a sink while it wants them, and clears the list. Returns whether the sink wants more. */
    public boolean drain(Predicate<Object[]> sink) {
        Cursor cursor = cursor();
        boolean goesOn = true;
        for (long i = 0; goesOn && i < size; i++) {
            workspace.step().run();
            goesOn = sink.test(cursor.get(i));
        }
        clear();
        return goesOn;
    }

    /** Removes all rows. The list can be used again. */
    public void clear() {
        if (stream != null) {
            stream.free();
        }
        stream = null;
        rows = new ArrayList<>();
        offsets = NO_OFFSETS;
        size = 0;
        memory.clear();
    }

    @Override
    public void close() {
        clear();
    }

    private final class FileCursor implements Cursor {
        private final BlockStream.Reader reader;
        private long next;

        /** The row of the last seek. The frame of a window returns to it, or to the row after it. */
        private long mark;

        private long offsetOfMark;

        FileCursor(BlockStream.Reader reader) {
            this.reader = reader;
        }

        @Override
        public Object[] get(long number) {
            assert number < size;
            if (number != next) {
                seek(number);
            }
            next = number + 1;
            return RowCodec.readRow(reader);
        }

        private void seek(long number) {
            if (mark > number || mark / ROWS_PER_OFFSET != number / ROWS_PER_OFFSET) {
                mark = number - number % ROWS_PER_OFFSET;
                offsetOfMark = offsets[(int) (number / ROWS_PER_OFFSET)];
            }
            for (reader.position = offsetOfMark; mark < number; mark++) {
                RowCodec.readRow(reader);
            }
            offsetOfMark = reader.position;
        }
    }
}
