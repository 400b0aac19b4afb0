package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.remote.PeerCaches;
import io.diagon.datanode.lifecycle.remote.RemoteShards;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.repository.UploadSweep;
import io.diagon.datanode.storage.repository.UploadedIndices;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.shard.SharedView;
import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.snapshot.OperationReport;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.RepositoryOperation;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.snapshot.SnapshotState;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.ViewFile;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does this node's part of the running operations on repositories: it uploads its primaries, and the oldest data node
 * also does the rest. The cluster state is the only memory, so after a failure the next primary or the next oldest node
 * continues.
 */
public final class SnapshotRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRunner.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SCAN_RETRY_DELAY = Duration.ofSeconds(5);

    private final String nodeId;
    private final AppliedState state;
    private final LeaderClient master;
    private final ShardRegistry shards;
    private final Repositories repositories;
    private final Executor uploads;
    private final RemoteShards remote;
    private final PeerCaches peers;
    /** By id. Used by the thread of this class only. */
    private final Map<String, Progress> running = new HashMap<>();

    private volatile boolean closed;

    /** What this node has begun of one operation. */
    private static final class Progress {
        final Set<ShardKey> uploading = ConcurrentHashMap.newKeySet();
        final Queue<OperationReport.Shard> unreported = new ConcurrentLinkedQueue<>();
        final ReentrantLock reporting = new ReentrantLock();
        final AtomicBoolean isFinishing = new AtomicBoolean();
        final PreviousManifests previous;

        Progress(RepositoryOperation operation) {
            previous = new PreviousManifests(operation.getCreate().getSnapshot());
        }
    }

    /** @param uploads platform threads */
    public SnapshotRunner(
            String nodeId,
            AppliedState state,
            LeaderClient master,
            ShardRegistry shards,
            Repositories repositories,
            Executor uploads,
            RemoteShards remote,
            PeerCaches peers) {
        this.remote = remote;
        this.peers = peers;
        this.nodeId = nodeId;
        this.state = state;
        this.master = master;
        this.shards = shards;
        this.repositories = repositories;
        this.uploads = uploads;
    }

    /**
     * Call it when the state from the disk is the current one. That state may be old, so the first run waits for the
     * next.
     */
    public void start() {
        ClusterState stored = state.current();
        Thread.ofVirtual().name("diagon-snapshots").start(() -> {
            SnapshotState seen = SnapshotState.getDefaultInstance();
            while (!closed) {
                try {
                    SnapshotState before = seen;
                    ClusterState current = state.await(next -> !next.snapshots().equals(before), PAUSE);
                    seen = current.snapshots();
                    if (current.replaces(stored)) {
                        run(current);
                    }
                } catch (InterruptedException e) {
                    return;
                } catch (RuntimeException e) {
                    LOG.warn("operations on repositories can not be started", e);
                }
            }
        });
    }

    private void run(ClusterState current) {
        List<RepositoryOperation> operations = Snapshots.running(current);
        running.keySet()
                .retainAll(operations.stream().map(RepositoryOperation::getId).toList());
        boolean isOldest = current.oldestNode(NodeRole.DATA)
                .filter(node -> node.getId().equals(nodeId))
                .isPresent();
        for (RepositoryOperation operation : operations) {
            Progress progress = running.computeIfAbsent(operation.getId(), _ -> new Progress(operation));
            Repository repository = Snapshots.repository(current, operation.getRepository());
            Snapshot snapshot = operation.getCreate().getSnapshot();
            snapshot.getIndicesList().forEach(index -> startUploads(current, operation, repository, index, progress));
            reportShards(operation.getId(), progress);
            if (isOldest
                    && !(operation.hasScan() && current.adoptedUuid().isEmpty())
                    && Snapshots.shards(snapshot).allMatch(Snapshots::isDone)
                    && progress.isFinishing.compareAndSet(false, true)) {
                Thread.ofVirtual()
                        .name("diagon-snapshot-end")
                        .start(() -> finish(current, operation, repository, progress));
            }
        }
    }

    private void startUploads(
            ClusterState current,
            RepositoryOperation operation,
            Repository repository,
            Snapshot.Index index,
            Progress progress) {
        for (ShardRouting copy : current.shards(index.getUuid())) {
            ShardKey key = new ShardKey(index.getUuid(), copy.getShard());
            IndexShard shard = shards.find(key);
            if (copy.getPrimary()
                    && ShardCopies.isActive(copy)
                    && copy.getNodeId().equals(nodeId)
                    && shard != null
                    && shard.state() == ShardState.STARTED
                    && !Snapshots.isDone(index.getShards(copy.getShard()))
                    && progress.uploading.add(key)) {
                try {
                    CurrentUser.inQueueOf(shard.owner(), uploads)
                            .execute(() -> upload(operation, repository, shard, progress));
                } catch (SearchException queueIsFull) {
                    progress.uploading.remove(key);
                }
            }
        }
    }

    /**
     * The view is made after the start of the snapshot, so it has every write that was acknowledged before. Writes go
     * on meanwhile.
     */
    private void upload(RepositoryOperation operation, Repository definition, IndexShard shard, Progress progress) {
        long start = System.currentTimeMillis();
        String id = operation.getId();
        boolean isArchive = operation.getCreate().getArchive();
        ShardSnapshot.Builder result;
        try {
            shard.awaitRunningWrite();
            result = Uploads.repository(shard.index()).equals(definition.getName())
                    ? nameUpload(remote.uploadNow(shard, isArchive))
                    : copy(id, repositories.get(definition), shard, progress, isArchive);
        } catch (RuntimeException | LinkageError e) {
            if (e instanceof SearchException known && known.code() == ErrorCode.CORRUPT_INDEX) {
                shard.fail(e); // a replica takes over, and uploads its own files
            }
            if (closed
                    || shard.state() != ShardState.STARTED
                    || (e instanceof SearchException known && known.code().retryable())) {
                progress.uploading.remove(shard.key());
                return;
            }
            LOG.warn(
                    "shard can not be uploaded [{}][{}]: {}",
                    shard.id().getIndexName(),
                    shard.id().getNumber(),
                    e.getMessage());
            result = ShardSnapshot.newBuilder()
                    .setFailure(GrpcFailures.toFailure(e).getReason());
        }
        result.setNodeId(nodeId).setStartMillis(start).setEndMillis(System.currentTimeMillis());
        progress.unreported.add(OperationReport.Shard.newBuilder()
                .setId(shard.id())
                .setSnapshot(result)
                .build());
        Thread.ofVirtual().name("diagon-snapshot-report").start(() -> reportShards(id, progress));
    }

    /** The repository has the segments already, so the snapshot copies nothing. */
    private static ShardSnapshot.Builder nameUpload(ShardUpload upload) {
        return ShardSnapshot.newBuilder()
                .setManifest(upload.getManifest())
                .setSummary(upload.getSummary())
                .setFiles((int) upload.getSummary().getSegments() + 1)
                .setBytes(upload.getSummary().getBytes());
    }

    /** The manifest counts as a file. */
    private ShardSnapshot.Builder copy(
            String id, BlobRepository repository, IndexShard shard, Progress progress, boolean isArchive) {
        shard.replicaView().catchUp();
        shard.maintenance().refreshUncounted();
        try (SharedView view = shard.maintenance().share()) {
            Manifest previous = isArchive
                    ? Manifest.NONE
                    : repository.files().reusable(progress.previous.find(repository, shard.key()));
            ShardManifest draft = view.draft(previous.view().getSegmentsList()).build();
            List<ViewFile> files = ViewFiles.all(draft.getView());
            ShardSnapshot.Builder result =
                    ShardSnapshot.newBuilder().setSummary(view.summary()).setFiles(files.size() + 1);
            Manifest manifest = previous;
            // After a fall back to an older upload, the same sequence numbers may have deleted other documents.
            if (!previous.has(draft.getView()) || draft.getView().hasDeletions()) {
                manifest = repository.files().uploadSnapshot(view.files(), draft, shard.key(), () -> checkRunning(id));
                List<ViewFile> added =
                        files.stream().filter(file -> !file.hasLocation()).toList();
                result.setNewFiles(added.size() + 1).setNewBytes(bytes(added, manifest));
            }
            return result.setManifest(manifest.name()).setBytes(bytes(files, manifest));
        }
    }

    private static long bytes(List<ViewFile> files, Manifest manifest) {
        return files.stream().mapToLong(ViewFile::getBytes).sum()
                + manifest.content().getSerializedSize();
    }

    private UploadSweep.Cluster clusterFor(RepositoryOperation operation) {
        return new UploadSweep.Cluster() {
            @Override
            public ClusterState claim() {
                long version = report(OperationReport.newBuilder().setId(operation.getId()));
                ClusterState reached = state.awaitVersion(version);
                if (reached.version() < version) {
                    throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "cluster state is late");
                }
                return reached;
            }

            @Override
            public Set<String> openBlobs(String prefix) {
                return peers.openBlobs(prefix);
            }
        };
    }

    private void checkRunning(String id) {
        if (closed
                || state.current().snapshots().getOperationsList().stream()
                        .noneMatch(operation -> operation.getId().equals(id))) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "snapshot was aborted");
        }
    }

    /** The shards that end during one report go into the next. A lost report is repeated by the next run. */
    private void reportShards(String id, Progress progress) {
        progress.reporting.lock();
        try {
            List<OperationReport.Shard> done = List.copyOf(progress.unreported);
            if (!done.isEmpty()) {
                report(OperationReport.newBuilder().setId(id).addAllShards(done));
                done.forEach(_ -> progress.unreported.remove());
            }
        } catch (SearchException e) {
            LOG.debug("shards of a snapshot were not reported [{}]", id, e);
        } finally {
            progress.reporting.unlock();
        }
    }

    /** Returns the version of the cluster state after the report. */
    private long report(OperationReport.Builder report) {
        return execute(ClusterCommand.newBuilder().setReportOperation(report).build());
    }

    private long execute(ClusterCommand command) {
        CommandResponse answer = master.execute(command, REPORT_TIMEOUT, Duration.ZERO);
        if (answer.hasFailure()) {
            throw new SearchException(answer.getFailure());
        }
        return answer.getVersion();
    }

    /** A scan is repeated until it succeeds, because primaries would otherwise start from old uploads. */
    private OperationResult scan(ClusterState current, RepositoryOperation operation, Repository definition) {
        try {
            UploadedIndices.scan(repositories.get(definition), current, operation.getScan())
                    .forEach(found -> advance(current, found));
            return OperationResult.getDefaultInstance();
        } catch (RuntimeException e) {
            LOG.warn("scan of repository failed, and is repeated [{}]: {}", definition.getName(), e.getMessage());
            LockSupport.parkNanos(SCAN_RETRY_DELAY.toNanos());
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "scan failed", e);
        }
    }

    /** One definition that the masters refuse must not hold up the other indices. */
    private void advance(ClusterState current, IndexMetadata found) {
        try {
            execute(ClusterCommand.newBuilder().setAdvanceIndex(found).build());
        } catch (SearchException refused) {
            if (refused.code().retryable()) {
                throw refused;
            }
            IndexMetadata index = current.indexByUuid(found.getUuid()).orElseThrow();
            LOG.error("newer uploads of index are not used [{}]: {}", index.getName(), refused.getMessage());
            execute(ClusterCommand.newBuilder()
                    .setAdvanceIndex(UploadedIndices.distrusted(index, _ -> true))
                    .build());
        }
    }

    private void finish(ClusterState current, RepositoryOperation operation, Repository definition, Progress progress) {
        try {
            OperationResult result;
            try {
                result = operation.hasScan()
                        ? scan(current, operation, definition)
                        : OperationEnd.run(current, operation, repositories.get(definition), clusterFor(operation));
            } catch (RuntimeException e) {
                if (closed
                        || (e instanceof SearchException known && known.code().retryable())) {
                    throw e;
                }
                if (operation.hasDelete()) {
                    repositories.counters().failedSweeps.increment();
                }
                LOG.warn("operation on repository failed [{}]: {}", definition.getName(), e.getMessage());
                result = OperationResult.newBuilder()
                        .setFailure(GrpcFailures.toFailure(e))
                        .build();
            }
            report(OperationReport.newBuilder().setId(operation.getId()).setResult(result));
        } catch (RuntimeException e) {
            LOG.debug("operation did not end, and is repeated [{}]", operation.getId(), e);
            progress.isFinishing.set(false);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
