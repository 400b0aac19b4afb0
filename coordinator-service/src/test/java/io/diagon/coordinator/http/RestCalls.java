package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestBreaker;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Calls an endpoint without an HTTP server. */
public final class RestCalls {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final RestRoutes routes = new RestRoutes();

    public RestCalls(RestEndpoint endpoint) {
        endpoint.register(routes);
    }

    /** Returns the JSON response of the endpoint. */
    public Json json(RestMethod method, String target, String body) {
        RestResponse.JsonResponse answer = (RestResponse.JsonResponse) call(method, target, body);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            answer.body().write(generator);
        }
        return Json.parse(ByteString.copyFrom(out.toByteArray()));
    }

    public String text(String target) {
        return ((RestResponse.TextResponse) call(RestMethod.GET, target, "")).text();
    }

    /** @param target path and query, not URL-encoded */
    private RestResponse call(RestMethod method, String target, String body) {
        String[] parts = target.split("\\?", 2);
        List<String> elements = RestRoutes.elements(parts[0]);
        RestRoutes.Match match = routes.find(elements);
        if (match == null || match.routes().get(method) == null) {
            throw new IllegalArgumentException("no route for " + method + " " + parts[0]);
        }
        RestRoute route = match.routes().get(method);
        Map<String, String> parameters = new HashMap<>();
        List<String> names = route.variables();
        for (int i = 0; i < names.size(); i++) {
            parameters.put(names.get(i), match.variables().get(i));
        }
        if (parts.length > 1) {
            for (String parameter : parts[1].split("&", -1)) {
                String[] pair = parameter.split("=", 2);
                parameters.put(pair[0], pair.length > 1 ? pair[1] : "");
            }
        }
        ByteString bytes = ByteString.copyFrom(body, StandardCharsets.UTF_8);
        try {
            RestResponse answer = route.handler()
                    .handle(new RestRequest(
                            method,
                            parts[0],
                            new ParameterValues(parameters),
                            bytes,
                            "",
                            new RequestBreaker(() -> Long.MAX_VALUE).open(),
                            Access.UNRESTRICTED,
                            Peer.UNKNOWN));
            return answer instanceof RestResponse.PendingResponse waiting
                    ? waiting.pending().finish()
                    : answer;
        } catch (RuntimeException failure) {
            throw failure;
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }
}
