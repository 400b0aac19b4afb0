package io.diagon.datanode.lifecycle.replication;

import com.google.protobuf.ByteString;
import io.diagon.datanode.base.recovery.RateLimiter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.engine.ViewFiles;
import io.diagon.engine.ViewTransfer;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.OfferView;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.diagon.protocol.shard.TransferProgress;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends files and views to one copy, and remembers which files the copy has. Not thread-safe. */
final class ViewStream implements AutoCloseable {
    static final int CHUNK_BYTES = 1 << 20;

    private static final int CHUNKS_UNDER_WAY = 4;

    /** The copy verifies and syncs a whole file before it answers. */
    private static final long SLOW_DISK_BYTES_PER_SECOND = 20 << 20;

    private final IndexShard shard;
    private final ReplicaStream stream;
    private final Runnable requireOpen;
    private final Consumer<TransferProgress> onProgress;
    private final Set<String> verified = new HashSet<>();

    /** Bytes of the files that the copy has not verified yet. */
    private final Map<String, Long> sentBytes = new HashMap<>();

    private long installedGeneration;
    private long throttledNanos;
    private boolean isRefreshWanted;

    /** @param requireOpen fails when the copy is not wanted any more */
    ViewStream(IndexShard shard, ReplicaStream stream, Runnable requireOpen, Consumer<TransferProgress> onProgress) {
        this.onProgress = onProgress;
        this.shard = shard;
        this.stream = stream;
        this.requireOpen = requireOpen;
    }

    /** Must be the first call. Returns whether the copy lacks segments of the view. */
    boolean offer(OfferView offer) {
        List<ViewFile> segments = offer.getView().getSegmentsList();
        allowVerification(segments.stream().mapToLong(ViewFile::getBytes).sum());
        stream.send(ReplicateRequest.newBuilder().setOffer(offer));
        segments.forEach(segment -> verified.add(segment.getName()));
        return verified.removeAll(Set.copyOf(stream.take().getFilesWanted().getNamesList()));
    }

    /**
     * Sends the files that the copy lacks, and returns when the copy has installed the view.
     *
     * @param rate null: no limit
     */
    void install(ViewTransfer transfer, ShardView view, @Nullable RateLimiter rate) throws InterruptedException {
        List<ViewFile> files = ViewFiles.all(view);
        List<ViewFile> missing =
                files.stream().filter(file -> unsentBytes(file) > 0).toList();
        TransferProgress.Builder progress = TransferProgress.newBuilder()
                .setStartMillis(System.currentTimeMillis())
                .setFilesTotal(files.size())
                .setFilesMissing(missing.size())
                .setBytesTotal(files.stream().mapToLong(ViewFile::getBytes).sum())
                .setBytesMissing(missing.stream().mapToLong(this::unsentBytes).sum());
        onProgress.accept(progress.build());
        for (ViewFile file : missing) {
            while (unsentBytes(file) > 0) {
                int most = ReplicaStream.allowedBytes(CHUNK_BYTES);
                long unsent = unsentBytes(file);
                int wanted = (int) Math.min(unsent, rate == null ? most : rate.chunkBytes(most));
                long pause = rate == null ? 0 : rate.take(wanted);
                TimeUnit.NANOSECONDS.sleep(pause);
                throttledNanos += pause;
                sendChunk(transfer, file, wanted);
                long bytes = unsent - unsentBytes(file);
                onProgress.accept(
                        progress.setBytesSent(progress.getBytesSent() + bytes).build());
            }
            onProgress.accept(progress.setFilesSent(progress.getFilesSent() + 1).build());
        }
        await(() -> files.stream().allMatch(this::has));
        stream.send(ReplicateRequest.newBuilder().setInstall(view));
        await(() -> installedGeneration == view.getGeneration());
        onProgress.accept(progress.setStopMillis(System.currentTimeMillis()).build());
        Set<String> kept = new HashSet<>(view.getUpcomingList());
        view.getSegmentsList().forEach(segment -> kept.add(segment.getName()));
        verified.retainAll(kept);
        view.getSegmentsList().forEach(segment -> verified.add(segment.getName()));
    }

    boolean has(ViewFile file) {
        return file.hasLocation() || verified.contains(file.getName());
    }

    long unsentBytes(ViewFile file) {
        return has(file) ? 0 : file.getBytes() - sentBytes.getOrDefault(file.getName(), 0L);
    }

    /** Sends the next part of the file. A damaged file fails the primary, so no copy gets it. */
    void sendChunk(ViewTransfer transfer, ViewFile file, int maxBytes) {
        assert unsentBytes(file) > 0 : file;
        await(() -> stream.hasRoom(CHUNKS_UNDER_WAY));
        long offset = file.getBytes() - unsentBytes(file);
        ByteString content = shard.maintenance()
                .guarded(() -> transfer.read(file.getName(), offset, ReplicaStream.allowedBytes(maxBytes)));
        sentBytes.put(file.getName(), offset + content.size());
        if (unsentBytes(file) == 0) {
            allowVerification(file.getBytes());
        }
        stream.send(ReplicateRequest.newBuilder()
                .setFileChunk(FileChunk.newBuilder()
                        .setFile(file)
                        .setOffset(offset)
                        .setContent(content)
                        .setSourceThrottleNanos(throttledNanos)));
    }

    private void allowVerification(long bytes) {
        stream.extendTimeout(Duration.ofSeconds(bytes / SLOW_DISK_BYTES_PER_SECOND));
    }

    long throttledNanos() {
        return throttledNanos;
    }

    /** Returns whether the copy has asked for a refresh since the last call. */
    boolean takeRefreshRequest() {
        boolean wasWanted = isRefreshWanted;
        isRefreshWanted = false;
        return wasWanted;
    }

    /** Processes the answers that have arrived. Fails if the stream has ended. */
    void takeAnswers() {
        requireOpen.run();
        for (ReplicateResponse answer = stream.poll(); answer != null; answer = stream.poll()) {
            isRefreshWanted |= answer.getRefreshWanted();
            installedGeneration = Math.max(installedGeneration, answer.getInstalledGeneration());
            if (sentBytes.remove(answer.getFileProgress().getVerified()) != null) {
                verified.add(answer.getFileProgress().getVerified());
            }
        }
    }

    private void await(BooleanSupplier condition) {
        for (takeAnswers(); !condition.getAsBoolean(); takeAnswers()) {
            stream.await();
        }
    }

    /** Waits for an answer, or for a signal to the sender. */
    void awaitWork() {
        stream.await();
    }

    @Override
    public void close() {
        stream.close();
    }
}
