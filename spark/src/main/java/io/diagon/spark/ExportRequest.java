package io.diagon.spark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.spark.sql.types.StructType;

/** A request of the export API. */
record ExportRequest(Options options, String path, ObjectNode body) {
    /** Asks for the fields of the options. */
    static ExportRequest ofIndex(Options options) {
        return new ExportRequest(options, options.path("_export"), Client.JSON.createObjectNode())
                .with("fields", options.fields());
    }

    static ExportRequest of(Options options, PointInTime pointInTime, StructType schema) {
        return new ExportRequest(options, "/_export", pointInTime.newBody()).with("fields", schema.fieldNames());
    }

    ExportRequest with(String member, Object value) {
        return new ExportRequest(options, path, body.deepCopy().putPOJO(member, value));
    }

    ExportStream open() {
        Client client = new Client(options);
        String text = with("arrays", options.arrays()).body.toString();
        return client.retry(() -> new ExportStream(client.open("POST", path, text)));
    }

    /** Asks for the schema without rows. */
    List<Column> readColumns() {
        try (ExportStream stream = with("size", 0).open()) {
            return stream.columns();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
