package io.diagon.master.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.record.ClusterRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserDecisionsTest {
    private final UserDecisions decisions = new UserDecisions(Duration.ofMillis(200));

    private Decision decide(String user, Runnable work) {
        return decisions.run(user, () -> {
            work.run();
            return Decision.NOTHING;
        });
    }

    @Test
    void aDecisionThatMultipliesAliasesEndsWhenTheHeapIsShort() {
        IndexTemplate.Builder template = IndexTemplate.newBuilder().setName("t").addIndexPatterns("*");
        IntStream.range(0, 100_000)
                .forEach(i ->
                        template.getDefinitionBuilder().putAliases("{index}" + i, AliasMetadata.getDefaultInstance()));
        ClusterState state = Decision.of(
                        ClusterRecord.newBuilder().setTemplatePut(template).build())
                .applyTo(ClusterState.UNKNOWN);
        CreateIndexCommand command =
                CreateIndexCommand.newBuilder().setName("ж".repeat(120)).build();
        UserDecisions strict = new UserDecisions(Duration.ofMinutes(1), bytes -> {
            if (bytes > 30 << 20) {
                throw new SearchException(ErrorCode.CIRCUIT_BREAKING, "no room");
            }
        });

        assertThatThrownBy(() -> strict.run("ann", () -> IndexCreation.create(state, command, "uuid", 0)))
                .hasMessage("no room");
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
