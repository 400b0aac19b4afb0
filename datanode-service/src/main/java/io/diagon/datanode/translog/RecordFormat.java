package io.diagon.datanode.translog;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.engine.Zstd;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The format of a generation file, big endian. A header (magic, generation, checksum) is followed by records (length of the payload, checksum,
 * payload) and, once the file is complete, by a seal (-1, checksum, number of operations). The checksum is the CRC-32C of the length and the payload;
 * in the header, that of all bytes before it.
 *
 * <p>A payload is one {@code WriteOperation}, or a zstd frame of several, each after its length as a varint. No operation begins like a frame.
 */
final class RecordFormat {
    static final int HEADER_BYTES = 20;
    static final int RECORD_HEADER_BYTES = 8;
    static final int SEAL_BYTES = 16;
    static final int SEAL_LENGTH = -1;
    /** Fewer bytes fill no page of the disk, so their compression saves no write. */
    private static final int MIN_FRAME_BYTES = 4 << 10;
    /** Of the operations in a frame. Larger frames compress better, but a damaged one loses more operations. */
    private static final int MAX_FRAME_BYTES = 256 << 10;

    private static final long MAGIC = 0x44474E544C4F4731L; // "DGNTLOG1"

    private RecordFormat() {}

    static byte[] header(long generation) {
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(generation);
        return buffer.putInt(checksum(buffer.array(), 0, HEADER_BYTES - Integer.BYTES))
                .array();
    }

    static byte[] seal(long operations) {
        ByteBuffer buffer =
                ByteBuffer.allocate(SEAL_BYTES).putInt(SEAL_LENGTH).putInt(0).putLong(operations);
        return buffer.putInt(
                        Integer.BYTES, recordChecksum(SEAL_LENGTH, buffer.array(), RECORD_HEADER_BYTES, Long.BYTES))
                .array();
    }

    /** The records of the operations. An array is enough, because the size of a gRPC message limits a batch. */
    static byte[] encode(List<WriteOperation> operations) throws IOException {
        List<ByteString> payloads = new ArrayList<>();
        for (int from = 0, to = 0; from < operations.size(); from = to) {
            int bytes = 0;
            do {
                bytes += CodedOutputStream.computeMessageSizeNoTag(operations.get(to++));
            } while (to < operations.size()
                    && bytes + CodedOutputStream.computeMessageSizeNoTag(operations.get(to)) <= MAX_FRAME_BYTES);
            if (bytes < MIN_FRAME_BYTES || bytes > MAX_FRAME_BYTES) {
                operations.subList(from, to).forEach(operation -> payloads.add(operation.toByteString()));
            } else {
                payloads.add(frame(operations.subList(from, to), bytes));
            }
        }
        ByteBuffer records = ByteBuffer.allocate(payloads.stream()
                .mapToInt(payload -> RECORD_HEADER_BYTES + payload.size())
                .reduce(0, Math::addExact));
        for (ByteString payload : payloads) {
            int start = records.putInt(payload.size()).putInt(0).position();
            payload.copyTo(records);
            records.putInt(
                    start - Integer.BYTES, recordChecksum(payload.size(), records.array(), start, payload.size()));
        }
        return records.array();
    }

    private static ByteString frame(List<WriteOperation> operations, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        CodedOutputStream output = CodedOutputStream.newInstance(content);
        for (WriteOperation operation : operations) {
            output.writeMessageNoTag(operation);
        }
        return Zstd.compress(UnsafeByteOperations.unsafeWrap(content));
    }

    /** The operations of a payload whose checksum is right; at least one. */
    static List<WriteOperation> decode(byte[] payload) throws IOException {
        if (payload.length == 0 || payload[0] != Zstd.FIRST_BYTE) {
            return List.of(WriteOperation.parseFrom(payload));
        }
        CodedInputStream input = Zstd.decompress(UnsafeByteOperations.unsafeWrap(payload), MAX_FRAME_BYTES)
                .newCodedInput();
        List<WriteOperation> operations = new ArrayList<>();
        do {
            operations.add(input.readMessage(WriteOperation.parser(), ExtensionRegistryLite.getEmptyRegistry()));
        } while (!input.isAtEnd());
        return operations;
    }

    static int recordChecksum(int length, byte[] payload, int offset, int payloadLength) {
        return recordChecksum(length, ByteBuffer.wrap(payload, offset, payloadLength));
    }

    static int recordChecksum(int length, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(length >>> 24);
        crc.update(length >>> 16);
        crc.update(length >>> 8);
        crc.update(length);
        crc.update(payload);
        return (int) crc.getValue();
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
