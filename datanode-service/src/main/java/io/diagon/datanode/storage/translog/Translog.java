package io.diagon.datanode.storage.translog;

import io.diagon.datanode.base.format.FileFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.write.WriteOperation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps operations on the disk from their acknowledgement until the engine has committed them. Thread-safe.
 *
 * <p>Positions count the bytes appended since the log was opened, over all generations. A sync covers everything
 * appended before it began, so writers that wait for a running sync share the next one. After a failed write or sync
 * the content of the disk is unknown: the log rejects everything until it is reopened.
 *
 * <p>This is one file, because appends, syncs and new generations share their locks.
 */
public final class Translog implements Closeable {
    /** Called after each sync of a log. */
    @FunctionalInterface
    public interface SyncListener {
        /**
         * @param operations number of operations that this sync made durable
         * @param nanos duration of the sync
         */
        void synced(long operations, long nanos);
    }

    private final LogFile.Opener opener;
    private final SyncListener listener;
    private final Path directory;
    private final LogFile checkpointFile;
    /** Held while syncing and while changing generations; taken before {@link #writeLock}. */
    private final ReentrantLock syncLock = new ReentrantLock();

    private final ReentrantLock writeLock = new ReentrantLock();
    private final GenerationList generations;
    private LogFile current;
    private volatile long appended;
    private volatile long synced;
    /** Guarded by the write lock. */
    private long appendedOperations;
    /** Guarded by the sync lock. */
    private long syncedOperations;
    /** Whether the checkpoint on the disk names the current generation for certain. Guarded by the sync lock. */
    private boolean isCheckpointDurable;

    private volatile @Nullable Throwable failure;
    private volatile boolean closed;

    private Translog(Path directory, LogFile.Opener opener, SyncListener listener, OpenedLog opened) {
        this.directory = directory;
        this.opener = opener;
        this.listener = listener;
        this.checkpointFile = opened.checkpointFile();
        this.generations = opened.generations();
        this.current = opened.current();
        this.isCheckpointDurable = opened.isCheckpointDurable();
    }

    /**
     * Opens the log in the directory, or creates one. A torn end that was never synced is cut off.
     *
     * @param listener called after each sync
     * @throws SearchException {@code CORRUPT_INDEX} if synced data are damaged or missing
     */
    public static Translog open(Path directory, SyncListener listener) {
        return open(directory, LogFile::open, listener);
    }

    /** Recovers the log if the directory has a checkpoint file; otherwise creates an empty log. */
    public static Translog open(Path directory, LogFile.Opener files, SyncListener listener) {
        LogFile.Opener opener = path -> new ReopeningFile(path, files);
        try {
            Files.createDirectories(directory);
            Path checkpointPath = directory.resolve(Checkpoint.FILE_NAME);
            OpenedLog opened = Files.exists(checkpointPath)
                    ? OpenedLog.recover(directory, opener, Checkpoint.read(checkpointPath))
                    : OpenedLog.create(directory, opener);
            return new Translog(directory, opener, listener, opened);
        } catch (IOException e) {
            throw DurableFiles.failure("translog can not be opened [" + directory + "]", e);
        }
    }

    /** Looks only for the checkpoint file, and does not validate the log. */
    public static boolean exists(Path directory) {
        return Files.exists(directory.resolve(Checkpoint.FILE_NAME));
    }

    /** Appends the operations in order. They are durable after a {@link #sync} with the returned position. */
    public long append(List<WriteOperation> operations) {
        long millis = Math.max(FileFormat.logsTimes() ? System.currentTimeMillis() : 0, generations.lastMillis());
        return appendRecords(LogRecords.of(operations, millis));
    }

    /** Like {@link #append}, for the records of another log. */
    public long appendRecords(List<LogRecord> records) {
        writeLock.lock();
        try {
            requireUsable();
            long bytes =
                    RecordFormat.write(records, current, generations.current().bytes());
            for (LogRecord record : records) {
                assert record.getFirstSeqNo() > generations.current().maxSeqNo() : "sequence numbers must ascend";
                generations.grow(record);
                appendedOperations += record.getOperations();
            }
            long end = appended + bytes;
            appended = end;
            return end;
        } catch (IOException e) {
            throw undone(e);
        } finally {
            writeLock.unlock();
        }
    }

    /** The position after everything appended so far. */
    public long position() {
        return appended;
    }

    /** Returns when everything up to the position is on the disk. */
    public void sync(long position) {
        assert position <= appended : position;
        if (synced >= position) {
            return;
        }
        syncLock.lock();
        try {
            if (synced < position) {
                syncHoldingLock();
            }
        } catch (IOException e) {
            throw fail(e);
        } finally {
            syncLock.unlock();
        }
    }

    /** Blocks until everything appended before this call is on the disk. */
    public void syncAll() {
        sync(position());
    }

    private void syncHoldingLock() throws IOException {
        assert syncLock.isHeldByCurrentThread();
        long position;
        long filePosition;
        long operations;
        LogFile file;
        writeLock.lock();
        try {
            requireUsable();
            position = appended;
            operations = appendedOperations;
            filePosition = generations.current().bytes();
            file = current;
        } finally {
            writeLock.unlock();
        }
        long start = System.nanoTime();
        file.sync();
        long took = System.nanoTime() - start;
        writeCheckpoint(filePosition);
        if (!isCheckpointDurable) {
            checkpointFile.sync();
            isCheckpointDurable = true;
        }
        synced = position;
        notifySynced(operations, took);
    }

    /** @param upTo number of operations that are durable now */
    private void notifySynced(long upTo, long nanos) {
        assert syncLock.isHeldByCurrentThread() && upTo >= syncedOperations;
        listener.synced(upTo - syncedOperations, nanos);
        syncedOperations = upTo;
    }

    private void writeCheckpoint(long syncedPosition) throws IOException {
        assert syncLock.isHeldByCurrentThread()
                && syncedPosition <= generations.current().bytes();
        byte[] bytes =
                new Checkpoint(generations.oldest(), generations.current().number(), syncedPosition).encode();
        checkpointFile.write(0, bytes, bytes.length);
    }

    /** Starts a new generation, so that older ones can be trimmed. Does nothing if the current one is empty. */
    public void roll() {
        syncLock.lock();
        try {
            writeLock.lock();
            try {
                requireUsable();
                Generation full = generations.current();
                if (full.empty()) {
                    return;
                }
                LogFile next = beginNext(full);
                long start = System.nanoTime();
                current.sync();
                long took = System.nanoTime() - start;
                current.close();
                current = next;
                generations.roll();
                writeCheckpoint(RecordFormat.HEADER_BYTES);
                checkpointFile.sync();
                synced = appended;
                notifySynced(appendedOperations, took);
            } finally {
                writeLock.unlock();
            }
        } catch (IOException e) {
            throw fail(e);
        } finally {
            syncLock.unlock();
        }
    }

    /** Creates the next generation and seals this one; the caller syncs the seal. On a full disk nothing changes. */
    private LogFile beginNext(Generation full) throws IOException {
        LogFile next = null;
        try {
            next = OpenedLog.begin(directory, opener, full.number() + 1);
            current.write(full.bytes(), RecordFormat.seal(full.operations()), RecordFormat.SEAL_BYTES);
            return next;
        } catch (IOException e) {
            if (next != null) {
                next.close();
            }
            SearchException undone = undone(e);
            Files.deleteIfExists(Generation.path(directory, full.number() + 1));
            throw undone;
        }
    }

    /**
     * Deletes the generations that the engine has committed while the log is larger than {@code retainedBytes}.
     *
     * @param keptGeneration the number of the first one that must stay
     */
    public void trim(long committedSeqNo, long retainedBytes, long keptGeneration) {
        syncLock.lock();
        try {
            requireUsable();
            List<Generation> forgotten = generations.trim(committedSeqNo, retainedBytes, keptGeneration);
            if (forgotten.isEmpty()) {
                return;
            }
            syncHoldingLock();
            checkpointFile.sync();
            for (Generation generation : forgotten) {
                Files.deleteIfExists(generation.path());
            }
        } catch (IOException e) {
            throw fail(e);
        } finally {
            syncLock.unlock();
        }
    }

    /**
     * Passes every operation after the sequence number to the consumer, in order. Must not run beside {@link #append}.
     */
    public void replay(long committedSeqNo, Consumer<WriteOperation> consumer) {
        try {
            for (Generation generation : generations.all()) {
                if (generation.maxSeqNo() > committedSeqNo) {
                    GenerationReader.read(
                            generation.number(),
                            generation.path(),
                            generation.bytes(),
                            record -> LogRecords.slice(record, committedSeqNo + 1, Long.MAX_VALUE)
                                    .ifPresent(
                                            part -> LogRecords.operations(part).forEach(consumer)));
                }
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /**
     * Removes the operations after the sequence number, durably. After a crash meanwhile, the log may still have some
     * of them. All copies have the same records, so the cut is between two of them unless the primary has lost
     * acknowledged writes. Only then can a crash lose more.
     */
    public void truncate(long maxSeqNo) {
        syncLock.lock();
        writeLock.lock();
        try {
            syncAll();
            Generation cut = Objects.requireNonNull(generations.holding(maxSeqNo + 1));
            List<Generation> later = generations.truncate(Generation.begun(cut.number(), cut.path()));
            List<LogRecord> rest = new ArrayList<>();
            GenerationReader.read(cut.number(), cut.path(), cut.bytes(), record -> {
                if (LogRecords.lastSeqNo(record) <= maxSeqNo) {
                    generations.grow(record);
                } else {
                    LogRecords.slice(record, 0, maxSeqNo).ifPresent(rest::add);
                }
            });
            // A checkpoint before the end of the file makes the next opening sync the cut, if this call does not.
            writeCheckpoint(generations.current().bytes() - 1);
            checkpointFile.sync();
            current.close();
            current = opener.open(cut.path());
            current.truncate(generations.current().bytes());
            current.sync();
            for (Generation generation : later) {
                Files.deleteIfExists(generation.path());
            }
            appendRecords(rest);
            syncHoldingLock();
        } catch (IOException e) {
            throw fail(e);
        } finally {
            writeLock.unlock();
            syncLock.unlock();
        }
    }

    /** Whether a generation that is not trimmed yet has the operation. */
    public boolean contains(long seqNo) {
        return generations.holding(seqNo) != null;
    }

    /** A new reader for one thread. It needs no closing, and appends may continue meanwhile. */
    public LogCursor cursor() {
        return new LogCursor(generations::holding);
    }

    Path directory() {
        return directory;
    }

    GenerationList generations() {
        return generations;
    }

    /** The current size of the log, and of its uncommitted part. */
    public TranslogStats stats() {
        return generations.stats();
    }

    /** What a replay would read, without compression. */
    public long uncommittedOperationBytes() {
        return generations.uncommittedOperationBytes();
    }

    /** Bytes of the generation that is written to. */
    public long currentGenerationBytes() {
        return generations.current().bytes();
    }

    private void requireUsable() {
        Throwable cause = failure;
        if (cause != null) {
            throw new SearchException(ErrorCode.IO, "translog failed before [" + directory + "]", cause);
        }
        if (closed) {
            throw new SearchException(ErrorCode.IO, "translog is closed [" + directory + "]");
        }
    }

    /**
     * Undoes a write that failed because the disk is full. After any other failure the content of the disk is unknown,
     * and the log fails.
     */
    private SearchException undone(IOException cause) {
        if (DurableFiles.isDiskFull(cause)) {
            try {
                current.truncate(generations.current().bytes());
                return DurableFiles.failure("translog can not be written [" + directory + "]", cause);
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
        return fail(cause);
    }

    private SearchException fail(IOException cause) {
        failure = cause;
        return new SearchException(ErrorCode.IO, "translog failed [" + directory + "]: " + cause.getMessage(), cause);
    }

    /** Syncs the log and closes its files. The next write opens them again. */
    public void releaseFiles() {
        syncLock.lock();
        writeLock.lock();
        try {
            syncAll();
            current.close();
            checkpointFile.close();
        } catch (IOException e) {
            throw fail(e);
        } finally {
            writeLock.unlock();
            syncLock.unlock();
        }
    }

    /** Closes the log without a sync. */
    @Override
    public void close() throws IOException {
        syncLock.lock();
        writeLock.lock();
        try {
            if (!closed) {
                closed = true;
                current.close();
                checkpointFile.close();
            }
        } finally {
            writeLock.unlock();
            syncLock.unlock();
        }
    }
}
