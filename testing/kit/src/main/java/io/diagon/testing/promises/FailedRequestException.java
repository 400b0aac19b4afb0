package io.diagon.testing.promises;

import io.diagon.testing.RestClient;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** A response that admits a failure, by its status or in its body. A wrong answer is an {@link AssertionError}. */
public final class FailedRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    FailedRequestException(String request, RestClient.Response response) {
        super(request + ": " + response);
        this.status = response.status();
    }

    /** Sends a request, and returns its response unless that admits a failure. */
    public static JsonNode send(RestClient client, String method, String path, String body, int... otherStatuses) {
        RestClient.Response response = client.send(method, path, body);
        JsonNode json = response.json();
        boolean hasFailed = response.status() >= 300
                ? IntStream.of(otherStatuses).noneMatch(status -> status == response.status())
                : json.findValue("error") != null
                        || json.path("timed_out").asBoolean(false)
                        || json.findValues("failures").stream().anyMatch(failures -> !failures.isEmpty())
                        || json.at("/snapshot/shards/failed").asInt(0) > 0
                        || (json.has("pit_id") && json.at("/_shards/failed").asInt() > 0);
        if (hasFailed) {
            throw new FailedRequestException(method + " " + path, response);
        }
        return json;
    }

    int status() {
        return status;
    }
}
