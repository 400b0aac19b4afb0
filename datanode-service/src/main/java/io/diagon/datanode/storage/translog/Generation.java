package io.diagon.datanode.storage.translog;

import io.diagon.protocol.replication.LogRecord;
import java.nio.file.Path;

/**
 * The content of a generation file.
 *
 * @param bytes length without the seal: the position of the next record
 * @param operationBytes size of the operations without compression
 * @param minSeqNo -1: no records
 * @param maxSeqNo -1: no records
 * @param lastMillis the time of the last record; 0: none has one
 * @param sealed whether nothing more is written to the file
 */
record Generation(
        long number,
        Path path,
        long operations,
        long bytes,
        long operationBytes,
        long minSeqNo,
        long maxSeqNo,
        long lastMillis,
        boolean sealed) {
    private static final String PREFIX = "translog-";
    private static final String SUFFIX = ".tlog";

    static Path path(Path directory, long number) {
        return directory.resolve(PREFIX + number + SUFFIX);
    }

    /** Returns -1 if the file is no generation. */
    static long numberOf(Path file) {
        String name = file.getFileName().toString();
        return name.matches(PREFIX + "\\d{1,18}\\" + SUFFIX)
                ? Long.parseLong(name, PREFIX.length(), name.length() - SUFFIX.length(), 10)
                : -1;
    }

    static Generation begun(long number, Path path) {
        return new Generation(number, path, 0, RecordFormat.HEADER_BYTES, 0, -1, -1, 0, false);
    }

    Generation with(LogRecord record) {
        return new Generation(
                number,
                path,
                operations + record.getOperations(),
                bytes + RecordFormat.bytes(record),
                operationBytes + record.getOperationBytes(),
                minSeqNo < 0 ? record.getFirstSeqNo() : minSeqNo,
                Math.max(maxSeqNo, LogRecords.lastSeqNo(record)),
                record.getMillis(),
                sealed);
    }

    Generation seal() {
        return new Generation(number, path, operations, bytes, operationBytes, minSeqNo, maxSeqNo, lastMillis, true);
    }

    Generation unseal() {
        return new Generation(number, path, operations, bytes, operationBytes, minSeqNo, maxSeqNo, lastMillis, false);
    }

    boolean empty() {
        return operations == 0;
    }
}
