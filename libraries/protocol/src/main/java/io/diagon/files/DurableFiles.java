package io.diagon.files;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** File operations whose results survive a loss of power. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Writes the bytes of a file. It does not close the stream. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream output) throws IOException;
    }

    /** Replaces the content. After a crash the file has either the old or the new content. */
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, output -> output.write(content));
    }

    /** The same for content that is not in memory as a whole. */
    public static void replace(Path file, Content content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            sync(directory);
        }
    }

    /** Creates the directory and its missing parents. */
    public static void createDirectories(Path directory) throws IOException {
        Path above = directory.toAbsolutePath().getParent();
        if (above != null && !Files.exists(directory)) {
            createDirectories(above);
            Files.createDirectories(directory);
            sync(above);
        }
    }

    /** Makes the content of a file durable. For a directory: the creation, renaming and removal of its entries. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Whether the disk was full. Only the message of the operating system tells. */
    public static boolean isDiskFull(IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("No space left on device") || message.contains("Disk quota exceeded");
    }

    /** The exception for a failed operation on a file: {@code DISK_FULL} or {@code IO}. */
    public static SearchException failure(String what, IOException e) {
        return new SearchException(isDiskFull(e) ? ErrorCode.DISK_FULL : ErrorCode.IO, what + ": " + e.getMessage(), e);
    }

    /** Does nothing if there is no such file. */
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** The CRC-32C of the remaining bytes. The position of the buffer stays. */
    public static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
