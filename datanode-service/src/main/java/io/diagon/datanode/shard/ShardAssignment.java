package io.diagon.datanode.shard;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.ShardRecord;
import org.jspecify.annotations.Nullable;

/**
 * The copy, and the term, that the cluster state assigns to this node.
 *
 * @param inSync whether the copy is in the master's in-sync set
 */
public record ShardAssignment(
        String allocationId, long primaryTerm, String clusterUuid, boolean primary, boolean inSync) {

    /** Whether the assignments differ in {@code inSync} at most. */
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

    public boolean isPromotedBy(ShardAssignment next) {
        return next.primary && !primary;
    }

    boolean mayBeEmpty(boolean createEmpty) {
        return primary ? createEmpty : !inSync;
    }
}
