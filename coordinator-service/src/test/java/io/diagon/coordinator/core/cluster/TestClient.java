package io.diagon.coordinator.core.cluster;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;

/** Creates clients whose circuit breakers never open. */
public final class TestClient {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private TestClient() {}

    public static NodeClient of(NodeConnections connections, NodeLoad load) {
        return new NodeClient(
                connections,
                new CallLimits(MINUTE, MINUTE, 100, 100, 100, 100, 100, MINUTE),
                load,
                new NodeCallMetrics(new SimpleMeterRegistry()));
    }
}
