package io.diagon.coordinator.core.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.SearchException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityTest {
    @ParameterizedTest
    @CsvSource({"1, 2000", "2000, 1"})
    void refusesALongNameOrRealm(int realm, int name) {
        assertThatThrownBy(() -> Identity.of("r".repeat(realm), "n".repeat(name), Privileges.ALL))
                .isInstanceOf(SearchException.class);
    }

    @Test
    void theNameOfATokenCountsForItsRemoteUsers() {
        Identity half = Identity.of("token", "n".repeat(600), Privileges.ALL);

        assertThatThrownBy(() -> half.through(half)).isInstanceOf(SearchException.class);
    }
}
