package io.diagon.datanode.recovery;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.StoredFile;
import io.diagon.storage.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Receives the files of another copy into a directory. Complete files stay there when the transfer breaks off, and are not requested again. Files
 * that the engine of this copy already has with the same content are not requested either. Not thread-safe.
 */
public final class IncomingFiles {
    private final Path directory;
    private final Path engine;
    private final Consumer<Path> verifier;
    /** Files that are not complete yet, by name. */
    private final Map<String, StoredFile> wanted = new LinkedHashMap<>();

    private long received;
    private int complete;

    /** @param verifier fails with {@code CORRUPT_INDEX} if a file is damaged */
    public IncomingFiles(Path directory, Path engine, Consumer<Path> verifier) {
        this.verifier = verifier;
        this.directory = directory;
        this.engine = engine;
    }

    /** Compares the offered files with those on the disk. Returns the names of the missing files. */
    public List<String> offer(List<StoredFile> files) {
        wanted.clear();
        received = 0;
        complete = 0;
        try {
            Files.createDirectories(directory);
            removeOthers(files.stream().map(StoredFile::getName).toList());
            for (StoredFile file : files) {
                Path target = path(directory, file.getName());
                Path own = path(engine, file.getName());
                if (!same(target, file)) {
                    Files.deleteIfExists(target);
                    if (same(own, file)) {
                        Files.createLink(target, own);
                    } else {
                        wanted.put(file.getName(), file);
                        continue;
                    }
                }
                DurableFiles.sync(target); // it may never have been synced
            }
            return List.copyOf(wanted.keySet());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Bytes of the missing files. */
    public long lackingBytes() {
        return wanted.values().stream().mapToLong(StoredFile::getBytes).sum();
    }

    /** Files completed since the offer. */
    public int complete() {
        return complete;
    }

    /** Writes a chunk. Returns the bytes received since the offer. */
    public long write(FileChunk chunk) {
        StoredFile file = wanted.get(chunk.getName());
        if (file == null) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "file was not asked for [" + chunk.getName() + "]");
        }
        Path path = path(directory, chunk.getName());
        try (RandomAccessFile target = new RandomAccessFile(path.toFile(), "rw")) {
            if (target.length() != chunk.getOffset()) {
                throw new SearchException(ErrorCode.ILLEGAL_STATE, "chunk is out of order [" + chunk.getName() + "]");
            }
            target.seek(chunk.getOffset());
            target.write(chunk.getContent().toByteArray());
        } catch (IOException e) {
            throw failure(e);
        }
        received += chunk.getContent().size();
        if (chunk.getOffset() + chunk.getContent().size() == file.getBytes()) {
            complete(path, file);
        }
        return received;
    }

    private void complete(Path path, StoredFile file) {
        try {
            if (!same(path, file)) {
                Files.deleteIfExists(path);
                throw new SearchException(ErrorCode.CORRUPT_INDEX, "received file is damaged [" + file.getName() + "]");
            }
            DurableFiles.sync(path);
            wanted.remove(file.getName());
            complete++;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Fails unless every file is complete. */
    public void requireComplete() {
        if (!wanted.isEmpty()) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "files are lacking " + wanted.keySet());
        }
    }

    private void removeOthers(List<String> names) throws IOException {
        try (Stream<Path> present = Files.list(directory)) {
            for (Path file : present.toList()) {
                if (!names.contains(file.getFileName().toString())) {
                    Files.delete(file);
                }
            }
        }
    }

    private boolean same(Path path, StoredFile file) throws IOException {
        if (!Files.isRegularFile(path)
                || Files.size(path) != file.getBytes()
                || CommitSnapshot.checksum(path) != file.getChecksum()) {
            return false;
        }
        try {
            verifier.accept(path);
            return true;
        } catch (SearchException e) {
            if (e.code() != ErrorCode.CORRUPT_INDEX) {
                throw e;
            }
            return false;
        }
    }

    private static Path path(Path directory, String name) {
        Path path = directory.resolve(name);
        if (name.isEmpty() || !directory.equals(path.normalize().getParent())) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "not a file name [" + name + "]");
        }
        return path;
    }

    private SearchException failure(IOException e) {
        return DurableFiles.failure("files can not be received [" + directory + "]", e);
    }
}
