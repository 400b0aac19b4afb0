package io.diagon.datanode.lifecycle.cluster;

import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;

/** The changes of the cluster state that shards on this node request from the master. Thread-safe. */
public interface MasterGateway {
    /**
     * Adds fields that a document brought to the mapping of its index. Returns the mapping once this node knows it.
     *
     * @throws io.diagon.error.SearchException if the fields do not fit the mapping, or no master answers in time
     */
    IndexMapping addFields(ShardId shard, IndexMapping fields);

    /**
     * Removes a copy from the in-sync set, because its primary can not write to it. Returns true when the master has
     * committed the removal, and false if there is a newer primary or the index is gone.
     *
     * @param nodeId empty: the copy has no node
     * @throws io.diagon.error.SearchException if no master answers
     */
    boolean removeCopy(ShardId shard, String allocationId, String nodeId, long primaryTerm, String reason);

    /**
     * Makes another copy the primary. Returns whether the copy that asks is no longer the primary. After a lost answer
     * it returns false, although the master may have made the change.
     */
    boolean handOffPrimary(
            ShardId shard,
            String allocationId,
            String nodeId,
            long primaryTerm,
            String targetAllocationId,
            long requiredFreeBytes);

    /**
     * Reports a manifest or an idle mark. Returns the record of the shard afterwards, which tells whether the masters
     * have accepted the report.
     *
     * @throws io.diagon.error.SearchException if no master answers. The report may then still be recorded.
     */
    ShardUpload report(UploadReports.Report report);
}
