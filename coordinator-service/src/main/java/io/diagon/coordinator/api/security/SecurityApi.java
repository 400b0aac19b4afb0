package io.diagon.coordinator.api.security;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestHandler;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.Map;
import java.util.Optional;
import org.springframework.http.HttpStatus;

/** The requests and responses of the security API, whose errors have another form than those of other APIs. */
final class SecurityApi {
    static final String ROOT = "/_plugins/_security";
    static final String PATH = ROOT + "/api/";

    /** The older name of {@code internalusers}. */
    static final String OLD_USERS = "user";

    static final Parameter<Void> AUTH_TYPE =
            Parameter.withoutEffect("auth_type", "There are no anonymous logins to tell from the others.");

    private static final int MAX_BODY_BYTES = 4 << 20;

    private SecurityApi() {}

    static void on(
            RestRoutes routes,
            RestMethod method,
            String path,
            Action action,
            RestHandler handler,
            ParameterSet... parameters) {
        routes.onContent(
                "application/json-patch+json",
                method,
                path,
                action,
                request -> {
                    try {
                        RestResponse response = handler.handle(request);
                        kindOf(method, path)
                                .ifPresent(kind -> request.access()
                                        .compliance()
                                        .onConfiguration(kind, request.variable("name", ""), method != RestMethod.GET));
                        return response;
                    } catch (SearchException failure) {
                        return status(
                                failure.code().status(), failure.toFailure().getReason());
                    }
                },
                parameters);
    }

    /** The kind of resources that a route reads or changes. */
    private static Optional<String> kindOf(RestMethod method, String path) {
        return (method == RestMethod.PUT && path.equals(PATH + "account")) || path.startsWith(PATH + OLD_USERS)
                ? Optional.of(ResourceKind.USERS.path())
                : ResourceKind.ALL.stream()
                        .map(ResourceKind::path)
                        .filter(kind -> (path + '/').startsWith(PATH + kind + '/'))
                        .findFirst();
    }

    static Json body(RestRequest request) {
        if (request.body().size() > MAX_BODY_BYTES) {
            throw new SearchException(
                    ErrorCode.CONTENT_TOO_LONG, "request body has more than [" + MAX_BODY_BYTES + "] bytes");
        }
        return request.anyJson();
    }

    static RestResponse status(int status, String message) {
        return json(status, Map.of("status", HttpStatus.valueOf(status).name(), "message", message));
    }

    static RestResponse json(int status, Object body) {
        return RestResponse.json(status, json -> ResourceKind.JSON.writeValue(json, body));
    }
}
