package io.diagon.sql.spill;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;

/** The bounded disk space that the queries of one process share. Thread-safe. */
public final class SpillDirectory {
    private final Path path;

    private final FairShare share;
    private final LongAdder written = new LongAdder();

    /** @param path the first query that spills creates it */
    public SpillDirectory(Path path, long limitBytes, Ledger ledger) {
        this.path = path;
        this.share = ledger.share(Ledger.Item.SPILL_BYTES, () -> limitBytes);
    }

    /** The JDK unlinks such a file as it opens it. So the kernel frees its space even if the process is killed. */
    FileChannel createFile() throws IOException {
        return FileChannel.open(
                Files.createDirectories(path).resolve(UUID.randomUUID().toString()),
                Set.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    void acquire(String user, long bytes) {
        if (!share.tryAcquire(user, bytes)) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "the spill directory is full: queries need more bytes than [diagon.sql.spill.limit] allows"
                            + (user.isEmpty() ? "" : " for one user") + " [" + share.limit() + "]");
        }
    }

    void release(String user, long bytes) {
        share.release(user, bytes);
    }

    void countWrite(long bytes) {
        written.add(bytes);
    }

    /** The size of the files of all running queries. */
    public long usedBytes() {
        return share.used();
    }

    /** The limit of {@link #usedBytes}. */
    public long limitBytes() {
        return share.limit();
    }

    /** Since the start of the process. */
    public long writtenBytes() {
        return written.sum();
    }
}
