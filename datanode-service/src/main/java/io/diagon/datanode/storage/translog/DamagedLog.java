package io.diagon.datanode.storage.translog;

import com.google.protobuf.WireFormat;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the intact records of a log that {@link Translog#open} refuses. It needs neither the checkpoint nor the headers
 * of the files, but only a checkpoint shows that a file is cut off or missing.
 */
public final class DamagedLog {
    /** Every payload begins with the two fields of these tags. */
    private static final int FIRST_TAG = LogRecord.OPERATIONS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED32;

    private static final int SECOND_TAG = LogRecord.OPERATION_BYTES_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED32;
    private static final int FIELD_BYTES = 1 + Integer.BYTES;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private DamagedLog() {}

    /**
     * Passes the intact operations to the consumer, in order. After a damaged record it looks for the next one byte by
     * byte.
     *
     * @return whether records may be lost after the last intact one; the gaps before it show in the sequence numbers
     */
    public static boolean read(Path directory, Consumer<WriteOperation> consumer) throws IOException {
        SortedMap<Long, Long> minBytes = generations(directory);
        boolean lacksEnd = minBytes.isEmpty();
        for (Map.Entry<Long, Long> generation : minBytes.entrySet()) {
            Path path = Generation.path(directory, generation.getKey());
            if (!Files.exists(path)) {
                lacksEnd = true;
                continue;
            }
            try (Arena arena = Arena.ofConfined();
                    FileChannel channel = FileChannel.open(path)) {
                MemorySegment file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
                // A damaged header costs nothing, but the records of an unknown version must not count as lost.
                var _ = RecordFormat.isIntactHeader(
                        file.asSlice(0, Math.min(file.byteSize(), RecordFormat.HEADER_BYTES))
                                .toArray(ValueLayout.JAVA_BYTE),
                        generation.getKey(),
                        path);
                long at = RecordFormat.HEADER_BYTES;
                boolean isSealed = false;
                while (at < file.byteSize() && !isSealed) {
                    byte[] payload = payload(file, at);
                    if (payload != null) {
                        LogRecords.operations(RecordFormat.decode(payload)).forEach(consumer);
                        at += RecordFormat.RECORD_HEADER_BYTES + payload.length;
                        lacksEnd = false;
                    } else if (file.byteSize() - at == RecordFormat.SEAL_BYTES
                            && file.get(INT, at) == RecordFormat.SEAL_LENGTH) {
                        isSealed = true;
                    } else {
                        at++;
                        lacksEnd = true;
                    }
                }
                lacksEnd |= !isSealed && file.byteSize() < generation.getValue();
            }
        }
        return lacksEnd;
    }

    /**
     * The generations that the directory or its checkpoint has, each with the fewest bytes that it has without a seal.
     */
    private static SortedMap<Long, Long> generations(Path directory) throws IOException {
        SortedMap<Long, Long> minBytes = new TreeMap<>();
        if (!Files.isDirectory(directory)) {
            return minBytes;
        }
        try (Stream<Path> files = Files.list(directory)) {
            files.map(Generation::numberOf)
                    .filter(number -> number >= 0)
                    .forEach(number -> minBytes.put(number, (long) RecordFormat.HEADER_BYTES));
        }
        try {
            Checkpoint checkpoint = Checkpoint.read(directory.resolve(Checkpoint.FILE_NAME));
            LongStream.range(checkpoint.minGeneration(), checkpoint.generation())
                    .forEach(older -> minBytes.put(older, Long.MAX_VALUE));
            minBytes.put(checkpoint.generation(), checkpoint.syncedPosition());
        } catch (IOException | SearchException damaged) {
            // Only the files themselves can show a loss.
        }
        return minBytes;
    }

    /** Null: no intact record begins here. The test of the tags spares most checksums over a wrong length. */
    private static byte @Nullable [] payload(MemorySegment file, long at) {
        long start = at + RecordFormat.RECORD_HEADER_BYTES;
        int length = start < file.byteSize() ? file.get(INT, at) : 0;
        if (length < 2 * FIELD_BYTES || length > file.byteSize() - start) {
            return null;
        }
        if (file.get(ValueLayout.JAVA_BYTE, start) != FIRST_TAG
                || file.get(ValueLayout.JAVA_BYTE, start + FIELD_BYTES) != SECOND_TAG) {
            return null;
        }
        MemorySegment payload = file.asSlice(start, length);
        return file.get(INT, at + Integer.BYTES) == RecordFormat.recordChecksum(length, payload.asByteBuffer())
                ? payload.toArray(ValueLayout.JAVA_BYTE)
                : null;
    }
}
