package io.diagon.datanode.storage.translog;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.engine.Zstd;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts between operations and the records of a log. The primary compresses a record once, for its disk, the network
 * and the disks of its replicas.
 */
public final class LogRecords {
    /** Fewer bytes fill no page of the disk, so their compression saves no write. */
    private static final int MIN_FRAME_BYTES = 4 << 10;

    /** Of the operations in a frame. Larger frames compress better, but a damaged one loses more operations. */
    private static final int MAX_FRAME_BYTES = 256 << 10;

    private LogRecords() {}

    /** Returns the records of operations with consecutive sequence numbers. The time may be 0. */
    public static List<LogRecord> of(List<WriteOperation> operations, long millis) {
        List<LogRecord> records = new ArrayList<>();
        for (int from = 0, to = 0; from < operations.size(); from = to) {
            int bytes = 0;
            do {
                bytes += CodedOutputStream.computeMessageSizeNoTag(operations.get(to++));
            } while (to < operations.size()
                    && bytes + CodedOutputStream.computeMessageSizeNoTag(operations.get(to)) <= MAX_FRAME_BYTES);
            if (bytes < MIN_FRAME_BYTES) {
                operations.subList(from, to).forEach(operation -> records.add(encode(List.of(operation), millis)));
            } else {
                records.add(encode(operations.subList(from, to), millis));
            }
        }
        return records;
    }

    private static LogRecord encode(List<WriteOperation> operations, long millis) {
        assert operations.getLast().getSeqNo() - operations.getFirst().getSeqNo() == operations.size() - 1
                : "sequence numbers must be consecutive";
        int size = 0;
        for (WriteOperation operation : operations) {
            size += CodedOutputStream.computeMessageSizeNoTag(operation);
        }
        byte[] bytes = new byte[size];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        try {
            for (WriteOperation operation : operations) {
                output.writeMessageNoTag(operation);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
        boolean isCompressed = bytes.length >= MIN_FRAME_BYTES && bytes.length <= MAX_FRAME_BYTES;
        return LogRecord.newBuilder()
                .setOperations(operations.size())
                .setOperationBytes(bytes.length)
                .setFirstSeqNo(operations.getFirst().getSeqNo())
                .setMillis(millis)
                .setCompressed(isCompressed)
                .setContent(isCompressed ? Zstd.compress(content) : content)
                .build();
    }

    /** The sources share the bytes of the record. Fails with {@code CORRUPT_INDEX} if the content is malformed. */
    public static List<WriteOperation> operations(LogRecord record) {
        ByteString content =
                record.getCompressed() ? Zstd.decompress(record.getContent(), MAX_FRAME_BYTES) : record.getContent();
        CodedInputStream input = content.newCodedInput();
        input.enableAliasing(true);
        List<WriteOperation> operations = new ArrayList<>();
        try {
            while (operations.size() < record.getOperations()) {
                operations.add(input.readMessage(WriteOperation.parser(), ExtensionRegistryLite.getEmptyRegistry()));
            }
        } catch (IOException e) {
            throw new SearchException(
                    ErrorCode.CORRUPT_INDEX, "translog record is malformed [" + record.getFirstSeqNo() + "]", e);
        }
        return operations;
    }

    /** Inclusive. Does not decompress the record. */
    public static long lastSeqNo(LogRecord record) {
        return record.getFirstSeqNo() + record.getOperations() - 1;
    }

    /**
     * Cuts the record to the sequence numbers from {@code first} to {@code last}. The result is empty if the record is
     * outside this range.
     */
    public static Optional<LogRecord> slice(LogRecord record, long first, long last) {
        long from = Math.max(first, record.getFirstSeqNo()) - record.getFirstSeqNo();
        long to = Math.min(last, lastSeqNo(record)) - record.getFirstSeqNo() + 1;
        if (from >= to) {
            return Optional.empty();
        }
        return Optional.of(
                to - from == record.getOperations()
                        ? record
                        : encode(operations(record).subList((int) from, (int) to), record.getMillis()));
    }
}
