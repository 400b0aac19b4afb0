package io.diagon.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.zstd.ZstdInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.TimeStampNanoTZVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory.BytesInputDecompressor;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.schema.MessageType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParquetFileTest {
    private static final class ReadingZstd extends ParquetZstd implements BytesInputDecompressor {
        @Override
        public BytesInputDecompressor getDecompressor(CompressionCodecName name) {
            return this;
        }

        @Override
        public BytesInput decompress(BytesInput page, int size) throws IOException {
            return BytesInput.from(new ZstdInputStream(page.toInputStream()).readNBytes(size));
        }

        @Override
        public void decompress(ByteBuffer page, int packedSize, ByteBuffer out, int size) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    @Tag("full")
    void keepsNullsEmptyListsAndNanoseconds(@TempDir Path directory) throws IOException {
        ByteArrayOutputStream arrow = new ByteArrayOutputStream();
        try (BufferAllocator allocator = new RootAllocator();
                ListVector lists = ListVector.empty("a.b", allocator);
                TimeStampVector times = new TimeStampNanoTZVector("t", allocator, "UTC")) {
            lists.<VarCharVector>addOrGetVector(FieldType.nullable(ArrowType.Utf8.INSTANCE))
                    .getVector()
                    .setSafe(1, new byte[] {'x'});
            lists.startNewValue(0);
            lists.endValue(0, 2);
            lists.startNewValue(1);
            times.setSafe(2, 7);
            VectorSchemaRoot batch = VectorSchemaRoot.of(lists, times);
            batch.setRowCount(3);
            try (ArrowStreamWriter writer = new ArrowStreamWriter(batch, null, arrow)) {
                writer.writeBatch();
            }
        }
        Path file = directory.resolve("rows.parquet");
        assertThat(ParquetFile.write(new ByteArrayInputStream(arrow.toByteArray()), file, _ -> {}))
                .isEqualTo(3);

        ParquetReadOptions options = ParquetReadOptions.builder(new PlainParquetConfiguration())
                .withCodecFactory(new ReadingZstd())
                .build();
        try (ParquetFileReader reader = ParquetFileReader.open(new LocalInputFile(file), options)) {
            MessageType schema = reader.getFileMetaData().getSchema();
            assertThat(schema.toString()).contains("a.b (LIST)", "element (STRING)", "t (TIMESTAMP(NANOS,true))");
            var rows = new ColumnIOFactory()
                    .getColumnIO(schema)
                    .getRecordReader(reader.readNextRowGroup(), new GroupRecordConverter(schema));
            assertThat(Stream.generate(rows::read)
                            .limit(3)
                            .map(row -> row.toString().replaceAll("\\s+", " ").strip()))
                    .containsExactly("a.b list list element: x", "a.b", "t: 7");
        }
    }
}
