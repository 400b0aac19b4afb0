package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.datanode.storage.translog.DamagedLog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.SalvageRecord;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a damaged or quarantined copy usable, without its damaged segments, the damaged records of its log, and the
 * operations that crash the engine. The result is a commit with an empty log and no history, so other copies get all of
 * its files anew.
 *
 * <p>A salvage continues after a crash. It writes one operation at a time and notes its sequence number first. If the
 * engine crashes the process, the next run skips the noted operation. Operations that a run repeats do no harm: they
 * come in the same order.
 */
public final class Salvage {
    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

    /** The {@link SalvageRecord}. */
    static final String RECORD = "salvage";
    /** The sequence number of the operation that the engine is writing, in 8 bytes; empty: none. */
    private static final String WRITING = "salvage.writing";
    /** The translog during its deletion. */
    private static final String REPLAYED = "salvage.replayed";

    private final IndexShard shard;
    private final ShardStore store;
    private final Path directory;
    private final ShardSource source;
    private final DynamicMappingWriter writes;
    private final Set<String> losses = new LinkedHashSet<>();
    private final Set<Long> skipped = new HashSet<>();
    /** The sequence number that the next record of an intact log would have. */
    private long expected;
    /** The engine needs sequence numbers without gaps, so the operations get new ones. */
    private long next;

    private boolean isCommitted;

    Salvage(IndexShard shard, ShardSource source, DynamicMappingWriter writes) {
        this.shard = shard;
        this.store = shard.store();
        this.directory = store.directory(shard.key());
        this.source = source;
        this.writes = writes;
    }

    /**
     * Has the copy salvaged when it is opened next, if it is marked or its upload is damaged. If that cannot be
     * recorded, the copy stays as it is.
     */
    public static void allow(IndexShard shard, ShardSource source) {
        ShardStore store = shard.store();
        ShardKey key = shard.key();
        Path record = store.directory(key).resolve(RECORD);
        try {
            if (store.record(key) != null
                    && (store.corruptionMarkers().find(key) != null || source.hasDamagedUpload(shard))) {
                if (!Files.exists(record)) {
                    store.forgetCrashes(key); // from now on a crash is one of the salvage
                    ChecksummedFile.write(record, SalvageRecord.getDefaultInstance());
                }
                store.corruptionMarkers().remove(key);
            }
        } catch (IOException | SearchException e) {
            LOG.error("salvage can not begin [{}]", key, e);
        }
    }

    /** How many operations after one sequence number, and up to another, have no intact record in the log. */
    public static long countMissing(IndexShard shard, long after, long upTo) {
        Path log = shard.store().translog(shard.key());
        AtomicLong missing = new AtomicLong(upTo - after);
        try {
            DamagedLog.read(log, operation -> {
                if (operation.getSeqNo() > after && operation.getSeqNo() <= upTo) {
                    missing.decrementAndGet();
                }
            });
        } catch (IOException e) {
            throw DurableFiles.failure("translog can not be read [" + log + "]", e);
        }
        return Math.max(0, missing.get());
    }

    /** Whether the directory of the copy has the record of an unfinished salvage. */
    public static boolean hasBegun(ShardStore store, ShardKey key) {
        return Files.exists(store.directory(key).resolve(RECORD));
    }

    /** @throws SearchException CORRUPT_INDEX if the commit point itself is damaged */
    void runIfBegun(IndexMetadata index) {
        if (!hasBegun(store, shard.key())) {
            return;
        }
        try {
            resume();
            if (!isCommitted) {
                commitIntactParts(index);
                isCommitted = true;
                save();
            }
            shard.replicationState().forgetHistory();
            deleteLog();
            losses.forEach(loss -> LOG.error(
                    "salvage of [{}][{}] lost {}",
                    shard.id().getIndexName(),
                    shard.id().getNumber(),
                    loss));
            shard.recovery().salvaged(List.copyOf(losses));
            Files.deleteIfExists(directory.resolve(WRITING));
            Files.delete(directory.resolve(RECORD));
            DurableFiles.sync(directory);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** The log goes in one step. After a crash, the replay of a part would bring back older values. */
    private void deleteLog() throws IOException {
        Path replayed = directory.resolve(REPLAYED);
        if (Files.exists(store.translog(shard.key()))) {
            DurableFiles.deleteTree(replayed);
            Files.move(store.translog(shard.key()), replayed, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.sync(directory);
        }
        DurableFiles.deleteTree(replayed);
    }

    private void resume() throws IOException {
        SalvageRecord record = ChecksummedFile.read(directory.resolve(RECORD), SalvageRecord.parser());
        isCommitted = record.getCommitted();
        losses.addAll(record.getLossesList());
        skipped.addAll(record.getSkippedSeqNosList());
        Path writing = directory.resolve(WRITING);
        if (store.crashes(shard.key()).getCrashesCount() > 0
                && Files.exists(writing)
                && Files.size(writing) == Long.BYTES) {
            skipped.add(ByteBuffer.wrap(Files.readAllBytes(writing)).getLong());
            save();
            store.forgetCrashes(shard.key());
        }
    }

    private void save() throws IOException {
        ChecksummedFile.write(
                directory.resolve(RECORD),
                SalvageRecord.newBuilder()
                        .addAllSkippedSeqNos(skipped)
                        .addAllLosses(losses)
                        .setCommitted(isCommitted && FileFormat.recordsSalvageCommit())
                        .build());
    }

    private void commitIntactParts(IndexMetadata index) {
        ShardConfig config = ShardSettings.engineConfig(index, shard.id().getNumber()).toBuilder()
                .setCommitted(shard.replicationState().record().committed())
                .setDropDamagedSegments(true)
                .build();
        source.salvage(shard, config, this::lose, this::replay);
    }

    private void lose(String loss) {
        losses.add(loss);
        try {
            save();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void replay(ShardEngine engine) {
        try (RandomAccessFile writing =
                new RandomAccessFile(directory.resolve(WRITING).toFile(), "rw")) {
            EngineStats opened = engine.stats();
            losses.addAll(opened.getDroppedSegmentsList());
            expected = opened.getCommittedSeqNo() + 1;
            next = expected;
            boolean lacksEnd = DamagedLog.read(store.translog(shard.key()), operation -> {
                if (operation.getSeqNo() >= expected) {
                    write(engine, operation, writing);
                }
            });
            if (lacksEnd) {
                losses.add("the operations from sequence number [" + expected
                        + "] on: the end of the translog is damaged or missing");
            }
            writing.setLength(0);
            save();
            engine.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void write(ShardEngine engine, WriteOperation operation, RandomAccessFile writing) {
        long seqNo = operation.getSeqNo();
        if (seqNo > expected) {
            losses.add("the operations with the sequence numbers [" + expected + "] to [" + (seqNo - 1)
                    + "]: their records in the translog are damaged");
        }
        expected = seqNo + 1;
        if (skipped.contains(seqNo)) {
            losses.add("the operation with the sequence number [" + seqNo + "] on the document [" + operation.getId()
                    + "]: it crashes the engine");
            return;
        }
        try {
            writing.seek(0);
            writing.write(ByteBuffer.allocate(Long.BYTES).putLong(seqNo).array());
        } catch (IOException e) {
            throw failure(e);
        }
        // With the new term, no if_seq_no from before the accident matches a new number by chance.
        long term = shard.assignment().primaryTerm();
        writes.replay(
                shard,
                engine,
                List.of(operation.toBuilder()
                        .setSeqNo(next++)
                        .setPrimaryTerm(term)
                        .build()),
                engine::write);
    }

    private SearchException failure(IOException cause) {
        return DurableFiles.failure("copy can not be salvaged [" + directory + "]", cause);
    }
}
