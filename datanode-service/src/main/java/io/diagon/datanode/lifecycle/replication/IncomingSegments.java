package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardMaintenance;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Receives the files of one stream into a directory, where they wait for their view. A file gets its name when it is
 * verified. So it is not sent again after the stream breaks, and streams that overlap do not mix their chunks.
 * Thread-safe for different files.
 */
final class IncomingSegments {
    /**
     * A larger file is verified in the pool, and synced at once. So neither a carrier thread nor the next commit is
     * busy with it for long.
     */
    private static final long LARGE_BYTES = 16 << 20;

    private final IndexShard copy;
    private final WorkerPool pool;
    private final Path directory;
    private final String unfinished = "." + UUID.randomUUID();
    /** The names of the segments that the engine has. */
    private Set<String> installed = Set.of();

    IncomingSegments(IndexShard copy, WorkerPool pool) {
        this.copy = copy;
        this.pool = pool;
        this.directory = copy.store().incoming(copy.key());
    }

    /**
     * Returns the segments of the first view that are not on this disk. Deletes the files that earlier streams have
     * sent in vain.
     */
    List<ViewFile> offer(ShardView view) {
        try {
            Files.createDirectories(directory);
            copy.remote().resume();
            // A remote segment may be in a blob that this primary does not name.
            installed = names(copy.openedCopy().engine().describe().getSegmentsList().stream()
                    .filter(segment -> !segment.hasLocation()));
            if (copy.state() != ShardState.STARTED
                    && ViewFiles.hasRemoteSegments(view)
                    && !names(view.getSegmentsList().stream()).containsAll(installed)) {
                copy.store().keepSpare(copy.key()); // nobody may have read the blobs that replace these segments
            }
            List<ViewFile> needed = notInstalled(view.getSegmentsList());
            Set<String> names = names(needed.stream());
            retain(names::contains);
            List<ViewFile> lacking = new ArrayList<>();
            for (ViewFile segment : needed) {
                if (!reuse(segment)) {
                    lacking.add(segment);
                }
            }
            return lacking;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /**
     * The engine may still have a segment that an earlier primary has merged. A link keeps it through the next commit.
     */
    private boolean reuse(ViewFile segment) throws IOException {
        Path path = path(segment.getName());
        Path own = copy.store().engine(copy.key()).resolve(segment.getName());
        boolean isOwn = Files.exists(own);
        if (isOwn) {
            Files.deleteIfExists(path);
            Files.createLink(path, own);
        }
        try {
            if (Files.exists(path)) {
                verify(path, segment); // the power may have failed since it arrived
            }
        } catch (SearchException e) {
            Files.delete(path);
            if (isOwn) {
                ShardMaintenance.failIfFatal(copy, e);
                throw e;
            }
        }
        return Files.exists(path);
    }

    /** Returns whether this was the last chunk of its file. Then call {@link #complete}. */
    boolean write(FileChunk chunk) {
        try (FileChannel file = FileChannel.open(
                path(chunk.getFile().getName() + unfinished), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            if (file.size() != chunk.getOffset()) {
                throw missing(chunk.getFile());
            }
            for (ByteBuffer content = chunk.getContent().asReadOnlyByteBuffer(); content.hasRemaining(); ) {
                file.write(content);
            }
            return file.size() == chunk.getFile().getBytes();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Fails with {@code CORRUPT_INDEX} if the file is damaged. */
    void complete(ViewFile file) {
        try {
            verify(path(file.getName() + unfinished), file);
            Files.move(path(file.getName() + unfinished), path(file.getName()), StandardCopyOption.ATOMIC_MOVE);
        } catch (SearchException e) {
            throw Files.exists(path(file.getName() + unfinished)) ? e : missing(file);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void verify(Path path, ViewFile file) throws IOException {
        ShardEngine engine = copy.openedCopy().engine();
        if (file.getBytes() <= LARGE_BYTES) {
            engine.verifyReceived(path);
            return;
        }
        pool.callFor(copy.owner(), () -> {
            engine.verifyReceived(path);
            return path;
        });
        DurableFiles.sync(path);
    }

    /** Installs the view, and deletes the files that no later view needs. The caller holds the write lock. */
    void install(long primaryTerm, ShardView view) {
        assert copy.writeLock().isHeldByCurrentThread();
        for (ViewFile file : notInstalled(ViewFiles.all(view))) {
            if (!Files.exists(path(file.getName()))) {
                throw missing(file);
            }
        }
        Supplier<ShardView> install = () -> {
            copy.openedCopy().maintenance().install(primaryTerm, view);
            return view;
        };
        // The heads of new remote segments come from a repository, and no carrier thread may wait for that.
        boolean mayWait = view.getSegmentsList().stream()
                .anyMatch(segment -> segment.hasLocation() && !installed.contains(segment.getName()));
        installed = names((mayWait ? pool.orRemote(true).callFor(copy.owner(), install) : install.get())
                .getSegmentsList().stream());
        try {
            retain(name -> name.endsWith(unfinished) || view.getUpcomingList().contains(name));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private List<ViewFile> notInstalled(List<ViewFile> files) {
        return files.stream()
                .filter(file -> !file.hasLocation() && !installed.contains(file.getName()))
                .toList();
    }

    private static Set<String> names(Stream<ViewFile> files) {
        return files.map(ViewFile::getName).collect(Collectors.toSet());
    }

    private void retain(Predicate<String> isNeeded) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (!isNeeded.test(file.getFileName().toString())) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private Path path(String name) {
        Path path = directory.resolve(name);
        if (name.isEmpty() || name.startsWith(".") || name.contains("/")) {
            throw SearchException.invalid("not a file name [" + name + "]");
        }
        return path;
    }

    /** The primary opens a new stream after this failure. */
    private static SearchException missing(ViewFile file) {
        return new SearchException(
                ErrorCode.SHARD_NOT_FOUND, "another stream has deleted the file [" + file.getName() + "]");
    }

    private SearchException failure(IOException e) {
        return DurableFiles.failure("files can not be received [" + directory + "]", e);
    }
}
