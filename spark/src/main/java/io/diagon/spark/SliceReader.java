package io.diagon.spark;

import java.io.IOException;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one slice. A coordinator drops a reader that pauses, as a task does behind slow work. The reader then asks
 * again and skips the rows that it has, because a point in time repeats them in the same order.
 */
final class SliceReader implements PartitionReader<InternalRow> {
    private static final Logger LOG = LoggerFactory.getLogger(SliceReader.class);

    private final ExportRequest request;
    private ExportStream stream;
    private long rowsToSkip;

    SliceReader(ExportRequest request) {
        this.request = request;
        stream = request.open();
    }

    @Override
    public boolean next() throws IOException {
        while (true) {
            try {
                if (!stream.next()) {
                    return false;
                }
                if (stream.position() > rowsToSkip) {
                    return true;
                }
            } catch (IOException broken) {
                resume(broken);
            }
        }
    }

    /** Fails if the broken stream gave no new row, or if the rows have changed with the rights of the user. */
    private void resume(IOException broken) throws IOException {
        if (stream.position() <= rowsToSkip) {
            throw broken;
        }
        LOG.warn("Reading a slice again, which costs less with more slices: {}", broken.getMessage());
        rowsToSkip = stream.position();
        ExportStream next = request.open();
        try (ExportStream last = stream) {
            stream = next;
            if (next.announcedRows() != last.announcedRows()) {
                throw broken;
            }
        }
    }

    @Override
    public InternalRow get() {
        return stream.get();
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
