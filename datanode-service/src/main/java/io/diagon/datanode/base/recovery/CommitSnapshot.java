package io.diagon.datanode.base.recovery;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps the files of a commit while a new shard is made from them. The snapshot has hard links to the files. The engine
 * replaces files and never changes them, so the links keep the content.
 */
public final class CommitSnapshot implements Closeable {

    /** The ending of files that are still being written. */
    private static final String UNFINISHED = ".tmp";

    private final Path directory;

    private CommitSnapshot(Path directory) {
        this.directory = directory;
    }

    /**
     * Links the files of the last commit. No other commit may happen meanwhile.
     *
     * @param into a directory on the same file system; its old content is removed
     */
    public static CommitSnapshot hold(Path engine, Path into) {
        try {
            remove(into);
            Files.createDirectories(into);
            for (Path file : list(engine)) {
                String name = file.getFileName().toString();
                if (!name.endsWith(UNFINISHED)) {
                    Files.createLink(into.resolve(name), file);
                }
            }
            return new CommitSnapshot(into);
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "files can not be held [" + engine + "]", e);
        }
    }

    /** Contains the hard links to the files of the commit. */
    public Path directory() {
        return directory;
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
