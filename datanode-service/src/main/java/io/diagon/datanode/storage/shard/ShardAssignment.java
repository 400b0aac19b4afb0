package io.diagon.datanode.storage.shard;

import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.ShardView;
import org.jspecify.annotations.Nullable;

/**
 * The copy, and the term, that the cluster state assigns to this node.
 *
 * @param inSync whether the copy is in the master's in-sync set
 * @param searchOnly whether it is a search replica
 * @param forcedEmpty whether it is a new primary for which an operator has given up all earlier copies
 */
public record ShardAssignment(
        String allocationId,
        long primaryTerm,
        String clusterUuid,
        boolean primary,
        boolean inSync,
        boolean searchOnly,
        boolean forcedEmpty) {

    /** Whether the assignments differ in {@code inSync} and {@code forcedEmpty} at most. */
    public boolean sameCopy(ShardAssignment other) {
        return allocationId.equals(other.allocationId)
                && primaryTerm == other.primaryTerm
                && clusterUuid.equals(other.clusterUuid)
                && primary == other.primary;
    }

    /**
     * Fails if the copy must have acknowledged operations, and is not on the disk.
     *
     * @param found record of the copy on the disk; null: there is none
     * @param createEmpty whether a primary without files starts empty
     */
    public void requireUsable(@Nullable ShardRecord found, boolean createEmpty) {
        if (found == null && !mayBeEmpty(createEmpty)) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "no copy of the shard is on this node's disk");
        }
        if (found != null && inSync && !found.getAllocationId().equals(allocationId)) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "the copy on this node's disk is another one");
        }
    }

    /**
     * Whether the copy starts without the files on the disk. A new primary of an uploaded shard must not replay the log
     * of an earlier copy. The term protects the files of a later copy from an old cluster state.
     */
    public boolean discards(ShardRecord found, boolean createEmpty, ShardUpload recorded) {
        return searchOnly
                || (createEmpty
                        && (forcedEmpty || !recorded.getManifest().isEmpty())
                        && found.getPrimaryTerm() < primaryTerm);
    }

    /**
     * Whether the copy has to start from the recorded manifest instead of its own view. Either the sweep may have
     * deleted blobs of that view, or the copy lacks operations. A newer view has only remote segments that the manifest
     * names too.
     *
     * @param maxSeqNo of its log
     */
    public boolean needsManifest(ShardView own, long maxSeqNo, ShardUpload recorded) {
        long uploaded = recorded.getSummary().getCheckpoint();
        return !recorded.getManifest().isEmpty()
                && own.getCheckpoint() <= uploaded
                && (ViewFiles.hasRemoteSegments(own)
                        || ((primary || inSync || searchOnly) && Math.max(own.getCheckpoint(), maxSeqNo) < uploaded));
    }

    /** Whether this is a replica and {@code next} is a primary. Compares neither terms nor allocation ids. */
    public boolean isPromotedBy(ShardAssignment next) {
        return next.primary && !primary;
    }

    boolean mayBeEmpty(boolean createEmpty) {
        return primary ? createEmpty : !inSync;
    }
}
