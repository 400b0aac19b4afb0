package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ErrorCode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCallMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final NodeCallMetrics calls = new NodeCallMetrics(registry);

    @Test
    void removesMetersOfNodesThatHaveLeft() {
        calls.recordResponse("stays", 1);
        calls.recordResponse("goes", 1);
        calls.recordFailure("goes", ErrorCode.NODE_NOT_CONNECTED);
        calls.retain(List.of("stays"));
        assertThat(registry.getMeters())
                .isNotEmpty()
                .allMatch(meter -> "stays".equals(meter.getId().getTag("data_node")));
    }

    @Test
    void countsRejectedCallsByReason() {
        calls.recordBulkheadRejection("a");
        calls.recordBreakerRejection("a");
        calls.recordBreakerRejection("a");
        assertThat(rejected("bulkhead")).isEqualTo(1);
        assertThat(rejected("breaker")).isEqualTo(2);
    }

    private double rejected(String reason) {
        return registry.get("diagon.call.rejected")
                .tag("reason", reason)
                .counter()
                .count();
    }
}
