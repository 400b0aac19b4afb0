package io.diagon.datanode.translog;

import com.google.protobuf.WireFormat;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the intact records of a log that {@link Translog#open} refuses. It needs neither the checkpoint nor the headers of the files. */
public final class DamagedLog {
    /** The tag of the field {@code id} in protobuf. A record begins with it, or with the type and then with it. */
    private static final int ID_TAG = WriteOperation.ID_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int TYPE_TAG = WriteOperation.TYPE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private DamagedLog() {}

    /**
     * Passes the intact operations to the consumer, in order. After a damaged record it looks for the next one byte by byte.
     *
     * @return the number of bytes after the last intact record; the gaps before it show in the sequence numbers
     */
    public static long read(Path directory, Consumer<WriteOperation> consumer) throws IOException {
        long unread = 0;
        for (Path path : generations(directory)) {
            try (Arena arena = Arena.ofConfined();
                    FileChannel channel = FileChannel.open(path)) {
                MemorySegment file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
                long at = RecordFormat.HEADER_BYTES;
                while (at < file.byteSize()) {
                    byte[] payload = payload(file, at);
                    if (payload != null) {
                        consumer.accept(WriteOperation.parseFrom(payload));
                        at += RecordFormat.RECORD_HEADER_BYTES + payload.length;
                        unread = 0;
                    } else if (file.byteSize() - at == RecordFormat.SEAL_BYTES
                            && file.get(INT, at) == RecordFormat.SEAL_LENGTH) {
                        break;
                    } else {
                        at++;
                        unread++;
                    }
                }
            }
        }
        return unread;
    }

    private static List<Path> generations(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".tlog"))
                    .sorted(Comparator.comparing((Path file) -> file.toString().length())
                            .thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    /** Null: no intact record begins here. The test of the tags spares most checksums over a wrong length. */
    private static byte @Nullable [] payload(MemorySegment file, long at) {
        long start = at + RecordFormat.RECORD_HEADER_BYTES;
        int length = start < file.byteSize() ? file.get(INT, at) : 0;
        if (length < 3 || length > file.byteSize() - start) {
            return null;
        }
        long id = file.get(ValueLayout.JAVA_BYTE, start) == TYPE_TAG ? start + 2 : start;
        if (file.get(ValueLayout.JAVA_BYTE, id) != ID_TAG) {
            return null;
        }
        MemorySegment payload = file.asSlice(start, length);
        return file.get(INT, at + Integer.BYTES) == RecordFormat.recordChecksum(length, payload.asByteBuffer())
                ? payload.toArray(ValueLayout.JAVA_BYTE)
                : null;
    }
}
