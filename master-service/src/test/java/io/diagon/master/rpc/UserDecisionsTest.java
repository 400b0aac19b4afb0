package io.diagon.master.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.index.Wildcards;
import io.diagon.master.state.Decision;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class UserDecisionsTest {
    private final UserDecisions decisions = new UserDecisions(Duration.ofMillis(200));

    private Decision decide(String user, Runnable work) {
        return decisions
                .limited(user, _ -> {
                    work.run();
                    return Decision.NOTHING;
                })
                .decide(ClusterState.UNKNOWN);
    }

    @Test
    void aLoopWithoutChecksStopsOnlyItsUser() {
        AtomicBoolean isOver = new AtomicBoolean();
        try {
            assertThatThrownBy(() -> decide("ann", () -> {
                        while (!isOver.get()) {
                            Thread.onSpinWait();
                        }
                    }))
                    .hasMessageContaining("too long");

            assertThatThrownBy(() -> decide("ann", () -> {})).hasMessageContaining("still works");
            assertThat(decide("bob", () -> {})).isEqualTo(Decision.NOTHING);
        } finally {
            isOver.set(true);
        }
    }

    @Test
    void aLoopOverPatternsEnds() throws InterruptedException {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        assertThatThrownBy(() -> decide("ann", () -> {
                    thread.complete(Thread.currentThread());
                    while (!Wildcards.overlap("a*", "b*")) {}
                }))
                .hasMessageContaining("too long");

        thread.join().join();
        assertThat(decide("ann", () -> {})).isEqualTo(Decision.NOTHING);
    }
}
