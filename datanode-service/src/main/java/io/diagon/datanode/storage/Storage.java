package io.diagon.datanode.storage;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.storage.quarantine.CallJournal;
import io.diagon.datanode.storage.quarantine.CrashLoopDetector;
import io.diagon.datanode.storage.quarantine.JournaledEngines;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardStore;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * The parts of this level.
 *
 * @param engines their calls are in the journal
 */
public record Storage(
        ShardStore store,
        CrashLoopDetector crashes,
        CallJournal journal,
        EngineProvider engines,
        DiskSpace diskSpace,
        ShardRegistry shards,
        Repositories repositories,
        FileCache fileCache) {
    /** Opens no shard yet. The caller has locked the data directory. */
    public static Storage open(DataNodeSettings settings, EngineProvider plain, Supplier<ClusterState> state)
            throws IOException {
        ShardStore store = new ShardStore(settings.data());
        CrashLoopDetector crashes = new CrashLoopDetector(store);
        CallJournal journal = crashes.inspect(settings.data().resolve("calls"));
        DiskSpace diskSpace = new DiskSpace(settings.data());
        Repositories repositories = new Repositories(settings.snapshots(), state);
        long cacheBytes = settings.snapshots().cacheBytes();
        FileCache fileCache = new FileCache(
                settings.data().resolve("cache"),
                cacheBytes > 0 ? cacheBytes : diskSpace.totalBytes() / 4,
                plain instanceof NativeEngines,
                name -> repositories.get(state.get(), name));
        return new Storage(
                store,
                crashes,
                journal,
                new JournaledEngines(plain, journal),
                diskSpace,
                new ShardRegistry(),
                repositories,
                fileCache);
    }
}
