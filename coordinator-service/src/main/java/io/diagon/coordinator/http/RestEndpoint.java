package io.diagon.coordinator.http;

/** A part of the REST API with its routes. */
@FunctionalInterface
public interface RestEndpoint {
    void register(RestRoutes routes);
}
