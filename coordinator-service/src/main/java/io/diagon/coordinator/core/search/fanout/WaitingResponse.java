package io.diagon.coordinator.core.search.fanout;

import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.node.NodeResponse;
import org.jspecify.annotations.Nullable;

/**
 * Pays for the response of a node from its arrival until a thread has decoded it. Without that, responses could
 * arrive until the heap is full. A small one spares the breaker, and only spends the budget of the front.
 */
final class WaitingResponse {
    private static final String LABEL = "<shard_responses>";

    private final RequestScope scope = RequestScope.current();
    private final @Nullable RequestMemory request;
    private volatile @Nullable RequestMemory held;
    private volatile @Nullable SearchException refusal;

    /** @param request null: the responses are always small */
    WaitingResponse(@Nullable RequestMemory request) {
        this.request = request;
    }

    /** Called by the thread that receives the response. Returns an empty one if it does not fit. */
    NodeResponse arrive(NodeResponse response) {
        try {
            scope.spend(response.getSerializedSize());
            if (request != null && !EventLoops.isShortWork(response.getSerializedSize())) {
                RequestMemory part = request.part();
                held = part;
                part.add(response.getSerializedSize(), LABEL);
            }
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
