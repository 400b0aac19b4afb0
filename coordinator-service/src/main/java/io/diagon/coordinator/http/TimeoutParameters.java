package io.diagon.coordinator.http;

import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.settings.ActiveShardCount;
import java.time.Duration;

/** The URL parameters that say how long a request waits for the master and for shards. */
public final class TimeoutParameters {
    private static final String OWN_STATE =
            "The coordinator reads its own copy of the cluster state, and waits a fixed time for other nodes.";
    private static final Parameter<Duration> MASTER_TIMEOUT = Parameter.time("master_timeout");
    private static final Parameter<Duration> CLUSTER_MANAGER_TIMEOUT = Parameter.time("cluster_manager_timeout");

    public static final Parameter<Duration> TIMEOUT = Parameter.time("timeout");

    /** The number of active copies to wait for, including the primary; {@link ActiveShardCount#ALL}: all copies. */
    public static final Parameter<Integer> ACTIVE_SHARDS =
            Parameter.of("wait_for_active_shards", ActiveShardCount::parse);

    /** For {@link #master}. */
    public static final ParameterSet MASTER = ParameterSet.of(MASTER_TIMEOUT, CLUSTER_MANAGER_TIMEOUT);

    /** For a request that ends when the master has committed its change. */
    public static final ParameterSet CHANGE = ParameterSet.of(
            MASTER,
            Parameter.withoutEffect(
                    "timeout", "The response waits for the master, and not until all nodes have applied the change."));

    /** For a request that waits for shards after its change. */
    public static final ParameterSet CHANGE_OF_SHARDS = ParameterSet.of(MASTER, TIMEOUT, ACTIVE_SHARDS);

    public static final ParameterSet UNUSED_MASTER = ParameterSet.withoutEffect(OWN_STATE, MASTER);

    /** For a request that does not wait for the master. */
    public static final ParameterSet UNUSED =
            ParameterSet.of(Parameter.withoutEffect("timeout", OWN_STATE), UNUSED_MASTER);

    public static final Parameter<Void> LOCAL =
            Parameter.withoutEffect("local", "The coordinator always reads its own copy of the cluster state.");

    private static final Duration DEFAULT = Duration.ofSeconds(30);

    private TimeoutParameters() {}

    /** How long to wait for a master and for its answer. */
    public static Duration master(RestRequest request) {
        return request.get(CLUSTER_MANAGER_TIMEOUT, request.get(MASTER_TIMEOUT, DEFAULT));
    }

    /** How long to wait after that, until the nodes have applied the change. */
    public static Duration nodes(RestRequest request) {
        return request.get(TIMEOUT, DEFAULT);
    }

    /** How long to wait for the statistics of other nodes; always positive. */
    public static Duration statistics(RestRequest request) {
        return request.find(TIMEOUT).filter(Duration::isPositive).orElse(StatsCollector.TIMEOUT);
    }
}
