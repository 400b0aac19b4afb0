package io.diagon.spark;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;

/** The rows of one response of the export API. It holds one batch of Arrow at a time. */
final class ExportStream implements AutoCloseable {
    private final HttpURLConnection http;
    private final Tail tail;
    private final RootAllocator memory = new RootAllocator();
    private final ArrowStreamReader arrow;
    private final VectorSchemaRoot batch;
    private final List<Column> columns;
    private long position;
    private int row = -1;

    ExportStream(HttpURLConnection http) throws IOException {
        this.http = http;
        tail = new Tail(http.getInputStream());
        arrow = new ArrowStreamReader(tail, memory);
        batch = arrow.getVectorSchemaRoot();
        columns = batch.getFieldVectors().stream().map(Column::of).toList();
    }

    List<Column> columns() {
        return columns;
    }

    long announcedRows() {
        return Long.parseLong(batch.getSchema().getCustomMetadata().get("diagon.rows"));
    }

    /** The number of rows up to the current one. */
    long position() {
        return position;
    }

    /** Moves to the next row. Returns false only after all announced rows. */
    boolean next() throws IOException {
        for (row++; row >= batch.getRowCount(); row = 0) {
            if (!loadBatch()) {
                return false;
            }
        }
        position++;
        return true;
    }

    /** Returns a copy of the current row. */
    InternalRow get() {
        Object[] values = new Object[columns.size()];
        Arrays.setAll(values, column -> columns.get(column).values().apply(row));
        return new GenericInternalRow(values);
    }

    private boolean loadBatch() throws IOException {
        try {
            boolean hasBatch = arrow.loadNextBatch();
            if (!hasBatch && position != announcedRows()) {
                throw new EOFException("the response has ended");
            }
            return hasBatch;
        } catch (IOException broken) {
            throw new IOException(
                    "an export broke after [" + position + "] of [" + announcedRows() + "] rows: "
                            + tail.findReason().orElse(broken.toString()),
                    broken);
        }
    }

    @Override
    public void close() throws IOException {
        http.disconnect();
        arrow.close();
        memory.close();
    }

    /** Keeps the last bytes of the response, in which the coordinator gives the reason of a failure. */
    private static final class Tail extends FilterInputStream {
        private final byte[] last = new byte[8192];

        Tail(InputStream response) {
            super(response);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, Math.min(length, last.length));
            if (count > 0) {
                System.arraycopy(last, count, last, 0, last.length - count);
                System.arraycopy(target, offset, last, last.length - count, count);
            }
            return count;
        }

        Optional<String> findReason() {
            String text = new String(last, StandardCharsets.UTF_8);
            int start = text.lastIndexOf("export failed: ");
            return start < 0
                    ? Optional.empty()
                    : Optional.of(text.substring(start).strip());
        }
    }
}
