/**
 * The HTTP server of the REST API: routes requests to endpoints and writes responses and errors in OpenSearch's format.
 *
 * <p>{@link io.diagon.coordinator.http.RestDispatcher} is the entry point. Each part of the API is a
 * {@link io.diagon.coordinator.http.RestEndpoint} bean that registers its routes. A route declares its URL parameters;
 * requests with other parameters are rejected. A handler gets a {@link io.diagon.coordinator.http.RestRequest} and
 * returns a {@link io.diagon.coordinator.http.RestResponse}, or throws a {@link io.diagon.error.SearchException}.
 * Handlers run on virtual threads and may block, unless their route is registered as non-blocking.
 */
@NullMarked
package io.diagon.coordinator.http;

import org.jspecify.annotations.NullMarked;
