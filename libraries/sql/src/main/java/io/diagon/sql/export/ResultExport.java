package io.diagon.sql.export;

import com.google.common.collect.Lists;
import io.diagon.memory.MemoryAccount;
import io.diagon.sql.Result;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Values;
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
        List<Column> columns = IntStream.range(0, result.columns().size())
                .mapToObj(this::column)
                .toList();
        @Nullable Object[] row = new Object[columns.size()];
        Consumer<RowWriter> rows = writer -> result.rows().forEach(values -> {
            Arrays.setAll(row, i -> columns.get(i).cast(values[i]));
            writer.write(row);
        });
        ExportFormat.ARROW.send(columns, result.rows().size(), rows, sink, memory);
    }

    private Column column(int position) {
        Result.Column column = result.columns().get(position);
        List<Object> values = Lists.transform(result.rows(), row -> row[position]);
        ColumnType type = ColumnType.of(column.valueType());
        if (type == ColumnType.INT32) {
            type = ColumnType.INT64; // SQL computes integers in 64 bits
        } else if (type == ColumnType.MICROS
                && Values.each(values)
                        .anyMatch(time -> Times.toTimestamp(time).get(ChronoField.NANO_OF_SECOND) % 1000 != 0)) {
            type = ColumnType.NANOS;
        }
        boolean isList = type != ColumnType.JSON
                && (column.type().equals("array") || values.stream().anyMatch(List.class::isInstance));
        return new Column(column.title(), type, isList, Map.of("diagon.type", column.type()));
    }
}
