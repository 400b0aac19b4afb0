package io.diagon.sql.export;

import io.diagon.memory.MemoryAccount;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Sends records in chunks that end within a record. Readers of Arrow and NDJSON accept an end between two records, so
 * the death of this process would look like a short result. Not thread-safe.
 */
public final class RecordStream extends OutputStream {
    private static final int CHUNK_BYTES = 256 << 10;

    /** A line is valid without its last byte. */
    private static final int MIN_MISSING_BYTES = 2;

    /** Arrow's reader for Java takes a shorter start of a message for the end of the stream. */
    private static final int MIN_SENT_BYTES = 8;

    private final Sink sink;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int size;
    /** Relative to the chunk. */
    private long recordStart;

    private boolean hasStarted;

    /** The connection to the reader. */
    @FunctionalInterface
    public interface Sink {
        /** Blocks while the reader is behind. */
        void send(byte[] bytes, int length) throws IOException;
    }

    RecordStream(Sink sink, MemoryAccount memory) {
        memory.add(CHUNK_BYTES, "response");
        this.sink = sink;
    }

    @Override
    public void write(int next) {
        write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (size == chunk.length) {
                boolean hasJustBegun = size - recordStart < MIN_SENT_BYTES + MIN_MISSING_BYTES;
                send((hasJustBegun ? (int) recordStart : size) - MIN_MISSING_BYTES);
            }
            int more = Math.min(length - done, chunk.length - size);
            System.arraycopy(bytes, offset + done, chunk, size, more);
            size += more;
            done += more;
        }
    }

    void endRecord() {
        recordStart = size;
    }

    boolean hasStarted() {
        return hasStarted;
    }

    /** Only this sends the last bytes. {@link #close} does not, because it also follows a failure. */
    void finish() {
        send(size);
    }

    private void send(int length) {
        hasStarted = true;
        try {
            sink.send(chunk, length);
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
        size -= length;
        recordStart -= length;
        System.arraycopy(chunk, length, chunk, 0, size);
    }
}
