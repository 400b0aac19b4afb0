package io.diagon.datanode.translog;

import io.diagon.protocol.write.WriteOperation;
import java.nio.file.Path;
import java.util.List;

/**
 * The content of a generation file.
 *
 * @param bytes length without the seal: the position of the next record
 * @param operationBytes size of the operations without compression
 * @param minSeqNo -1: no records
 * @param maxSeqNo -1: no records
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
        return new Generation(number, path, 0, RecordFormat.HEADER_BYTES, 0, -1, -1, false);
    }

    /** With records of this size, which have at least one operation. */
    Generation with(List<WriteOperation> more, long recordBytes) {
        return new Generation(
                number,
                path,
                operations + more.size(),
                bytes + recordBytes,
                operationBytes
                        + more.stream()
                                .mapToLong(WriteOperation::getSerializedSize)
                                .sum(),
                minSeqNo < 0 ? more.getFirst().getSeqNo() : minSeqNo,
                Math.max(maxSeqNo, more.getLast().getSeqNo()),
                sealed);
    }

    Generation seal() {
        return new Generation(number, path, operations, bytes, operationBytes, minSeqNo, maxSeqNo, true);
    }

    Generation unseal() {
        return new Generation(number, path, operations, bytes, operationBytes, minSeqNo, maxSeqNo, false);
    }

    boolean empty() {
        return operations == 0;
    }
}
