package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A route: one HTTP method of one path.
 *
 * @param path a template such as {@code /{index}/_doc/{id}}; {@code **} as last element matches any number of elements
 * @param action the permission that the route needs
 * @param parameters the URL parameters of this route by name, without {@link GlobalParameters}
 * @param otherContentType what the body may be besides JSON; null: nothing
 * @param isNonBlocking whether the handler never blocks, so that it can run on an event loop
 * @param api the group that metrics count the route in
 * @param variables the names of the path variables, in the order of the path
 * @param requests counts the authorized requests
 */
record RestRoute(
        RestMethod method,
        String path,
        Action action,
        RestHandler handler,
        Map<String, Parameter<?>> parameters,
        @Nullable String otherContentType,
        boolean isNonBlocking,
        RestApi api,
        Placement placement,
        List<String> variables,
        LongAdder requests) {
    private static final Set<String> GLOBAL =
            GlobalParameters.ALL.parameters().stream().map(Parameter::name).collect(Collectors.toUnmodifiableSet());

    /** The refusal of an API accepts any parameter, so that its error names the API. */
    boolean accepts(String parameter) {
        return parameters.containsKey(parameter)
                || GLOBAL.contains(parameter)
                || action == Action.UNSUPPORTED
                || variables.contains(parameter);
    }

    /** Rejects parameters that the route does not accept, and suggests similar ones. */
    void checkParameters(String requestPath, Map<String, String> query) {
        if (query.isEmpty() || query.keySet().stream().allMatch(this::accepts)) {
            return;
        }
        Set<String> known = new HashSet<>(parameters.keySet());
        known.addAll(GLOBAL);
        UnrecognizedNames.reject(
                requestPath,
                "parameter",
                query.keySet().stream().filter(name -> !accepts(name)).toList(),
                known);
    }
}
