package io.diagon.coordinator.core.search;

import com.google.common.collect.Maps;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.error.SearchException;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteRequest.Step;
import io.diagon.protocol.remote.RemoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of one search to its clusters, including the local one. All methods block.
 *
 * @param requests one for each cluster
 * @param maySkip whether {@code skip_unavailable} applies
 */
record ClusterFanOut(
        RemoteClusters remotes,
        ClusterParts local,
        Caller caller,
        Cancellation cancellation,
        List<RemoteRequest> requests,
        boolean maySkip) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFanOut.class);

    /** Changes the request of each cluster. */
    ClusterFanOut with(UnaryOperator<RemoteRequest.Builder> change) {
        return with(
                requests.stream()
                        .map(request -> change.apply(request.toBuilder()).build())
                        .toList(),
                maySkip);
    }

    ClusterFanOut with(List<RemoteRequest> others, boolean skips) {
        return new ClusterFanOut(remotes, local, caller, cancellation, others, skips);
    }

    /** For a later round, which needs each cluster that has answered. */
    ClusterFanOut after(List<RemoteResponse> responses, BiConsumer<RemoteRequest.Builder, RemoteResponse> change) {
        Map<String, RemoteRequest> byCluster = Maps.uniqueIndex(requests, RemoteRequest::getCluster);
        List<RemoteRequest> next = new ArrayList<>();
        for (RemoteResponse response : responses) {
            RemoteRequest.Builder request = Objects.requireNonNull(byCluster.get(response.getCluster())).toBuilder();
            change.accept(request, response);
            next.add(request.build());
        }
        return with(next, false);
    }

    /** Returns the responses of the clusters that are not skipped. After a failure it closes the new readers. */
    List<RemoteResponse> send(Step step) {
        List<RemoteResponse> arrived = new CopyOnWriteArrayList<>();
        // A cancelled call would not return the id of its readers.
        Runnable onFailure = step == Step.SEARCH ? cancellation::cancel : () -> {};
        try {
            List<RemoteResponse> all = remotes.inParallel(
                    requests,
                    request -> {
                        RemoteResponse response = call(request, step, cancellation);
                        arrived.add(response);
                        return response;
                    },
                    onFailure);
            return all.stream().filter(response -> !response.hasFailure()).toList();
        } catch (RuntimeException failure) {
            closeOpened(arrived);
            throw failure;
        }
    }

    private RemoteResponse call(RemoteRequest request, Step step, Cancellation ends) {
        RemoteRequest sent = request.toBuilder()
                .setStep(step)
                .setFeatureLevel(remotes.featureLevel())
                .build();
        return sent.getCluster().isEmpty()
                ? local.answer(caller, sent)
                : remotes.call(RemoteClusters.SEARCH, sent, caller, ends, maySkip);
    }

    void closeOpened(List<RemoteResponse> responses) {
        var _ = after(responses, (request, response) -> request.setContextId(response.getContextId()))
                .close();
    }

    /** Returns how many readers were open. Those of an unavailable cluster close when their keep-alive expires. */
    int close() {
        return remotes.inParallel(requests, this::close, () -> {}).stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    private int close(RemoteRequest request) {
        try {
            return request.getContextId().isEmpty()
                    ? 0
                    : call(request, Step.CLOSE, new Cancellation()).getReaders();
        } catch (SearchException unavailable) {
            LOG.debug("readers of a remote cluster stay open", unavailable);
            return 0;
        }
    }
}
