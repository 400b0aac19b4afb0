package io.diagon.coordinator.core.search.fanout;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.common.ShardId;

/**
 * Why a shard is missing from a response.
 *
 * @param nodeId empty: no node was asked
 */
public record ShardFailure(ShardId shard, String nodeId, Failure failure) {
    /** Decodes the error code from the wire form of the failure. */
    public ErrorCode code() {
        return ErrorCode.of(failure.getCode());
    }
}
