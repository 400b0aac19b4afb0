package io.diagon.cluster.simulation;

import io.diagon.datanode.replication.IdleTracker;
import io.diagon.datanode.repository.UploadName;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.protocol.upload.ViewSummary;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The uploads and the idle mark of a primary during one term: the counterpart of {@code Uploader} and {@code IdlePrimary}. */
final class SimulatedUploader {
    private final SimulatedPrimary primary;
    private final SimulatedCopy copy;
    private final SimulatedCluster cluster;
    private final IdleTracker idle;
    private long number;
    private boolean isUploading;
    private @Nullable View recorded;

    SimulatedUploader(SimulatedPrimary primary) {
        this.primary = primary;
        this.copy = primary.copy;
        this.cluster = copy.process.cluster;
        this.idle = new IdleTracker(
                primary.tracker.term(), copy.recorded().getMark().getIdle());
    }

    void tick() {
        if (copy.view.remote() != null && cluster.time.chance(300)) {
            copy.setRemote(null); // a merge
        }
        View view = copy.view;
        if (recorded != null && recorded.checkpoint() == copy.disk.maxSeqNo() && cluster.bucket.isFaulty) {
            mark(true);
        }
        if (!isUploading
                && !view.equals(recorded)
                && (view.checkpoint() <= copy.globalCheckpoint
                        || cluster.broken == Rule.UPLOAD_ONLY_ACKNOWLEDGED_VIEWS)) {
            isUploading = true;
            UploadName blob = new UploadName(SimulatedBucket.NAME, copy.key(), primary.tracker.term(), ++number);
            cluster.bucket.put(
                    copy.process,
                    new SimulatedBucket.Manifest(
                            blob, view.operations(), Objects.requireNonNullElse(view.remote(), blob)),
                    isStored -> {
                        isUploading = isStored;
                        if (isStored) {
                            confirm(blob, view);
                        }
                    });
        }
    }

    private void confirm(UploadName blob, View view) {
        long term = cluster.broken == Rule.RECORD_ONLY_IN_THE_TERM
                ? cluster.index().getPrimaryTerms(copy.id.getNumber())
                : blob.term();
        ShardUpload.Builder upload = ShardUpload.newBuilder()
                .setManifest(blob.toString())
                .setPrimaryTerm(term)
                .setNumber(blob.number())
                .setSummary(ViewSummary.newBuilder().setCheckpoint(view.checkpoint()));
        cluster.masters.report(copy, UploadReports.Report.newBuilder().setUpload(upload), answer -> {
            if (answer == null) {
                confirm(blob, view);
            } else if (answer.getManifest().equals(blob.toString()) && !primary.stopped()) {
                isUploading = false;
                recorded = view;
                if (view.remote() == null && cluster.time.chance(700)) {
                    copy.setRemote(blob);
                }
            }
        });
    }

    /** Returns whether the primary may take a write now. */
    boolean wake() {
        boolean mustWait = cluster.broken == Rule.WAKE_AFTER_EVERY_REQUEST_TO_BE_IDLE
                ? copy.recorded().getMark().getIdle()
                : idle.mayBeIdle();
        if (mustWait) {
            mark(false);
        }
        return !mustWait;
    }

    private void mark(boolean isIdle) {
        cluster.masters.report(copy, UploadReports.Report.newBuilder().setMark(idle.request(isIdle)), answer -> {
            if (answer != null) {
                idle.onRecorded(answer.getMark());
            }
        });
    }
}
