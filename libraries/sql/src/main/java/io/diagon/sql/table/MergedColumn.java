package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.TableColumn;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** One column of the tables of all shards. Its longs are equal and ordered like their values, also for texts. */
final class MergedColumn {
    private final Part[] parts;
    private final @Nullable MergedTexts texts;

    /** The column of one table, which it reads in place. A position is that of a row, or of an element of the lists. */
    static final class Part {
        private final PackedLongs values;
        private final PackedLongs nulls;
        private final PackedLongs ends;
        private final int[] textNumbers;

        private Part(TableColumn column, int[] textNumbers) {
            values = new PackedLongs(column.getValues());
            nulls = new PackedLongs(column.getNulls());
            ends = new PackedLongs(column.getEnds());
            this.textNumbers = textNumbers;
        }

        boolean hasNulls() {
            return !nulls.isZero();
        }

        boolean isNull(int position) {
            return nulls.get(position) != 0;
        }

        /** That of a null is undefined. */
        long value(int position) {
            return textNumbers.length == 0 ? values.get(position) : textNumbers[(int) values.get(position)];
        }

        /** Copies the values from {@code from} to before {@code to}. */
        void read(int from, int to, long[] out, int offset) {
            for (int i = 0; i < to - from; i++) {
                out[offset + i] = values.get(from + i);
            }
            if (textNumbers.length > 0) {
                for (int i = offset; i < offset + to - from; i++) {
                    out[i] = textNumbers[(int) out[i]];
                }
            }
        }

        /** Where the list of a row begins, and that of the row before it ends. */
        int start(int row) {
            return ends.start(row);
        }
    }

    final boolean hasLists;

    MergedColumn(List<TableColumn> columns, MemoryAccount memory) {
        hasLists = columns.stream().anyMatch(TableColumn::hasEnds);
        texts = columns.stream().anyMatch(column -> column.getTextCount() > 0)
                ? new MergedTexts(columns, memory)
                : null;
        parts = new Part[columns.size()];
        Arrays.setAll(parts, i -> new Part(columns.get(i), texts == null ? new int[0] : texts.numbers(i)));
    }

    Part of(int table) {
        return parts[table];
    }

    Object decode(long value, Encoding encoding) {
        return texts != null ? encoding.decode(texts.text((int) value)) : encoding.decode(value);
    }

    /** A view of some cells, each with its table and its position there. It decodes a value at each read. */
    GroupColumn view(IntUnaryOperator tables, IntUnaryOperator positions, Encoding encoding) {
        return new GroupColumn() {
            @Override
            public @Nullable Object get(int cell) {
                return isNull(cell) ? null : decode(value(cell), encoding);
            }

            @Override
            public boolean isNull(int cell) {
                return parts[tables.applyAsInt(cell)].isNull(positions.applyAsInt(cell));
            }

            @Override
            public int compare(int one, int other) {
                return Long.compare(value(one), value(other));
            }

            private long value(int cell) {
                return parts[tables.applyAsInt(cell)].value(positions.applyAsInt(cell));
            }
        };
    }
}
