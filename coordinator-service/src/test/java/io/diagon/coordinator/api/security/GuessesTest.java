package io.diagon.coordinator.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.springframework.security.crypto.bcrypt.BCrypt;

class GuessesTest {
    private final Guesses guesses = new Guesses(0);

    @Test
    void wrongPasswordsDelayTheRightOneByOneTurn() {
        IntStream.range(0, Guesses.WITHOUT_DELAY)
                .forEach(i -> assertThat(guesses.reserve("wrong" + i, 0)).hasValue(0));
        assertThat(guesses.reserve("right", 0)).hasValue(Guesses.INTERVAL_NANOS);
        for (int i = 0; i < 100; i++) {
            guesses.refund("right");
            assertThat(guesses.reserve("wrong0", Guesses.INTERVAL_NANOS)).hasValue(0);
            assertThat(guesses.reserve("right", Guesses.INTERVAL_NANOS)).hasValue(0);
        }
    }

    @Test
    void aFloodGetsOneGuessForEachInterval() {
        long checked = LongStream.rangeClosed(0, 10_000)
                .filter(i -> guesses.reserve("wrong" + i, i * Guesses.INTERVAL_NANOS / 100)
                        .isPresent())
                .count();
        assertThat(checked).isEqualTo(100 + Guesses.WITHOUT_DELAY + Guesses.MAX_WAITING);
    }

    @Test
    void aFloodRevealsNoShortPasswordAndDelaysNoLongOne() {
        try (Passwords passwords = new Passwords(() -> 0)) {
            for (String password : List.of("short one", "a password of 24 letters")) {
                String hash = BCrypt.hashpw(password, BCrypt.gensalt(4));
                assertThat(passwords.check("proxy", hash, password, hash).join())
                        .isTrue();
                for (int i = 0; i < 100; i++) {
                    var _ = passwords.check("proxy", hash, "wrong" + i, hash);
                    var _ = passwords.check("stranger", hash, "wrong" + i, hash);
                }
                assertThat(passwords.check("stranger", hash, password, hash)).isCompletedExceptionally();
                assertThat(passwords.check("proxy", hash, password, hash).state())
                        .isEqualTo(password.length() < 24 ? Future.State.FAILED : Future.State.SUCCESS);
            }
        }
    }
}
