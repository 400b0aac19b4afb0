package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.settings.ActiveShardCount;
import io.diagon.settings.TimeValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request as endpoints see it.
 *
 * @param path the original path, without the query
 * @param parameters the decoded path variables and URL parameters
 * @param body empty: none
 * @param memory accounts for the heap memory of the request until its response is written
 */
public record RestRequest(
        RestMethod method,
        String path,
        Map<String, String> parameters,
        ByteString body,
        RequestMemory memory,
        Access access) {

    /** The state with only the indices that this request may use. */
    public ClusterState view(ClusterState state) {
        return access.view(state);
    }

    public boolean has(String name) {
        return parameters.containsKey(name);
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    public String parameter(String name, String otherwise) {
        return parameters.getOrDefault(name, otherwise);
    }

    /** The value of a path variable. */
    public String variable(String name) {
        String value = parameters.get(name);
        if (value == null) {
            throw new IllegalStateException("the path has no variable " + name);
        }
        return value;
    }

    /** A boolean parameter. It is true if it has no value. */
    public boolean flag(String name, boolean otherwise) {
        String value = parameters.get(name);
        return value == null ? otherwise : parseFlag(value);
    }

    private static boolean parseFlag(String value) {
        return switch (value) {
            case "", "true" -> true;
            case "false" -> false;
            default ->
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Failed to parse value [" + value + "] as only [true] or [false] are allowed.");
        };
    }

    public long number(String name, long otherwise) {
        String value = parameters.get(name);
        if (value == null) {
            return otherwise;
        }
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException malformed) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Failed to parse int parameter [" + name + "] with value [" + value + "]");
        }
    }

    public Duration time(String name, Duration otherwise) {
        String value = parameters.get(name);
        return value == null ? otherwise : Duration.ofMillis(TimeValues.millis(value, name));
    }

    /** The elements of a comma-separated parameter; empty if the parameter is missing. */
    public List<String> list(String name) {
        String value = parameters.get(name);
        return value == null || value.isEmpty() ? List.of() : List.of(value.split(",", -1));
    }

    public boolean hasBody() {
        return !body.isEmpty();
    }

    /** Parses the body; an empty object if there is none. */
    public Json optionalJson() {
        return hasBody() ? json() : Json.EMPTY_OBJECT;
    }

    /** Parses the body. Fails if there is none. */
    public Json json() {
        if (!hasBody()) {
            throw new SearchException(ErrorCode.PARSING, "request body is required");
        }
        return Json.parse(body, memory);
    }

    /** {@code wait_for_active_shards}: the number of active copies to wait for, including the primary; {@link ActiveShardCount#ALL}: all copies. */
    public int activeShardCount(int otherwise) {
        String value = parameters.get("wait_for_active_shards");
        return value == null ? otherwise : ActiveShardCount.parse(value);
    }
}
