package io.diagon.sql.export;

import io.diagon.sql.table.ShardColumn;
import org.jspecify.annotations.Nullable;

/** Encodes rows in one format. Not thread-safe. */
interface RowWriter extends AutoCloseable {
    /** @param row has results of {@link Column#cast}. The caller may reuse it */
    void write(@Nullable Object[] row);

    /** Writes the first rows of one source for each column. */
    void write(ShardColumn[] sources, int count);

    /** Writes the end of a complete stream. */
    void finish();

    /** Begins a record that a line of up to this length leaves invalid. */
    default void beginInvalidRecord(int maxBytes) {}

    /** Only releases memory. */
    @Override
    default void close() {}
}
