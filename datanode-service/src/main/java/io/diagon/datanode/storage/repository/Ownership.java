package io.diagon.datanode.storage.repository;

import com.google.protobuf.Empty;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.StatePosition;
import io.diagon.protocol.repository.OwnerResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides whether this cluster may change a repository. The owner is the cluster with the highest claim: an empty blob
 * {@code owners/EPOCH_POSITION}. Claims are never deleted, so this needs no conditional write.
 *
 * <p>Each change lists the claims first. That costs one request, and fences the old owner from its next change on. A
 * change that has begun may still end: it adds blobs, deletes garbage whose grace period is over, or deletes a
 * snapshot as a user has asked. Thread-safe.
 */
public final class Ownership {
    private static final String OWNERS = "owners";

    /** The name of a blob that says who has written it, and under which claim. */
    record Stamp(long epoch, StatePosition position) {
        private static final Pattern NAME = Pattern.compile(".*/(\\d{1,18})_([^/]+)_(\\d{1,18})_(\\d{1,18})");

        /** In the order of epochs, and then of versions. */
        static List<Stamp> list(BlobRepository repository, String directory) {
            return repository.blobs(directory).stream()
                    .map(blob -> NAME.matcher(blob.name()))
                    .filter(Matcher::matches)
                    .map(name -> new Stamp(
                            Long.parseLong(name.group(1)),
                            StatePosition.newBuilder()
                                    .setClusterUuid(name.group(2))
                                    .setElectionMillis(Long.parseLong(name.group(3)))
                                    .setVersion(Long.parseLong(name.group(4)))
                                    .build()))
                    .sorted(Comparator.comparingLong(Stamp::epoch)
                            .thenComparingLong(stamp -> stamp.position.getVersion())
                            .thenComparing(stamp -> stamp.in(directory)))
                    .toList();
        }

        String in(String directory) {
            return directory + "/" + epoch + "_" + position.getClusterUuid() + "_" + position.getElectionMillis() + "_"
                    + position.getVersion();
        }
    }

    private final BlobRepository repository;
    private final Supplier<ClusterState> state;

    Ownership(BlobRepository repository, Supplier<ClusterState> state) {
        this.repository = repository;
        this.state = state;
    }

    /** The one that counts is the last. */
    private List<Stamp> claims() {
        return Stamp.list(repository, OWNERS);
    }

    /** Only reads. */
    public OwnerResponse describe() {
        requireMounted();
        return describe(claims());
    }

    private OwnerResponse describe(List<Stamp> claims) {
        ClusterState current = state.get();
        OwnerResponse.Builder owner = OwnerResponse.newBuilder();
        if (!claims.isEmpty()) {
            owner.setClusterUuid(claims.getLast().position.getClusterUuid());
        }
        if (!(claims.isEmpty() ? mayClaim(current) : Incarnations.isOwn(current, claims.getLast().position))) {
            owner.setRefusal(refusal(
                            claims.isEmpty()
                                    ? "has neither a claim nor an upload of this cluster"
                                    : "belongs to another cluster")
                    .toFailure());
        }
        return owner.build();
    }

    SearchException refusal(String reason) {
        return new SearchException(
                ErrorCode.INVALID_REPOSITORY,
                "[%1$s] %2$s; if no other cluster needs it, call [POST /_snapshot/%1$s/_take_over]"
                        .formatted(repository.name(), reason));
    }

    /** The first feature level writes no claims, so the content tells whether another cluster uses the repository. */
    private boolean mayClaim(ClusterState current) {
        if (!Incarnations.isRecorded(current)) {
            return true;
        }
        Set<String> uploaders = uploaders().keySet();
        if (!uploaders.isEmpty()) {
            return uploaders.contains(current.clusterUuid());
        }
        // A place without the recorded uploads is the wrong one, such as a volume that is not mounted.
        return !hasRecordedUploads(current)
                && !repository.isUsed(current)
                && !current.snapshots().containsInheritedFrom(repository.name())
                && (current.adoptedUuid().isEmpty() || repository.headers().isEmpty());
    }

    private boolean hasRecordedUploads(ClusterState current) {
        return UploadedIndices.ownIndices(repository, current).stream().anyMatch(index -> index.getUploadsCount() > 0);
    }

    /**
     * Claims a repository that has no owner, and returns the epoch of the claim; 0 at the first feature level.
     *
     * @throws SearchException INVALID_REPOSITORY if another cluster owns it
     */
    public long require() {
        List<Stamp> claims = claims();
        if (claims.isEmpty()) {
            requireMounted();
            if (Incarnations.isRecorded(state.get()) && mayClaim(state.get())) {
                claims = claim(claims);
            }
        }
        return require(claims);
    }

    /**
     * After the first snapshot or upload, no write may create the directory. It would go to the disk under a volume
     * that is not mounted.
     *
     * @throws SearchException REPOSITORY if the directory is missing
     */
    void requireMounted() {
        ClusterState current = state.get();
        if (repository.isUsed(current) || hasRecordedUploads(current)) {
            repository.call(OWNERS, store -> {
                store.requireMounted();
                return store;
            });
        }
    }

    private long require(List<Stamp> claims) {
        OwnerResponse owner = describe(claims);
        if (owner.hasRefusal()) {
            repository.counters.failures.increment();
            throw new SearchException(owner.getRefusal());
        }
        return epoch(claims);
    }

    /** @throws SearchException INVALID_REPOSITORY if another cluster has done so at the same time, and has won */
    public void takeOver() {
        requireMounted();
        require(claim(claims()));
    }

    private static long epoch(List<Stamp> claims) {
        return claims.isEmpty() ? 0 : claims.getLast().epoch;
    }

    /** The highest epoch in the uploads of each cluster. */
    private Map<String, Long> uploaders() {
        Map<String, Long> epochs = new HashMap<>();
        repository.call(
                UploadName.INDICES,
                store -> store.list(UploadName.INDICES, blob -> {
                    UploadName.of(blob.name())
                            .ifPresent(name -> epochs.merge(name.clusterUuid(), name.epoch(), Math::max));
                    return false;
                }));
        return epochs;
    }

    /** Epochs order the uploads, so they go on ascending after the loss of a claim. */
    private List<Stamp> claim(List<Stamp> earlier) {
        long epoch = uploaders().values().stream().reduce(epoch(earlier), Math::max) + 1;
        repository.write(new Stamp(epoch, Incarnations.position(state.get())).in(OWNERS), Empty.getDefaultInstance());
        return claims();
    }
}
