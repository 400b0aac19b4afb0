package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.LogRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Reads a log while it is being written to. Keeps no file open between reads. Not thread-safe. */
public final class LogCursor {
    private static final int BUFFER_BYTES = 8 * 1024;

    private final LongFunction<@Nullable Generation> files;

    /** Where the last read has ended. */
    private @Nullable Path path;

    private long position;
    private long next;
    /** Where the last record of that read begins. A reader may have used only a part of it. */
    private long lastPosition;

    private long lastFirstSeqNo;

    /** @param files finds the file with a sequence number */
    LogCursor(LongFunction<@Nullable Generation> files) {
        this.files = files;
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
        return readWhole(seqNo, Long.MAX_VALUE, operationBytes, beforeRecord).stream()
                .flatMap(record -> LogRecords.slice(record, seqNo, Long.MAX_VALUE).stream())
                .toList();
    }

    /** Cuts no record, so the first may begin before the range and the last may end after it. */
    List<LogRecord> readWhole(long first, long last, long operationBytes, IntConsumer beforeRecord) {
        Generation holding = files.apply(first);
        if (holding == null) {
            return List.of();
        }
        seek(holding, first);
        try (RandomAccessFile file = new RandomAccessFile(holding.path().toFile(), "r")) {
            file.seek(position);
            DataInputStream input =
                    new DataInputStream(new BufferedInputStream(new FileInputStream(file.getFD()), BUFFER_BYTES));
            List<LogRecord> records = new ArrayList<>();
            int paid = 0; // a skipped record leaves its heap to the next one
            for (long bytes = 0; next <= Math.min(last, holding.maxSeqNo()) && bytes < operationBytes; ) {
                int length = input.readInt();
                if (length > paid && length < holding.bytes()) {
                    beforeRecord.accept(length - paid);
                    paid = length;
                }
                LogRecord record = nextRecord(input, length, holding);
                if (next > first) {
                    paid -= length;
                    records.add(record);
                    bytes += record.getOperationBytes();
                }
            }
            return records;
        } catch (IOException e) {
            Generation now = files.apply(first);
            if (now == null || !now.path().equals(holding.path())) { // it was trimmed or moved meanwhile
                return readWhole(first, last, operationBytes, beforeRecord);
            }
            throw new SearchException(ErrorCode.IO, "translog can not be read [" + holding.path() + "]", e);
        }
    }

    private void seek(Generation holding, long seqNo) {
        if (!holding.path().equals(path) || seqNo < lastFirstSeqNo) {
            path = holding.path();
            lastPosition = RecordFormat.HEADER_BYTES;
            lastFirstSeqNo = holding.minSeqNo();
        } else if (seqNo >= next) {
            return;
        }
        position = lastPosition;
        next = lastFirstSeqNo;
    }

    /** Whether a read from the sequence number on skips no record. */
    boolean isAt(long seqNo) {
        return lastFirstSeqNo <= seqNo && seqNo <= next;
    }

    private LogRecord nextRecord(DataInputStream input, int length, Generation holding) throws IOException {
        byte[] payload = GenerationReader.payload(
                input, length, input.readInt(), holding.bytes() - position - RecordFormat.RECORD_HEADER_BYTES);
        if (payload == null) {
            throw new SearchException(
                    ErrorCode.CORRUPT_INDEX, "translog is damaged [" + holding.path() + ", " + position + "]");
        }
        LogRecord record = RecordFormat.decode(payload);
        lastPosition = position;
        lastFirstSeqNo = record.getFirstSeqNo();
        position += RecordFormat.bytes(record);
        next = LogRecords.lastSeqNo(record) + 1;
        return record;
    }
}
