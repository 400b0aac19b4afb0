package io.diagon.datanode.base.recovery;

import io.diagon.protocol.common.Failure;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.shard.ShardRecovery.Stage;
import io.diagon.protocol.view.ViewFile;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The progress of the recovery of one copy, for the recovery API and for metrics. Updates after its end are ignored: a
 * copy that follows its primary gets the same updates as one that recovers. Thread-safe.
 */
public final class RecoveryProgress {
    private final String allocationId;
    private final ShardRecovery.Builder content;
    private long stageBegan = System.nanoTime();

    public RecoveryProgress(ShardId shard, String allocationId, boolean primary) {
        this.allocationId = allocationId;
        this.content = ShardRecovery.newBuilder()
                .setShard(shard)
                .setPrimary(primary)
                .setType(primary ? ShardRecovery.Type.EXISTING_STORE : ShardRecovery.Type.PEER)
                .setOperationsTotal(-1)
                .setStartMillis(System.currentTimeMillis());
    }

    /** Whether reopening the copy continues this recovery. */
    public synchronized boolean continues(String copy) {
        return underWay() && allocationId.equals(copy);
    }

    private boolean underWay() {
        return content.getStopMillis() == 0;
    }

    private boolean local() {
        return underWay() && content.getType() != ShardRecovery.Type.PEER;
    }

    /** Stops the timer of the current stage and enters the given one. */
    public synchronized void stage(Stage stage) {
        if (underWay()) {
            long now = System.nanoTime();
            content.setIndexNanos(indexNanos(now))
                    .setTranslogNanos(translogNanos(now))
                    .setStage(stage);
            stageBegan = now;
        }
    }

    private long indexNanos(long now) {
        return content.getIndexNanos() + (content.getStage() == Stage.INDEX ? now - stageBegan : 0);
    }

    private long translogNanos(long now) {
        return content.getTranslogNanos() + (content.getStage() == Stage.TRANSLOG ? now - stageBegan : 0);
    }

    /** A primary starts without documents. */
    public synchronized void empty() {
        if (local()) {
            content.setType(ShardRecovery.Type.EMPTY_STORE);
        }
    }

    /** A primary starts to get its files from a snapshot or from other shards. */
    public synchronized void filling(ShardRecovery.Type type, int files, long bytes) {
        if (local()) {
            content.setType(type).setFilesTotal(files).setBytesTotal(bytes);
        }
    }

    /** Keeps the names, which the index forgets when its primaries have started. */
    public synchronized void restoring(RecoverySource.Snapshot snapshot) {
        content.putRestoredFrom("repository", snapshot.getRepository())
                .putRestoredFrom("snapshot", snapshot.getName())
                .putRestoredFrom("index", snapshot.getIndex());
    }

    /** A primary has opened its commit and starts to replay its log. */
    public synchronized void replaying(int files, long bytes, long operations) {
        if (local()) {
            if (content.getType() != ShardRecovery.Type.SNAPSHOT) {
                content.setFilesTotal(files)
                        .setFilesReused(files)
                        .setBytesTotal(bytes)
                        .setBytesReused(bytes);
            }
            content.setOperationsTotal(operations);
            stage(Stage.TRANSLOG);
        }
    }

    /** @param losses a sentence for each part of the copy that a salvage has given up */
    public synchronized void salvaged(List<String> losses) {
        content.addAllLosses(losses);
    }

    /** One sentence for each part of the copy that a salvage has dropped; empty if it dropped nothing. */
    public synchronized List<String> losses() {
        return List.copyOf(content.getLossesList());
    }

    /** Counts operations from the log of a primary. */
    public synchronized void replayedLocally(long operations) {
        if (local()) {
            replayed(operations);
        }
    }

    /** The copy has compared its log with that of the primary. */
    public synchronized void from(String primaryNode) {
        if (underWay()) {
            content.setSourceNodeId(primaryNode);
        }
    }

    /** Adds to the recovered operations, and raises the expected total if they exceed it. */
    public synchronized void replayed(long operations) {
        if (underWay()) {
            long done = content.getOperationsRecovered() + operations;
            content.setOperationsRecovered(done).setOperationsTotal(Math.max(done, content.getOperationsTotal()));
        }
    }

    /** The primary offers the segments of its view. */
    public synchronized void offered(List<ViewFile> files, Collection<String> lacking) {
        if (underWay()) {
            Set<String> sent = Set.copyOf(lacking);
            long bytes = files.stream().mapToLong(ViewFile::getBytes).sum();
            long lackingBytes = files.stream()
                    .filter(file -> sent.contains(file.getName()))
                    .mapToLong(ViewFile::getBytes)
                    .sum();
            content.setFilesTotal(files.size())
                    .setFilesReused(files.size() - sent.size())
                    .setFilesRecovered(0)
                    .setBytesTotal(bytes)
                    .setBytesReused(bytes - lackingBytes)
                    .setBytesRecovered(0);
            stage(Stage.INDEX);
        }
    }

    /** Sets the totals since the offer. */
    public synchronized void received(long bytes, int files, long throttleNanos) {
        if (underWay()) {
            content.setBytesRecovered(bytes).setFilesRecovered(files).setSourceThrottleNanos(throttleNanos);
        }
    }

    /** Returns false if the recovery had ended before. */
    public synchronized boolean done() {
        boolean news = underWay();
        if (news) {
            stage(Stage.DONE);
            content.setOperationsTotal(content.getOperationsRecovered()).setStopMillis(System.currentTimeMillis());
        }
        return news;
    }

    /** Returns false if the recovery had ended before. */
    public synchronized boolean failed(Failure failure) {
        boolean news = underWay();
        if (news) {
            content.setFailure(failure).setStopMillis(System.currentTimeMillis());
        }
        return news;
    }

    /** The type of a running recovery; empty: it has ended. */
    public synchronized Optional<ShardRecovery.Type> underWayAs() {
        return underWay() ? Optional.of(content.getType()) : Optional.empty();
    }

    /** When the recovery began, in epoch milliseconds. */
    public synchronized long startMillis() {
        return content.getStartMillis();
    }

    /** An immutable snapshot. Its times include the running stage until now. */
    public synchronized ShardRecovery describe() {
        long now = System.nanoTime();
        return underWay()
                ? content.clone()
                        .setIndexNanos(indexNanos(now))
                        .setTranslogNanos(translogNanos(now))
                        .build()
                : content.build();
    }
}
