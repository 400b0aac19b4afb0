package io.diagon.coordinator.http;

/**
 * Handles the requests of a route. A blocking handler returns the finished response; a non-blocking one may return a
 * {@link RestResponse.PendingResponse}.
 */
@FunctionalInterface
public interface RestHandler {
    RestResponse handle(RestRequest request);
}
