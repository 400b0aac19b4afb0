package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A request as endpoints see it.
 *
 * @param path the original path, without the query
 * @param parameters the decoded path variables and URL parameters
 * @param body empty: none
 * @param contentType of the body, as the client has sent it; empty: unknown
 * @param memory accounts for the heap memory of the request until its response is written
 */
public record RestRequest(
        RestMethod method,
        String path,
        ParameterValues parameters,
        ByteString body,
        String contentType,
        RequestMemory memory,
        Access access,
        Peer peer) {

    /** The state with only the indices that this request may use. */
    public ClusterState view(ClusterState state) {
        return access.view(state);
    }

    /** The caller of a search for this request. The time of the search starts with this call. */
    public Caller newCaller() {
        Caller caller = Caller.of(access, memory, body);
        String now = parameters.variable(LocalRequests.NOW);
        return now == null ? caller : caller.at(Long.parseLong(now));
    }

    /** The value of a URL parameter. */
    public <T> T get(Parameter<T> parameter, T otherwise) {
        return parameters.get(parameter, otherwise);
    }

    /** Empty if the URL lacks the parameter. A malformed value throws. */
    public <T> Optional<T> find(Parameter<T> parameter) {
        return parameters.find(parameter);
    }

    /** Whether the URL has the parameter. Does not parse its value. */
    public boolean has(Parameter<?> parameter) {
        return parameters.has(parameter);
    }

    /** The elements of a URL parameter; empty if it is missing. */
    public List<String> list(Parameter<List<String>> parameter) {
        return parameters.list(parameter);
    }

    /** The value of a path variable. */
    public String variable(String name) {
        String value = parameters.variable(name);
        if (value == null) {
            throw new IllegalStateException("the path has no variable " + name);
        }
        return value;
    }

    /** The value of a path variable that only some paths of the handler have. */
    public String variable(String name, String otherwise) {
        return Objects.requireNonNullElse(parameters.variable(name), otherwise);
    }

    /** Whether the path of the matched route has this variable. */
    public boolean hasVariable(String name) {
        return parameters.variable(name) != null;
    }

    /** The comma-separated elements of a path variable; empty if the path does not have it. */
    public List<String> variableList(String name) {
        return Parameter.split(variable(name, ""));
    }

    /** A body of zero bytes counts as no body. */
    public boolean hasBody() {
        return !body.isEmpty();
    }

    /** Parses the body; an empty object if there is none. */
    public Json optionalJson() {
        return hasBody() ? json() : Json.EMPTY_OBJECT;
    }

    /** Parses the body. Fails unless it is an object. */
    public Json json() {
        Json parsed = anyJson();
        if (!parsed.isObject()) {
            throw parsed.malformed(
                    "Expected [START_OBJECT] but found [" + parsed.kind().token() + "]");
        }
        return parsed;
    }

    /** Parses the body. Fails if there is none. */
    public Json anyJson() {
        return Json.parse(requiredBody(), memory);
    }

    /** Returns the body. Fails if there is none. */
    public ByteString requiredBody() {
        if (!hasBody()) {
            throw new SearchException(ErrorCode.PARSING, "request body is required");
        }
        return body;
    }
}
