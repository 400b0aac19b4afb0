package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.LogRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** Reads a log while it is being written to. Keeps no file open between reads. Not thread-safe. */
public final class LogCursor {
    private static final int BUFFER_BYTES = 8 * 1024;

    private final GenerationList generations;

    /** Where the last read has ended. */
    private long generation = -1;

    private long position;
    private long next;

    LogCursor(GenerationList generations) {
        this.generations = generations;
    }

    /**
     * Returns consecutive records that begin with the sequence number, until their operations have this size without
     * compression. Empty: the log does not have the sequence number. A read is fastest if it continues the last one.
     */
    public List<LogRecord> read(long seqNo, long operationBytes) {
        return read(seqNo, operationBytes, _ -> {});
    }

    /** @param beforeRecord gets the bytes of each record before it goes to the heap, and may wait */
    public List<LogRecord> read(long seqNo, long operationBytes, IntConsumer beforeRecord) {
        Generation holding = generations.holding(seqNo);
        if (holding == null) {
            return List.of();
        }
        if (holding.number() != generation || seqNo < next) {
            generation = holding.number();
            position = RecordFormat.HEADER_BYTES;
        }
        try (RandomAccessFile file = new RandomAccessFile(holding.path().toFile(), "r")) {
            file.seek(position);
            DataInputStream input =
                    new DataInputStream(new BufferedInputStream(new FileInputStream(file.getFD()), BUFFER_BYTES));
            List<LogRecord> records = new ArrayList<>();
            for (long bytes = 0; position < holding.bytes() && bytes < operationBytes; ) {
                LogRecord record = nextRecord(input, holding, beforeRecord);
                LogRecords.slice(record, seqNo, Long.MAX_VALUE).ifPresent(records::add);
                bytes += records.isEmpty() ? 0 : record.getOperationBytes();
            }
            return records;
        } catch (IOException e) {
            if (generations.holding(seqNo) == null) {
                return List.of(); // it was trimmed meanwhile
            }
            throw new SearchException(ErrorCode.IO, "translog can not be read [" + holding.path() + "]", e);
        }
    }

    private LogRecord nextRecord(DataInputStream input, Generation holding, IntConsumer beforeRecord)
            throws IOException {
        int length = input.readInt();
        beforeRecord.accept(length);
        byte[] payload = GenerationReader.payload(
                input, length, input.readInt(), holding.bytes() - position - RecordFormat.RECORD_HEADER_BYTES);
        if (payload == null) {
            throw new SearchException(
                    ErrorCode.CORRUPT_INDEX, "translog is damaged [" + holding.path() + ", " + position + "]");
        }
        LogRecord record = RecordFormat.decode(payload);
        position += RecordFormat.bytes(record);
        next = LogRecords.lastSeqNo(record) + 1;
        return record;
    }
}
