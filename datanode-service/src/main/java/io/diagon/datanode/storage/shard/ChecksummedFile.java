package io.diagon.datanode.storage.shard;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** A file with one protobuf message, followed by the CRC-32C of the message in four bytes, big endian. */
final class ChecksummedFile {
    private ChecksummedFile() {}

    static void write(Path file, MessageLite message) throws IOException {
        byte[] bytes = message.toByteArray();
        DurableFiles.replace(
                file,
                ByteBuffer.allocate(bytes.length + Integer.BYTES)
                        .put(bytes)
                        .putInt(DurableFiles.checksum(ByteBuffer.wrap(bytes)))
                        .array());
    }

    /** @throws SearchException {@code CORRUPT_INDEX} if the file is damaged */
    static <T> T read(Path file, Parser<T> parser) throws IOException {
        byte[] content = Files.readAllBytes(file);
        byte[] bytes = Arrays.copyOf(content, Math.max(0, content.length - Integer.BYTES));
        if (content.length < Integer.BYTES
                || ByteBuffer.wrap(content).getInt(bytes.length) != DurableFiles.checksum(ByteBuffer.wrap(bytes))) {
            throw new SearchException(ErrorCode.CORRUPT_INDEX, "checksum does not match [" + file + "]");
        }
        return parser.parseFrom(bytes);
    }
}
