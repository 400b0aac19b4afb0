package io.diagon.coordinator.http;

import java.time.Duration;

/** The URL parameters for the timeouts of requests that change the cluster. */
public final class TimeoutParameters {
    /** Their names, for the registration of routes. */
    public static final String NAMES = "timeout,master_timeout,cluster_manager_timeout";

    private static final Duration DEFAULT = Duration.ofSeconds(30);

    private TimeoutParameters() {}

    /** How long to wait for a master and for its answer. */
    public static Duration master(RestRequest request) {
        return request.time("cluster_manager_timeout", request.time("master_timeout", DEFAULT));
    }

    /** How long to wait after that, until the nodes have applied the change. */
    public static Duration nodes(RestRequest request) {
        return request.time("timeout", DEFAULT);
    }
}
