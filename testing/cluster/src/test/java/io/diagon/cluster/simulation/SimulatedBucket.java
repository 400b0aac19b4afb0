package io.diagon.cluster.simulation;

import io.diagon.datanode.repository.UploadName;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.upload.ShardUpload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A bucket whose requests fail, stall and arrive late, and its sweep. No blob that the masters or a primary rely on is missing. */
final class SimulatedBucket implements Invariant {
    static final String NAME = "bucket";

    /** @param segment the blob of its oldest segment, which may be its own */
    record Manifest(UploadName blob, List<Operation> operations, UploadName segment) {}

    private final SimulatedCluster cluster;
    private final Set<UploadName> blobs = new LinkedHashSet<>();
    /** Also the deleted ones, by name. */
    private final Map<String, Manifest> manifests = new HashMap<>();
    /** Without faults, no shard becomes idle either. */
    boolean isFaulty = true;

    SimulatedBucket(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    private long delay() {
        return isFaulty && cluster.time.chance(100) ? cluster.time.draw(8000) : 30;
    }

    /** A request that fails for its sender may still store the blob. */
    void put(SimulatedProcess sender, Manifest manifest, Consumer<Boolean> done) {
        boolean fails = isFaulty && cluster.time.chance(150);
        manifests.put(manifest.blob.toString(), manifest);
        cluster.time.after(delay(), VirtualTime.OUTSIDE, () -> {
            blobs.add(manifest.blob);
            if (!fails) {
                cluster.time.after(delay(), sender, () -> done.accept(true));
            }
        });
        if (fails) {
            cluster.time.after(delay(), sender, () -> done.accept(false));
        }
    }

    Manifest get(ShardUpload upload) {
        if (!blobs.contains(manifest(upload).blob) || (isFaulty && cluster.time.chance(100))) {
            throw new SearchException(ErrorCode.REPOSITORY, "manifest can not be read");
        }
        return manifest(upload);
    }

    private Manifest manifest(ShardUpload upload) {
        return Objects.requireNonNull(manifests.get(upload.getManifest()));
    }

    private List<UploadName> roots() {
        return cluster.index().getUploadsMap().values().stream()
                .map(this::manifest)
                .flatMap(manifest -> Stream.of(manifest.blob, manifest.segment))
                .toList();
    }

    /** It does not ask for the blobs that nodes have open: durability must not depend on that. */
    void sweep() {
        List<UploadName> listed = new ArrayList<>(blobs);
        cluster.time.after(delay(), VirtualTime.OUTSIDE, () -> {
            listed.removeAll(roots());
            listed.removeIf(blob ->
                    !blob.isFinished(cluster.masters.state()) && cluster.broken != Rule.SWEEP_ONLY_FINISHED_UPLOADS);
            cluster.time.after(delay(), VirtualTime.OUTSIDE, () -> {
                listed.forEach(blobs::remove);
                cluster.touch();
            });
            cluster.time.after(1000, VirtualTime.OUTSIDE, this::sweep);
        });
    }

    @Override
    public void changed(SimulatedCluster changed) {
        Invariant.require(blobs.containsAll(roots()), "a recorded blob is missing");
        cluster.index().getUploadsMap().forEach((shard, upload) -> {
            for (Acknowledged.Write write : cluster.acknowledged.of(shard)) {
                if (upload.getMark().getIdle()
                        || write.seqNo() <= upload.getSummary().getCheckpoint()) {
                    NoAcknowledgedWriteLost.requireHeld(write, manifest(upload).operations, "manifest");
                }
            }
        });
        for (SimulatedProcess process : cluster.processes()) {
            for (SimulatedCopy copy : process.copies()) {
                if (copy.opened
                        && copy.view.remote() != null
                        && copy.asPrimary != null
                        && copy.asPrimary.tracker.term() == cluster.index().getPrimaryTerms(copy.id.getNumber())) {
                    Invariant.require(
                            blobs.contains(copy.view.remote()), "a blob of the primary is missing", process.id());
                }
            }
        }
    }
}
