package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.engine.NativeShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of one copy on this disk. Its engine may delete any of them meanwhile. Needs a platform thread. */
record LocalFiles(ShardStore store, ShardKey key, Budget budget) {
    private static final int BUFFER_BYTES = 256 << 10;

    Path engine() {
        return store.engine(key);
    }

    /** The directory for the recorded manifest and its deletions. The engine has neither in this form. */
    Path saved() {
        return store.directory(key).resolve("uploaded");
    }

    /** All files with this name. */
    Stream<Path> find(String name) {
        return Stream.of(engine(), store.spare(key), saved())
                .map(directory -> directory.resolve(name))
                .filter(Files::exists);
    }

    /** The files of the last commit. Fails with {@code CORRUPT_INDEX} if the commit itself is damaged. */
    List<String> committed() {
        ShardView commit = NativeShardEngine.describeCommit(engine());
        Stream<String> live =
                commit.getSegmentsList().stream().map(ViewFile::getLiveFile).filter(name -> !name.isEmpty());
        return Stream.concat(
                        commit.getSegmentsList().stream()
                                .filter(file -> !file.hasLocation())
                                .map(ViewFile::getName),
                        live)
                .toList();
    }

    private static boolean hasSegments(Path directory) {
        return names(directory).anyMatch(name -> name.endsWith(".seg"));
    }

    /** Tells the segments whose documents may be in the directory, also in the segments from before a merge. */
    static Predicate<ViewFile> mayHave(Path directory) {
        if (!hasSegments(directory)) {
            return _ -> false;
        }
        try {
            Set<String> remote = NativeShardEngine.describeCommit(directory).getSegmentsList().stream()
                    .filter(file -> file.hasLocation() && !Files.exists(directory.resolve(file.getName())))
                    .map(ViewFile::getName)
                    .collect(Collectors.toSet());
            return file -> !remote.contains(file.getName());
        } catch (SearchException damaged) {
            return _ -> true;
        }
    }

    /** Reads the file at the pace of the budget, which also finds bad sectors. The checksums then find it in memory. */
    boolean isIntact(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                    budget.spend(0, bytes);
                }
            } catch (IOException badSector) {
                return false;
            }
        } catch (NoSuchFileException missing) {
            return false;
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be opened [" + file + "]", e);
        }
        return matchesChecksums(file);
    }

    /** No checksum covers the version. This node reads all versions of its cluster, so an unknown one is damage. */
    static boolean matchesChecksums(Path file) {
        try {
            NativeShardEngine.verifyFile(file);
            return true;
        } catch (SearchException e) {
            if (e.code() == ErrorCode.CORRUPT_INDEX || e.code() == ErrorCode.UNSUPPORTED_FORMAT) {
                return false;
            }
            throw e;
        }
    }

    /** Writes an intact segment over the damaged one. The file stays the same, so its readers heal too. */
    void overwrite(String name, Path intact) {
        Path damaged = engine().resolve(name);
        try {
            try (FileChannel file = FileChannel.open(damaged, StandardOpenOption.WRITE)) {
                file.truncate(Files.copy(intact, Channels.newOutputStream(file)))
                        .force(true);
            } catch (NoSuchFileException missing) {
                add(intact, damaged);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be repaired [" + damaged + "]", e);
        }
    }

    /** Copies the file durably. Readers see all of it or nothing. */
    static void add(Path from, Path to) throws IOException {
        Path temporary = to.resolveSibling(UUID.randomUUID() + ".tmp");
        try {
            DurableFiles.sync(Files.copy(from, temporary));
            Files.move(temporary, to, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.sync(Objects.requireNonNull(to.getParent()));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** None if there is no such directory. */
    static Stream<String> names(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList().stream();
        } catch (NoSuchFileException missing) {
            return Stream.empty();
        } catch (IOException e) {
            throw DurableFiles.failure("files can not be listed [" + directory + "]", e);
        }
    }
}
