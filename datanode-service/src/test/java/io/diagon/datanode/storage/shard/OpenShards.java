package io.diagon.datanode.storage.shard;

import io.diagon.datanode.base.recovery.RecoveryProgress;
import io.diagon.engine.ShardEngine;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens shards with fake engines. */
public final class OpenShards {
    private OpenShards() {}

    public static ShardId id(int number) {
        return ShardId.newBuilder()
                .setIndexName("index")
                .setIndexUuid("uuid")
                .setNumber(number)
                .build();
    }

    public static IndexShard open(Path data, ShardId id, ShardEngine engine) {
        return open(new ShardStore(data), id, engine, true, ShardObserver.NONE);
    }

    public static IndexShard openReplica(ShardStore store, ShardId id, ShardEngine engine) {
        return open(store, id, engine, false, ShardObserver.NONE);
    }

    static IndexShard open(ShardStore store, ShardId id, ShardEngine engine, boolean primary, ShardObserver observer) {
        IndexMetadata index = IndexMetadata.newBuilder()
                .setName(id.getIndexName())
                .setUuid(id.getIndexUuid())
                .build();
        IndexShard shard = new IndexShard(
                id,
                store,
                index,
                new ShardAssignment("allocation", 1, "cluster", primary, false, false, false),
                new RecoveryProgress(id, "allocation", primary),
                Runnable::run,
                (failed, cause) -> {});
        ShardSource source = (_, _, _, _) -> {
            try {
                Files.createDirectories(store.engine(shard.key()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return engine;
        };
        shard.open(index, primary, (of, needed) -> needed, source, observer);
        return shard;
    }
}
