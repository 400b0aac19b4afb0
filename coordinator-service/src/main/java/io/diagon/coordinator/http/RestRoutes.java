package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routing table: a tree of path elements. Literal elements are tried before variables. */
public final class RestRoutes {
    /** The last element contains the rest of a longer path. */
    private static final int MAX_ELEMENTS = 32;

    private final PathNode root = new PathNode();
    private final Map<String, RestRoute> byName = new HashMap<>();

    private static final class PathNode {
        private final Map<String, PathNode> literals = new HashMap<>();
        private final Map<RestMethod, RestRoute> routes = new EnumMap<>(RestMethod.class);
        private @Nullable PathNode variable;
        private @Nullable PathNode rest;
    }

    /**
     * The routes that match a path.
     *
     * @param variables the values of the path variables, in the order of the path; each route has its own names for
     *     them
     */
    record Match(Map<RestMethod, RestRoute> routes, List<String> variables) {}

    /**
     * Registers a blocking handler.
     *
     * @param parameters the URL parameters that it accepts
     */
    public void on(RestMethod method, String path, Action action, RestHandler handler, ParameterSet... parameters) {
        add(method, path, action, handler, byName(parameters), null, false);
    }

    /** See {@link #on}. */
    public void get(String path, Action action, RestHandler handler, ParameterSet... parameters) {
        on(RestMethod.GET, path, action, handler, parameters);
    }

    /** See {@link #on}. */
    public void post(String path, Action action, RestHandler handler, ParameterSet... parameters) {
        on(RestMethod.POST, path, action, handler, parameters);
    }

    /** See {@link #on}. */
    public void put(String path, Action action, RestHandler handler, ParameterSet... parameters) {
        on(RestMethod.PUT, path, action, handler, parameters);
    }

    /** See {@link #on}. */
    public void delete(String path, Action action, RestHandler handler, ParameterSet... parameters) {
        on(RestMethod.DELETE, path, action, handler, parameters);
    }

    /** For a read with a body, which some clients cannot send by GET. */
    public void getOrPost(String path, Action action, RestHandler handler, ParameterSet... parameters) {
        get(path, action, handler, parameters);
        post(path, action, handler, parameters);
    }

    /** Registers a handler that never blocks. */
    public void onNonBlocking(
            RestMethod method, String path, Action action, RestHandler handler, ParameterSet... parameters) {
        add(method, path, action, handler, byName(parameters), null, true);
    }

    /** Registers a blocking handler that accepts another content type besides JSON. */
    public void onContent(
            String contentType,
            RestMethod method,
            String path,
            Action action,
            RestHandler handler,
            ParameterSet... parameters) {
        add(method, path, action, handler, byName(parameters), contentType, false);
    }

    /**
     * Registers the refusal of an API that is not supported. It accepts any URL parameter and newline-delimited JSON.
     */
    public void onUnsupported(RestMethod method, String path, RestHandler handler) {
        add(method, path, Action.UNSUPPORTED, handler, Map.of(), null, false);
    }

    /** Fails if two declarations have the same name. */
    private static Map<String, Parameter<?>> byName(ParameterSet... parameters) {
        return ParameterSet.of(parameters).parameters().stream()
                .distinct()
                .collect(Collectors.toUnmodifiableMap(Parameter::name, parameter -> parameter));
    }

    /** As in OpenSearch, a URL parameter may replace a variable of the path: the indices, or any of a {@code GET}. */
    RestRoute withVariables(RestRoute ofPath, Set<String> parameters) {
        RestRoute route = parameters.contains("index") ? withVariable(ofPath, "index") : ofPath;
        for (String name : parameters) {
            if (route.method() == RestMethod.GET && !route.accepts(name)) {
                route = withVariable(route, name);
            }
        }
        return route;
    }

    /** The same route with this variable at either end of its path; itself if there is none. */
    private RestRoute withVariable(RestRoute route, String name) {
        String variable = "/{" + name + "}";
        return Stream.of(variable + route.path(), route.path() + variable)
                .map(path -> byName.get(route.method() + " " + path))
                .filter(other -> other != null && other.action() == route.action())
                .findFirst()
                .orElse(route);
    }

    /** @param name as in {@link #actions} */
    RestRoute named(String name) {
        return Objects.requireNonNull(byName.get(name), name);
    }

    Collection<RestRoute> all() {
        return byName.values();
    }

    /** The action of each route, by its method and path, such as {@code GET /_search}. */
    public Map<String, Action> actions() {
        Map<String, Action> actions = new TreeMap<>();
        byName.forEach((name, route) -> actions.put(name, route.action()));
        return actions;
    }

    /** The number of requests since the start, for each action that had any. */
    public Map<Action, Long> usage() {
        return all().stream()
                .filter(route -> route.requests().sum() > 0)
                .collect(Collectors.toMap(
                        RestRoute::action, route -> route.requests().sum(), Long::sum, TreeMap::new));
    }

    /** The names of the URL parameters of a route of {@link #actions}. */
    public Set<String> parameters(String route) {
        return named(route).parameters().keySet();
    }

    private void add(
            RestMethod method,
            String path,
            Action action,
            RestHandler handler,
            Map<String, Parameter<?>> parameters,
            @Nullable String otherContentType,
            boolean isNonBlocking) {
        PathNode node = root;
        List<String> variables = new ArrayList<>();
        for (String element : elements(path)) {
            if (element.equals("**")) {
                node = node.rest = node.rest == null ? new PathNode() : node.rest;
            } else if (element.startsWith("{")) {
                variables.add(element.substring(1, element.length() - 1));
                node = node.variable = node.variable == null ? new PathNode() : node.variable;
            } else {
                node = node.literals.computeIfAbsent(element, key -> new PathNode());
            }
        }
        RestApi api = action == Action.UNSUPPORTED ? RestApi.OTHER : RestApi.of(method, path);
        RestRoute route = new RestRoute(
                method,
                path,
                action,
                handler,
                parameters,
                otherContentType,
                isNonBlocking,
                api,
                api == RestApi.EXPORT ? Placement.WORKER : Placement.of(action),
                variables,
                new LongAdder());
        byName.put(method + " " + path, route);
        if (node.routes.put(method, route) != null) {
            throw new IllegalStateException("two handlers for " + method + " " + path);
        }
    }

    @Nullable
    Match find(List<String> elements) {
        return find(root, elements, 0, new String[elements.size()], 0);
    }

    private static @Nullable Match find(PathNode node, List<String> elements, int at, String[] variables, int count) {
        if (at == elements.size()) {
            return node.routes.isEmpty() ? null : new Match(node.routes, List.of(Arrays.copyOf(variables, count)));
        }
        PathNode literal = node.literals.get(elements.get(at));
        Match match = literal == null ? null : find(literal, elements, at + 1, variables, count);
        if (match == null && node.variable != null) {
            variables[count] = elements.get(at);
            match = find(node.variable, elements, at + 1, variables, count + 1);
        }
        if (match == null && node.rest != null) {
            match = new Match(node.rest.routes, List.of(Arrays.copyOf(variables, count)));
        }
        return match;
    }

    /** Splits a path. Skips empty elements, such as the one after a trailing slash. */
    static List<String> elements(String path) {
        List<String> elements = new ArrayList<>(Arrays.asList(path.split("/", MAX_ELEMENTS)));
        elements.removeIf(String::isEmpty);
        return elements;
    }
}
