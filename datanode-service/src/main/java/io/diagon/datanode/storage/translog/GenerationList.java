package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.LogRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The generations of a log, oldest first; the last one is written to. Thread-safe. */
final class GenerationList {
    /** Each flush begins a generation, which takes heap and a file however small it is. */
    private static final int MAX_RETAINED = 1000;

    private final Path directory;
    private final Deque<Generation> generations = new ArrayDeque<>();
    private long committedSeqNo = -1;
    private long lastMillis;

    GenerationList(Path directory, long first) {
        this.directory = directory;
        generations.add(begun(first));
    }

    private GenerationList(Path directory) {
        this.directory = directory;
    }

    /** Reads the generations that the checkpoint names. */
    static GenerationList read(Path directory, Checkpoint checkpoint) throws IOException {
        GenerationList list = new GenerationList(directory);
        for (long number = checkpoint.minGeneration(); number <= checkpoint.generation(); number++) {
            Path path = Generation.path(directory, number);
            if (!Files.exists(path)) {
                throw new SearchException(ErrorCode.CORRUPT_INDEX, "translog generation is missing [" + path + "]");
            }
            boolean newest = number == checkpoint.generation();
            Generation generation =
                    GenerationReader.read(number, path, newest ? checkpoint.syncedPosition() : Long.MAX_VALUE, _ -> {});
            if (newest && generation.sealed()) {
                // The process crashed between the seal and the checkpoint: the seal is cut off, and the generation
                // continues.
                generation = generation.unseal();
            }
            list.generations.add(generation);
            list.advanceTime(generation.lastMillis());
        }
        return list;
    }

    private Generation begun(long number) {
        return Generation.begun(number, Generation.path(directory, number));
    }

    synchronized Generation current() {
        return generations.getLast();
    }

    synchronized long oldest() {
        return generations.getFirst().number();
    }

    synchronized List<Generation> all() {
        return List.copyOf(generations);
    }

    synchronized void grow(LogRecord record) {
        assert !current().sealed();
        generations.addLast(generations.removeLast().with(record));
        advanceTime(record.getMillis());
    }

    /** No later record gets an earlier time, even if the clock is set back or the next primary has another one. */
    synchronized long lastMillis() {
        return lastMillis;
    }

    synchronized void advanceTime(long millis) {
        lastMillis = Math.max(lastMillis, millis);
    }

    /** Makes a shorter version of a generation the current one. Returns the later ones, which it removes. */
    synchronized List<Generation> truncate(Generation shorter) {
        List<Generation> later = generations.stream()
                .filter(each -> each.number() > shorter.number())
                .toList();
        generations.removeIf(each -> each.number() >= shorter.number());
        generations.addLast(shorter);
        return later;
    }

    synchronized long uncommittedOperationBytes() {
        return generations.stream()
                .filter(generation -> generation.maxSeqNo() > committedSeqNo)
                .mapToLong(Generation::operationBytes)
                .sum();
    }

    synchronized void roll() {
        Generation full = generations.removeLast();
        generations.addLast(full.seal());
        generations.addLast(begun(full.number() + 1));
    }

    /** Removes and returns the oldest generations that are not needed any more, but never the current one. */
    synchronized List<Generation> trim(long committed, long retainedBytes, long keptGeneration) {
        committedSeqNo = Math.max(committedSeqNo, committed);
        long bytes = generations.stream().mapToLong(Generation::bytes).sum();
        List<Generation> removed = new ArrayList<>();
        while (generations.size() > 1 && generations.getFirst().number() < keptGeneration) {
            Generation oldest = generations.getFirst();
            if (oldest.maxSeqNo() > committed || (bytes <= retainedBytes && generations.size() <= MAX_RETAINED)) {
                break;
            }
            bytes -= oldest.bytes();
            removed.add(generations.removeFirst());
        }
        return removed;
    }

    /** The generation that has the sequence number; null: it was trimmed. */
    synchronized @Nullable Generation holding(long seqNo) {
        for (Generation generation : generations) {
            if (!generation.empty() && generation.minSeqNo() <= seqNo && seqNo <= generation.maxSeqNo()) {
                return generation;
            }
        }
        return null;
    }

    private long oldestMillis() {
        try {
            return Files.getLastModifiedTime(generations.getFirst().path()).toMillis();
        } catch (IOException trimmedMeanwhile) {
            return System.currentTimeMillis();
        }
    }

    synchronized TranslogStats stats() {
        long operations = 0;
        long bytes = 0;
        long uncommittedOperations = 0;
        long uncommittedBytes = 0;
        long maxSeqNo = -1;
        for (Generation generation : generations) {
            operations += generation.operations();
            bytes += generation.bytes();
            maxSeqNo = Math.max(maxSeqNo, generation.maxSeqNo());
            if (generation.maxSeqNo() > committedSeqNo) {
                uncommittedOperations += generation.operations();
                uncommittedBytes += generation.bytes();
            }
        }
        return new TranslogStats(operations, bytes, uncommittedOperations, uncommittedBytes, maxSeqNo, oldestMillis());
    }
}
