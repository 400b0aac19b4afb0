package io.diagon.coordinator.http;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.cluster.FeatureGate;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.NodeCall;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.settings.RemoteClusterSettings;
import io.diagon.tracing.Trace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A route that the coordinators of other clusters call.
 *
 * @param action what the handler does to indices
 */
public record RemoteRoute(RemoteClusters clusters, String path, Action action, Handler handler) {
    /** A decoded query of many short terms takes about this many times its bytes. */
    private static final long HEAP_FACTOR = 16;

    /** Answers for the indices of this cluster. Blocks. */
    @FunctionalInterface
    public interface Handler {
        /** @param request has the indices, parameters and body of the client */
        RemoteResponse answer(RestRequest request, RemoteRequest part);
    }

    /** Adds the route. */
    public void register(RestRoutes routes) {
        routes.onContent(RemoteClusters.CONTENT_TYPE, RestMethod.POST, path, Action.REMOTE_READ, this::serve);
    }

    /** Lets each cluster of the client's index expression answer. The list lacks those that are skipped. */
    public List<RemoteResponse> askAll(RestRequest request) {
        Cancellation cancellation = new Cancellation();
        request.memory().onAbandon(cancellation::cancel);
        List<RemoteResponse> responses = clusters.inParallel(
                clusters.split(request.parameters().toRemote(request.variable("index"), request.body())),
                part -> part.getCluster().isEmpty()
                        ? answer(request, part)
                        : clusters.call(path, part, request.newCaller(), cancellation, true),
                cancellation::cancel);
        return responses.stream().filter(response -> !response.hasFailure()).toList();
    }

    private RemoteResponse answer(RestRequest request, RemoteRequest part) {
        return handler.answer(
                new RestRequest(
                        request.method(),
                        path,
                        ParameterValues.of(part),
                        part.getJson(),
                        "",
                        request.memory(),
                        request.access().to(action),
                        request.peer()),
                part);
    }

    /** A short call ends before its response begins, so that the audit log has its refusals. */
    private RestResponse serve(RestRequest request) {
        Future<RemoteResponse> work =
                CurrentUser.threadPerTask().submit(Trace.current().bound(() -> answerOrFailure(request)));
        ByteString heartbeat = RemoteResponse.newBuilder()
                .setFeatureLevel(clusters.featureLevel())
                .build()
                .toByteString();
        Supplier<ByteString> result = () -> {
            request.memory().add(2L * work.resultNow().getSerializedSize(), "<remote_response>");
            return heartbeat.concat(work.resultNow().toByteString());
        };
        if (endsBeforeHeartbeat(work)) {
            return new RestResponse.BytesResponse(
                    200, Map.of("Content-Type", RemoteClusters.CONTENT_TYPE), result.get());
        }
        return new RestResponse.StreamResponse(() -> false, out -> {
            out.header("Content-Type", RemoteClusters.CONTENT_TYPE);
            do {
                send(heartbeat, out);
            } while (!endsBeforeHeartbeat(work));
            send(result.get(), out);
        });
    }

    private static void send(ByteString bytes, RestResponse.Chunks out) {
        try {
            out.send(bytes.toByteArray(), bytes.size());
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    private static boolean endsBeforeHeartbeat(Future<?> work) {
        try {
            var _ = Uninterruptibles.getUninterruptibly(work, RemoteClusters.HEARTBEAT);
            return true;
        } catch (TimeoutException running) {
            return false;
        } catch (ExecutionException failure) {
            throw NodeCall.failure(failure);
        }
    }

    private RemoteResponse answerOrFailure(RestRequest request) {
        SearchException failure;
        try {
            FeatureLevels.requireReached(clusters.featureLevel(), FeatureLevels.VERSION_1_1, "cross-cluster search");
            if (!request.hasBody()) {
                return RemoteResponse.getDefaultInstance();
            }
            request.memory().add(HEAP_FACTOR * request.body().size(), "<request_body>");
            RemoteRequest part = RemoteRequest.parseFrom(request.body());
            if (!part.getCluster().matches(RemoteClusterSettings.CLUSTER_NAME)) {
                throw SearchException.invalid("the name of the cluster is not valid");
            }
            RemoteResponse response = answer(request, part);
            FeatureGate.PROTOCOL.check(response, part.getFeatureLevel());
            return response;
        } catch (InvalidProtocolBufferException malformed) {
            failure = SearchException.invalid("the request of the other cluster is malformed", malformed);
        } catch (SearchPhaseException ofShards) {
            failure = ofShards.getCause() instanceof SearchException cause ? cause : ofShards.ofFirstShard();
        } catch (SearchException refused) {
            failure = refused;
        }
        return RemoteResponse.newBuilder().setFailure(failure.toFailure()).build();
    }
}
