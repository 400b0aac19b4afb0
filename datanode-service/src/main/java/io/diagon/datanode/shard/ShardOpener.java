package io.diagon.datanode.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.translog.Retention;
import io.diagon.datanode.translog.Translog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.shard.ShardRecovery.Stage;
import io.diagon.protocol.write.WriteOperation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Opens a shard from its files: the last commit of the engine, and the later operations from the log. */
final class ShardOpener {
    private static final Logger LOG = LoggerFactory.getLogger(ShardOpener.class);
    private static final int BATCH_OPERATIONS = 1000;
    private static final int BATCH_BYTES = 4 << 20;

    private final IndexShard shard;
    private final ShardStore store;
    private final ShardSource source;
    private final DynamicMappingWriter writes;

    ShardOpener(IndexShard shard, ShardStore store, ShardSource source, DynamicMappingWriter writes) {
        this.shard = shard;
        this.store = store;
        this.source = source;
        this.writes = writes;
    }

    /**
     * Returns the record of the copy on the disk; null: there is no copy that can be used. The files of a corrupt copy stay in place while it is the
     * copy that is assigned, and are moved aside for a new one.
     *
     * @param createEmpty whether a primary without files starts empty; otherwise it fails
     */
    @Nullable
    ShardRecord findCopy(boolean createEmpty) {
        ShardKey key = shard.key();
        ShardAssignment assignment = shard.assignment();
        CorruptionMarker marker = store.corruptionMarkers().find(key);
        if (marker != null) {
            if (marker.getCause() == CorruptionMarker.Cause.QUARANTINED) {
                throw markedFailure(ErrorCode.ILLEGAL_STATE, "shard is quarantined on this node", marker);
            }
            if (!assignment.mayBeEmpty(createEmpty)) {
                throw markedFailure(ErrorCode.CORRUPT_INDEX, "copy was found damaged", marker);
            }
            store.moveAside(key);
        }
        ShardRecord known = store.record(key);
        assignment.requireUsable(known, createEmpty);
        return known;
    }

    private static SearchException markedFailure(ErrorCode code, String what, CorruptionMarker marker) {
        return new SearchException(
                code,
                what + ": " + marker.getReason() + "; delete [" + marker.getPath()
                        + "] to have it opened again, or get the intact documents back with the reroute command [allocate_stale_primary]");
    }

    OpenedShard open(IndexMetadata index, boolean createEmpty, ReplicationState.StoredRecord record) {
        ShardKey key = shard.key();
        store.finishReplacing(key);
        store.deleteHeldCommits(key);
        if (record.logged() && !Translog.exists(store.translog(key))) {
            throw new SearchException(ErrorCode.CORRUPT_INDEX, "translog is missing [" + store.translog(key) + "]");
        }
        Translog translog = store.openLog(key, shard.observer());
        ShardEngine engine = null;
        try {
            engine = source.open(
                    shard,
                    index,
                    createEmpty && !record.logged(),
                    ShardSettings.engineConfig(index, key.number()).toBuilder()
                            .setCommitted(record.committed())
                            .build());
            store.syncDirectories(key, !record.logged());
            long committed = engine.stats().getCommittedSeqNo();
            record.require(shard.assignment(), committed >= 0);
            replay(engine, translog, committed);
            refresh(engine);
            translog.releaseFiles();
            return new OpenedShard(
                    engine,
                    translog,
                    new ShardMaintenance(shard, engine, translog),
                    engine.stats().getMaxSeqNo());
        } catch (RuntimeException | Error e) {
            close(engine, translog, e);
            throw e;
        }
    }

    private void replay(ShardEngine engine, Translog translog, long committed) {
        translog.trim(committed, shard.retention());
        List<File> files = engineFiles(store.engine(shard.key()));
        shard.recovery()
                .replaying(
                        files.size(),
                        files.stream().mapToLong(File::length).sum(),
                        translog.stats().uncommittedOperations());
        Batch batch = new Batch(engine, committed + 1);
        translog.replay(committed, batch::add);
        batch.write();
        if (translog.stats().maxSeqNo() < committed) {
            // The process crashed between a commit and the sync of the log. The next operation must not leave a gap in
            // the log.
            translog.roll();
            translog.trim(committed, Retention.NOTHING);
        }
        shard.recovery().stage(shard.assignment().primary() ? Stage.FINALIZE : Stage.INDEX);
        LOG.atLevel(batch.replayed > 0 ? Level.INFO : Level.DEBUG)
                .log(
                        "shard recovered [{}][{}], operations replayed [{}]",
                        shard.id().getIndexName(),
                        shard.id().getNumber(),
                        batch.replayed);
    }

    private static List<File> engineFiles(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(Path::toFile).filter(File::isFile).toList();
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "files can not be listed [" + directory + "]", e);
        }
    }

    /** Makes the replayed operations searchable. On a full disk that happens later. */
    private static void refresh(ShardEngine engine) {
        try {
            engine.refresh();
        } catch (SearchException e) {
            if (e.code() != ErrorCode.DISK_FULL) {
                throw e;
            }
            LOG.warn("shard is opened without a refresh: {}", e.getMessage());
        }
    }

    private static void close(@Nullable ShardEngine engine, Translog translog, Throwable cause) {
        try {
            if (engine != null) {
                engine.close();
            }
            translog.close();
        } catch (IOException | RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    private final class Batch {
        private final ShardEngine engine;
        private final List<WriteOperation> operations = new ArrayList<>();
        private int bytes;
        private long replayed;
        private long next;

        Batch(ShardEngine engine, long next) {
            this.engine = engine;
            this.next = next;
        }

        void add(WriteOperation operation) {
            if (operation.getSeqNo() != next) {
                throw new SearchException(
                        ErrorCode.CORRUPT_INDEX,
                        "translog lacks operations that are not in the commit, expected [" + next + "], found ["
                                + operation.getSeqNo() + "]");
            }
            next++;
            operations.add(operation);
            bytes += operation.getSerializedSize();
            if (operations.size() >= BATCH_OPERATIONS || bytes >= BATCH_BYTES) {
                write();
            }
        }

        void write() {
            if (operations.isEmpty()) {
                return;
            }
            writes.replay(shard.id(), engine, operations, shard.assignment().primaryTerm(), engine::write);
            replayed += operations.size();
            shard.recovery().replayedLocally(operations.size());
            operations.clear();
            bytes = 0;
        }
    }
}
