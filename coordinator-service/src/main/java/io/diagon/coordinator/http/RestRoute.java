package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A route: one HTTP method of one path.
 *
 * @param path a template such as {@code /{index}/_doc/{id}}; {@code **} as last element matches any number of elements
 * @param action the permission that the route needs
 * @param parameters the URL parameters of this route, without {@link #COMMON_PARAMETERS}
 * @param otherContentType what the body may be besides JSON; null: nothing
 * @param isNonBlocking whether the handler never blocks, so that it can run on an event loop
 * @param api the group that metrics count the route in
 */
record RestRoute(
        RestMethod method,
        String path,
        Action action,
        RestHandler handler,
        Set<String> parameters,
        @Nullable String otherContentType,
        boolean isNonBlocking,
        RestApi api) {
    /** The URL parameters that every route accepts. */
    static final Set<String> COMMON_PARAMETERS = Set.of(
            "pretty", "human", "filter_path", "error_trace", "source", "source_content_type", ResponseFormat.PARAMETER);

    /** In {@link #parameters}: the route accepts any parameter. */
    static final String ANY_PARAMETER = "*";

    boolean accepts(String parameter) {
        return parameters.contains(ANY_PARAMETER)
                || parameters.contains(parameter)
                || COMMON_PARAMETERS.contains(parameter)
                || path.contains('{' + parameter + '}');
    }

    /** Rejects parameters that the route does not accept, and suggests similar ones. */
    void checkParameters(String requestPath, Map<String, String> query) {
        if (query.keySet().stream().allMatch(this::accepts)) {
            return;
        }
        Set<String> known = new HashSet<>(parameters);
        known.addAll(COMMON_PARAMETERS);
        UnrecognizedNames.reject(
                requestPath,
                "parameter",
                query.keySet().stream().filter(name -> !accepts(name)).toList(),
                known);
    }
}
