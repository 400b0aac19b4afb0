package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.Node;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NodeGuardTest {
    private static final int MINIMUM_CALLS = 5;

    private static final Duration SECOND = Duration.ofSeconds(1);

    private long nanoTime = -5;
    private final NodeGuard guard = new NodeGuard(
            Node.newBuilder().setId("a").setName("data-node-a").build(),
            new CallLimits(SECOND, SECOND, 10, 10, 20, MINIMUM_CALLS, 50, Duration.ofHours(1)),
            () -> nanoTime,
            new NodeLoad(),
            new NodeCallMetrics(new SimpleMeterRegistry()));
    private final CircuitBreaker breaker = guard.breaker();

    /** The search times out before the node responds. */
    private void cancelCall() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        Runnable cancellation = () -> answer.completeExceptionally(new IllegalStateException("cancelled"));
        guard.search(() -> new NodeCall<>(answer, cancellation), text -> null).cancel();
    }

    private void answer(CompletableFuture<String> answer) {
        guard.search(() -> new NodeCall<>(answer, () -> {}), text -> null);
    }

    @Test
    void oneUserCannotTakeAllCalls() {
        Supplier<Boolean> isRejected =
                () -> guard.search(() -> new NodeCall<>(new CompletableFuture<>(), () -> {}), _ -> null)
                        .response()
                        .isDone();
        while (!CurrentUser.call("greedy", isRejected)) {}
        assertThat(CurrentUser.call("other", isRejected)).isFalse();
    }

    private void seconds(long seconds) {
        nanoTime += Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void breakerOpensForUnresponsiveNodeAndClosesWhenItResponds() {
        cancelCall();
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();
        seconds(2);
        for (int i = 0; i < MINIMUM_CALLS; i++) {
            assertThat(breaker.getState()).isEqualTo(State.CLOSED);
            cancelCall();
        }
        assertThat(breaker.getState()).isEqualTo(State.OPEN);

        breaker.transitionToHalfOpenState();
        cancelCall();
        cancelCall();
        assertThat(breaker.getState()).isEqualTo(State.OPEN);

        breaker.transitionToHalfOpenState();
        answer(CompletableFuture.completedFuture("answer"));
        answer(CompletableFuture.completedFuture("answer"));
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void nodeThatRespondsToOtherCallsIsNotUnresponsive() {
        for (int i = 0; i < 3 * MINIMUM_CALLS; i++) {
            cancelCall();
            seconds(2);
            answer(CompletableFuture.completedFuture("answer"));
            cancelCall();
        }
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();
    }

    @Test
    void nodeThatRejectsCallsIsNotUnresponsive() {
        cancelCall();
        seconds(2);
        answer(CompletableFuture.failedFuture(new SearchException(ErrorCode.REJECTED_EXECUTION, "queue is full")));
        cancelCall();
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();
    }

    @Test
    void nodeWithoutCallsIsNotUnresponsive() {
        answer(CompletableFuture.completedFuture("answer"));
        seconds(60);
        cancelCall();
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();
    }

    @Test
    void timeoutsCountOnlyIfTheNodeAnswersNothingElse() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        for (int i = 0; i < MINIMUM_CALLS; i++) {
            answer(slow);
        }
        answer(CompletableFuture.completedFuture("answer"));
        slow.completeExceptionally(Status.DEADLINE_EXCEEDED.asRuntimeException());
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();

        answer(slow);
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isOne();
    }
}
