package io.diagon.datanode.lifecycle.scrub;

import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.upload.BlobCheck;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ViewFile;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for one copy, open or only on the disk, when it checks its blobs, what it reports, and which of its files may
 * go. It uses no threads, clocks or sockets. Thread-safe, but only one thread at a time calls {@link #check}.
 */
final class CopyScrub {
    private static final Logger LOG = LoggerFactory.getLogger(CopyScrub.class);
    /** The cluster state names at most so many blobs of a shard. A full list stands for all its blobs. */
    private static final int MAX_REPORTED_BLOBS = 16;

    private final Set<String> damaged = ConcurrentHashMap.newKeySet();
    /** The message of the last failed read, which names its blob; empty: none since the last check. */
    private final AtomicReference<String> readFailure = new AtomicReference<>("");

    private volatile String checkedManifest;
    private volatile String lostManifest = "";

    /** @param savedManifest the recorded manifest if the disk has it, else empty. So a restart costs no request. */
    CopyScrub(String savedManifest) {
        this.checkedManifest = savedManifest;
    }

    void onReadFailure(String message) {
        readFailure.set(message);
    }

    /** Another shard has found the blob damaged. It counts as damaged here until the next check. */
    void suspect(String blob) {
        damaged.add(blob);
    }

    /** The number of blobs that this copy has found damaged, and could not repair. */
    int damagedBlobs() {
        return damaged.size();
    }

    /** Whether a primary has to upload another manifest, because it cannot repair this one. */
    boolean isLost(String manifest) {
        return !manifest.isEmpty() && manifest.equals(lostManifest);
    }

    /** Whether the next check reads segments. */
    boolean suspectsDamage(ShardUpload recorded) {
        return !damaged.isEmpty()
                || !lastFailure().isEmpty()
                || recorded.getCheck().getDamagedCount() > 0;
    }

    /** @param isStarted a started copy checks each new manifest, so that it has the bytes for a repair */
    boolean needsCheck(ShardUpload recorded, boolean isStarted) {
        return !recorded.getManifest().isEmpty()
                && (suspectsDamage(recorded)
                        || (isStarted
                                && (recorded.hasCheck()
                                        || !recorded.getManifest().equals(checkedManifest))));
    }

    /**
     * Reads and repairs the suspected blobs. Returns the report for the masters, if their record must change. Another
     * copy than the primary only begins or ends a record of damage, so two copies do not overwrite each other for ever.
     *
     * @param isRemote whether this copy needs the repository to read a file
     */
    Optional<BlobCheck> check(
            BlobScrub.Storage storage, ShardUpload recorded, boolean isPrimary, Predicate<ViewFile> isRemote) {
        Set<String> earlier = Set.copyOf(damaged);
        String failure = lastFailure();
        BlobScrub.Result result = run(storage, recorded, file -> isSuspected(recorded, file));
        List<String> blobs = result.damagedBlobs();
        damaged.removeIf(blob -> earlier.contains(blob) && !blobs.contains(blob));
        readFailure.compareAndSet(failure, "");
        BlobCheck found = BlobCheck.newBuilder()
                .addAllDamaged(blobs.stream().limit(MAX_REPORTED_BLOBS).toList())
                .setUnreadable(isPrimary && result.damaged().stream().anyMatch(isRemote))
                .build();
        boolean mayReport = blobs.isEmpty() ? result.isWhole() : isPrimary || !recorded.hasCheck();
        return Optional.of(found).filter(_ -> mayReport && !found.equals(recorded.getCheck()));
    }

    /** Whether all blobs are present, and the chosen and the suspected segments are intact, after their repair. */
    boolean prove(BlobScrub.Storage storage, ShardUpload recorded, Predicate<ViewFile> isChosen) {
        return recorded.getManifest().isEmpty()
                || run(storage, recorded, isChosen.or(file -> isSuspected(recorded, file)))
                        .isWhole();
    }

    /**
     * Returns the segments whose files may go, because their blobs were just read. Damage in another segment holds none
     * of them back, or one lost blob would fill the disk.
     *
     * @param segments on the disk, with their locations
     */
    List<ViewFile> releasable(BlobScrub.Storage storage, ShardUpload recorded, List<ViewFile> segments) {
        Set<BlobLocation> wanted = locations(segments.stream().filter(file -> !isSuspected(recorded, file)));
        if (wanted.isEmpty()
                || recorded.getManifest().isEmpty()
                || isSuspected(recorded, Manifest.file(recorded.getManifest()))) {
            return List.of();
        }
        List<ViewFile> intact = run(storage, recorded, file -> wanted.contains(file.getLocation()))
                .intact();
        Set<BlobLocation> proven = locations(intact.stream().filter(file -> wanted.contains(file.getLocation())));
        // A copy with remote segments needs the manifest to open.
        return intact.contains(Manifest.file(recorded.getManifest()))
                ? segments.stream()
                        .filter(file -> proven.contains(file.getLocation()))
                        .toList()
                : List.of();
    }

    /** The error of an operation that needs {@link #prove}. It is retryable if only the manifest was outdated. */
    SearchException failure() {
        return damaged.stream()
                .min(Comparator.naturalOrder())
                .map(blob -> new SearchException(
                        ErrorCode.REPOSITORY, "blob is missing or damaged, and not repaired [" + blob + "]"))
                .orElseGet(() -> new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "shard has a newer manifest"));
    }

    private BlobScrub.Result run(BlobScrub.Storage storage, ShardUpload recorded, Predicate<ViewFile> isChosen) {
        BlobScrub.Result result = new BlobScrub(storage, recorded.getManifest()).run(isChosen);
        if (damaged.addAll(result.damagedBlobs())) {
            LOG.warn("blobs are missing or damaged, and this node has not repaired them {}", result.damagedBlobs());
        }
        checkedManifest = recorded.getManifest();
        lostManifest = result.isManifestLost() ? recorded.getManifest() : "";
        return result;
    }

    private String lastFailure() {
        return Objects.requireNonNull(readFailure.get());
    }

    private boolean isSuspected(ShardUpload recorded, ViewFile file) {
        String blob = BlobScrub.blobOf(file);
        List<String> reported = recorded.getCheck().getDamagedList();
        return damaged.contains(blob)
                || lastFailure().contains(blob)
                || reported.contains(blob)
                || reported.size() >= MAX_REPORTED_BLOBS;
    }

    private static Set<BlobLocation> locations(Stream<ViewFile> files) {
        return files.map(ViewFile::getLocation).collect(Collectors.toSet());
    }
}
