package io.diagon.sql.export;

import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The formats of a stream of rows. */
public enum ExportFormat {
    ARROW("application/vnd.apache.arrow.stream"),
    NDJSON("application/x-ndjson");

    private static final int MAX_FAILURE_BYTES = 4000;

    private final String contentType;

    ExportFormat(String contentType) {
        this.contentType = contentType;
    }

    /** The headers of an HTTP response with this many rows. */
    public Map<String, String> headers(long rows) {
        return Map.of("Content-Type", contentType, "Diagon-Rows", Long.toString(rows));
    }

    /** Sends a whole stream. After a failure, the sink has got nothing or an invalid stream. */
    void send(
            List<Column> columns, long count, Consumer<RowWriter> rows, RecordStream.Sink sink, MemoryAccount memory) {
        RecordStream out = new RecordStream(sink, memory);
        try (RowWriter writer =
                this == ARROW ? new ArrowRows(columns, count, out, memory) : new JsonRows(columns, out)) {
            try {
                rows.accept(writer);
                writer.finish();
                out.finish();
            } catch (SearchException failure) {
                if (out.hasStarted()) {
                    byte[] line = "export failed: [%s] %s"
                            .formatted(failure.code().type(), failure.getMessage())
                            .replace('\n', ' ')
                            .getBytes(StandardCharsets.UTF_8);
                    writer.beginInvalidRecord(MAX_FAILURE_BYTES);
                    out.write(line, 0, Math.min(line.length, MAX_FAILURE_BYTES));
                    out.finish();
                }
                throw failure;
            }
        }
    }
}
