package io.diagon.sql.export;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.Result;
import java.time.LocalDateTime;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Streams the result of a query as Arrow. All rows are known, so the schema follows from them. */
public record ResultExport(Result result) {
    /** Blocks until the sink has the whole stream. */
    public void send(RecordStream.Sink sink, MemoryAccount memory) {
        // One pass, because the rows may be in a file.
        boolean[] hasLists = new boolean[result.columns().size()];
        boolean[] hasNanos = new boolean[hasLists.length];
        for (Object[] values : result.rows()) {
            for (int i = 0; i < hasLists.length; i++) {
                hasLists[i] |= values[i] instanceof List;
                hasNanos[i] |= hasNanos(values[i]);
            }
        }
        List<Column> columns = IntStream.range(0, result.columns().size())
                .mapToObj(i -> column(result.columns().get(i), hasLists[i], hasNanos[i]))
                .toList();
        @Nullable Object[] row = new Object[columns.size()];
        Consumer<RowWriter> rows = writer -> result.rows().forEach(values -> {
            Arrays.setAll(row, i -> columns.get(i).cast(values[i]));
            writer.write(row);
        });
        ExportFormat.ARROW.send(columns, result.rows().size(), rows, sink, memory);
    }

    private static boolean hasNanos(@Nullable Object value) {
        return value instanceof List<?> several
                ? several.stream().anyMatch(ResultExport::hasNanos)
                : value instanceof LocalDateTime time && time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0;
    }

    private static Column column(Result.Column column, boolean hasLists, boolean hasNanos) {
        ColumnType type = ColumnType.of(column.valueType());
        if (type == ColumnType.INT32) {
            type = ColumnType.INT64; // SQL computes integers in 64 bits
        } else if (type == ColumnType.MICROS && hasNanos) {
            type = ColumnType.NANOS;
        }
        boolean isList = type != ColumnType.JSON && (column.type().equals("array") || hasLists);
        return new Column(column.title(), type, isList, Map.of("diagon.type", column.type()));
    }
}
