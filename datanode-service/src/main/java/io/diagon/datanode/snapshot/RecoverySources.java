package io.diagon.datanode.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.datanode.recovery.CommitSnapshot;
import io.diagon.datanode.repository.BlobRepository;
import io.diagon.datanode.repository.Repositories;
import io.diagon.datanode.repository.ShardFiles;
import io.diagon.datanode.shard.EngineProvider;
import io.diagon.datanode.shard.IndexShard;
import io.diagon.datanode.shard.ShardRegistry;
import io.diagon.datanode.shard.ShardSource;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.shard.CombineRequest;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Gives a new primary the files that the {@link RecoverySource} of its index names. They become the files of the engine only when all are there. */
public final class RecoverySources implements ShardSource {
    private final Supplier<ClusterState> state;
    private final ShardRegistry shards;
    private final Repositories repositories;
    private final EngineProvider engines;
    private final BlockCache cache;

    public RecoverySources(
            Supplier<ClusterState> state,
            ShardRegistry shards,
            Repositories repositories,
            EngineProvider engines,
            BlockCache cache) {
        this.state = state;
        this.shards = shards;
        this.repositories = repositories;
        this.engines = engines;
        this.cache = cache;
    }

    @Override
    public ShardEngine open(IndexShard shard, IndexMetadata index, boolean isNew, ShardConfig config) {
        Path directory = shard.store().engine(shard.key());
        RecoverySource source = index.getRecoverySource();
        if (!source.getShardsList().contains(shard.id().getNumber()) || !(isNew || Snapshots.isRemote(index))) {
            return engines.open(directory, config);
        }
        ShardConfig filled = config.toBuilder().setCommitted(true).build();
        if (source.hasIndexUuid()) {
            install(shard, incoming -> combine(shard, index, incoming));
            return engines.open(directory, filled);
        }
        BlobRepository repository = repositories.get(
                Snapshots.repository(state.get(), source.getSnapshot().getRepository()));
        Map<Boolean, List<ShardManifest.File>> byRemote =
                repository.manifest(source.getSnapshot().getManifests(shard.id().getNumber())).getFilesList().stream()
                        .collect(Collectors.groupingBy(file ->
                                Snapshots.isRemote(index) && file.getName().endsWith(".seg")));
        install(
                shard,
                incoming -> download(shard, repository.files(), byRemote.getOrDefault(false, List.of()), incoming));
        return Snapshots.isRemote(index)
                ? RemoteEngine.open(
                        new CachedSegments(
                                directory, byRemote.getOrDefault(true, List.of()), repository.files(), cache),
                        remote -> engines.open(directory, remote),
                        filled,
                        cache)
                : openAndSync(directory, byRemote.getOrDefault(false, List.of()), filled);
    }

    /** The disk writes the files while the engine verifies them. After a crash before the end, the shard is still new and is restored again. */
    private ShardEngine openAndSync(Path directory, List<ShardManifest.File> files, ShardConfig config) {
        FutureTask<Path> sync = new FutureTask<>(() -> {
            for (ShardManifest.File file : files) {
                DurableFiles.sync(ShardFiles.path(directory, file));
            }
            return directory;
        });
        Thread.ofVirtual().name("diagon-restore-sync").start(sync);
        ShardEngine engine = engines.open(directory, config);
        try {
            sync.get();
            return engine;
        } catch (ExecutionException | InterruptedException e) {
            engine.close();
            throw new SearchException(ErrorCode.IO, "files can not be synced [" + directory + "]", e);
        }
    }

    private static void install(IndexShard shard, Consumer<Path> fill) {
        Path incoming = shard.store().incoming(shard.key());
        Path engine = shard.store().engine(shard.key());
        try {
            DurableFiles.deleteTree(incoming);
            DurableFiles.deleteTree(engine);
            Files.createDirectories(incoming);
            try {
                fill.accept(incoming);
                Files.move(incoming, engine, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                DurableFiles.deleteTree(incoming);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("files can not be installed [" + engine + "]", e);
        }
    }

    private void download(IndexShard shard, ShardFiles repository, List<ShardManifest.File> files, Path directory) {
        shard.recovery()
                .filling(
                        ShardRecovery.Type.SNAPSHOT,
                        files.size(),
                        files.stream().mapToLong(ShardManifest.File::getBytes).sum());
        AtomicLong received = new AtomicLong();
        for (int i = 0; i < files.size(); i++) {
            int complete = i;
            repository.download(files.get(i), directory, bytes -> {
                shard.recovery().received(received.addAndGet(bytes), complete, 0);
                if (state.get().indexByUuid(shard.id().getIndexUuid()).isEmpty()) {
                    throw new SearchException(ErrorCode.TASK_CANCELLED, "index was deleted during its restore");
                }
            });
        }
        shard.recovery().received(received.get(), files.size(), 0);
    }

    private void combine(IndexShard shard, IndexMetadata index, Path directory) {
        shard.recovery().filling(ShardRecovery.Type.LOCAL_SHARDS, 0, 0);
        IndexMetadata source = state.get()
                .indexByUuid(index.getRecoverySource().getIndexUuid())
                .orElseThrow(() ->
                        SearchException.noSuchIndex(index.getRecoverySource().getIndexUuid()));
        int number = shard.id().getNumber();
        CombineRequest.Builder request = CombineRequest.newBuilder()
                .setDirectory(directory.toAbsolutePath().toString());
        if (index.getNumberOfShards() > source.getNumberOfShards()) {
            int slots = DocumentRouter.routingShards(index) / index.getNumberOfShards();
            request.setRoutingShards(DocumentRouter.routingShards(index))
                    .setFirstSlot(number * slots)
                    .setEndSlot((number + 1) * slots);
        }
        List<CommitSnapshot> commits = new ArrayList<>();
        try {
            for (int sourceShard : DocumentRouter.overlapping(index, number, source)) {
                commits.add(shards.get(ShardKey.id(source, sourceShard))
                        .maintenance()
                        .holdCommit(shard.assignment().allocationId()));
                request.addSourceDirectories(
                        commits.getLast().directory().toAbsolutePath().toString());
            }
            NativeShardEngine.combine(request.build());
        } finally {
            commits.forEach(CommitSnapshot::close);
        }
    }
}
