package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;

/** The shipped limits, in virtual time. */
class LivenessCheckTest {
    private final CallLimits limits = new Binder().bindOrCreate("node", CallLimits.class);
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private long responses;
    private boolean isFrozen;
    private int cancellations;
    private final LivenessCheck liveness =
            new LivenessCheck(limits, () -> responses, () -> responses += isFrozen ? 0 : 1, () -> {}, checks::add);

    private CompletableFuture<String> call(boolean hasOtherCopies) {
        NodeCall<String> call = new NodeCall<>(new CompletableFuture<>(), () -> cancellations++);
        liveness.watch(call, hasOtherCopies);
        return call.response();
    }

    private void seconds(long seconds) {
        for (long left = Duration.ofSeconds(seconds).dividedBy(limits.pingInterval());
                left > 0 && !checks.isEmpty();
                left--) {
            checks.remove().run();
        }
    }

    @Test
    void callsLastUntilTheNodeStopsAnsweringPings() {
        CompletableFuture<String> withReplica = call(true);
        CompletableFuture<String> alone = call(false);
        seconds(3600);
        isFrozen = true;
        seconds(2);
        assertThat(withReplica).isNotDone();
        seconds(2);
        assertThat(withReplica).isCompletedExceptionally();
        assertThat(alone).isNotDone();
        seconds(7);
        assertThat(alone).isCompletedExceptionally();
        assertThat(cancellations).isEqualTo(2);
    }

    @Test
    void aCancelledCallIsFollowedByAPing() {
        call(false).cancel(false);
        seconds(1);
        assertThat(responses).isOne();
    }

    @Test
    void checksRunOnlyWhileCallsWait() {
        call(true).complete("");
        seconds(1);
        assertThat(checks).isEmpty();
        call(true);
        call(true);
        assertThat(checks).hasSize(1);
    }
}
