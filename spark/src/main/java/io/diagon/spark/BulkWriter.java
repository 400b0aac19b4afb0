package io.diagon.spark;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/** Sends the rows of one task in bulk requests, one at a time. It repeats the documents that a busy cluster refuses. */
final class BulkWriter implements DataWriter<InternalRow> {
    private static final int CONFLICT = 409;

    private final Options options;
    private final Client client;
    private final BulkLines lines;
    private final String idPrefix;
    private List<String> pending = new ArrayList<>();
    private long pendingBytes;
    private long rows;

    private record Written() implements WriterCommitMessage {}

    BulkWriter(Options options, BulkLines lines, String idPrefix) {
        this.options = options;
        this.lines = lines;
        this.idPrefix = idPrefix;
        client = new Client(options);
    }

    @Override
    public void write(InternalRow row) throws IOException {
        String item = lines.format(row, idPrefix + rows++);
        pending.add(item);
        pendingBytes += item.getBytes(StandardCharsets.UTF_8).length;
        if (pendingBytes >= options.bulkBytes()) {
            client.retry(this::sendPending);
        }
    }

    @Override
    public WriterCommitMessage commit() {
        return pending.isEmpty() ? new Written() : client.retry(this::sendPending);
    }

    /** If it fails, the items without an acknowledgement stay pending. */
    private Written sendPending() throws IOException {
        JsonNode items = client.call("POST", options.path("_bulk"), String.join("", pending))
                .required("items");
        List<String> refused = new ArrayList<>();
        StatusException failure = null;
        for (int i = 0; i < pending.size(); i++) {
            JsonNode item = items.required(i).required(options.operation());
            int status = item.required("status").asInt();
            boolean exists = status == CONFLICT && options.operation().equals("create");
            if (status / 100 != 2 && !exists) {
                failure = new StatusException(status, item.toString());
                if (!failure.isTransient()) {
                    throw failure;
                }
                refused.add(pending.get(i));
            }
        }
        pending = refused;
        if (failure != null) {
            throw failure;
        }
        pendingBytes = 0;
        return new Written();
    }

    @Override
    public void abort() {}

    @Override
    public void close() {}
}
