package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Table;
import io.diagon.protocol.aggregation.TableColumn;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One column of the tables of all shards, one table after the other. Its longs are equal and ordered like their values,
 * also for texts.
 */
final class MergedColumn {
    /** A null has 0. */
    final long[] values;

    final boolean[] nulls;
    private final @Nullable MergedTexts texts;

    /** A column of lists has their elements. */
    MergedColumn(List<Table> tables, int position, MemoryAccount memory) {
        List<TableColumn> columns = new ArrayList<>();
        int[] starts = new int[tables.size() + 1];
        boolean hasTexts = false;
        for (Table table : tables) {
            TableColumn column = table.getColumns(position);
            int size = column.hasEnds() ? new PackedLongs(column.getEnds()).start(table.getRows()) : table.getRows();
            starts[columns.size() + 1] = Math.addExact(starts[columns.size()], size);
            hasTexts |= column.getTextCount() > 0;
            columns.add(column);
        }
        memory.add((Long.BYTES + 1L) * starts[tables.size()], "groups");
        values = new long[starts[tables.size()]];
        nulls = new boolean[values.length];
        texts = hasTexts ? new MergedTexts(columns, memory) : null;
        for (int i = 0; i < columns.size(); i++) {
            read(columns.get(i), texts == null ? new int[0] : texts.numbers(i), starts[i], starts[i + 1]);
        }
    }

    private void read(TableColumn column, int[] textNumbers, int from, int to) {
        PackedLongs own = new PackedLongs(column.getValues());
        PackedLongs ownNulls = new PackedLongs(column.getNulls());
        for (int i = from; i < to; i++) {
            if (ownNulls.get(i - from) != 0) {
                nulls[i] = true;
            } else {
                values[i] = textNumbers.length == 0 ? own.get(i - from) : textNumbers[(int) own.get(i - from)];
            }
        }
    }

    @Nullable
    Object get(int row, Encoding encoding) {
        return nulls[row]
                ? null
                : texts != null ? encoding.decode(texts.text((int) values[row])) : encoding.decode(values[row]);
    }
}
