package io.diagon.sql.export;

import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.sql.table.ShardColumn;
import io.diagon.sql.value.Values;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeNanoVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.DateUnit;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Writes rows as record batches in Arrow's streaming format. One batch at a time is in memory, outside the heap. */
final class ArrowRows implements RowWriter {
    private static final int BATCH_ROWS = 1 << 16;
    private static final int BATCH_BYTES = 2 << 20;
    private static final int MEASURED_ROWS = 512;

    private final List<Column> columns;
    private final RecordStream out;
    private final MemoryAccount memory;
    private final BufferAllocator allocator = new RootAllocator();
    private final VectorSchemaRoot batch;
    private final FieldVector[] vectors;
    /** Is never closed, because that would mark a failed stream as complete. */
    private final ArrowStreamWriter writer;

    private int rows;
    private long bytes;
    private long reservedBytes;

    ArrowRows(List<Column> columns, long count, RecordStream out, MemoryAccount memory) {
        this.columns = columns;
        this.out = out;
        this.memory = memory;
        Schema schema = new Schema(
                columns.stream().map(ArrowRows::field).toList(), Map.of("diagon.rows", Long.toString(count)));
        batch = VectorSchemaRoot.create(schema, allocator);
        vectors = batch.getFieldVectors().toArray(FieldVector[]::new);
        batch.getFieldVectors().forEach(vector -> vector.setInitialCapacity(1)); // the default takes 48 KB for each
        writer = new ArrowStreamWriter(batch, null, out);
        writeMessage(writer::start);
    }

    private static Field field(Column column) {
        ArrowType type =
                switch (column.type()) {
                    case BOOLEAN -> ArrowType.Bool.INSTANCE;
                    case INT32 -> new ArrowType.Int(Integer.SIZE, true);
                    case INT64 -> new ArrowType.Int(Long.SIZE, true);
                    case DECIMAL -> new ArrowType.Decimal(20, 0, 128);
                    case FLOAT32 -> new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE);
                    case FLOAT64 -> new ArrowType.FloatingPoint(FloatingPointPrecision.DOUBLE);
                    case MILLIS -> new ArrowType.Timestamp(TimeUnit.MILLISECOND, "UTC");
                    case MICROS -> new ArrowType.Timestamp(TimeUnit.MICROSECOND, "UTC");
                    case NANOS -> new ArrowType.Timestamp(TimeUnit.NANOSECOND, "UTC");
                    case DATE -> new ArrowType.Date(DateUnit.DAY);
                    case TIME -> new ArrowType.Time(TimeUnit.NANOSECOND, Long.SIZE);
                    case TEXT, JSON -> ArrowType.Utf8.INSTANCE;
                };
        return new Field(
                column.name(),
                new FieldType(true, column.isList() ? ArrowType.List.INSTANCE : type, null, column.metadata()),
                column.isList() ? List.of(Field.nullable("item", type)) : List.of());
    }

    @Override
    public void write(@Nullable Object[] row) {
        for (int i = 0; i < row.length; i++) {
            setRow(columns.get(i), vectors[i], rows, row[i]);
        }
        if (++rows == BATCH_ROWS || bytes >= BATCH_BYTES) {
            writeBatch();
        }
    }

    @Override
    public void write(ShardColumn[] sources, int count) {
        writeBatch();
        for (int from = 0; from < count; ) {
            rows = fittingRows(sources, from, Math.min(BATCH_ROWS, count - from));
            for (int i = 0; i < sources.length; i++) {
                Column column = columns.get(i);
                if (!new ArrowColumn(sources[i], from, rows).tryCopy(column, vectors[i])) {
                    for (int row = 0; row < rows; row++) {
                        setRow(column, vectors[i], row, column.cast(sources[i], from + row));
                    }
                }
            }
            from += rows;
            writeBatch();
        }
    }

    /** Many rows may share one long text, so the size of a page does not bound that of its batch. */
    private static int fittingRows(ShardColumn[] sources, int from, int maxRows) {
        int count = 0;
        long free = BATCH_BYTES;
        for (int step = Math.min(MEASURED_ROWS, maxRows); step > 0; step = Math.min(step, maxRows - count)) {
            long needed = 0;
            for (ShardColumn source : sources) {
                needed += source.decodedBytes(from + count, from + count + step);
            }
            if (needed <= free) {
                free -= needed;
                count += step;
            } else {
                step /= 2;
            }
        }
        return Math.max(1, count);
    }

    private void setRow(Column column, FieldVector vector, int row, @Nullable Object value) {
        if (!(value instanceof List<?> array)) {
            set(column, vector, row, value);
        } else if (vector instanceof ListVector lists) {
            int position = lists.startNewValue(row);
            for (Object each : array) {
                set(column, lists.getDataVector(), position++, each);
            }
            lists.endValue(row, array.size());
            bytes += Integer.BYTES;
        } else if (Values.each(array).count() <= 1) {
            set(column, vector, row, Values.unwrap(array));
        } else {
            throw SearchException.invalid(
                    "a field has several values, so [arrays] must name it [" + column.name() + "]");
        }
    }

    private void set(Column column, FieldVector vector, int position, @Nullable Object value) {
        bytes += Long.BYTES;
        if (value == null) {
            return;
        }
        try {
            switch (column.type()) {
                case BOOLEAN -> ((BitVector) vector).setSafe(position, (Boolean) value ? 1 : 0);
                case INT32 -> ((IntVector) vector).setSafe(position, Math.toIntExact((Long) value));
                case INT64 -> ((BigIntVector) vector).setSafe(position, (Long) value);
                case DECIMAL -> ((DecimalVector) vector).setSafe(position, new BigDecimal((BigInteger) value));
                case FLOAT32 -> ((Float4Vector) vector).setSafe(position, (Float) value);
                case FLOAT64 -> ((Float8Vector) vector).setSafe(position, (Double) value);
                case MILLIS -> ((TimeStampVector) vector).setSafe(position, sinceEpoch(value, ChronoUnit.MILLIS));
                case MICROS -> ((TimeStampVector) vector).setSafe(position, sinceEpoch(value, ChronoUnit.MICROS));
                case NANOS -> ((TimeStampVector) vector).setSafe(position, sinceEpoch(value, ChronoUnit.NANOS));
                case DATE ->
                    ((DateDayVector) vector).setSafe(position, Math.toIntExact(((LocalDate) value).toEpochDay()));
                case TIME -> ((TimeNanoVector) vector).setSafe(position, ((LocalTime) value).toNanoOfDay());
                case TEXT, JSON -> {
                    byte[] text = ((ByteString) value).toByteArray();
                    bytes += text.length;
                    ((VarCharVector) vector).setSafe(position, text);
                }
            }
        } catch (ArithmeticException overflow) {
            throw column.cannotHold(value);
        }
    }

    private static long sinceEpoch(Object time, ChronoUnit unit) {
        return Instant.EPOCH.until(((LocalDateTime) time).toInstant(ZoneOffset.UTC), unit);
    }

    private void writeBatch() {
        if (rows == 0) {
            return;
        }
        batch.setRowCount(rows);
        memory.add(allocator.getAllocatedMemory() - reservedBytes, "response"); // vectors only grow
        reservedBytes = allocator.getAllocatedMemory();
        writeMessage(writer::writeBatch);
        batch.getFieldVectors().forEach(FieldVector::reset);
        rows = 0;
        bytes = 0;
    }

    @Override
    public void finish() {
        writeBatch();
        writeMessage(writer::end);
    }

    private interface Message {
        void write() throws IOException;
    }

    private void writeMessage(Message message) {
        try {
            message.write();
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
        out.endRecord();
    }

    /** Announces a message that is longer than the line. */
    @Override
    public void beginInvalidRecord(int maxBytes) {
        out.write(ByteBuffer.allocate(2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MessageSerializer.IPC_CONTINUATION_TOKEN)
                .putInt(2 * maxBytes)
                .array());
        out.write('\n');
    }

    @Override
    public void close() {
        batch.close();
        allocator.close();
    }
}
