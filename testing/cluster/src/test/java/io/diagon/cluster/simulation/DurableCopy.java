package io.diagon.cluster.simulation;

import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.datanode.storage.translog.LogFile;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.engine.NativeShardEngine;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a loss of power would leave of a copy now.
 *
 * @param committed the checkpoint of its commit
 * @param terms of the later operations in its translog, by sequence number
 */
record DurableCopy(long committed, Map<Long, Long> terms) {
    /** Null: the disk has no copy of the masters' in-sync set. */
    static @Nullable DurableCopy readIfInSync(SimulatedDisk disk, IndexMetadata index, int shard) {
        return Scheduler.current().atomically(() -> {
            ShardStore store = new ShardStore(disk.root);
            ShardKey key = new ShardKey(index.getUuid(), shard);
            ShardRecord record = store.record(key);
            return record != null
                            && index.getInSync(shard).getAllocationIdsList().contains(record.getAllocationId())
                    ? Unchecked.call(() ->
                            read(disk, store.engine(key), store.directory(key).resolve("translog")))
                    : null;
        });
    }

    private static DurableCopy read(SimulatedDisk disk, Path engine, Path translog) throws IOException {
        DurableCopy copy =
                new DurableCopy(NativeShardEngine.describeCommit(engine).getCheckpoint(), new TreeMap<>());
        if (Translog.exists(translog)) {
            Path image = Files.createDirectory(disk.root.resolveSibling("image"));
            for (String name : translog.toFile().list((_, each) -> !each.equals("retained"))) {
                Files.write(image.resolve(name), disk.durableContent(translog.resolve(name)));
            }
            try (Translog log = Translog.open(image, LogFile::open, ShardObserver.NONE)) {
                log.replay(
                        copy.committed, operation -> copy.terms.put(operation.getSeqNo(), operation.getPrimaryTerm()));
            } finally {
                DurableFiles.deleteTree(image);
            }
        }
        return copy;
    }
}
