package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.UploadName;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.upload.BlobCheck;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link CopyScrub} of one copy with its node. It lives as long as the directory of the copy. Thread-safe.
 * Methods that read need a platform thread.
 *
 * <p>The file has over 400 lines because checks, proofs and repairs share what the copy knows about its damage.
 */
public final class ScrubbedCopy {
    /** The reconciler asks again within seconds. An older proof says too little about the repository. */
    private static final Duration PROOF_LIFE = Duration.ofMinutes(1);

    /** Longer than the pause between two calls of the node that waits for it. */
    private static final Duration VERIFICATION_LIFE = Duration.ofMinutes(2);

    private record Proof(ShardRecord copy, long nanos) {}

    private final Scrubber.Context node;
    private final ScrubThreads threads;
    private final ShardKey key;
    private final CopyScrub scrub;
    private final PrimaryProof primaryProof;
    private final ScrubTask checking = new ScrubTask();
    private final ScrubTask proving = new ScrubTask();
    private final ScrubTask reading = new ScrubTask();
    private final ScrubTask reviving = new ScrubTask();
    private final AtomicReference<@Nullable Long> verifiedNanos = new AtomicReference<>();
    private volatile @Nullable Proof proof;
    private volatile long lastRoundMillis;

    /** The uuid of the last index for which {@link #requireIntactFor} has passed. */
    private String verifiedTarget = "";

    ScrubbedCopy(Scrubber.Context node, ScrubThreads threads, ShardKey key) {
        this.node = node;
        this.threads = threads;
        this.key = key;
        this.primaryProof = new PrimaryProof(node, threads, key);
        String manifest = recorded().getManifest();
        boolean isSaved =
                !manifest.isEmpty() && Files.exists(files(false).saved().resolve(Manifest.fileName(manifest)));
        this.scrub = new CopyScrub(isSaved ? manifest : "");
        this.lastRoundMillis = roundFile().toFile().lastModified();
    }

    /** Its time is the end of the last round, so that restarts neither repeat nor postpone rounds. */
    private Path roundFile() {
        return node.store().directory(key).resolve("scrubbed");
    }

    private Optional<IndexMetadata> index() {
        return node.state().get().indexByUuid(key.indexUuid());
    }

    private ShardUpload recorded() {
        return index().map(index -> Uploads.of(index, key.number())).orElse(ShardUpload.getDefaultInstance());
    }

    /** Work on these files ends when the copy opens or closes. */
    private LocalFiles files(boolean isPaced) {
        IndexShard shard = node.shards().find(key);
        return new LocalFiles(
                node.store(),
                key,
                threads.budget(isPaced, () -> Objects.equals(node.shards().find(key), shard) && index().isPresent()));
    }

    private CopyStorage storage(boolean isPaced) {
        return new CopyStorage(node, files(isPaced));
    }

    private Optional<IndexShard> started() {
        return Optional.ofNullable(node.shards().find(key)).filter(shard -> shard.state() == ShardState.STARTED);
    }

    private Optional<CorruptionMarker> marker() {
        return Optional.ofNullable(node.store().corruptionMarkers().find(key))
                .filter(marker -> marker.getCause() == CorruptionMarker.Cause.DAMAGED);
    }

    /** Checks those of the blobs that this shard has uploaded, or that its manifest names. */
    void suspect(Set<String> blobs) {
        blobs.stream()
                .filter(blob -> UploadName.of(blob)
                        .filter(name -> name.shard().equals(key))
                        .isPresent())
                .forEach(scrub::suspect);
        try {
            Optional.of(recorded().getManifest()).filter(name -> !name.isEmpty()).flatMap(this::savedView).stream()
                    .flatMap(view -> view.getSegmentsList().stream())
                    .map(BlobScrub::blobOf)
                    .filter(blobs::contains)
                    .forEach(scrub::suspect);
        } catch (SearchException unreadable) {
            // The next round of the scrub reads the blobs.
        }
    }

    boolean isDamaged() {
        return scrub.damagedBlobs() > 0 || marker().isPresent();
    }

    void tick(Duration interval) {
        Optional<IndexShard> shard = started();
        shard.ifPresentOrElse(open -> whileStarted(open, interval), this::whileClosed);
        ShardUpload recorded = recorded();
        if (scrub.needsCheck(
                recorded, shard.filter(open -> !open.assignment().searchOnly()).isPresent())) {
            boolean isPaced = scrub.suspectsDamage(recorded);
            checking.start(
                    key,
                    List.of(recorded, shard.map(IndexShard::assignment)),
                    isPaced ? threads.repairs : threads.checks,
                    () -> check(isPaced));
        }
    }

    private void whileStarted(IndexShard shard, Duration interval) {
        primaryProof.reset();
        proof = null;
        shard.remote().takeReadFailure().ifPresent(scrub::onReadFailure);
        if (node.store().hasSpare(key) && scrub.damagedBlobs() == 0) {
            proving.start(key, shard.assignment(), threads.proofs, this::deleteSpare);
        }
        long last = Math.max(lastRoundMillis, shard.index().getCreationMillis());
        if (!interval.isNegative() && System.currentTimeMillis() - last >= interval.toMillis()) {
            reading.start(key, last, threads.rounds, () -> started().ifPresent(this::round));
        }
    }

    /** No primary asks for help while damage keeps it from starting. The reason of its failure names the file. */
    private void whileClosed() {
        node.state()
                .get()
                .primary(key.indexUuid(), key.number())
                .filter(primary -> primary.getState() == ShardRouting.State.UNASSIGNED)
                .ifPresent(primary -> {
                    if (primary.getUnassignedDetails().startsWith(ErrorCode.REPOSITORY.type())) {
                        scrub.onReadFailure(primary.getUnassignedDetails());
                    }
                    marker().ifPresent(marker -> reviving.start(key, marker, threads.repairs, () -> revive(marker)));
                });
    }

    private void revive(CorruptionMarker marker) {
        if (new DiskScrub(node, files(true)).run(marker.getReason()::contains) > 0
                && marker().equals(Optional.of(marker))) {
            node.store().corruptionMarkers().remove(key);
        }
    }

    private void check(boolean isPaced) {
        ShardUpload recorded = recorded();
        if (recorded.getManifest().isEmpty()) {
            return;
        }
        Optional<IndexShard> primary =
                started().filter(shard -> shard.assignment().primary());
        Predicate<ViewFile> isRemote =
                file -> primary.orElseThrow().engine().stats().getRemoteBytes() > 0
                        && !Files.exists(node.store().engine(key).resolve(file.getName()));
        Optional<BlobCheck> report;
        try {
            report = scrub.check(storage(isPaced), recorded, primary.isPresent(), isRemote);
        } catch (SearchException e) {
            if (e.code() != ErrorCode.DISK_FULL || !isPaced || primary.isEmpty() || recorded.hasCheck()) {
                throw e;
            }
            report = Optional.of(BlobCheck.newBuilder().setPending(true).build());
        }
        report.ifPresent(this::report);
    }

    private void report(BlobCheck check) {
        if (node.state().get().featureLevel() >= FeatureLevels.VERSION_1_1) {
            index().ifPresent(index -> node.master()
                    .report(UploadReports.Report.newBuilder()
                            .setShard(ShardKey.id(index, key.number()))
                            .setCheck(check)
                            .build()));
        }
    }

    /** A commit repairs the commit point and the files of live documents. Damage that outlasts one fails the copy. */
    private void readDisk(IndexShard shard, boolean isPaced) {
        shard.replicationState().repairRecord();
        if (!shard.maintenance().uncommitted()) {
            shard.maintenance().commitAgain(); // only the engine notices a missing file
        }
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                new DiskScrub(node, files(isPaced)).run(_ -> true);
                return;
            } catch (SearchException e) {
                if (e.code() != ErrorCode.CORRUPT_INDEX) {
                    throw e;
                }
                if (isRetry) {
                    shard.fail(e);
                    throw e;
                }
                shard.maintenance().flush();
            }
        }
    }

    /** Each copy reads its disk. Only the primary reads the repository. */
    private void round(IndexShard shard) {
        readDisk(shard, true);
        if (shard.assignment().primary()) {
            CopyStorage storage = storage(true);
            scrub.prove(storage, recorded(), storage::canVerify);
        }
        lastRoundMillis = System.currentTimeMillis();
        try {
            Files.setLastModifiedTime(Files.write(roundFile(), new byte[0]), FileTime.fromMillis(lastRoundMillis));
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be written [" + roundFile() + "]", e);
        }
    }

    private void deleteSpare() {
        if (started().isPresent()) {
            node.store().deleteSpare(key, spare -> scrub.prove(storage(false), recorded(), LocalFiles.mayHave(spare)));
        }
    }

    /** Like {@link #mayDelete}, but search replicas and remote snapshots have nothing for a repair. */
    boolean mayDrain() {
        return node.isSearchNode() || index().filter(Snapshots::isRemote).isPresent() || mayDelete();
    }

    /**
     * Whether the directory of a closed copy may go. The copies that replace it may have started from the repository
     * without a read, and a single one may have a damaged disk. If no proof has just ended, this begins one and
     * returns false. It does not wait.
     */
    public boolean mayDelete() {
        ShardRecord copy = node.store().record(key);
        return copy == null || (primaryProof.isDone() && areBlobsProven(copy));
    }

    private boolean areBlobsProven(ShardRecord copy) {
        if (recorded().getManifest().isEmpty()) {
            return true;
        }
        if (scrub.suspectsDamage(recorded())) {
            proof = null;
            return false;
        }
        Proof last = proof;
        if (last != null && last.copy.equals(copy) && System.nanoTime() - last.nanos < PROOF_LIFE.toNanos()) {
            return true;
        }
        LocalFiles files = files(false);
        proving.start(key, copy, threads.proofs, () -> {
            Predicate<ViewFile> mayHave = LocalFiles.mayHave(files.engine())
                    .or(LocalFiles.mayHave(node.store().spare(key)));
            CopyStorage storage = new CopyStorage(node, files);
            if (scrub.prove(storage, recorded(), mayHave.and(storage::mustVerify))) {
                proof = new Proof(copy, System.nanoTime());
            }
        });
        return false;
    }

    /** Whether the files of the open primary were just read. If not, this begins to read them. It does not wait. */
    boolean verify() {
        Long last = verifiedNanos.getAndSet(null);
        if (last != null && System.nanoTime() - last < VERIFICATION_LIFE.toNanos()) {
            return started().isPresent();
        }
        started()
                .filter(shard -> shard.assignment().primary())
                .ifPresent(shard -> proving.start(key, shard.assignment(), threads.proofs, () -> {
                    if (shard.maintenance().uncommitted()) {
                        shard.maintenance().flush();
                    }
                    readDisk(shard, false);
                    verifiedNanos.set(System.nanoTime());
                }));
        return false;
    }

    /** Returns the uploaded segments of the view whose files may leave the disk; see {@link CopyScrub#releasable}. */
    public ShardView releasable(ShardView uploaded) {
        List<ViewFile> local = uploaded.getSegmentsList().stream()
                .filter(file -> file.hasLocation()
                        && Files.exists(node.store().engine(key).resolve(file.getName())))
                .toList();
        return ShardView.newBuilder()
                .addAllSegments(scrub.releasable(storage(false), recorded(), local))
                .build();
    }

    /** Whether the repository has all blobs, so that the shard may give up its replicas. */
    public boolean mayBecomeIdle() {
        return !scrub.suspectsDamage(recorded()) && hasBlobs(recorded().getManifest(), false);
    }

    /** Whether all blobs of the manifest are present, and none is known to be damaged, after their repair. */
    public boolean hasBlobs(String manifest, boolean readsAll) {
        return scrub.prove(
                storage(false), recorded().toBuilder().setManifest(manifest).build(), _ -> readsAll);
    }

    /**
     * Reads and repairs the files of a resize's source, and the blobs of its remote segments. The other copies go
     * with the source. The shards of one target share the read.
     *
     * @throws SearchException CORRUPT_INDEX or REPOSITORY if damage stays
     */
    public synchronized void requireIntactFor(IndexMetadata target, IndexShard source) {
        if (target.getUuid().equals(verifiedTarget)) {
            return;
        }
        readDisk(source, false);
        // The blobs of such a shard were read when its files went, and a second read could take hours.
        boolean isProven =
                source.settings().isPartial() && source.remote().isIdle() && !scrub.suspectsDamage(recorded());
        if (!isProven && source.engine().stats().getRemoteBytes() > 0) {
            requireBlobs();
        }
        verifiedTarget = target.getUuid();
    }

    /** Reads and repairs the blobs of the files that the local commit lacks. Returns whether all are intact now. */
    public boolean repairBlobs() {
        List<String> committed = files(false).committed();
        return scrub.prove(storage(false), recorded(), file -> !committed.contains(file.getName()));
    }

    /** Like {@link #repairBlobs}, but fails with {@link #failure} if one stays damaged. */
    public void requireBlobs() {
        if (!repairBlobs()) {
            throw failure();
        }
    }

    /** The view of the manifest, if this disk has saved it. */
    public Optional<ShardView> savedView(String manifest) {
        return storage(false).savedManifest(manifest);
    }

    /** Tells why {@link #hasBlobs} has returned false. */
    public SearchException failure() {
        return scrub.failure();
    }

    /** Reads and repairs the committed files. Fails with {@code CORRUPT_INDEX} if one stays damaged. */
    public void requireFiles() {
        new DiskScrub(node, files(false)).run(_ -> true);
    }

    /** See {@link DiskScrub#repairAll}. */
    public Set<String> repairFiles() {
        return new DiskScrub(node, files(false)).repairAll();
    }

    /** Empty if neither the repository nor this disk has the manifest intact. */
    public Optional<ShardView> readView(String manifest) {
        return storage(false).readManifest(manifest).or(() -> savedView(manifest));
    }

    /** Like {@link CopyStorage#findLost}, but asks the other nodes too. They repair only whole blobs by themselves. */
    public Set<String> findLost(ShardView view) {
        Set<String> lost = storage(false).findLost(view);
        List<String> fetched = lost.stream()
                .filter(new DiskScrub(node, files(false))::repairStrictly)
                .toList();
        return fetched.isEmpty() ? lost : storage(false).findLost(view);
    }

    /** Whether the recorded manifest is beyond repair, so that the primary has to upload another one. */
    public boolean isManifestLost() {
        return scrub.isLost(recorded().getManifest());
    }
}
