package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.storage.shard.ShardCounters;
import io.diagon.engine.EngineView;
import io.diagon.engine.ViewFiles;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.OfferView;
import io.diagon.protocol.shard.ReplicaProgress;
import io.diagon.protocol.shard.TransferProgress;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the views of a primary to one copy, during one session of its {@link ReplicaSender}. It always takes the newest
 * view, so a slow copy skips some. Between two views it sends a chunk of a merged segment, so a merge delays a refresh
 * by a few chunks at most. Runs on a virtual thread of its own. Thread-safe.
 */
final class ViewSender implements AutoCloseable {
    /** A copy with a longer lag gets no searches. */
    static final Duration STALE_LAG = Duration.ofSeconds(10);

    /** A recovering copy with a shorter lag may join the in-sync set. */
    private static final Duration CLOSE_LAG = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private record Merged(ViewTransfer transfer, ViewFile segment, CompletableFuture<Void> copied) {}

    private final PrimaryGroup group;
    private final String allocationId;
    private final Node node;
    private final Wakeup wakeup = new Wakeup();
    private final Wakeup session;
    private final boolean usesRepository;

    /** One for each running merge. */
    private final List<Merged> merges = new CopyOnWriteArrayList<>();

    private volatile @Nullable RuntimeException failure;
    private volatile @Nullable ShardView installed;
    private volatile TransferProgress progress = TransferProgress.getDefaultInstance();
    private volatile Duration lastLag = Duration.ZERO;

    /** By {@link System#nanoTime}; null: the copy has the newest view. */
    private volatile @Nullable Long behindSince;

    /** Only for the thread of the session; 0: not chosen yet. */
    private long requiredGeneration;

    /** The installed view. Only for the thread of this sender. */
    private @Nullable EngineView base;

    private ViewSender(PrimaryGroup group, String allocationId, Node node, Wakeup session, boolean usesRepository) {
        this.node = node;
        this.usesRepository = usesRepository;
        this.group = group;
        this.allocationId = allocationId;
        this.session = session;
    }

    /**
     * @param session signalled after each view, and after a failure
     * @param usesRepository whether the copy reads the uploaded segments of its first view from the repository
     */
    static ViewSender start(
            PrimaryGroup group, String allocationId, Node node, Wakeup session, boolean usesRepository) {
        ViewSender sender = new ViewSender(group, allocationId, node, session, usesRepository);
        Thread.ofVirtual().name("diagon-views-" + allocationId).start(sender::run);
        return sender;
    }

    private void run() {
        group.views().add(this);
        try (ViewStream stream = new ViewStream(
                group.shard(),
                new ReplicaStream(group.context().connections(), node, wakeup),
                this::requireOpen,
                next -> progress = next)) {
            group.shard().remote().resume();
            while (true) {
                stream.takeAnswers();
                boolean hasSentView = sendNewestView(stream);
                if (!sendMergedChunk(stream) && !hasSentView) {
                    stream.awaitWork();
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        } catch (InterruptedException | Error e) {
            failure = new SearchException(ErrorCode.INTERNAL, "views can not be sent [" + e + "]", e);
        } finally {
            group.views().remove(this);
            merges.forEach(merged -> merged.copied().complete(null));
            session.signal();
            replaceBase(null);
        }
    }

    /** Returns false if the copy has it already. */
    private boolean sendNewestView(ViewStream stream) throws InterruptedException {
        if (stream.takeRefreshRequest()) {
            group.views().tryRefresh();
        }
        long start = System.nanoTime();
        EngineView view = group.shard().engine().acquireView();
        try {
            if (base != null && view.generation() == base.generation()) {
                if (behindSince != null) {
                    behindSince = null;
                    session.signal();
                }
                return false;
            }
            if (!group.coversEarlierTerms(view.checkpoint())) {
                group.views().tryRefresh();
                wakeup.await(PAUSE);
                return true;
            }
            behindSince = Objects.requireNonNullElse(behindSince, start);
            while (!group.shard().replicationState().globalCheckpoint().await(view.checkpoint(), PAUSE)) {
                stream.takeAnswers();
            }
            installed = send(stream, view);
            lastLag = lag();
            behindSince = start;
            replaceBase(view);
            group.views().onInstalled(allocationId, view);
            session.signal();
            return true;
        } finally {
            if (!view.equals(base)) {
                view.close();
            }
        }
    }

    private ShardView send(ViewStream stream, EngineView view) throws InterruptedException {
        assert view.checkpoint()
                        <= group.shard().replicationState().globalCheckpoint().get()
                : view;
        try (ViewTransfer transfer = group.shard().engine().transfer(view, base)) {
            ShardView description = base == null && usesRepository
                    ? ViewFiles.withLocations(
                            transfer.description(), group.shard().remote().recordedSegments())
                    : transfer.description();
            if (base == null && stream.offer(offerOf(description)) && !group.isInSync(allocationId)) {
                recover(stream, transfer, description);
            } else {
                stream.install(transfer, description, null);
            }
            return description;
        }
    }

    private OfferView offerOf(ShardView view) {
        return OfferView.newBuilder()
                .setShard(group.shard().id())
                .setAllocationId(allocationId)
                .setPrimaryTerm(group.term())
                .setView(view)
                .build();
    }

    private void recover(ViewStream stream, ViewTransfer transfer, ShardView view) throws InterruptedException {
        RecoveryLimits limits = group.context().recoveries();
        while (!limits.slots().tryAcquire(PAUSE.toNanos(), TimeUnit.NANOSECONDS)) {
            stream.takeAnswers();
        }
        ShardCounters.Operation counter = group.shard().counters().recoverySource;
        counter.begin(1);
        try {
            stream.install(transfer, view, limits.rate());
            counter.record(stream.throttledNanos());
        } finally {
            counter.end(1);
            limits.slots().release();
        }
    }

    private void replaceBase(@Nullable EngineView next) {
        if (base != null) {
            base.close();
        }
        base = next;
    }

    /**
     * Returns false if there is nothing to send. The shortest file goes first, so a small merge does not wait for a
     * large one.
     */
    private boolean sendMergedChunk(ViewStream stream) {
        merges.removeIf(
                merged -> stream.has(merged.segment()) && merged.copied().complete(null));
        Optional<Merged> next = merges.stream()
                .filter(merged -> stream.unsentBytes(merged.segment()) > 0)
                .min(Comparator.comparingLong(merged -> stream.unsentBytes(merged.segment())));
        next.ifPresent(merged -> stream.sendChunk(merged.transfer(), merged.segment(), ViewStream.CHUNK_BYTES));
        return next.isPresent();
    }

    /** Completes when the copy has the merged segment, or the session has ended. No merge waits for a long recovery. */
    CompletableFuture<Void> copy(ViewTransfer transfer, ViewFile segment) {
        if (installed == null || !(isClose() || group.isInSync(allocationId))) {
            return CompletableFuture.completedFuture(null);
        }
        Merged merged = new Merged(transfer, segment, new CompletableFuture<>());
        merges.add(merged);
        wakeup.signal();
        return failure == null ? merged.copied() : CompletableFuture.completedFuture(null);
    }

    /** The last view that the copy has installed in this session; null: none. Fails if this sender has failed. */
    @Nullable
    ShardView installed() {
        requireOpen();
        return installed;
    }

    /**
     * Whether the copy has the view that the primary had at the first call. Later refreshes wait for the copy, if it
     * was in sync by then.
     */
    boolean hasRequiredView() {
        if (requiredGeneration == 0) {
            requiredGeneration = group.views().generation();
        }
        ShardView view = installed;
        return view != null && view.getGeneration() >= requiredGeneration;
    }

    /** For how long the copy has lacked a view. */
    Duration lag() {
        Long since = behindSince;
        return since == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    }

    /** @param newest the view of the primary */
    ReplicaProgress describe(ShardView newest) {
        ShardView own = Objects.requireNonNullElse(installed, ShardView.getDefaultInstance());
        long views = Math.max(0, newest.getGeneration() - own.getGeneration());
        Set<String> names =
                own.getSegmentsList().stream().map(ViewFile::getName).collect(Collectors.toSet());
        return ReplicaProgress.newBuilder()
                .setShard(group.shard().id())
                .setNodeId(node.getId())
                .setViewsBehind(views)
                .setBytesBehind(newest.getSegmentsList().stream()
                        .filter(segment -> views > 0 && !names.contains(segment.getName()))
                        .mapToLong(ViewFile::getBytes)
                        .sum())
                .setLagMillis(lag().toMillis())
                .setLastLagMillis(lastLag.toMillis())
                .setTransfer(progress)
                .build();
    }

    boolean isClose() {
        return installed != null && lag().compareTo(CLOSE_LAG) < 0;
    }

    boolean isStale() {
        return lag().compareTo(STALE_LAG) > 0;
    }

    String allocationId() {
        return allocationId;
    }

    /** The engine may have a new view. */
    void signal() {
        wakeup.signal();
    }

    private void requireOpen() {
        RuntimeException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }

    @Override
    public void close() {
        failure = new SearchException(ErrorCode.TASK_CANCELLED, "session with the copy has ended");
        wakeup.signal();
    }
}
