package io.diagon.coordinator.api.rebuild;

import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildProgress;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** The state of the last rebuild of an index, as users see it. Immutable. */
record RebuildStatus(IndexMetadata index, Phase phase) {
    enum Phase {
        /** The target lacks documents or changes. */
        COPYING,
        /** It has all but rejected documents. */
        BLOCKED,
        /** It follows the changes, and waits for {@code _switch}. */
        READY,
        /** The switch is under way, or waits for replicas or a snapshot. */
        SWITCHING,
        DONE,
        FAILED
    }

    /** Empty if the index has had no rebuild since its last split. */
    static Optional<RebuildStatus> of(IndexMetadata index) {
        Split split = index.getSplit();
        Rebuild rebuild = split.getRebuild();
        if (!split.hasRebuild() || rebuild.getIsDryRun()) {
            return Optional.of(new RebuildStatus(index, Phase.DONE))
                    .filter(_ -> index.getReplacementsCount() > 0
                            && index.getReplacementsList().getLast().hasRebuilt());
        }
        RebuildProgress progress = rebuild.getProgress();
        Phase caughtUp = progress.getRejectionsCount() > 0
                ? Phase.BLOCKED
                : rebuild.getIsManual() ? Phase.READY : Phase.SWITCHING;
        return Optional.of(new RebuildStatus(
                index,
                switch (split.getPhase()) {
                    case FAILED -> Phase.FAILED;
                    case RETIRED -> Phase.DONE;
                    case HANDOFF -> Phase.SWITCHING;
                    case FILLING, TARGET, UNRECOGNIZED ->
                        progress.getIsCaughtUp() && progress.getRejectionsCount() <= IndexCopy.MAX_REJECTIONS
                                ? caughtUp
                                : Phase.COPYING;
                }));
    }

    /** Whether the rebuild goes on without a user. */
    boolean isBusy() {
        return phase == Phase.COPYING || phase == Phase.SWITCHING;
    }

    /** Fails with status 400 if the rebuild has failed, or if documents block its switch. */
    void requireSuccess() {
        List<RebuildProgress.Rejection> rejected =
                index.getSplit().getRebuild().getProgress().getRejectionsList();
        String first = rejected.isEmpty()
                ? ""
                : "; document [" + rejected.getFirst().getId() + "]: "
                        + rejected.getFirst().getReason();
        if (phase == Phase.FAILED || phase == Phase.BLOCKED) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_INDEX_STATE,
                    "rebuild of [" + index.getName() + "] "
                            + (phase == Phase.FAILED
                                    ? "failed, and the index is unchanged: "
                                            + index.getSplit().getFailure()
                                    : "waits until you change or delete [" + rejected.size()
                                            + "] documents that do not fit")
                            + first);
        }
    }

    /** Writes the members of an object. */
    void write(JsonGenerator json) {
        Rebuild rebuild = index.getSplit().getRebuild();
        RebuildProgress progress = rebuild.getProgress();
        json.writeStringProperty("index", index.getName());
        json.writeStringProperty("phase", LowerCase.of(phase.name()));
        if (phase == Phase.DONE) {
            return;
        }
        JsonMembers.writeIfAny(json, "failure", index.getSplit().getFailure());
        JsonMembers.writeIfAny(json, "last_error", progress.getLastError());
        json.writeStringProperty("switch", rebuild.getIsManual() ? "manual" : "auto");
        json.writeNumberProperty("start_time_in_millis", rebuild.getStartMillis());
        json.writeNumberProperty(
                "requests_per_second", rebuild.getRequestsPerSecond() > 0 ? rebuild.getRequestsPerSecond() : -1);
        json.writeNumberProperty("total_documents", progress.getTotalDocuments());
        json.writeNumberProperty("copied_documents", progress.getCopiedDocuments());
        json.writeNumberProperty("copied_changes", progress.getCopiedChanges());
        json.writeNumberProperty("lag", progress.getLag());
        long done = progress.getCopiedDocuments() + progress.getCopiedChanges();
        if (phase == Phase.COPYING && done > 0) {
            long left = Math.max(0, progress.getTotalDocuments() - progress.getCopiedDocuments()) + progress.getLag();
            double millisEach = Math.max(
                    (double) progress.getCopyMillis() / done,
                    rebuild.getRequestsPerSecond() > 0 ? 1000 / rebuild.getRequestsPerSecond() : 0);
            json.writeNumberProperty("time_left_in_millis", (long) (left * millisEach));
        }
        writeRejected(progress, json);
    }

    static void writeRejected(RebuildProgress progress, JsonGenerator json) {
        JsonMembers.writeArray(
                json,
                "rejected",
                progress.getRejectionsList(),
                each -> json.writeStartObject()
                        .writeStringProperty("_id", each.getId())
                        .writeNumberProperty("shard", each.getShard())
                        .writeStringProperty("reason", each.getReason())
                        .writeEndObject());
    }
}
