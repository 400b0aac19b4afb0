package io.diagon.datanode.lifecycle.cluster;

import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.UploadReports;

/** Adds all fields, removes all copies, and rejects handoffs. */
public class FakeMasterGateway implements MasterGateway {
    @Override
    public IndexMapping addFields(ShardId shard, IndexMapping fields) {
        return fields;
    }

    @Override
    public boolean removeCopy(ShardId shard, String allocationId, String nodeId, long primaryTerm, String reason) {
        return true;
    }

    @Override
    public boolean handOffPrimary(
            ShardId shard,
            String allocationId,
            String nodeId,
            long primaryTerm,
            String targetAllocationId,
            long requiredFreeBytes) {
        return false;
    }

    @Override
    public ShardUpload report(UploadReports.Report report) {
        return ShardUpload.newBuilder().setMark(report.getMark()).build();
    }
}
