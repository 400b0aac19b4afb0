package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.RetainedRange;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the committed operations of a copy for the change feed, and reads them together with those of the translog.
 *
 * <p>No recovery needs these files. So a failure to write or to read one never fails the shard. It leaves a gap, and a
 * reader that meets the gap gets an error. Thread-safe.
 */
public final class RetainedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedLog.class);

    /** The name of an empty file ends with {@link #firstMillis}. Without that file, nothing is retained. */
    private static final String SINCE = "since-";

    /** Each flush ends a generation. A higher limit leaves fewer files, but each flush rewrites more bytes. */
    private static final long MAX_JOINED_BYTES = 1 << 20;

    /** A file expires with its last record. So joined records outlive the retention by such a part of it at most. */
    private static final int PERIODS_OF_RETENTION = 8;

    /** More readers of one shard at different positions read their files from the start each time. */
    private static final int MAX_CURSORS = 16;

    private static final int PART_BYTES = 4 << 20;
    private static final long OFF = Long.MAX_VALUE;
    /** After all clocks, and short enough for the name of a file. */
    private static final long NEVER_COMPLETE = 100_000_000_000_000_000L;

    private final Path directory;
    private final GenerationList translog;
    private final LongSupplier maxSeqNo;
    /** Held during calls of the disk. Readers take it only to find a file, also between two deletions. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Deque<LogCursor> cursors = new ConcurrentLinkedDeque<>();
    private RetainedFiles files;
    /** The log has all operations from this time on, unless it has a gap. */
    private volatile long firstMillis = OFF;
    /** This copy has deleted the operations below it, and does not ask its primary for them. */
    private long wantedSeqNo;

    private boolean isClosed;

    /** @param retention zero: the log retains nothing */
    public record Limits(Duration retention, long maxBytes) {
        public boolean isOn() {
            return retention.isPositive();
        }
    }

    @FunctionalInterface
    private interface DiskWork {
        void run() throws IOException;
    }

    /**
     * Its files are in the directory of the translog, so they go wherever that goes.
     *
     * @param maxSeqNo the last operation of the copy, which an empty translog does not know
     */
    public RetainedLog(Translog translog, LongSupplier maxSeqNo) {
        this.directory = translog.directory().resolve("retained");
        this.translog = translog.generations();
        this.maxSeqNo = maxSeqNo;
        this.files = new RetainedFiles(directory);
        if (Files.exists(directory)) {
            change(this::load);
        }
    }

    private void load() throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (name.matches(SINCE + "\\d{1,18}")) {
                    firstMillis = Long.parseLong(name.substring(SINCE.length()));
                } else if (!files.load(child)) {
                    Files.delete(child);
                }
            }
        }
        files.all().forEach(file -> translog.advanceTime(file.lastMillis()));
    }

    /** Whether the copy retains its log now. */
    public boolean isOn() {
        return firstMillis != OFF;
    }

    /** Begins to retain, or deletes all files. Does nothing if the log agrees with the limits already. */
    public void follow(Limits limits) {
        if (limits.isOn() != isOn()) {
            change(() -> {
                if (limits.isOn() != isOn()) {
                    reset(limits.isOn());
                }
            });
        }
    }

    private void reset(boolean isOn) throws IOException {
        firstMillis = OFF;
        files = new RetainedFiles(directory);
        DurableFiles.deleteTree(directory);
        if (isOn) {
            long millis = maxSeqNo.getAsLong() < 0 ? 0 : System.currentTimeMillis();
            DurableFiles.createDirectories(directory);
            Files.createFile(directory.resolve(SINCE + millis));
            firstMillis = millis;
        }
    }

    private void setFirstMillis(long millis) throws IOException {
        if (isOn() && millis != firstMillis) {
            Files.move(
                    directory.resolve(SINCE + firstMillis),
                    directory.resolve(SINCE + millis),
                    StandardCopyOption.ATOMIC_MOVE);
            firstMillis = millis;
            DurableFiles.sync(directory);
        }
    }

    /**
     * Takes the generations that the engine has committed. Returns the number of the current one. A write may end it
     * meanwhile, so the translog may delete only those before it.
     */
    public long retain(long committedSeqNo, Limits limits) {
        List<Generation> all = translog.all();
        follow(limits);
        if (!isOn()) {
            return all.getLast().number();
        }
        change(() -> {
            for (Generation generation : all.subList(0, all.size() - 1)) {
                if (isOn() // a failure may have ended it meanwhile
                        && generation.maxSeqNo() <= committedSeqNo
                        && generation.maxSeqNo() >= wantedSeqNo) {
                    files.link(generation);
                    joinWithPrevious(generation.minSeqNo(), limits);
                }
            }
        });
        expire(0, limits.maxBytes);
        return all.getLast().number();
    }

    private void joinWithPrevious(long seqNo, Limits limits) throws IOException {
        Generation first = files.holding(seqNo - 1);
        Generation second = files.holding(seqNo);
        long period = Math.max(1, limits.retention.toMillis() / PERIODS_OF_RETENTION);
        if (first != null
                && second != null
                && !first.equals(second)
                && first.bytes() + second.bytes() <= MAX_JOINED_BYTES
                && first.lastMillis() / period == second.lastMillis() / period) {
            LogCursor cursor = new LogCursor(files::holding);
            files.write(Stream.of(first, second)
                    .flatMap(file -> cursor.read(file.minSeqNo(), Long.MAX_VALUE).stream())
                    .toList());
        }
    }

    /** Of the files, without the translog. */
    public long bytes() {
        return locked(() -> files.bytes());
    }

    /** Deletes the oldest files while they are before the time, or while all files have more than so many bytes. */
    public void expire(long beforeMillis, long maxBytes) {
        deleteOldestWhile(file -> file.lastMillis() < beforeMillis || files.bytes() > maxBytes);
    }

    private void deleteOldestWhile(Predicate<Generation> isUnwanted) {
        while (locked(() -> deleteOldestIf(isUnwanted))) {}
    }

    private boolean deleteOldestIf(Predicate<Generation> isUnwanted) {
        if (isClosed || files.all().isEmpty() || !isUnwanted.test(files.all().getFirst())) {
            return false;
        }
        Generation file = files.all().getFirst();
        wantedSeqNo = Math.max(wantedSeqNo, file.maxSeqNo() + 1);
        change(() -> {
            setFirstMillis(Math.max(firstMillis, file.lastMillis() + 1));
            files.delete(file);
        });
        return true;
    }

    /** The part of the log without gaps that ends with the last operation; empty if nothing is retained. */
    public Optional<RetainedRange> range() {
        if (!isOn()) {
            return Optional.empty();
        }
        return locked(() -> {
            long first = translogStart();
            for (Generation file; (file = files.holding(first - 1)) != null; ) {
                first = file.minSeqNo();
            }
            boolean hasGap = !files.all().isEmpty() && files.all().getFirst().minSeqNo() < first;
            return Optional.of(RetainedRange.newBuilder()
                    .setFirstSeqNo(first)
                    .setFirstMillis(hasGap ? NEVER_COMPLETE : firstMillis)
                    .build());
        });
    }

    private long translogStart() {
        long end = maxSeqNo.getAsLong() + 1; // before the generations, or a write between both would look missing
        Generation oldest = translog.all().getFirst();
        return oldest.empty() ? end : oldest.minSeqNo();
    }

    /**
     * Stores the records that a replica has asked for. Returns the next operation that it lacks; empty if it has the
     * range of its primary.
     */
    public OptionalLong fill(RetainedRange ofPrimary, List<LogRecord> records) {
        if (!isOn()) {
            return OptionalLong.empty();
        }
        LongSupplier missing = () -> files.firstMissing(Math.max(wantedSeqNo, ofPrimary.getFirstSeqNo()));
        return locked(() -> {
            change(() -> {
                long first = missing.getAsLong();
                long last = Math.min(files.nextStart(first), translogStart()) - 1;
                List<LogRecord> wanted = records.stream()
                        .flatMap(record -> LogRecords.slice(record, first, last).stream())
                        .toList();
                if (isOn() && !wanted.isEmpty() && wanted.getFirst().getFirstSeqNo() == first) {
                    files.write(wanted);
                    translog.advanceTime(wanted.getLast().getMillis());
                }
                if (isOn() && missing.getAsLong() >= translogStart() && wantedSeqNo <= ofPrimary.getFirstSeqNo()) {
                    // Files before a gap are from before an absence of this copy.
                    deleteOldestWhile(file -> files.firstMissing(file.minSeqNo()) < ofPrimary.getFirstSeqNo());
                    setFirstMillis(ofPrimary.getFirstMillis());
                }
            });
            long first = missing.getAsLong();
            return isOn() && first < translogStart() ? OptionalLong.of(first) : OptionalLong.empty();
        });
    }

    /** Gives a new shard of a split the log of its parent, up to the commit that it begins with. */
    public void inherit(RetainedLog parent, long checkpoint) {
        change(() -> {
            reset(parent.isOn());
            wantedSeqNo = 0;
            RetainedRange range = parent.range().orElse(null);
            if (range == null || !isOn()) {
                return;
            }
            setFirstMillis(NEVER_COMPLETE);
            for (long next = range.getFirstSeqNo(); next <= checkpoint; next = files.firstMissing(next)) {
                long first = next;
                Generation file = parent.locked(() -> parent.files.holding(first));
                if (file != null && file.maxSeqNo() <= checkpoint && file.bytes() > MAX_JOINED_BYTES) {
                    files.link(file);
                    continue;
                }
                List<LogRecord> records = parent.read(first, checkpoint, PART_BYTES, _ -> {}).stream()
                        .flatMap(record -> LogRecords.slice(record, first, checkpoint).stream())
                        .toList();
                if (records.isEmpty()) {
                    return; // the parent has deleted them meanwhile
                }
                files.write(records);
            }
            setFirstMillis(range.getFirstMillis());
        });
    }

    /**
     * Returns consecutive records, until their operations have this size without compression. The first may begin
     * before the range, and the last may end after it. Empty: the log lacks the first operation.
     *
     * @param beforeRecord gets the bytes of each record before it goes to the heap
     */
    public List<LogRecord> read(long first, long last, long operationBytes, IntConsumer beforeRecord) {
        LogCursor cursor = cursors.stream()
                .filter(each -> each.isAt(first))
                .findFirst()
                .filter(cursors::remove) // or another reader has taken it
                .orElseGet(() -> new LogCursor(this::holding));
        try {
            List<LogRecord> records = cursor.readWhole(first, last, operationBytes, beforeRecord);
            cursors.addFirst(cursor);
            if (cursors.size() > MAX_CURSORS) {
                cursors.pollLast();
            }
            return records;
        } catch (SearchException failure) {
            Generation damaged = locked(() -> files.holding(first));
            if (damaged == null || !isDamage(failure, damaged)) {
                throw failure;
            }
            LOG.warn("a file of the retained log is damaged [{}]", damaged.path(), failure);
            deleteOldestWhile(file -> file.minSeqNo() <= first);
            return List.of();
        }
    }

    /** A process without free descriptors cannot open an intact file either. */
    private static boolean isDamage(SearchException failure, Generation file) {
        return failure.getCause() instanceof FileNotFoundException
                ? !Files.exists(file.path())
                : failure.code() == ErrorCode.CORRUPT_INDEX || failure.code() == ErrorCode.IO;
    }

    /** The translog deletes a generation only after this log has it, so the order of both looks matters. */
    private @Nullable Generation holding(long seqNo) {
        Generation recent = translog.holding(seqNo);
        return recent != null ? recent : locked(() -> files.holding(seqNo));
    }

    /** The first operation up to {@code last} from this time on, or the one after it; empty if some may be missing. */
    public OptionalLong seqNoAt(long millis, long last) {
        RetainedRange range = range().orElse(null);
        if (range == null) {
            return OptionalLong.empty();
        }
        long next = range.getFirstSeqNo();
        for (Generation file; (file = holding(next)) != null && file.lastMillis() < millis; ) {
            next = file.maxSeqNo() + 1;
        }
        while (next <= last) {
            List<LogRecord> records = read(next, last, 1, _ -> {});
            if (records.isEmpty()) {
                return OptionalLong.empty();
            }
            if (records.getFirst().getMillis() >= millis) {
                break;
            }
            next = LogRecords.lastSeqNo(records.getFirst()) + 1;
        }
        return next > range.getFirstSeqNo() || millis >= range.getFirstMillis()
                ? OptionalLong.of(Math.min(next, last + 1))
                : OptionalLong.empty();
    }

    /** Waits for a running change. No file changes afterwards, so the directory of the copy may go. */
    public void close() {
        change(() -> isClosed = true);
    }

    /** A failure deletes all files, which also frees a full disk. */
    private void change(DiskWork work) {
        lock.lock();
        try {
            if (!isClosed) {
                work.run();
            }
        } catch (IOException | SearchException failure) {
            LOG.warn("the retained log starts again after a failure [{}]", directory, failure);
            firstMillis = OFF;
            files = new RetainedFiles(directory);
            try {
                DurableFiles.deleteTree(directory);
            } catch (IOException stays) {
                LOG.warn("the retained log can not be deleted [{}]", directory, stays);
            }
        } finally {
            lock.unlock();
        }
    }

    private <T extends @Nullable Object> T locked(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
