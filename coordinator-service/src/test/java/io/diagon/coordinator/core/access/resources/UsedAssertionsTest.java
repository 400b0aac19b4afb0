package io.diagon.coordinator.core.access.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.protocol.security.SecurityState;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UsedAssertionsTest {
    private static final Instant EXPIRY = Instant.EPOCH.plusSeconds(600);

    private final SecurityState.Builder state = SecurityState.newBuilder();

    private SecuritySnapshot known() {
        return new SecuritySnapshot(state.build());
    }

    private void logIn(String id, String user) {
        state.addAllResources(UsedAssertions.add(known(), id, user, EXPIRY, Instant.EPOCH))
                .setVersion(state.getVersion() + 1);
    }

    @Test
    void anIdStaysWhileACoordinatorWithASlowClockCouldAcceptIt() {
        logIn("old", "ann");
        Instant later = EXPIRY.plusSeconds(7200);
        assertThat(UsedAssertions.add(known(), "new", "ann", later, EXPIRY.plusSeconds(60)))
                .hasSize(1);
        assertThat(UsedAssertions.add(known(), "new", "ann", later, EXPIRY.plusSeconds(3600)))
                .contains(ResourceKind.USED_ASSERTIONS.change("old", null));
    }

    @Test
    void oneUserCannotKeepTheOthersOut() {
        assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(id -> logIn("id" + id, "ann")))
                .hasMessageContaining("too many");
        logIn("other", "bob");
    }

    @Test
    void aChangeBetweenLoginsIsNoticed() {
        SecuritySnapshot before = known();
        logIn("a", "ann");
        assertThat(UsedAssertions.areOnlyChanges(before, known())).isTrue();
        state.setVersion(state.getVersion() + 1);
        logIn("b", "ann");
        assertThat(UsedAssertions.areOnlyChanges(before, known())).isFalse();
    }
}
