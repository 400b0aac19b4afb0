package io.diagon.datanode.storage.shard;

import io.diagon.cluster.Uploads;
import io.diagon.error.SearchException;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.ViewFile;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of a copy that is in a repository. Without one it is empty. Thread-safe. */
public final class RemoteState {
    private final IndexShard shard;
    private volatile Supplier<List<ViewFile>> recordedSegments = List::of;
    private final AtomicReference<@Nullable SearchException> readFailure = new AtomicReference<>();

    RemoteState(IndexShard shard) {
        this.shard = shard;
    }

    /** As of the cluster state that the shard has applied. */
    public ShardUpload recorded() {
        return Uploads.of(shard.index(), shard.id().getNumber());
    }

    /** Whether the masters have recorded the idle mark of the shard. */
    public boolean isIdle() {
        return recorded().getMark().getIdle();
    }

    /** Keeps only the latest failure, for {@link #takeReadFailure}. */
    public void onReadFailure(SearchException failure) {
        readFailure.set(failure);
    }

    /** The message of the last failure of the repository since the last call. */
    public Optional<String> takeReadFailure() {
        return Optional.ofNullable(readFailure.getAndSet(null)).map(SearchException::getMessage);
    }

    /**
     * The segments that a new copy may read from the repository; none if that does not answer or is in doubt. An idle
     * shard that moves takes its files along: no write waits for them, and no other disk has them.
     */
    public List<ViewFile> recordedSegments() {
        try {
            return isIdle() || recorded().hasCheck() ? List.of() : recordedSegments.get();
        } catch (SearchException unavailable) {
            return List.of();
        }
    }

    /** Sets the source of {@link #recordedSegments}. The reader does not run now. */
    public void setRecordedSegments(Supplier<List<ViewFile>> reader) {
        recordedSegments = reader;
    }

    /** Whether the next request has to open the engine. */
    public boolean isSuspended() {
        return shard.openedCopy().engine() instanceof OnDemandEngine engine && engine.isSuspended();
    }

    /** Opens a suspended engine and waits for it. Does nothing for an engine that cannot be suspended. */
    public void resume() {
        if (shard.openedCopy().engine() instanceof OnDemandEngine engine) {
            engine.resume();
        }
    }

    /**
     * Whether a call of the engine may wait for a repository. It must then not take a thread that the calls of other
     * shards need.
     */
    public boolean mayWait() {
        return shard.state() == ShardState.STARTED
                && !recorded().getManifest().isEmpty()
                && (shard.settings().isPartial()
                        || shard.recentStats().getRemoteBytes() > 0
                        || shard.recentStats().getMappedBytes() == 0);
    }
}
