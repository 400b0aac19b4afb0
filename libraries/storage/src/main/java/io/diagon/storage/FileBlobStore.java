package io.diagon.storage;

import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Blobs as files in a directory that all data nodes share. */
public final class FileBlobStore implements BlobStore {
    private static final long PART_BYTES = 4 << 20;
    /** A file is written under the name of its blob, this, and the id of the upload. */
    private static final String INCOMPLETE = ".incomplete-";

    private final Path root;
    private final Consumer<Request> requests;

    public FileBlobStore(Path root, Consumer<Request> requests) {
        this.requests = requests;
        this.root = root;
    }

    /** Names come from the repository itself, so they may be made up. */
    private Path path(String name) throws IOException {
        Path path = root.resolve(name).normalize();
        if (!path.startsWith(root)) {
            throw new IOException("blob is outside of the repository");
        }
        return path;
    }

    private Path path(Blob blob) throws IOException {
        return path(blob.uploadId().isEmpty() ? blob.name() : blob.name() + INCOMPLETE + blob.uploadId());
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        replace(name, out -> out.write(content), null);
    }

    @Override
    public void write(String name, Content content, LongConsumer beforePart) throws IOException {
        replace(name, inParts(content, beforePart), null);
    }

    /** File systems have no conditional rename, so the comparison comes a moment before it. */
    @Override
    public void rewrite(String name, LongFunction<Content> content, LongConsumer beforePart) throws IOException {
        requireMounted();
        Version present = version(name);
        replace(name, inParts(content.apply(present.bytes), beforePart), present);
    }

    private record Version(@Nullable Object file, long bytes, long modifiedMillis) {}

    private Version version(String name) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(path(name), BasicFileAttributes.class);
            return new Version(
                    file.fileKey(), file.size(), file.lastModifiedTime().toMillis());
        } catch (NoSuchFileException missing) {
            return new Version(null, 0, 0);
        }
    }

    private static Writer inParts(Content content, LongConsumer beforePart) {
        return out -> {
            for (long position = 0; position < content.size(); position += PART_BYTES) {
                long part = Math.min(PART_BYTES, content.size() - position);
                beforePart.accept(part);
                content.open(position, position + part).transferTo(out);
            }
        };
    }

    private interface Writer {
        void write(OutputStream out) throws IOException;
    }

    private void replace(String name, Writer writer, @Nullable Version expected) throws IOException {
        requests.accept(Request.PUT);
        Path incomplete = path(new Blob(name, 0, UUID.randomUUID().toString()));
        Path directory = Objects.requireNonNull(incomplete.getParent());
        DurableFiles.createDirectories(directory);
        try (FileChannel to = FileChannel.open(incomplete, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            writer.write(Channels.newOutputStream(to));
            to.force(true);
            if (expected != null && !expected.equals(version(name))) {
                throw new IOException("another writer has changed it");
            }
            Files.move(incomplete, path(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(incomplete);
        }
        DurableFiles.sync(directory);
    }

    @Override
    public ReadableByteChannel read(String name, long from, long to) throws IOException {
        requests.accept(Request.GET);
        return Files.newByteChannel(path(name)).position(from);
    }

    @Override
    public List<Blob> list(String directory, Predicate<Blob> isWanted) throws IOException {
        return walk(directory, blob -> blob.uploadId().isEmpty() && isWanted.test(blob));
    }

    private List<Blob> walk(String directory, Predicate<Blob> isWanted) throws IOException {
        requests.accept(Request.LIST);
        List<Blob> blobs = new ArrayList<>();
        Files.walkFileTree(path(directory), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = root.relativize(file).toString();
                int end = name.lastIndexOf(INCOMPLETE);
                Blob blob = end < 0
                        ? new Blob(name, attributes.size(), "")
                        : new Blob(
                                name.substring(0, end), attributes.size(), name.substring(end + INCOMPLETE.length()));
                if (isWanted.test(blob)) {
                    blobs.add(blob);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return blobs;
    }

    @Override
    public List<Blob> listUploads() throws IOException {
        return walk("", blob -> !blob.uploadId().isEmpty());
    }

    /** The deletions are durable, so that no snapshot comes back after the deletion of its files. */
    @Override
    public void delete(List<Blob> blobs) throws IOException {
        Set<Path> directories = new HashSet<>();
        for (Blob blob : blobs) {
            requests.accept(Request.DELETE);
            if (Files.deleteIfExists(path(blob))) {
                directories.add(path(blob.name()).getParent());
            }
        }
        for (Path directory : directories) {
            DurableFiles.sync(directory);
            // Directories of shards go with their last blob. Those at the top stay, because other nodes may be about to
            // write there.
            Path empty = directory;
            while (empty != null
                    && empty.getNameCount() > root.getNameCount() + 1
                    && empty.toFile().delete()) {
                empty = empty.getParent();
            }
        }
    }

    @Override
    public void requireMounted() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("directory of the repository is missing [" + root + "]");
        }
    }

    @Override
    public void close() {}
}
