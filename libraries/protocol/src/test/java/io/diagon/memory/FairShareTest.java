package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FairShareTest {
    private final FairShare share = new FairShare();

    private long takeAll(String user) {
        return LongStream.range(0, 2000)
                .filter(_ -> share.tryAcquire(user, 1, 1000))
                .count();
    }

    @Test
    void eachUserLeavesRoomForTheNext() {
        assertThat(takeAll("first")).isEqualTo(800);
        assertThat(takeAll("second")).isEqualTo(160);
        assertThat(takeAll(FairShare.NO_USER)).isEqualTo(40);

        share.release("first", 800);
        assertThat(takeAll("first")).isEqualTo(640);
    }

    @Test
    void onlyARequestThatIsAloneMayExceedTheLimit() {
        assertThat(share.tryAcquireOrAlone("first", 5000, 1000)).isTrue();
        assertThat(share.tryAcquireOrAlone("second", 1, 1000)).isFalse();
    }
}
