package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestHandler;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.List;
import org.springframework.stereotype.Component;

/**
 * Rejects the parts of the OpenSearch API that are not implemented. Without it, their paths would be read as index
 * names.
 */
@Component
final class UnsupportedEndpoint implements RestEndpoint {
    private static final List<String> APIS = List.of("_plugins", "_security", "_insights", "_rules");
    private static final List<RestMethod> METHODS = List.of(
            RestMethod.GET, RestMethod.HEAD, RestMethod.POST, RestMethod.PUT, RestMethod.DELETE, RestMethod.PATCH);

    @Override
    public void register(RestRoutes routes) {
        for (String api : APIS) {
            refuse(routes, "/" + api, api);
        }
        for (String name : List.of("routing", "decommission", "voting_config_exclusions")) {
            refuse(routes, "/_cluster/" + name, "_cluster/" + name);
        }
    }

    private static void refuse(RestRoutes routes, String path, String api) {
        for (RestMethod method : METHODS) {
            RestHandler handler = request -> refuse(request, api);
            routes.onUnsupported(method, path, handler);
            routes.onUnsupported(method, path + "/**", handler);
        }
    }

    private static RestResponse refuse(RestRequest request, String api) {
        String name = api.equals("_plugins") ? request.path().replaceFirst("^/(_plugins/[^/]+).*", "$1") : api;
        throw new SearchException(
                ErrorCode.UNSUPPORTED_OPERATION,
                "[" + name + "] is not supported [" + request.method() + " " + request.path() + "]");
    }
}
