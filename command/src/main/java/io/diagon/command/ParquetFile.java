package io.diagon.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampNanoTZVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.conf.ParquetConfiguration;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/** Writes the Arrow stream of an export as Parquet. A record is the number of a row in the current batch. */
final class ParquetFile extends WriteSupport<Integer> {
    /** The writer holds one row group in memory. */
    private static final long ROW_GROUP_BYTES = 64 << 20;

    private final List<Column> columns;
    private @Nullable RecordConsumer records;

    /** @param value writes that of a row that has one */
    private record Column(FieldVector vector, Type type, ObjIntConsumer<RecordConsumer> value) {
        void write(RecordConsumer out, int position, int row) {
            if (!vector.isNull(row)) {
                out.startField(type.getName(), position);
                value.accept(out, row);
                out.endField(type.getName(), position);
            }
        }
    }

    private ParquetFile(VectorSchemaRoot batch) {
        columns = batch.getFieldVectors().stream()
                .map(vector -> column(vector, vector.getName()))
                .toList();
        if (columns.isEmpty()) {
            throw new CommandFailure("a Parquet file needs a column, but no field is selected");
        }
    }

    /** Returns the number of rows. */
    static long write(InputStream arrow, Path file, LongConsumer onRows) throws IOException {
        long rows = 0;
        try (BufferAllocator allocator = new RootAllocator();
                ArrowStreamReader reader = new ArrowStreamReader(arrow, allocator);
                ParquetWriter<Integer> writer = new ParquetFile(reader.getVectorSchemaRoot()).new Builder(file)
                        .withConf(new PlainParquetConfiguration())
                        .withCodecFactory(new ParquetZstd())
                        .withRowGroupSize(ROW_GROUP_BYTES)
                        .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
                        .build()) {
            while (reader.loadNextBatch()) {
                int count = reader.getVectorSchemaRoot().getRowCount();
                for (int row = 0; row < count; row++) {
                    writer.write(row);
                }
                onRows.accept(count);
                rows += count;
            }
        }
        return rows;
    }

    private static Column column(FieldVector vector, String name) {
        return switch (vector) {
            case BitVector flags ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.BOOLEAN).named(name),
                        (out, row) -> out.addBoolean(flags.get(row) != 0));
            case IntVector numbers ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.INT32).named(name),
                        (out, row) -> out.addInteger(numbers.get(row)));
            case BigIntVector numbers ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.INT64).named(name),
                        (out, row) -> out.addLong(numbers.get(row)));
            case Float4Vector numbers ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.FLOAT).named(name),
                        (out, row) -> out.addFloat(numbers.get(row)));
            case Float8Vector numbers ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.DOUBLE).named(name),
                        (out, row) -> out.addDouble(numbers.get(row)));
            case VarCharVector texts ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.BINARY)
                                .as(LogicalTypeAnnotation.stringType())
                                .named(name),
                        (out, row) -> out.addBinary(Binary.fromConstantByteArray(texts.get(row))));
            case DecimalVector numbers ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.BINARY)
                                .as(LogicalTypeAnnotation.decimalType(numbers.getScale(), numbers.getPrecision()))
                                .named(name),
                        (out, row) -> out.addBinary(Binary.fromConstantByteArray(
                                numbers.getObject(row).unscaledValue().toByteArray())));
            case TimeStampVector times ->
                new Column(
                        vector,
                        Types.optional(PrimitiveTypeName.INT64)
                                .as(LogicalTypeAnnotation.timestampType(
                                        true,
                                        times instanceof TimeStampNanoTZVector ? TimeUnit.NANOS : TimeUnit.MILLIS))
                                .named(name),
                        (out, row) -> out.addLong(times.get(row)));
            case ListVector lists -> list(lists, name);
            default -> throw new CommandFailure("this version does not know the type [" + vector.getField() + "]");
        };
    }

    private static Column list(ListVector lists, String name) {
        Column element = column(lists.getDataVector(), "element");
        return new Column(lists, Types.optionalList().element(element.type).named(name), (out, row) -> {
            out.startGroup();
            if (!lists.isEmpty(row)) {
                out.startField("list", 0);
                for (int i = lists.getElementStartIndex(row); i < lists.getElementEndIndex(row); i++) {
                    out.startGroup();
                    element.write(out, 0, i);
                    out.endGroup();
                }
                out.endField("list", 0);
            }
            out.endGroup();
        });
    }

    @Override
    public WriteContext init(ParquetConfiguration unused) {
        return new WriteContext(
                new MessageType("export", columns.stream().map(Column::type).toList()), Map.of());
    }

    @Override
    @SuppressWarnings("deprecation") // it is abstract
    public WriteContext init(Configuration unused) {
        return init(new PlainParquetConfiguration());
    }

    @Override
    public void prepareForWrite(RecordConsumer consumer) {
        records = consumer;
    }

    @Override
    public void write(Integer row) {
        RecordConsumer out = Objects.requireNonNull(records);
        out.startMessage();
        for (int i = 0; i < columns.size(); i++) {
            columns.get(i).write(out, i, row);
        }
        out.endMessage();
    }

    private final class Builder extends ParquetWriter.Builder<Integer, Builder> {
        Builder(Path file) {
            super(new LocalOutputFile(file));
        }

        @Override
        protected Builder self() {
            return this;
        }

        @Override
        protected WriteSupport<Integer> getWriteSupport(ParquetConfiguration unused) {
            return ParquetFile.this;
        }

        @Override
        @SuppressWarnings("deprecation") // it is abstract
        protected WriteSupport<Integer> getWriteSupport(Configuration unused) {
            return ParquetFile.this;
        }
    }
}
