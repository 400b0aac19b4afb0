package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingResultTest {
    @Test
    void workOnKnownResultsNeedsNoStep() {
        PendingResult<Integer> result = PendingResult.done(1)
                .thenStart(one -> PendingResult.done(one + 1))
                .then(two -> two * 3);
        assertThat(result.isDone()).isTrue();
        assertThat(result.finish()).isEqualTo(6);
    }

    @Test
    void aStepEndsBeforeTheNextWorkThatBlocks() {
        List<String> steps = new ArrayList<>();
        PendingResult<Boolean> result = PendingResult.blocking(() -> steps.add("first"))
                .then(_ -> steps.add("short"))
                .thenStart(_ -> PendingResult.blocking(() -> steps.add("second")))
                .then(_ -> steps.add("last"));
        assertThat(steps).isEmpty();
        PendingResult<Boolean> rest = result.advance();
        assertThat(steps).containsExactly("first", "short");
        assertThat(rest.isReady()).isFalse();
        assertThat(rest.advance().isDone()).isTrue();
        assertThat(steps).containsExactly("first", "short", "second", "last");
    }

    @Test
    void recoversFromFailuresOfOneTypeInAnyStep() {
        assertThat(failingLater(new IllegalArgumentException()).finish()).isEqualTo("recovered");
        assertThatIllegalStateException().isThrownBy(failingLater(new IllegalStateException())::finish);
    }

    private static PendingResult<String> failingLater(RuntimeException failure) {
        return PendingResult.blocking(() -> "first")
                .thenStart(_ -> PendingResult.<String>blocking(() -> {
                    throw failure;
                }))
                .recover(IllegalArgumentException.class, _ -> PendingResult.done("recovered"));
    }
}
