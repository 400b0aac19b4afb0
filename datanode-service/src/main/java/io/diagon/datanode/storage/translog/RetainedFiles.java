package io.diagon.datanode.storage.translog;

import io.diagon.files.DurableFiles;
import io.diagon.protocol.replication.LogRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of a {@link RetainedLog}. They have the format of generations, and never change, so a split can link them.
 * A name has the first and the last sequence number, and the time of the last record. So an opening reads no file.
 *
 * <p>The ranges do not overlap, but may have gaps. Not thread-safe.
 */
final class RetainedFiles {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\d{1,18})\\.tlog");

    private final Path directory;
    private final NavigableMap<Long, Generation> byFirstSeqNo = new TreeMap<>();
    private long bytes;

    RetainedFiles(Path directory) {
        this.directory = directory;
    }

    /** Takes a file that the directory has. Returns false if the name is not that of a retained file. */
    boolean load(Path file) throws IOException {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
            register(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)), Long.parseLong(name.group(3)));
        }
        return name.matches();
    }

    /** Links a complete file of this log, of its translog, or of another shard. */
    void link(Generation other) throws IOException {
        if (firstMissing(other.minSeqNo()) <= other.maxSeqNo()) {
            Files.createLink(path(other.minSeqNo(), other.maxSeqNo(), other.lastMillis()), other.path());
            DurableFiles.sync(directory);
            register(other.minSeqNo(), other.maxSeqNo(), other.lastMillis());
        }
    }

    /** Writes consecutive records durably. Their file replaces those whose operations it has. */
    void write(List<LogRecord> records) throws IOException {
        long first = records.getFirst().getFirstSeqNo();
        long last = LogRecords.lastSeqNo(records.getLast());
        long millis = records.getLast().getMillis();
        Path fresh = directory.resolve("new");
        Files.deleteIfExists(fresh);
        try (LogFile file = LogFile.open(fresh)) {
            file.write(0, RecordFormat.header(0), RecordFormat.HEADER_BYTES);
            RecordFormat.write(records, file, RecordFormat.HEADER_BYTES);
            file.sync();
        }
        Files.move(fresh, path(first, last, millis), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
        register(first, last, millis);
    }

    /** A crash may leave a file beside the one that replaces it. The longer one stays. */
    private void register(long first, long last, long millis) throws IOException {
        Path path = path(first, last, millis);
        Generation covering = holding(first);
        if (covering != null && covering.maxSeqNo() >= last) {
            Files.delete(path);
            return;
        }
        for (Generation replaced :
                List.copyOf(byFirstSeqNo.subMap(first, true, last, true).values())) {
            delete(replaced);
        }
        long size = Files.size(path);
        byFirstSeqNo.put(first, new Generation(0, path, last - first + 1, size, 0, first, last, millis, true));
        bytes += size;
    }

    void delete(Generation file) throws IOException {
        if (byFirstSeqNo.remove(file.minSeqNo(), file)) {
            bytes -= file.bytes();
            Files.deleteIfExists(file.path());
        }
    }

    private Path path(long first, long last, long millis) {
        return directory.resolve(first + "-" + last + "-" + millis + ".tlog");
    }

    @Nullable
    Generation holding(long seqNo) {
        Map.Entry<Long, Generation> before = byFirstSeqNo.floorEntry(seqNo);
        return before == null || before.getValue().maxSeqNo() < seqNo ? null : before.getValue();
    }

    /** The lowest sequence number from this one on that no file has. */
    long firstMissing(long from) {
        long seqNo = from;
        for (Generation file; (file = holding(seqNo)) != null; ) {
            seqNo = file.maxSeqNo() + 1;
        }
        return seqNo;
    }

    /** Where the next file after the sequence number begins. */
    long nextStart(long seqNo) {
        return Objects.requireNonNullElse(byFirstSeqNo.higherKey(seqNo), Long.MAX_VALUE);
    }

    /** A live view, the oldest first. */
    SequencedCollection<Generation> all() {
        return byFirstSeqNo.sequencedValues();
    }

    long bytes() {
        return bytes;
    }
}
