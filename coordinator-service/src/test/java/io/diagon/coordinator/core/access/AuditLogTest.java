package io.diagon.coordinator.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.protocol.security.SecurityState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    @Test
    void aFloodOfLongPathsFillsOnlyItsShareOfTheQueue() {
        SecuritySnapshot resources = new SecuritySnapshot(SecurityState.getDefaultInstance());
        CompletableFuture<Boolean> mayWrite = new CompletableFuture<>();
        List<Boolean> areOfOther = new ArrayList<>();
        try (AuditLog log = new AuditLog(
                AuditLog.Requests.ALL,
                () -> resources,
                () -> ClusterState.UNKNOWN,
                "node",
                line -> areOfOther.add(mayWrite.join() && line.contains("other")),
                new SimpleMeterRegistry())) {
            for (int i = 0; i <= 300; i++) {
                var request = new AuditLog.Request(i < 300 ? "greedy" : "other", "GET", "a".repeat(64 << 10));
                log.answered(request, Identity.UNRESTRICTED, Action.MAIN, List.of(), List.of(), 200);
            }
            mayWrite.complete(true);
        }

        assertThat(areOfOther).hasSizeLessThan(250).endsWith(true);
    }
}
