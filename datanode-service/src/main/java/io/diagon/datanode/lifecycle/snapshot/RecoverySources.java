package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.remote.PeerCaches;
import io.diagon.datanode.lifecycle.remote.RemoteShards;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.repository.ShardFiles;
import io.diagon.datanode.storage.repository.UploadName;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OnDemandEngine;
import io.diagon.datanode.storage.shard.ShardSource;
import io.diagon.datanode.storage.shard.SharedView;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.ViewSummary;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens the engine of a copy from the newest of its sources: its commit, the recorded manifest, or the
 * {@link RecoverySource} of a new primary. An idle shard starts with a suspended engine, so it opens without a request.
 */
public final class RecoverySources implements ShardSource {
    private final Supplier<ClusterState> state;

    private final Repositories repositories;
    private final FileCache cache;
    private final WorkerPool pool;
    private final EngineProvider engines;
    private final RemoteShards remote;
    private final PeerCaches peers;
    private final Scrubber scrubber;
    private final ResizeSources resizes;

    public RecoverySources(
            RemoteShards.Context node,
            EngineProvider engines,
            RemoteShards remote,
            PeerCaches peers,
            WriteBarrier barrier) {
        this.resizes = new ResizeSources(node, barrier, this::recordedManifest);
        this.state = node.state();

        this.repositories = node.repositories();
        this.cache = node.cache();
        this.pool = node.pools().remoteStart();
        this.engines = engines;
        this.remote = remote;
        this.peers = peers;
        this.scrubber = node.scrubber();
    }

    @Override
    public ShardEngine open(IndexShard shard, IndexMetadata index, boolean isNew, ShardConfig plain) {
        ShardConfig config = plain.toBuilder().setCache(cache.handle()).build();
        ShardUpload recorded = shard.remote().recorded();
        shard.remote()
                .setRecordedSegments(
                        () -> recordedManifest(shard.index(), shard.id().getNumber())
                                .view()
                                .getSegmentsList());
        if (isNew
                && index.getRecoverySource().getShardsList().contains(shard.id().getNumber())) {
            if (recorded.getManifest().isEmpty()) {
                fill(shard, index, config);
            } else if (index.getRecoverySource().hasIndexUuid()) {
                scrubber.of(shard.key())
                        .requireBlobs(); // an earlier attempt of the resize has proven only its own disk
            }
        }
        if (shard.assignment().searchOnly()) {
            peers.warm(shard);
        }
        if (state.get().shards(index.getUuid()).stream()
                .anyMatch(copy -> ShardCopies.isRelocationTarget(copy)
                        && copy.getAllocationId().equals(shard.assignment().allocationId()))) {
            // The recovery reuses old files, and then the source deletes its own.
            scrubber.of(shard.key()).requireFiles();
        }
        long maxSeqNo = shard.replicationState().maxSeqNo();
        Optional<EngineStats> idle = shard.remote().isIdle()
                        && (shard.assignment().primary() || shard.assignment().searchOnly())
                ? idleStats(shard, recorded.getSummary())
                : Optional.empty();
        // The log of an idle shard is trimmed, so only the first opening of another shard counts on it.
        Function<ShardConfig, ShardEngine> opener = next -> idle.isEmpty() && next.getLastGeneration() == 0
                ? openNewest(shard, next, maxSeqNo)
                : withinShare(shard.owner(), openNewest(shard, next, -1));
        OnDemandEngine engine = new OnDemandEngine(
                config,
                idle.orElse(EngineStats.getDefaultInstance()),
                next -> Thread.currentThread().isVirtual()
                        ? pool.callFor(shard.owner(), () -> opener.apply(next))
                        : opener.apply(next));
        if (idle.isEmpty()) {
            try {
                engine.resume();
            } catch (RuntimeException e) {
                engine.close();
                throw e;
            }
        }
        return engine;
    }

    /** A suspended engine counts as nothing, so an owner may have more of them than fit into its share at once. */
    private static ShardEngine withinShare(String owner, ShardEngine resumed) {
        try {
            if (!owner.isEmpty()) {
                resumed.requireMemory();
            }
            return resumed;
        } catch (RuntimeException refused) {
            resumed.close();
            throw refused;
        }
    }

    /** Empty if the disk has later operations, because the cluster state is old. */
    private static Optional<EngineStats> idleStats(IndexShard shard, ViewSummary summary) {
        Path directory = createDirectory(shard.store().engine(shard.key()));
        ShardView commit = NativeShardEngine.describeCommit(directory);
        long localBytes = commit.getSegmentsList().stream()
                .mapToLong(
                        segment -> directory.resolve(segment.getName()).toFile().length())
                .sum();
        return Math.max(commit.getCheckpoint(), shard.replicationState().maxSeqNo()) > summary.getCheckpoint()
                ? Optional.empty()
                : Optional.of(EngineStats.newBuilder()
                        .setDocs(summary.getDocs())
                        .setDeletedDocs(summary.getDeletedDocs())
                        .setSegments(summary.getSegments())
                        .setStoreBytes(summary.getBytes())
                        .setRemoteBytes(Math.max(0, summary.getBytes() - localBytes))
                        .setMaxSeqNo(summary.getCheckpoint())
                        .setCommittedSeqNo(summary.getCheckpoint())
                        .addAllTimeRanges(summary.getTimeRangesList())
                        .build());
    }

    private ShardEngine openNewest(IndexShard shard, ShardConfig config, long maxSeqNo) {
        Path directory = shard.store().engine(shard.key());
        ShardUpload recorded = shard.remote().recorded();

        if (recorded.getManifest().isEmpty()) {
            return engines.open(directory, config);
        }
        ShardView commit = requireCommit(shard, config);

        if (!shard.assignment().needsManifest(commit, maxSeqNo, recorded)) {
            // A copy that was never resumed has no commit.
            return engines.open(
                    directory,
                    config.toBuilder()
                            .setCommitted(config.getCommitted() && maxSeqNo >= 0)
                            .build());
        }
        ShardView view = recordedView(shard);
        if (ViewFiles.mayStandFor(commit, maxSeqNo, view)) {
            // It writes nothing, so a cold search works on a full disk.
            return engines.open(directory, config);
        }
        return openUpload(shard, config, view);
    }

    private ShardEngine openUpload(IndexShard shard, ShardConfig config, ShardView view) {
        return cache.withTemporaryDirectory(
                incoming -> openView(shard, config, prepareFor(shard, view, incoming), incoming));
    }

    @Override
    public boolean hasDamagedUpload(IndexShard shard) {
        try {
            return !scrubber.of(shard.key()).repairBlobs();
        } catch (SearchException unknown) {
            return false; // a copy with all its files also opens without the repository
        }
    }

    @Override
    public void salvage(IndexShard shard, ShardConfig plain, Consumer<String> lose, Consumer<ShardEngine> replay) {
        ShardConfig config = plain.toBuilder().setCache(cache.handle()).build();
        requireCommit(shard, config);
        new SalvageSources(
                        shard,
                        scrubber.of(shard.key()),
                        engines,
                        view -> openUpload(shard, config, view),
                        () -> remote.uploader(shard))
                .run(config, lose, replay);
    }

    /** Fails if the commit point is lost, unless the upload of an idle shard can stand for it. */
    private static ShardView requireCommit(IndexShard shard, ShardConfig config) {
        Path directory = shard.store().engine(shard.key());
        ShardView commit = NativeShardEngine.describeCommit(directory);
        if (config.getCommitted() && !shard.remote().isIdle() && isLost(commit, directory)) {
            throw new SearchException(ErrorCode.CORRUPT_INDEX, "commit is missing [" + directory + "]");
        }
        return commit;
    }

    /** Whether the directory has files of a commit, but no commit point. They may be newer than the manifest. */
    private static boolean isLost(ShardView commit, Path directory) {
        return commit.getGeneration() == 0
                && Stream.ofNullable(directory.toFile().list())
                        .flatMap(Stream::of)
                        .anyMatch(name -> name.endsWith(".seg") || name.endsWith(".live"));
    }

    /** Commits the view, so that the log can continue after it. */
    private ShardEngine openView(IndexShard shard, ShardConfig config, ShardView view, Path incoming) {
        ShardEngine engine = engines.open(
                shard.store().engine(shard.key()),
                config.toBuilder()
                        .setView(view)
                        .setIncoming(incoming.toAbsolutePath().toString())
                        .build());
        try {
            engine.flush();
            shard.replicationState().globalCheckpoint().advance(view.getCheckpoint());
            return engine;
        } catch (RuntimeException e) {
            engine.close();
            throw e;
        }
    }

    @Override
    public Optional<ShardView> fetchIfNeeded(IndexShard shard, ShardView own, Path incoming) {
        return Optional.of(recordedView(shard))
                .filter(view ->
                        !ViewFiles.mayStandFor(own, shard.replicationState().maxSeqNo(), view))
                .map(view -> prepareFor(shard, view, incoming));
    }

    /** A copy may need nothing else from the blob of its manifest. So it also opens if that blob is lost. */
    private ShardView recordedView(IndexShard shard) {
        try {
            return recordedManifest(shard.index(), shard.id().getNumber()).view();
        } catch (SearchException unreadable) {
            shard.remote().onReadFailure(unreadable);
            return scrubber.of(shard.key())
                    .savedView(shard.remote().recorded().getManifest())
                    .orElseThrow(() -> unreadable);
        }
    }

    /** Fetches the deletions of the view. The local segments that it replaces stay until its blobs are proven. */
    private ShardView prepareFor(IndexShard shard, ShardView view, Path incoming) {
        Set<String> names =
                view.getSegmentsList().stream().map(ViewFile::getName).collect(Collectors.toSet());
        Path engine = shard.store().engine(shard.key());
        ShardView commit = NativeShardEngine.describeCommit(engine);
        boolean dropsSegments = isLost(commit, engine)
                || commit.getSegmentsList().stream()
                        .anyMatch(own -> !own.hasLocation() && !names.contains(own.getName()));
        if (dropsSegments && !shard.assignment().searchOnly()) {
            shard.store().keepSpare(shard.key());
        }
        if (view.hasDeletions()) {
            files(Uploads.repository(shard.index())).download(view.getDeletions(), createDirectory(incoming), _ -> {});
        }
        return view;
    }

    private Manifest recordedManifest(IndexMetadata index, int shard) {
        return index.containsUploads(shard)
                ? files(Uploads.repository(index))
                        .manifest(Uploads.of(index, shard).getManifest())
                : Manifest.NONE;
    }

    private ShardFiles files(String repository) {
        return repositories.get(state.get(), repository).files();
    }

    private static Path createDirectory(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw DurableFiles.failure("directory can not be created [" + directory + "]", e);
        }
    }

    /**
     * Writes the first commit. A shard that names the blobs of its source records them at once, because the sweep
     * spares them only until it starts.
     */
    private void fill(IndexShard shard, IndexMetadata index, ShardConfig config) {
        List<ViewFile> inherited = new ArrayList<>();
        if (index.getRecoverySource().hasIndexUuid()) {
            install(shard, incoming -> inherited.addAll(resizes.combine(shard, index, incoming)));
        } else {
            inherited.addAll(restore(shard, index, config));
        }
        try (ShardEngine engine = engines.open(shard.store().engine(shard.key()), config)) {
            engine.requireMemory(); // a small request can make many copies
            if (!inherited.isEmpty()) {
                remote.uploader(shard).upload(() -> SharedView.of(engine), inherited);
            }
        }
    }

    /**
     * Returns the segments that stay in the repository: those that this cluster has uploaded to the repository of the
     * new index.
     */
    private List<ViewFile> restore(IndexShard shard, IndexMetadata index, ShardConfig config) {
        RecoverySource.Snapshot snapshot = index.getRecoverySource().getSnapshot();
        shard.recovery().restoring(snapshot);
        ShardFiles files = files(snapshot.getRepository());
        Manifest manifest = files.manifest(snapshot.getManifests(shard.id().getNumber()));
        // The index that this one replaces goes when the primaries have started, so these must have read every byte.
        boolean sharesBlobs = Snapshots.replacedBy(state.get(), index).isEmpty()
                && snapshot.getRepository().equals(Uploads.repository(index))
                && manifest.name().startsWith(UploadName.root(state.get(), snapshot.getRepository()) + "/");
        ShardView view = manifest.view();
        return cache.withTemporaryDirectory(incoming -> {
            download(
                    shard,
                    files,
                    manifest.content().getSerializedSize(),
                    ViewFiles.all(sharesBlobs ? view.toBuilder().clearSegments().build() : view),
                    incoming);
            openView(shard, config, sharesBlobs ? view : ViewFiles.withoutLocations(view), incoming)
                    .close();
            return sharesBlobs ? view.getSegmentsList() : List.of();
        });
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

    /** The manifest counts as the first file, because it stands for the commit. */
    private void download(
            IndexShard shard, ShardFiles repository, long manifestBytes, List<ViewFile> files, Path directory) {
        shard.recovery()
                .filling(
                        ShardRecovery.Type.SNAPSHOT,
                        1 + files.size(),
                        manifestBytes
                                + files.stream().mapToLong(ViewFile::getBytes).sum());
        AtomicLong received = new AtomicLong(manifestBytes);
        for (int i = 0; i < files.size(); i++) {
            int complete = 1 + i;
            repository.download(files.get(i), directory, bytes -> {
                shard.recovery().received(received.addAndGet(bytes), complete, 0);
                if (state.get().indexByUuid(shard.id().getIndexUuid()).isEmpty()) {
                    throw new SearchException(ErrorCode.TASK_CANCELLED, "index was deleted during its restore");
                }
            });
        }
        shard.recovery().received(received.get(), 1 + files.size(), 0);
    }
}
