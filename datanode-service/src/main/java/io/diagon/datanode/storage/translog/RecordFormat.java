package io.diagon.datanode.storage.translog;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.protocol.replication.LogRecord;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The format of a generation file, big endian. A header (magic, generation, checksum) is followed by records (length of
 * the payload, checksum, payload) and, once the file is complete, by a seal (-1, checksum, number of operations). The
 * checksum is the CRC-32C of the length and the payload; in the header, that of all bytes before it.
 *
 * <p>A payload is a {@link LogRecord}. The version is added to the magic. All versions have the same header, so its
 * checksum tells an unknown version from damage.
 */
final class RecordFormat {
    static final int HEADER_BYTES = 20;
    static final int RECORD_HEADER_BYTES = 8;
    static final int SEAL_BYTES = 16;
    static final int SEAL_LENGTH = -1;

    private static final int MAX_WRITE_BYTES = 1 << 20;
    private static final long MAGIC = 0x44474E544C4F4730L; // "DGNTLOG0"

    private RecordFormat() {}

    static byte[] header(long generation) {
        return header(generation, FileFormat.TRANSLOG.written());
    }

    /** @throws SearchException UNSUPPORTED_FORMAT if the header is intact, and has an unknown version */
    static boolean isIntactHeader(byte[] header, long generation, Path file) {
        int version =
                header.length == HEADER_BYTES ? (int) (ByteBuffer.wrap(header).getLong() - MAGIC) : 0;
        boolean isIntact = Arrays.equals(header, header(generation, version));
        if (isIntact) {
            FileFormat.TRANSLOG.requireKnown(version, file);
        }
        return isIntact;
    }

    static byte[] header(long generation, int version) {
        ByteBuffer buffer =
                ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC + version).putLong(generation);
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

    /** Writes the records from the position on, and returns their bytes. Large records need no further copy. */
    static long write(List<LogRecord> records, LogFile file, long position) throws IOException {
        long size = records.stream().mapToLong(RecordFormat::bytes).sum();
        Pieces pieces = new Pieces(file, position, Math.clamp(size, 1, MAX_WRITE_BYTES));
        DataOutputStream out = new DataOutputStream(pieces);
        for (LogRecord record : records) {
            CRC32C crc = checksumOfLength(record.getSerializedSize());
            record.writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
            out.writeInt(record.getSerializedSize());
            out.writeInt((int) crc.getValue());
            record.writeTo(out);
        }
        pieces.flush();
        return size;
    }

    private static final class Pieces extends OutputStream {
        private final LogFile file;
        private final ByteBuffer piece;
        private long position;

        Pieces(LogFile file, long position, int pieceBytes) {
            this.file = file;
            this.position = position;
            this.piece = ByteBuffer.allocate(pieceBytes);
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, piece.remaining());
                piece.put(bytes, offset + done, count);
                done += count;
                if (!piece.hasRemaining()) {
                    flush();
                }
            }
        }

        @Override
        public void flush() throws IOException {
            if (piece.position() > 0) {
                file.write(position, piece.array(), piece.position());
                position += piece.position();
                piece.clear();
            }
        }
    }

    /** The size of the record in a file. */
    static int bytes(LogRecord record) {
        return RECORD_HEADER_BYTES + record.getSerializedSize();
    }

    /** The record shares the array, whose checksum is right. */
    static LogRecord decode(byte[] payload) throws IOException {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(payload).newCodedInput();
        input.enableAliasing(true);
        return LogRecord.parseFrom(input);
    }

    static int recordChecksum(int length, byte[] payload, int offset, int payloadLength) {
        return recordChecksum(length, ByteBuffer.wrap(payload, offset, payloadLength));
    }

    static int recordChecksum(int length, ByteBuffer payload) {
        CRC32C crc = checksumOfLength(length);
        crc.update(payload);
        return (int) crc.getValue();
    }

    private static CRC32C checksumOfLength(int length) {
        CRC32C crc = new CRC32C();
        crc.update(length >>> 24);
        crc.update(length >>> 16);
        crc.update(length >>> 8);
        crc.update(length);
        return crc;
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
