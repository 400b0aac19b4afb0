package io.diagon.datanode.lifecycle.remote;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.lifecycle.scrub.ScrubbedCopy;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.repository.UploadName;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.SharedView;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.protocol.view.ViewFile;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Uploads the views of one primary during one term, and has the masters record them. Uploads run one at a time, on
 * platform threads. Thread-safe.
 */
public final class Uploader {
    private final IndexShard shard;
    private final long term;
    private final Supplier<ClusterState> state;
    private final Repositories repositories;
    private final MasterGateway master;
    private final ScrubbedCopy scrub;
    private final ReentrantLock lock = new ReentrantLock();
    private long number;
    private @Nullable Manifest recorded;
    /**
     * The masters have not answered for it. The next upload could name blobs that this one has dropped, so it waits for
     * their answer.
     */
    private @Nullable Manifest unconfirmed;

    Uploader(
            IndexShard shard,
            long term,
            Supplier<ClusterState> state,
            Repositories repositories,
            MasterGateway master,
            ScrubbedCopy scrub) {
        this.shard = shard;
        this.term = term;
        this.state = state;
        this.repositories = repositories;
        this.master = master;
        this.scrub = scrub;
    }

    long term() {
        return term;
    }

    /** The manifest that the masters have recorded. The first call reads it from the repository. */
    Manifest recorded() {
        lock.lock();
        try {
            if (recorded == null) {
                number = recordedNumber();
                if (scrub.isManifestLost()) {
                    shard.remote().resume();
                    recorded = remoteSegments(shard.engine());
                } else {
                    recorded = repository()
                            .files()
                            .manifest(
                                    Uploads.of(index(), shard.id().getNumber()).getManifest())
                            .withoutDefinition(shard.id().getNumber());
                }
            }
            if (unconfirmed != null) {
                confirm(unconfirmed);
            }
            return Objects.requireNonNull(recorded);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns when the masters have recorded a manifest with the view. Fails with {@code STALE_PRIMARY} if the term is
     * over.
     *
     * @param views called under the lock, so that manifests ascend
     * @param inherited segments of the source of a new shard that are in the repository
     */
    public Manifest upload(Supplier<SharedView> views, List<ViewFile> inherited) {
        lock.lock();
        try {
            Manifest last = recorded();
            try (SharedView view = views.get()) {
                if (!last.has(view.files().description())
                        || scrub.isManifestLost()
                        || last.lacksDefinition(index(), shard.id().getNumber())) {
                    IndexMetadata definition =
                            ClusterStateBuilder.withShards(index(), IndexMetadata.getDefaultInstance()).toBuilder()
                                    .clearSplit()
                                    .setManaged(ManagedIndex.getDefaultInstance())
                                    .build();
                    ShardManifest draft = view.draft(
                                    Stream.concat(inherited.stream(), last.view().getSegmentsList().stream())
                                            .toList())
                            .setIndex(definition)
                            .build();
                    UploadName name = new UploadName(
                            UploadName.root(state.get(), repository().name()),
                            shard.key(),
                            term,
                            ++number,
                            requireOwnership());
                    unconfirmed = repository()
                            .files()
                            .upload(view.files(), draft, name, this::index)
                            .withoutDefinition(shard.id().getNumber());
                }
            }
            return recorded();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the epoch of the claim. Fails if another cluster owns the repository. */
    public long requireOwnership() {
        return repository().ownership().require();
    }

    /** Replaces a damaged upload by the commit of an engine, before the shard starts. */
    public void uploadAnew(ShardEngine engine) {
        lock.lock();
        try {
            number = Math.max(number, recordedNumber());
            recorded = remoteSegments(engine);
            upload(() -> SharedView.of(engine), List.of());
        } finally {
            lock.unlock();
        }
    }

    private long recordedNumber() {
        ShardUpload known = Uploads.of(index(), shard.id().getNumber());
        return known.getPrimaryTerm() == term ? known.getNumber() : 0;
    }

    /** Stands for a lost manifest. Only the locations of the remote segments are known, so the others go up again. */
    private static Manifest remoteSegments(ShardEngine engine) {
        ShardManifest.Builder known = ShardManifest.newBuilder();
        engine.describe().getSegmentsList().stream()
                .filter(ViewFile::hasLocation)
                .forEach(known.getViewBuilder()::addSegments);
        return new Manifest("", known.build());
    }

    private void confirm(Manifest manifest) {
        ShardUpload upload = ShardUpload.newBuilder()
                .setManifest(manifest.name())
                .setPrimaryTerm(term)
                .setNumber(number)
                .setSummary(manifest.content().getSummary())
                .build();
        if (!master.report(UploadReports.Report.newBuilder()
                        .setShard(shard.id())
                        .setUpload(upload)
                        .build())
                .getManifest()
                .equals(manifest.name())) {
            throw stale();
        }
        unconfirmed = null;
        recorded = manifest;
    }

    /** Fails if the term is over. */
    private IndexMetadata index() {
        return state.get()
                .indexByUuid(shard.id().getIndexUuid())
                .filter(index -> index.getPrimaryTerms(shard.id().getNumber()) == term
                        && !shard.state().isClosedOrFailed())
                .orElseThrow(this::stale);
    }

    private BlobRepository repository() {
        return repositories.get(state.get(), Uploads.repository(index()));
    }

    private SearchException stale() {
        return new SearchException(ErrorCode.STALE_PRIMARY, "primary term [" + term + "] is over");
    }
}
