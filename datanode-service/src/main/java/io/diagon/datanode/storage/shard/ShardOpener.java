package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.shard.ShardRecovery.Stage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens a shard from its files: the last commit of the engine, and the log. Only a primary replays the log. */
final class ShardOpener {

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
     * Returns the record of the copy on the disk; null: there is no copy that can be used. The files of a corrupt copy
     * stay in place while it is the copy that is assigned, and are moved aside for a new one.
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
            // The masters may count this allocation id as in sync by now, so no empty copy takes it.
            if (!assignment.mayBeEmpty(createEmpty) || marker.getAllocationId().equals(assignment.allocationId())) {
                throw markedFailure(ErrorCode.CORRUPT_INDEX, "copy was found damaged", marker);
            }
            store.moveAside(key);
        } else if (!assignment.primary() && Salvage.hasBegun(store, key)) {
            store.moveAside(key); // only a primary may go on with a salvage, which can replace the upload
        }
        ShardRecord known = store.record(key);
        if (known != null
                && assignment.discards(known, createEmpty, shard.remote().recorded())) {
            if (assignment.searchOnly()) {
                store.delete(key);
            } else {
                store.discard(key);
            }
            known = null;
        }
        if (known == null
                && createEmpty
                && !shard.remote().recorded().getManifest().isEmpty()
                && Files.exists(store.translog(key))) {
            store.discard(key); // an interrupted deletion has left the log of another history
        }
        assignment.requireUsable(known, createEmpty);
        return known;
    }

    private SearchException markedFailure(ErrorCode code, String what, CorruptionMarker marker) {
        shard.onRefusedByMarker();
        return new SearchException(
                code,
                what + ": " + marker.getReason() + "; delete [" + marker.getPath()
                        + "] to have it opened again, or get the intact documents back with the reroute command "
                        + "[allocate_stale_primary]");
    }

    OpenedShard open(IndexMetadata index, boolean createEmpty, ReplicationState.StoredRecord record) {
        ShardKey key = shard.key();
        store.deleteHeldCommits(key);
        if (record.logged() && !Translog.exists(store.translog(key))) {
            throw new SearchException(ErrorCode.CORRUPT_INDEX, "translog is missing [" + store.translog(key) + "]");
        }
        Translog translog = store.openLog(key, shard.observer());
        ShardEngine engine = null;
        try {
            shard.replicationState().resetMaxSeqNo(translog.stats().maxSeqNo());
            shard.openRetainedLog(translog);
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
            shard.replicationState().globalCheckpoint().advance(committed);
            alignWithCommit(translog, committed);
            OpenedShard opened = new OpenedShard(
                    engine,
                    translog,
                    new ShardMaintenance(shard, engine, translog),
                    Math.max(committed, translog.stats().maxSeqNo()));
            if (shard.assignment().primary()) {
                replay(opened);
            } else if (!shard.assignment().searchOnly()) {
                shard.replicaView().set(0, engine.describe());
            }
            translog.releaseFiles();
            return opened;
        } catch (RuntimeException | Error e) {
            close(engine, translog, e);
            throw e;
        }
    }

    private void alignWithCommit(Translog translog, long committed) {
        shard.trimLog(translog, committed, shard.logBytesForSplit());
        long last = translog.stats().maxSeqNo();
        if (last < committed) {
            // The commit came from a view that was ahead of the log. The next operation must not leave a gap.
            translog.roll();
            shard.trimLog(translog, committed, 0);
        } else if (last > committed && !translog.contains(committed + 1)) {
            throw LogReplay.gap(committed + 1);
        }
    }

    private void replay(OpenedShard opened) {
        List<File> files = engineFiles(store.engine(shard.key()));
        shard.recovery()
                .replaying(
                        files.size(),
                        files.stream().mapToLong(File::length).sum(),
                        opened.translog().stats().uncommittedOperations());
        new LogReplay(shard, opened, writes).run();
        shard.recovery().stage(Stage.FINALIZE);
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
}
