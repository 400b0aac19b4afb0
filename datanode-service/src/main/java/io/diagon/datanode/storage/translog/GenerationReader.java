package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.HeapGuard;
import io.diagon.protocol.replication.LogRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a generation file from its beginning, and verifies every byte. */
final class GenerationReader {
    private static final int BUFFER_BYTES = 256 * 1024;

    private GenerationReader() {}

    /**
     * Passes every intact record to the consumer, in order, up to the seal or the first torn record.
     *
     * @param syncedPosition everything before it has to be intact; {@link Long#MAX_VALUE}: the file has to be sealed
     * @throws SearchException {@code CORRUPT_INDEX} if synced data are not intact
     */
    static Generation read(long number, Path path, long syncedPosition, Consumer<LogRecord> consumer)
            throws IOException {
        long size = Files.size(path);
        try (InputStream file = Files.newInputStream(path);
                DataInputStream input = new DataInputStream(new BufferedInputStream(file, BUFFER_BYTES))) {
            byte[] header = input.readNBytes(RecordFormat.HEADER_BYTES);
            if (!RecordFormat.isIntactHeader(header, number, path)) {
                throw corrupt(path, 0);
            }
            Generation read = Generation.begun(number, path);
            while (true) {
                long remaining = size - read.bytes() - RecordFormat.RECORD_HEADER_BYTES;
                if (remaining < 0) {
                    return end(read, syncedPosition);
                }
                int length = input.readInt();
                int checksum = input.readInt();
                if (length == RecordFormat.SEAL_LENGTH) {
                    return sealed(read, input, checksum, remaining) ? read.seal() : end(read, syncedPosition);
                }
                byte[] payload = payload(input, length, checksum, remaining);
                if (payload == null) {
                    return end(read, syncedPosition);
                }
                LogRecord record = RecordFormat.decode(payload);
                consumer.accept(record);
                read = read.with(record);
            }
        }
    }

    /** Null: the record is torn or damaged. */
    static byte @Nullable [] payload(DataInputStream input, int length, int checksum, long remaining)
            throws IOException {
        if (length < 0 || length > remaining) {
            return null;
        }
        byte[] payload = HeapGuard.newArray(length);
        if (input.readNBytes(payload, 0, length) != length
                || checksum != RecordFormat.recordChecksum(length, payload, 0, length)) {
            return null;
        }
        return payload;
    }

    private static boolean sealed(Generation read, DataInputStream input, int checksum, long remaining)
            throws IOException {
        if (remaining != Long.BYTES) {
            return false;
        }
        byte[] count = input.readNBytes(Long.BYTES);
        return checksum == RecordFormat.recordChecksum(RecordFormat.SEAL_LENGTH, count, 0, Long.BYTES)
                && ByteBuffer.wrap(count).getLong() == read.operations();
    }

    private static Generation end(Generation read, long syncedPosition) {
        if (read.bytes() < syncedPosition) {
            throw corrupt(read.path(), read.bytes());
        }
        return read;
    }

    private static SearchException corrupt(Path path, long position) {
        return new SearchException(
                ErrorCode.CORRUPT_INDEX,
                "translog is damaged before its last synced position [" + path + ", " + position + "]");
    }
}
