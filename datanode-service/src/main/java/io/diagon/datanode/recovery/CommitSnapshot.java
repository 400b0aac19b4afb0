package io.diagon.datanode.recovery;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.StoredFile;
import io.diagon.storage.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps the files of a commit while a copy recovers from them, or while they are uploaded. The snapshot has hard links to the files. The engine replaces files and never changes
 * them, so the links keep the content.
 */
public final class CommitSnapshot implements Closeable {
    public static final int MAX_CHUNK_BYTES = 1 << 20;
    /** A file of the engine ends with the checksums of its pages, and a hash of these. So its end identifies it. */
    private static final int END_BYTES = 4096;

    /** The ending of files that are still being written. */
    private static final String UNFINISHED = ".tmp";

    private final Path directory;
    private final long committedSeqNo;
    private final List<StoredFile> files;

    private CommitSnapshot(Path directory, long committedSeqNo, List<StoredFile> files) {
        this.directory = directory;
        this.committedSeqNo = committedSeqNo;
        this.files = files;
    }

    /**
     * Links the files of the last commit. No other commit may happen meanwhile.
     *
     * @param into a directory on the same file system; its old content is removed
     */
    public static CommitSnapshot hold(Path engine, Path into, long committedSeqNo) {
        try {
            remove(into);
            Files.createDirectories(into);
            List<StoredFile> files = new ArrayList<>();
            for (Path file : list(engine)) {
                String name = file.getFileName().toString();
                if (!name.endsWith(UNFINISHED)) {
                    Path link = Files.createLink(into.resolve(name), file);
                    files.add(StoredFile.newBuilder()
                            .setName(name)
                            .setBytes(Files.size(link))
                            .build());
                }
            }
            return new CommitSnapshot(into, committedSeqNo, files);
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "files can not be held [" + engine + "]", e);
        }
    }

    public Path directory() {
        return directory;
    }

    public long committedSeqNo() {
        return committedSeqNo;
    }

    /** The files with the checksums of their ends. */
    public List<StoredFile> describe() {
        List<StoredFile> described = new ArrayList<>();
        for (StoredFile file : files) {
            try {
                int checksum = checksum(directory.resolve(file.getName()));
                described.add(file.toBuilder().setChecksum(checksum).build());
            } catch (IOException e) {
                throw new SearchException(ErrorCode.IO, "file can not be read [" + file.getName() + "]", e);
            }
        }
        return described;
    }

    /** The chunk of the file at the offset. The last chunk may be shorter than the length. */
    public FileChunk.Builder chunk(String name, long offset, int length) {
        Path path = directory.resolve(name);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] content = new byte[(int) Math.min(length, file.length() - offset)];
            file.seek(offset);
            file.readFully(content);
            return FileChunk.newBuilder().setName(name).setOffset(offset).setContent(ByteString.copyFrom(content));
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "file can not be read [" + path + "]", e);
        }
    }

    /** The CRC-32C of the end of the file. */
    static int checksum(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] end = new byte[(int) Math.min(END_BYTES, file.length())];
            file.seek(file.length() - end.length);
            file.readFully(end);
            return DurableFiles.checksum(ByteBuffer.wrap(end));
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(Files::isRegularFile).toList();
        }
    }

    private static void remove(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            for (Path file : list(directory)) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(directory);
        }
    }

    @Override
    public void close() {
        try {
            remove(directory);
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "held files can not be removed [" + directory + "]", e);
        }
    }
}
