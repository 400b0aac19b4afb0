package io.diagon.coordinator.core.search.fanout;

import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.node.NodeResponse;
import org.jspecify.annotations.Nullable;

/**
 * Pays for a large response of a node from its arrival until a thread has decoded it. Without that, responses could
 * arrive until the heap is full.
 */
final class WaitingResponse {
    private static final String LABEL = "<shard_responses>";

    private final @Nullable RequestMemory request;
    private volatile @Nullable RequestMemory held;
    private volatile @Nullable SearchException refusal;

    /** @param request null: the responses are always small */
    WaitingResponse(@Nullable RequestMemory request) {
        this.request = request;
    }

    /** Called by the thread that receives the response. Returns an empty one if it does not fit. */
    NodeResponse arrive(NodeResponse response) {
        if (request == null || EventLoops.isShortWork(response.getSerializedSize())) {
            return response;
        }
        RequestMemory part = request.part();
        held = part;
        try {
            part.add(response.getSerializedSize(), LABEL);
            return response;
        } catch (SearchException full) {
            refusal = full;
            return NodeResponse.getDefaultInstance();
        }
    }

    /** @throws SearchException CIRCUIT_BREAKING if the response did not fit */
    void decode(Runnable decoder) {
        try (RequestMemory part = held) {
            SearchException full = refusal;
            if (full != null) {
                throw full;
            }
            if (part != null) {
                part.add(part.bytes(), LABEL); // decoding makes a copy
            }
            decoder.run();
        }
    }
}
