package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Calls routes without a connection, for work that a user defines as a request and that reads the JSON of its response.
 * The user needs the permissions of the route. Thread-safe.
 */
public final class LocalRequests {
    /** No route accepts it in a URL. See {@link RestRequest#newCaller}. */
    static final String NOW = "..now";

    private final Supplier<RestRoutes> routes;
    private final Supplier<ClusterState> state;

    LocalRequests(Supplier<RestRoutes> routes, Supplier<ClusterState> state) {
        this.routes = routes;
        this.state = state;
    }

    /**
     * Blocks, and returns the body of the response.
     *
     * @param route its method and the template of its path, such as {@code POST /{index}/_search}
     * @param parameters the variables of the path and the URL parameters
     * @param nowMillis what {@code now} means in index names and in the queries of this cluster
     * @throws SearchException also for a response with the status of an error
     */
    public ByteString call(
            Access caller,
            RequestMemory memory,
            String route,
            Map<String, String> parameters,
            ByteString body,
            long nowMillis) {
        RequestScope.current().requireWorker();
        RestRoute target = routes.get().named(route);
        Access access = Access.toRoute(
                caller.user(),
                caller.renewal(),
                caller.tenant(),
                target.action(),
                caller.denials(),
                caller.targets(),
                caller.compliance());
        Map<String, String> values = new HashMap<>(parameters);
        values.put(NOW, Long.toString(nowMillis));
        values.computeIfPresent("index", (_, names) -> DateMathNames.resolve(names, nowMillis));
        access.checkExpression(state.get(), values.getOrDefault("index", ""));
        try (RequestMemory part = memory.part()) {
            RestResponse response = target.handler()
                    .handle(new RestRequest(
                            target.method(),
                            target.path(),
                            new ParameterValues(values),
                            body,
                            "",
                            part,
                            access,
                            Peer.UNKNOWN));
            while (response instanceof RestResponse.PendingResponse waiting) {
                response = waiting.pending().finish();
            }
            if (!(response instanceof RestResponse.JsonResponse json)) {
                throw new IllegalStateException("the route answers no JSON [" + route + "]");
            }
            ByteString content = UnsafeByteOperations.unsafeWrap(RawJson.bytes(json.body()::write));
            if (json.status() >= 400) {
                throw failure(json.status(), Json.parse(content).at("error"));
            }
            return content;
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    /** SQL and PPL return their errors, with {@code details}. */
    private static SearchException failure(int status, Json error) {
        ErrorCode code =
                switch (status) {
                    case 403 -> ErrorCode.FORBIDDEN;
                    case 404 -> ErrorCode.RESOURCE_NOT_FOUND;
                    case 429 -> ErrorCode.REJECTED_EXECUTION;
                    default -> status >= 500 ? ErrorCode.INTERNAL : ErrorCode.ILLEGAL_ARGUMENT;
                };
        return new SearchException(code, error.textOr("details", error.asTextOrJson()));
    }
}
